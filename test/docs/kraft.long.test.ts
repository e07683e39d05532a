/** The commands of docs/getting-started/kraft.md print the lines that the page shows. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

test("the page about KRaft shows the output of its commands", async () => {
  const shell = await shellIn((await startDev(["--demo"])).cwd);
  for (const example of examplesOf("docs/getting-started/kraft.md")) {
    expect(example.output, example.command).not.toBe("");
    // Every command can be repeated, and some show a change that takes seconds.
    await shell.checkLines(example, true);
  }
});
