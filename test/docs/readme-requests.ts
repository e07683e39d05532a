/** The requests of the README. */

import { spawnSync } from "node:child_process";
import { expect } from "vitest";
import { examplesOf, type Step, shellIn, stepsOf } from "./guide-shell.ts";

/** Each command that ends with `jq -c` prints one line of the block below the commands. */
export function readmeSteps(): Step[] {
  const lines = examplesOf("README.md")[0]!.output.split("\n");
  return stepsOf("README.md")
    .filter(({ command }) => command !== "")
    .map((step) => ({
      ...step,
      expected: step.command.includes("jq -c") ? lines.shift() : undefined,
    }));
}

/** An interactive zsh, the default shell of macOS, takes a comment for a command. */
export function pasteReadmeIntoZsh(cwd: string): void {
  const { command, output } = examplesOf("README.md")[0]!;
  // Without its line editor, zsh reads the standard input even if the test has a terminal.
  const { stdout, stderr } = spawnSync("zsh", ["-f", "-i", "-s", "+Z"], {
    cwd,
    input: `${command}\n`,
    encoding: "utf8",
  });
  expect(stderr).not.toContain("zsh: ");
  expect(stdout).toBe(`${output}\n`);
}

/** Sends them twice, and a wrong one. `cwd` has the file with the variables of `npm start`. */
export async function sendReadmeRequests(cwd: string): Promise<void> {
  const shell = await shellIn(cwd);
  const steps = readmeSteps();
  expect(steps.filter(({ expected }) => expected !== undefined)).toHaveLength(4);
  for (const { command, expected = "" } of [...steps, ...steps])
    expect(await shell.run(command), command).toBe(expected);
  const readOfDeletedTopic = steps.find(({ command }) => command.includes("/partitions/0"))!;
  expect(await shell.run(readOfDeletedTopic.command)).toContain('"error_code":40403');
}
