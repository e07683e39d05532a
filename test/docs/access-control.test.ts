/** The commands of docs/operating/access-control.md. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { shellIn, stepsOf } from "./guide-shell.ts";

test("every command of the access control guide prints the documented output", async () => {
  const { cwd, httpPort } = await startDev();
  const shell = await shellIn(cwd);
  const steps = stepsOf("docs/operating/access-control.md", { 8787: httpPort });
  expect(steps).toHaveLength(29);
  for (const step of steps) await shell.check(step);
});
