/** When a sole voter may sleep, and what it concludes when it wakes. */

import { expect, test } from "vitest";
import { BROKER_IDS, MonitoredBrokers } from "./monitored-brokers.ts";

const watched = (holdMs = 60_000) =>
  new MonitoredBrokers({ properties: { "quorate.broker.silence.hold.ms": `${holdMs}` } });
const monitorOf = ({ parts }: MonitoredBrokers) => parts.leadership.active!.brokers;
const canSleep = (brokers: MonitoredBrokers) => monitorOf(brokers).canSleep(brokers.cluster.nowMs);

/** No event arrives for a while, and the next one begins with the overdue tick. */
function sleep(brokers: MonitoredBrokers, durationMs: number): void {
  brokers.cluster.nowMs += durationMs;
  monitorOf(brokers).onSleepEnd(brokers.cluster.nowMs);
  brokers.cluster.deliver(1, { kind: "tick" });
}

test("a controller sleeps only if the hold would outlast the sleep", () => {
  expect([0, 9999, 10_000].map((holdMs) => canSleep(watched(holdMs)))).toEqual([
    false,
    false,
    true,
  ]);
});

test.each([
  ["stops fetching", (brokers: MonitoredBrokers) => brokers.running.delete(101)],
  ["closes its connections", (brokers: MonitoredBrokers) => brokers.disconnect(101)],
])("a controller stays awake from the time when a broker %s until it is fenced", (_, fail) => {
  const brokers = watched();
  fail(brokers);
  brokers.pass(1600);
  expect(canSleep(brokers)).toBe(false);
  brokers.pass(9000);
  expect([brokers.verdicts.at(-1), canSleep(brokers)]).toEqual(["101 session-expired", true]);
});

test("the hold of brokers that fall silent during a sleep ends as it would without one", () => {
  const brokers = watched();
  brokers.running.clear();
  sleep(brokers, 9000);
  brokers.pass(59_000);
  expect(brokers.verdicts).toEqual([]);
  brokers.pass(2000);
  expect(brokers.verdicts).toEqual(BROKER_IDS.map((id) => `${id} hold-ended`));
});

test.each([9500, 120_000])(
  "a pause of %i ms during a sleep fences no broker, even if a registration is read before their heartbeats",
  (pauseMs) => {
    const brokers = watched();
    sleep(brokers, pauseMs);
    brokers.register(104);
    brokers.pass(15_000);
    expect([brokers.verdicts, brokers.parts.faults.current]).toEqual([[], []]);
  },
);

test.each([
  {
    name: "is fenced if it has fallen silent",
    isRunning: false,
    verdicts: ["103 session-expired"],
  },
  { name: "stays if its heartbeats have waited", isRunning: true, verdicts: [] },
])("the only unfenced broker $name during a sleep", ({ isRunning, verdicts }) => {
  const brokers = watched();
  for (const id of [101, 102]) brokers.running.delete(id);
  brokers.pass(10_000);
  expect(canSleep(brokers)).toBe(true);
  if (!isRunning) brokers.running.clear();
  sleep(brokers, 9000);
  brokers.pass(1200);
  expect(brokers.verdicts.slice(2)).toEqual(verdicts);
});
