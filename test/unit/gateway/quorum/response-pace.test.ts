/** The share of the thread that large responses get. */

import { expect, test } from "vitest";
import type { LimitName } from "../../../../src/limits/limit-counts.ts";
import { MAX_WAITING, ResponsePace } from "../../../../workers/gateway/quorum/response-pace.ts";

/** A pace after a response to "large" that has taken `costMs`. Its timers never expire. */
function paceAfter(costMs: number) {
  const clock = { nowMs: 1000 + costMs };
  const counts = { "request-rate": 0 } as Record<LimitName, number>;
  const pace = new ResponsePace({ nowMs: () => clock.nowMs, after: () => () => {} }, counts);
  pace.onResponse("large", 1000);
  return { pace, clock, counts };
}

test("after a large response its client waits for as long as it has taken, and other clients do not", () => {
  const { pace, clock } = paceAfter(30);
  clock.nowMs += 29;
  expect([pace.isResting("large"), pace.isResting("other")]).toEqual([true, false]);
  clock.nowMs += 1;
  expect(pace.isResting("large")).toBe(false);
});

test("neither a cheap response nor a clock that is set back delays a client", () => {
  expect(paceAfter(2).pace.isResting("large")).toBe(false);
  const { pace, clock } = paceAfter(30);
  clock.nowMs -= 900;
  expect(pace.isResting("large")).toBe(false);
});

test("too many waiting results are refused, and those of clients that have left do not count", async () => {
  const { pace, clock, counts } = paceAfter(30);
  for (let i = 0; i < MAX_WAITING; i++) void pace.wait(clock.nowMs);
  await expect(pace.wait(clock.nowMs)).rejects.toMatchObject({ status: 429 });
  clock.nowMs += 1000;
  void pace.wait(clock.nowMs);
  expect(counts["request-rate"]).toBe(1);
});
