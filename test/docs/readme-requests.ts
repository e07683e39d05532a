/** The requests of the README. */

import { expect } from "vitest";
import { shellIn, stepsOf } from "./guide-shell.ts";

/** Sends them twice, and a wrong one. `cwd` has the file with the variables of `npm start`. */
export async function sendReadmeRequests(cwd: string): Promise<void> {
  const shell = await shellIn(cwd);
  const steps = stepsOf("README.md").filter(({ command }) => command !== "");
  expect(steps.filter(({ expected }) => expected !== undefined)).toHaveLength(4);
  for (const { command, expected = "" } of [...steps, ...steps])
    expect(await shell.run(command), command).toBe(expected);
  const readOfDeletedTopic = steps.find(({ command }) => command.includes("/partitions/0"))!;
  expect(await shell.run(readOfDeletedTopic.command)).toContain('"error_code":40403');
}
