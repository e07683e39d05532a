/** The tour of docs/operating/snapshots.md. */

import { expect, test } from "vitest";
import { freeTriple } from "../support/free-triple.ts";
import { GuideShell, stepsOf } from "./guide-shell.ts";

test("every step of the snapshot tour prints the documented output", async ({ onTestFinished }) => {
  const shell = new GuideShell(onTestFinished);
  const steps = stepsOf("docs/operating/snapshots.md", {
    8280: await freeTriple(),
    9293: await freeTriple(),
  });
  expect(steps.length).toBeGreaterThan(20);
  for (const step of steps) await shell.check(step);
});
