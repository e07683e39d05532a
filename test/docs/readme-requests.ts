/** The requests of the README. */

import { expect, onTestFinished } from "vitest";
import { GuideShell, stepsOf } from "./guide-shell.ts";

/** Sends them twice to a deployment on a loopback port. `cwd` has its `.dev.vars`. */
export async function sendReadmeRequests(cwd: string, port: string): Promise<void> {
  const shell = new GuideShell(onTestFinished);
  await shell.run(`cd ${cwd}`);
  const steps = stepsOf("README.md", { 8787: port }).filter(({ command }) => command !== "");
  expect(steps.filter(({ expected }) => expected !== undefined)).toHaveLength(5);
  const beforeDeletion = steps.slice(0, -1);
  for (const step of [...beforeDeletion, ...steps]) await shell.check(step);
}
