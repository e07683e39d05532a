/** The commands of docs/operating/policies.md. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { shellIn, stepsOf } from "./guide-shell.ts";

test("every command of the guide to policies prints the documented output", async () => {
  const shell = await shellIn((await startDev(["--demo"])).cwd);
  const steps = stepsOf("docs/operating/policies.md");
  expect(steps).toHaveLength(19);
  for (const step of steps) await shell.check(step);
});
