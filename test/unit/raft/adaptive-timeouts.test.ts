import { expect, test } from "vitest";
import { AdaptiveTimeouts } from "../../../src/raft/timeouts/adaptive-timeouts.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";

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

function afterExpiries(count: number): AdaptiveTimeouts {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < count; i++) timeouts.onExpiry(i);
  return timeouts;
}

test("the first expiry gives the leader the configured fetch timeout to answer", () => {
  const timeouts = afterExpiries(1);
  expect(timeouts.leaderCheckTimeoutMs).toBe(2000);
  expect(timeoutsOf(timeouts)).toEqual([2000, 2000, 3000]);
});

test("each further expiry doubles all timeouts, up to a minute", () => {
  expect([2, 3, 6, 100].map(afterExpiries).map(timeoutsOf)).toEqual([
    [4000, 4000, 6000],
    [8000, 8000, 12_000],
    [60_000, 60_000, 90_000],
    [60_000, 60_000, 90_000],
  ]);
});

test("repeated expiries during one silence count once", () => {
  const timeouts = new AdaptiveTimeouts(DEFAULT_TIMING);
  for (let i = 0; i < 10; i++) timeouts.onExpiry(500);
  expect(timeouts.fetchTimeoutMs).toBe(2000);
});

test("eight timely fetches restore the configured timeouts after any number of expiries", () => {
  const timeouts = afterExpiries(6);
  for (let i = 1; i <= 7; i++) timeouts.onWorkingLeader(1, i * 5);
  expect(timeouts.fetchTimeoutMs).toBe(60_000);
  timeouts.onWorkingLeader(1, 40);
  expect([timeouts.fetchTimeoutMs, timeouts.leaderCheckTimeoutMs]).toEqual([2000, 150]);
});

test("the timeouts stay long while fetches take longer than the configured timeout", () => {
  const timeouts = afterExpiries(3);
  for (let i = 0; i < 100; i++) timeouts.onWorkingLeader(1, i * 5000);
  expect(timeouts.fetchTimeoutMs).toBe(8000);
});
