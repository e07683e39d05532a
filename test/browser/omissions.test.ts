/** Compare says what it leaves out, and the Tour drops what no longer applies. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { activate, texts } from "../harness/browser/browser.ts";
import { type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser } from "./checks.ts";

const browser = checkedBrowser();
let quorum: StartedQuorum;

beforeAll(async () => {
  quorum = await startQuorum(["--demo"], { ...KEEPS_LEADER, "metadata.max.retention.bytes": 1 });
});
afterAll(() => quorum?.close());

test("Compare does not pass off a new access token as no change", async () => {
  const from = await quorum.newestOffset();
  await quorum.client.accessTokens.create({ principal: "User:bob" });
  const page = await browser.open(`${quorum.url}/compare?from=${from}`);
  expect(await texts(page, ".empty p")).toContain(
    "A diff leaves out access tokens, policies, and changes that were undone.",
  );
});

test("Compare lists the last ten fencings, and leads to all of them", async () => {
  const { brokers } = quorum.client;
  const from = await quorum.newestOffset();
  const listeners = [{ name: "PLAINTEXT", host: "kafka.example.com", port: 9092 }];
  const { broker_epoch } = (await brokers.register({ broker_id: 21, listeners })).value;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  for (let count = 0; count < 11; count++)
    for (const want_fence of [false, true])
      await brokers.heartbeat(21, { ...heartbeat, want_fence });
  const page = await browser.open(`${quorum.url}/compare?from=${from}`);
  const fencings = page.locator(".events > li");
  expect(await fencings.count()).toBe(10);
  expect(await texts(page, ".events + .note")).toEqual(["These are the last 10. Show all 11"]);
  await activate(page.getByRole("link", { name: "Show all 11" }));
  await expect.poll(() => fencings.count()).toBe(11);
});

test("Compare and the time bar say where their search for elections has stopped", async () => {
  const [election] = await quorum.client.quorum.listElections().all();
  const data = Array.from({ length: 2000 }, (_, index) => ({ ...election, offset: 3000 - index }));
  const page = await browser.open(`${quorum.url}/compare`, {}, (opened) =>
    opened.route(/\/quorum\/elections/, async (route) => {
      const response = await route.fetch();
      const json = { data, metadata: { next: `${response.url()}&page_token=older` } };
      await route.fulfill({ response, json });
    }),
  );
  expect(await texts(page, ".note")).toContain(
    "The search stopped at offset 1001. Compare up to there to see earlier ones.",
  );
  await expect.poll(() => texts(page, ".hint")).toEqual(["Drag to go back. Marks begin at 1001"]);
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("the Tour stores its progress by cluster ID, because another cluster may get the same address", async () => {
  const { client } = quorum;
  await client.topics.create({ topic_name: "tour" });
  const page = await browser.open(`${quorum.url}/tour`);
  const storedKeys = await page.evaluate(() => Object.keys(localStorage));
  const { cluster_id } = (await client.quorum.get()).value;
  expect(storedKeys.filter((key) => key.includes("tour"))).toEqual([
    expect.stringContaining(cluster_id),
  ]);
});

test("an open Tour stops linking to records that the log has cleaned", async () => {
  const page = await browser.open(`${quorum.url}/tour`);
  const links = page.getByRole("link", { name: "Records", exact: true });
  expect(await links.count()).toBeGreaterThan(0);
  await quorum.client.snapshots.create();
  await page.getByText("now starts at offset").waitFor();
  expect(await links.count()).toBe(0);
  expect(await page.textContent("main")).toContain("Done earlier.");
});
