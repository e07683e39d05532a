// The system clock of real processes is set forward.

import { expect, test } from "vitest";
import {
  backupBytes,
  change,
  eventAt,
  HOUR_S,
  isBrokerFenced,
  joinSilentBroker,
  othersThan,
  startShifted,
  YEAR_S,
} from "./shifted-quorum.ts";

test("a follower whose clock was ahead and is corrected replaces a suspended leader", async () => {
  const quorum = await startShifted(true);
  const first = await quorum.leader();
  const [corrected] = othersThan(first);
  quorum.clocks.set(corrected, 24 * HOUR_S);
  await quorum.printed(eventAt(corrected, "clock-skewed"));
  quorum.clocks.set(corrected, 0);
  await quorum.printed(new RegExp(`^controller ${corrected}: workerd restarted`));
  const client = quorum.client(corrected);
  await expect.poll(() => quorum.leader(corrected)).toBeGreaterThan(0);
  const leader = await quorum.leader(corrected);
  const [a, b] = othersThan(leader);
  const [longer, shorter] = b === corrected ? [b, a] : [a, b];
  // With the longer log, the corrected controller is the only one that can win.
  quorum.signal(shorter, "SIGSTOP");
  for (let i = 0; i < 3; i++) await expect.poll(() => change(client)).toBeUndefined();
  quorum.signal(leader, "SIGSTOP");
  quorum.signal(shorter, "SIGCONT");
  await expect.poll(() => quorum.leader(longer)).toBe(longer);
  expect(quorum.matching(/workerd cannot continue/)).toHaveLength(1);
});

test("a leader whose clock is a year ahead is replaced, and deletes and fences nothing", async () => {
  const quorum = await startShifted(true, {
    "broker.session.timeout.ms": "600000",
    "quorate.cleaning.interval.ms": "100",
  });
  const leader = await quorum.leader();
  const [follower] = othersThan(leader);
  const client = quorum.client(follower);
  await joinSilentBroker(client);
  const topic = { topic_name: "orders" };
  const create = async () => (await client.topics.create(topic, { idempotencyKey: "k" })).value;
  const created = await create();
  await backupBytes(client);
  quorum.clocks.set(leader, YEAR_S);
  await quorum.printed(eventAt(leader, "clock-skewed"));
  await expect.poll(() => quorum.leader(follower)).not.toBe(leader);
  expect(await create()).toEqual(created);
  expect(await isBrokerFenced(client)).toBe(false);
  // The correction restarts the process, after which its output is complete.
  quorum.clocks.set(leader, 0);
  await quorum.printed(new RegExp(`^controller ${leader}: workerd restarted`));
  expect(quorum.matching(/log-cleaned|snapshot-deleted/)).toEqual([]);
  const { value: newest } = await client.log.batch();
  expect(newest.timestamp_ms).toBeLessThanOrEqual(Date.now());
});

test("after the clock of the only process is set forward, no broker is fenced and nothing is restarted", async () => {
  const quorum = await startShifted(false, { "broker.session.timeout.ms": "600000" });
  const client = quorum.client();
  await joinSilentBroker(client);
  quorum.clocks.set("single", HOUR_S);
  await expect.poll(() => change(client)).toBeUndefined();
  expect(await backupBytes(client)).toBeGreaterThan(0);
  expect(await isBrokerFenced(client)).toBe(false);
  expect(quorum.matching(/cannot continue|clock-skewed/)).toEqual([]);
});
