/** The commands of docs/operating/access-control.md. */

import { expect, test } from "vitest";
import { freeTriple } from "../support/free-triple.ts";
import { GuideShell, stepsOf } from "./guide-shell.ts";

test("every command of the access control guide prints the documented output", async ({
  onTestFinished,
}) => {
  const shell = new GuideShell(onTestFinished);
  const steps = stepsOf("docs/operating/access-control.md", {
    8180: await freeTriple(),
    9193: await freeTriple(),
  });
  expect(steps.length).toBeGreaterThan(30);
  for (const step of steps) await shell.check(step);
});
