/** The platforms on which a host refuses to start. */

import { expect, onTestFinished, test, vi } from "vitest";
import { createProgram } from "../../../cli/program.ts";
import { platformProblem } from "../../../host/workerd/platform.ts";

test.each([
  ["linux", "2.35"],
  ["linux", "3.0"],
  ["darwin", undefined],
] as const)("controllers may start on %s with glibc %s", (platform, glibc) => {
  expect(platformProblem(platform, glibc)).toBeNull();
});

test.each([
  [undefined, "another C library, such as Alpine's musl"],
  ["2.34", "2.34"],
  ["2.9", "2.9"],
])("the error on Linux with glibc %s names the version that workerd needs", (glibc, found) => {
  expect(platformProblem("linux", glibc)).toContain(
    `workerd needs glibc 2.35 or newer, but this system has ${found}.`,
  );
});

test.each(["controller missing", "dev --release=0"])(
  "quorate %s on Windows first points to WSL",
  async (line) => {
    const program = await createProgram();
    const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
    onTestFinished(() => platform.mockRestore());
    const started = program.parseAsync(line.split(" "), { from: "user" });
    await expect(started).rejects.toThrow("Run Quorate in WSL 2 or in a Linux container.");
  },
);
