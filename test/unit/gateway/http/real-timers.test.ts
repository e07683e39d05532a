import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { realTimers, withDeadline } from "../../../../workers/bindings/timers.ts";
import { PendingReply } from "../../../../workers/gateway/quorum/pending-reply.ts";
import { isCollected } from "../../../support/garbage.ts";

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

test.each([
  [
    "a deadline",
    (reply: ApiReply) =>
      withDeadline(realTimers, 500, Promise.resolve(reply)).then(() => undefined),
  ],
  [
    "an attempt",
    (reply: ApiReply) => {
      const pending = new PendingReply(realTimers);
      pending.after(500, () => pending.end(null));
      pending.end(reply);
    },
  ],
])("the cancelled timer of %s does not keep the reply in memory", async (_, receive) => {
  const reply = new WeakRef({} as ApiReply);
  await receive(reply.deref()!);
  expect(await isCollected(reply)).toBe(true);
  expect(vi.getTimerCount()).toBe(1);
});
