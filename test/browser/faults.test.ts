/** The line of a fault, with and without a majority. */

import { expect, onTestFinished, test } from "vitest";
import { FAULT_TEXTS } from "../../client/sentences/faults.ts";
import { texts } from "../harness/browser/browser.ts";
import { Quorate } from "../harness/quorate.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();

test("a fault shows its cause, remedy and detail, also without a majority, until it ends", async () => {
  const quorate = await Quorate.start();
  onTestFinished(() => quorate.close());
  const page = await browser.open(quorate.controller(1).baseUrl);
  const faults = () => texts(page, "[aria-label=Faults] li");
  const { cause, remedy } = FAULT_TEXTS["controller-down"];
  const line = (id: number) =>
    `Controller ${id}: controller-down. ${cause} ${remedy} connect ECONNREFUSED 127.0.0.1:${quorate.controller(id).kafkaPort}`;

  await quorate.controller(2).kill();
  await expect.poll(faults).toEqual([line(2)]);
  await expect.poll(() => texts(page, ".statement")).toEqual(["The cluster has a fault."]);
  await expectAccessible(page, "fault");

  await quorate.controller(3).kill();
  await expect.poll(faults).toEqual([line(2), line(3)]);
  await expect
    .poll(() => texts(page, ".outage .statement, .position"))
    .toEqual([
      "The majority is lost: 2 of 3 controllers are needed, and only controller 1 responds.",
      "Not live",
    ]);
  await page.setViewportSize(PHONE);
  await expectAccessible(page, "faults-phone");

  for (const id of [2, 3]) await quorate.controller(id).restart();
  await expect.poll(faults).toEqual([]);
});
