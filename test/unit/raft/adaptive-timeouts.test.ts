import { expect, test } from "vitest";
import { AdaptiveTimeouts } from "../../../src/raft/timeouts/adaptive-timeouts.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";

const FRUITLESS = { tenureMs: 300, hasCommitted: false };
const timeoutsOf = ({ fetchTimeoutMs, requestTimeoutMs, checkQuorumMs }: AdaptiveTimeouts) => [
  fetchTimeoutMs,
  requestTimeoutMs,
  checkQuorumMs,
];

test("a silence is unusual after the shortest interval during writes, and after the longest poll in an idle quorum", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 100; i++) timeouts.onFetchResponse(5);
  expect(timeouts.unusualIntervalMs).toBe(50);
  for (let i = 0; i < 100; i++) timeouts.onFetchResponse(501);
  expect(timeouts.unusualIntervalMs).toBeGreaterThan(500);
  expect(timeouts.unusualIntervalMs).toBeLessThan(510);
});

test("the time for an answer grows with the usual delays, up to the fetch timeout", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 50; i++) timeouts.onDelay(1);
  expect(timeouts.leaderCheckTimeoutMs).toBeLessThan(170);
  for (let i = 0; i < 50; i++) timeouts.onDelay(i % 2 === 0 ? 5 : 60);
  expect(timeouts.leaderCheckTimeoutMs).toBeGreaterThan(600);
  for (let i = 0; i < 50; i++) timeouts.onDelay(i % 2 === 0 ? 5 : 400);
  expect(timeouts.leaderCheckTimeoutMs).toBe(2000);
});

test("a steady round trip adds to the time for an answer once", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 100; i++) timeouts.onFetchResponse(580);
  expect([timeouts.roundTripMs, timeouts.leaderCheckTimeoutMs]).toEqual([79, 237]);
});

test("the estimate of the round trip falls at once, rises slowly, and has a limit", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  timeouts.onRoundTrip(80);
  expect(timeouts.roundTripMs).toBe(10);
  for (let i = 0; i < 100; i++) timeouts.onRoundTrip(60_000);
  expect(timeouts.roundTripMs).toBe(299);
  timeouts.onRoundTrip(2);
  expect(timeouts.roundTripMs).toBe(2);
});

test("responses during writes do not hide the usual delays", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 50; i++) timeouts.onDelay(i % 2 === 0 ? 5 : 60);
  for (let i = 0; i < 5000; i++) timeouts.onFetchResponse(5);
  expect(timeouts.leaderCheckTimeoutMs).toBeGreaterThan(600);
});

test("a leader that answers after the fetch timeout gets twice the time, unless this replica was suspended", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  timeouts.onLeaderAlive(60_000, 0);
  expect(timeouts.fetchTimeoutMs).toBe(2000);
  timeouts.onLeaderAlive(2500, 0);
  expect(timeouts.fetchTimeoutMs).toBe(4000);
});

test("each fruitless leader doubles all timeouts, up to a minute", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  const seen = [timeoutsOf(timeouts)];
  for (let i = 0; i < 7; i++) {
    timeouts.onSilentLeaderReplaced(FRUITLESS, i * 3000);
    seen.push(timeoutsOf(timeouts));
  }
  expect(seen).toEqual([
    [2000, 2000, 3000],
    [4000, 4000, 6000],
    [8000, 8000, 12_000],
    [16_000, 16_000, 24_000],
    [32_000, 32_000, 48_000],
    [60_000, 60_000, 90_000],
    [60_000, 60_000, 90_000],
    [60_000, 60_000, 90_000],
  ]);
});

test("after a fruitless leader, the next one gets more time to answer", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  timeouts.onSilentLeaderReplaced(FRUITLESS, 0);
  expect(timeouts.leaderCheckTimeoutMs).toBe(1200);
  timeouts.onSilentLeaderReplaced(FRUITLESS, 2000);
  expect(timeouts.leaderCheckTimeoutMs).toBe(8000);
});

test("a leader that has worked before it fell silent changes no timeout", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  timeouts.onSilentLeaderReplaced({ tenureMs: 2500, hasCommitted: true }, 0);
  timeouts.onSilentLeaderReplaced({ tenureMs: 600_000, hasCommitted: false }, 0);
  expect(timeoutsOf(timeouts)).toEqual([2000, 2000, 3000]);
});

test.each([
  [1, 4000],
  [2, 8000],
  [5, 8000],
])(
  "after %i fruitless leaders, the loss of leaders that have worked for 3 s leaves a fetch timeout of %i ms",
  (fruitless, fetchTimeoutMs) => {
    const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
    for (let i = 0; i < fruitless; i++) timeouts.onSilentLeaderReplaced(FRUITLESS, 0);
    for (let i = 1; i <= 5; i++)
      timeouts.onSilentLeaderReplaced({ tenureMs: 3000, hasCommitted: true }, i * 20_000);
    expect(timeouts.fetchTimeoutMs).toBe(fetchTimeoutMs);
  },
);

test("the timeouts return one step at a time while a leader works", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  timeouts.onSilentLeaderReplaced(FRUITLESS, 0);
  timeouts.onSilentLeaderReplaced(FRUITLESS, 0);
  const changes: [number, number][] = [];
  let last = timeouts.fetchTimeoutMs;
  for (let nowMs = 0; nowMs <= 600_000; nowMs += 1000) {
    timeouts.onWorkingLeader(1, nowMs);
    if (timeouts.fetchTimeoutMs === last) continue;
    last = timeouts.fetchTimeoutMs;
    changes.push([nowMs, last]);
  }
  expect(changes).toEqual([
    [60_000, 4000],
    [120_000, 2000],
  ]);
});

test("the timeouts keep a step for as long as the leader needs it", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 3; i++) timeouts.onSilentLeaderReplaced(FRUITLESS, 0);
  const seen = new Set<number>();
  for (let nowMs = 0; nowMs <= 3_600_000; nowMs += 5000) {
    timeouts.onWorkingLeader(1, nowMs);
    seen.add(timeouts.fetchTimeoutMs);
  }
  expect([...seen]).toEqual([16_000, 8000]);
});

test("a leader that is cut off every three minutes does not accumulate steps", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let epoch = 1; epoch <= 20; epoch++) {
    const startMs = epoch * 180_000;
    timeouts.onResignedWithoutMajority(startMs);
    for (let elapsedMs = 10_000; elapsedMs < 180_000; elapsedMs += 500)
      timeouts.onWorkingLeader(epoch, startMs + elapsedMs);
  }
  expect(timeouts.fetchTimeoutMs).toBe(2000);
});
