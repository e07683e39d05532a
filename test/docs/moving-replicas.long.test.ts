/** The commands of docs/operating/moving-replicas.md, with the simulated brokers of `--demo`. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { shellIn, stepsOf } from "./guide-shell.ts";

test("the commands that rebalance, raise a factor and decommission print the documented output", async () => {
  // On a busy machine the short sessions of the demo could expire, which changes the plans.
  const sessions = "--property=broker.session.timeout.ms=15000";
  const shell = await shellIn((await startDev(["--demo", sessions])).cwd);
  const steps = stepsOf("docs/operating/moving-replicas.md");
  expect(steps).toHaveLength(29);
  for (const step of steps) await shell.check(step);
  expect(
    await shell.run("quorate config list --topic page-views; quorate config list --broker 11"),
  ).not.toContain("throttled");
});
