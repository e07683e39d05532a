/** The clock of a controller when the system clock is changed. */
import { expect, test } from "vitest";
import { MonotonicClock } from "../../../workers/controller/monotonic-clock.ts";

test("the monotonic clock equals the system clock while that is not changed", () => {
  const clock = new MonotonicClock();
  expect([1000, 1001, 1001, 1500].map((wallMs) => clock.read(wallMs))).toEqual([
    1000, 1001, 1001, 1500,
  ]);
});

test("the monotonic clock continues when the system clock is set back", () => {
  const clock = new MonotonicClock();
  const readings = [1000, 400, 450, 100, 160].map((wallMs) => clock.read(wallMs));
  expect(readings).toEqual([1000, 1000, 1050, 1050, 1110]);
});

test("the monotonic clock follows the system clock forward, but not back", () => {
  const clock = new MonotonicClock();
  expect([1000, 31_000, 1000, 1100].map((wallMs) => clock.read(wallMs))).toEqual([
    1000, 31_000, 31_000, 31_100,
  ]);
});
