import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { realTimers } from "../../../../workers/bindings/timers.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

test.each([500, 501])("a timer of %i ms runs once, when it is due", (delayMs) => {
  const run = vi.fn();
  realTimers.after(delayMs, run);
  vi.advanceTimersByTime(delayMs - 1);
  expect(run).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2000);
  expect(run).toHaveBeenCalledOnce();
});

test.each([
  [500, 1],
  [501, 0],
])("a cancelled timer of %i ms does not run, and leaves %i active timers", (delayMs, left) => {
  const run = vi.fn();
  const cancel = realTimers.after(delayMs, run);
  cancel();
  expect(vi.getTimerCount()).toBe(left);
  vi.advanceTimersByTime(2000);
  expect(run).not.toHaveBeenCalled();
  expect(vi.getTimerCount()).toBe(0);
});
