/** An open page while a broker of the demo cluster is replaced. */

import { expect, onTestFinished, test } from "vitest";
import { activate, show, texts } from "../harness/browser/browser.ts";
import { startQuorum } from "../harness/browser/started-quorum.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();

test("the page draws the replicas of each broker and rack, and follows a decommission to its end", async () => {
  const quorum = await startQuorum(["--demo"]);
  onTestFinished(quorum.close);
  const { operations, brokers } = quorum.client;
  await quorum.demo("add", 14);
  const offsetBefore = await quorum.newestOffset();
  const { replicas, leaders, rack } = (await brokers.countReplicas()).value.brokers[0]!;
  const page = await browser.open(quorum.url, { viewport: { width: 1280, height: 1400 } });
  const expectProgress = (text: string) =>
    expect
      .poll(() => texts(page, ".progress .state"))
      .toEqual([`The decommission of broker 11 is ${text}.`]);
  const bars = () => texts(page, ".racks li");

  await operations.start({ goal: "decommission", broker_ids: [11], rate_bytes_per_second: 1024 });
  await expectProgress(`running: 0 of ${replicas} moves finished`);
  await expectAccessible(page, "operation-summary");
  await activate(page.getByText("Moves and brokers"));
  await operations.pause();
  await expectProgress(`paused: 0 of ${replicas} moves finished`);
  const { moves } = (await operations.current()).value!;
  expect(await texts(page, "[data-label='Moving partition']")).toEqual(
    moves.map((move) => `${move.topic_name}/${move.partition_id}`),
  );
  await expect.poll(bars).toContain("broker 14 5 replicas, 0 leaders, 5 copying");
  await expectAccessible(page, "operation");
  await page.setViewportSize({ ...PHONE, height: 2000 });
  await page.emulateMedia({ colorScheme: "dark" });
  await expectAccessible(page, "operation-phone");
  const progress = (await page.locator("progress").boundingBox())!;
  expect(progress.y + progress.height).toBeLessThan(PHONE.height);

  await operations.setRate(0);
  await operations.resume();
  await expectProgress(`completed: ${replicas} moves finished`);
  await expect.poll(bars).toContain("broker 11 0 replicas, 0 leaders");

  await show(page, `/brokers?at=${offsetBefore}`);
  expect(await bars()).toContain(`broker 11 ${replicas} replicas, ${leaders} leaders`);
  expect(await texts(page, ".racks h3")).toContain(
    `Rack ${rack} ${replicas} replicas, ${leaders} leaders`,
  );
  expect(await texts(page, ".progress")).toEqual([]);
});
