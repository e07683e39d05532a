/** The commands of docs/getting-started/kraft.md print the lines that the page shows. */

import { dirname } from "node:path";
import { expect, test } from "vitest";
import { runUntil, startArguments } from "../support/command.ts";
import { examplesOf, GuideShell } from "./guide-shell.ts";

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

test("the page about KRaft shows the output of its commands", async ({ onTestFinished }) => {
  const { args, data, url } = await startArguments("--demo");
  await runUntil(args, "Press Ctrl-C");
  const shell = new GuideShell(onTestFinished, { QUORATE_URL: url });
  await shell.run("export PATH=$PWD/ops:$PATH");
  // `quorate demo` finds the brokers by their data folder.
  await shell.run(`cd ${dirname(data)} && ln -s ${data} .quorate-demo`);
  for (const { command, output } of examplesOf("docs/getting-started/kraft.md")) {
    expect(output, command).not.toBe("");
    // Every command can be repeated, and some show a change that takes seconds.
    await expect
      .poll(async () => shapes(await shell.run(command)), { message: command, interval: 500 })
      .toEqual(expect.arrayContaining(shapes(output)));
  }
});
