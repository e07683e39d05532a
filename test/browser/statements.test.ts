/** What the console states stays true with a wrong clock, offline partitions and a cleaned log. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { activate, show, texts } from "../harness/browser/browser.ts";
import { type StartedQuorum, startQuorum } from "../harness/browser/started-quorum.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { checkedBrowser } from "./checks.ts";

const DAY_MS = 86_400_000;

const browser = checkedBrowser();
let quorum: StartedQuorum;

beforeAll(async () => {
  quorum = await startQuorum(["--demo"], { ...KEEPS_LEADER, "metadata.max.retention.bytes": 1 });
});
afterAll(() => quorum?.close());

test("ages follow the cluster's clock when the browser's clock is wrong", async () => {
  const page = await browser.open(`${quorum.url}/compare`, {}, (opened) =>
    opened.clock.install({ time: Date.now() + 3 * DAY_MS }),
  );
  const { oldest_offset: oldest } = (await quorum.client.log.batch()).value;
  expect(await texts(page, "main p")).toContainEqual(
    expect.stringContaining(`From offset ${oldest} `),
  );
  await page.fill("[name=moment]", "1h ago");
  await page.keyboard.press("Enter");
  await expect.poll(() => new URL(page.url()).search).toBe(`?at=${oldest}`);
  await expect
    .poll(() => texts(page, ".position"))
    .toEqual([expect.stringMatching(/ \d+ (ms|s|min) ago$/)]);
});

test("a broker is found by its listener as its own page prints it", async () => {
  const [listener] = (await quorum.client.brokers.get(12)).value.listeners;
  const { name, host, port } = listener!;
  const page = await browser.open(`${quorum.url}/brokers?q=${name}://${host}:${port}`);
  expect(await texts(page, "tbody td:first-child")).toEqual(["broker 12"]);
});

test("Compare says that a search leaves out the partitions of a new topic, and leads to them", async () => {
  const page = await browser.open(`${quorum.url}/compare?q=orders/3`);
  expect(await texts(page, ".note")).toContain(
    "The partitions of added or removed topics are not searched. Search all partitions",
  );
  await activate(page.getByRole("link", { name: "Search all partitions" }));
  await expect.poll(() => page.textContent(".changes")).toContain("orders/3");
});

test("an offline partition is not passed off as fully replicated", async () => {
  const { client } = quorum;
  const listeners = [{ name: "PLAINTEXT", host: "kafka.example.com", port: 9092 }];
  const { broker_epoch } = (await client.brokers.register({ broker_id: 21, listeners })).value;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  await client.brokers.heartbeat(21, heartbeat);
  await client.topics.create({ topic_name: "lonely", replicas_assignments: { 0: [21] } });
  await client.brokers.heartbeat(21, { ...heartbeat, want_fence: true });
  const page = await browser.open(`${quorum.url}/topics?state=under_replicated`);
  expect(await page.textContent("main")).toContain(
    "No partition with a leader is under-replicated",
  );
});

test("after the log is cleaned, the start of the history mentions the older states that are kept", async () => {
  const { client } = quorum;
  await client.snapshots.create();
  await expect
    .poll(async () => (await client.log.batch()).value.log_start_offset)
    .toBeGreaterThan(0);
  const { oldest_offset: oldest, log_start_offset: start } = (await client.log.batch()).value;
  const older = `Older states, back to offset ${oldest}, are kept without their times and records.`;
  const page = await browser.open(`${quorum.url}/?at=${start - 1}`);
  expect.soft(await page.textContent("main")).toContain(older);
  for (const path of ["/compare", `/compare?from=${oldest}&to=${oldest + 1}`]) {
    await show(page, path);
    expect.soft(await page.textContent("main"), path).toContain(older);
  }
  await show(page, `/log?at=${oldest}`);
  expect(await page.textContent("main")).toContain("There is no record to show.");
});
