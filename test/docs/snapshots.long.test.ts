/** The tour of docs/operating/snapshots.md. */

import { expect, test } from "vitest";
import { project } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";
import { shellIn, stepsOf } from "./guide-shell.ts";

test("every step of the snapshot tour prints the documented output", async () => {
  const shell = await shellIn(project(3));
  const steps = stepsOf("docs/operating/snapshots.md", {
    8280: await freeTriple(),
    9293: await freeTriple(),
  });
  expect(steps.length).toBeGreaterThan(20);
  for (const step of steps) await shell.check(step);
});
