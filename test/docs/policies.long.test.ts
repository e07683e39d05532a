/** The commands of docs/operating/policies.md. */

import { expect, test } from "vitest";
import { freeTriple } from "../support/free-triple.ts";
import { GuideShell, stepsOf } from "./guide-shell.ts";

test("every command of the guide to policies prints the documented output", async (context) => {
  const shell = new GuideShell(context.onTestFinished);
  const steps = stepsOf("docs/operating/policies.md", {
    8380: await freeTriple(),
    9393: await freeTriple(),
  });
  expect(steps.length).toBeGreaterThan(20);
  for (const step of steps) await shell.check(step);
});
