/**
 * The commands of docs/getting-started/first-cluster.md, with the simulated brokers of `--demo`.
 */

import { expect, test } from "vitest";
import { runUntil, startArguments } from "../support/command.ts";
import { GuideShell, stepsOf } from "./guide-shell.ts";

test("the first commands of a newcomer print the documented output", async ({ onTestFinished }) => {
  const { args, url, httpPort } = await startArguments("--demo");
  await runUntil(args, "Press Ctrl-C");
  const shell = new GuideShell(onTestFinished, { QUORATE_URL: url });
  await shell.run("export PATH=$PWD/ops:$PATH");
  const steps = stepsOf("docs/getting-started/first-cluster.md", { 8080: httpPort });
  expect(steps).toHaveLength(7);
  for (const step of steps) await shell.check(step);
});
