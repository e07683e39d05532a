/** The commands of docs/operating/moving-replicas.md, with the simulated brokers of `--demo`. */

import { expect, test } from "vitest";
import { runUntil, startArguments, testFolder } from "../support/command.ts";
import { GuideShell, stepsOf } from "./guide-shell.ts";

test("the commands that rebalance, raise a factor and decommission print the documented output", async ({
  onTestFinished,
}) => {
  // On a busy machine the short sessions of the demo could expire, which changes the plans.
  const sessions = "--property=broker.session.timeout.ms=15000";
  const { args, url, data, httpPort } = await startArguments("--demo", sessions);
  await runUntil(args, "Press Ctrl-C");
  const shell = new GuideShell(onTestFinished, { QUORATE_URL: url });
  await shell.run(`export PATH=$PWD/ops:$PATH; cd ${testFolder()}; ln -s ${data} .quorate-demo`);
  const steps = stepsOf("docs/operating/moving-replicas.md", { 8080: httpPort });
  expect(steps).toHaveLength(29);
  for (const step of steps) await shell.check(step);
  expect(
    await shell.run("quorate config list --topic page-views; quorate config list --broker 11"),
  ).not.toContain("throttled");
});
