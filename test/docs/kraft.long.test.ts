/** The commands of docs/getting-started/kraft.md print the lines that the page shows. */

import { expect, test } from "vitest";
import { startDev } from "../support/dev-project.ts";
import { examplesOf, shellIn } from "./guide-shell.ts";

/**
 * The lines of an output without what differs between runs: ids, numbers, the width of columns, and
 * the cause of an election.
 */
function shapes(output: string): string[] {
  return output.split("\n").map((line) =>
    line
      .replaceAll(/"[\w-]{22}"/g, "<id>")
      .replaceAll(/\d+/g, "0")
      .replaceAll(/ +/g, " ")
      .replace(/(?<=in epoch 0): .*/, "")
      .trim(),
  );
}

test("the page about KRaft shows the output of its commands", async () => {
  const shell = await shellIn((await startDev(["--demo"])).cwd);
  for (const { command, output } of examplesOf("docs/getting-started/kraft.md")) {
    expect(output, command).not.toBe("");
    // Every command can be repeated, and some show a change that takes seconds.
    await expect
      .poll(async () => shapes(await shell.run(command)), { message: command, interval: 500 })
      .toEqual(expect.arrayContaining(shapes(output)));
  }
});
