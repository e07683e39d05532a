/** The whole tour under `npm start` with `--data`, and with each command in a new terminal. */

import { once } from "node:events";
import { expect, test } from "vitest";
import { loaded, texts } from "../harness/browser/browser.ts";
import { project } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";
import { checkedBrowser, expectAccessible } from "./checks.ts";
import { commandsIn, npmStart, run } from "./terminal.ts";

const browser = checkedBrowser();

test("the tour works to its end, is not advanced by a restart, and stays done after a reload", async () => {
  const cwd = project(3);
  const ports = [`--http-port=${await freeTriple()}`, `--kafka-port=${await freeTriple()}`];
  const options = ["--demo", "--data=elsewhere", ...ports];
  const first = await npmStart(options, cwd);
  const link = first.link.replace("/#", "/tour#");
  const page = await browser.open(link);
  const [setup] = await commandsIn(page);
  const step = (title: string) =>
    page.locator(".tour > li", { has: page.getByRole("heading", { name: title }) });
  const ticked = (title: string) => step(title).getByRole("img", { name: "done" }).waitFor();
  const follow = async (title: string) =>
    run([setup!, (await commandsIn(step(title))).at(-1)!], cwd);
  for (const title of ["Create a topic", "Change a config", "Lose a broker", "Bring it back"]) {
    await follow(title);
    await ticked(title);
  }

  // What a step with snapshots offers depends on the records and snapshots that exist by then.
  const complete = async (title: string) => {
    const followAgain = async () => {
      const commands = (await commandsIn(step(title))).slice(-1);
      await run([setup!, ...commands], cwd);
      return commands;
    };
    await expect.poll(followAgain).toEqual([]);
    await ticked(title);
  };
  await complete("Compare two snapshots");

  await expectAccessible(page, "tour-local");
  const [retention] = await commandsIn(step("Clean the log"));
  first.child.kill("SIGINT");
  await once(first.child, "exit");
  await npmStart([...options, ...retention!.split(" ")], cwd);
  await page.reload();
  await loaded(page);
  await step("Replace the active controller").locator("code").waitFor();
  await follow("Replace the active controller");
  await ticked("Replace the active controller");
  await complete("Clean the log");
  await page.getByText("9 of 9 steps done").waitFor();

  const done = await texts(page, ".tour .done h2");
  await page.reload();
  await expect.poll(() => texts(page, ".tour .done h2")).toEqual(done);
  const other = await browser.open(link);
  expect((await texts(other, ".tour .done h2")).slice(0, 4)).toEqual(done.slice(0, 4));
});
