/** A clone that Git for Windows has made, for use in WSL or a container. */

import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, testFolder } from "../../support/command.ts";

test("scripts keep their line endings with core.autocrlf", () => {
  const cwd = testFolder();
  for (const name of [".gitattributes", "ops/quorate"]) cpSync(join(ROOT, name), join(cwd, name));
  for (const line of ["init", "add .", "checkout-index --all --prefix=windows/"])
    execFileSync("git", ["-c", "core.autocrlf=true", ...line.split(" ")], { cwd, stdio: "pipe" });
  expect(readFileSync(join(cwd, "windows/ops/quorate"), "utf8")).not.toContain("\r");
});
