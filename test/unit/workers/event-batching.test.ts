/** When the host handles the queued requests of clients. */

import { expect, test } from "vitest";
import {
  EventBatching,
  type Load,
  MAX_BATCH_SIZE,
} from "../../../workers/controller/runtime/event-batching.ts";

/** The state after a batch of `queued` requests. */
function after(queued: number): EventBatching {
  const batching = new EventBatching();
  batching.restartTimer(0);
  batching.onBatch({ queued, pending: 0 }, 0);
  return batching;
}

function isDue(batching: EventBatching, load: Load, nowMs: number): boolean {
  return nowMs >= batching.dueMs(load);
}

test("A single request is handled at once, also while a change is pending", () => {
  expect(isDue(new EventBatching(), { queued: 1, pending: 0 }, 0)).toBe(true);
  expect(isDue(after(1), { queued: 1, pending: 0 }, 0)).toBe(true);
  expect(isDue(after(1), { queued: 1, pending: 1 }, 0)).toBe(true);
});

test.each([
  [2, 2],
  [8, 8],
  [16, 16],
  [30, 16],
  [40, 20],
  [128, 64],
  [200, 100],
  [384, 128],
])("After %i concurrent requests a batch is handled when %i are queued", (concurrent, size) => {
  const batching = after(concurrent);
  for (const pending of [0, 5]) {
    expect(isDue(batching, { queued: size - 1, pending }, 0)).toBe(false);
    expect(isDue(batching, { queued: size, pending }, 0)).toBe(true);
  }
  expect(size).toBeLessThanOrEqual(MAX_BATCH_SIZE);
});

test("A batch waits at most 2 ms for more requests, and at most 10 ms for a round trip to the followers", () => {
  const batching = after(8);
  batching.restartTimer(1000);
  expect(isDue(batching, { queued: 1, pending: 0 }, 1001)).toBe(false);
  expect(isDue(batching, { queued: 1, pending: 0 }, 1002)).toBe(true);
  expect(isDue(batching, { queued: 1, pending: 3 }, 1009)).toBe(false);
  expect(isDue(batching, { queued: 1, pending: 3 }, 1010)).toBe(true);
});

test("Pending changes count as concurrent requests", () => {
  const batching = after(1);
  batching.onBatch({ queued: 3, pending: 5 }, 0);
  expect(isDue(batching, { queued: 7, pending: 0 }, 0)).toBe(false);
  expect(isDue(batching, { queued: 8, pending: 0 }, 0)).toBe(true);
});

test("The estimate of concurrent requests decays with each batch", () => {
  const batching = after(8);
  let batches = 0;
  while (!isDue(batching, { queued: 1, pending: 0 }, 0)) {
    batching.onBatch({ queued: 1, pending: 0 }, 0);
    batches += 1;
  }
  expect(batches).toBe(7);
});
