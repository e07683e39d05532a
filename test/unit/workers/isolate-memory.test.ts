/** The limit on the sum of the caches of all controllers in an isolate. */

import { afterEach, expect, test } from "vitest";
import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import { observeCaches, STEP_BYTES } from "../../../src/base/cache-memory.ts";
import { PageCache } from "../../../src/controller/requests/reads/queries/watch/page-cache.ts";
import { BufferLimit } from "../../../src/limits/buffer-limit.ts";
import { MemoryBudget } from "../../../src/limits/memory-budget.ts";
import { type Batch, readBatch } from "../../../src/protocol/record-batch.ts";
import { LogTail } from "../../../src/raft/storage/log-tail.ts";
import { cacheLimit, IsolateShares } from "../../../workers/controller/platform/isolate-memory.ts";
import { isCollected } from "../../support/garbage.ts";
import { dataBatch } from "../raft/lone-replica.ts";

afterEach(() => observeCaches(null));

/** A cache with 64 entries for each step. */
function filled(steps: number, bytesPerEntry = STEP_BYTES / 64): BoundedCache<number, number> {
  const cache = new BoundedCache<number, number>(10_000, bytesPerEntry);
  for (let key = 0; key < 64 * steps; key++) cache.set(key, key);
  return cache;
}

test("caches do not affect each other unless a host limits them", () => {
  expect([filled(100), filled(100)].map(({ size }) => size)).toEqual([6400, 6400]);
});

test("the oldest caches are cleared when the sum exceeds the limit", () => {
  observeCaches(cacheLimit(10 * STEP_BYTES));
  const caches = Array.from({ length: 5 }, () => filled(4));
  expect(caches.map(({ size }) => size)).toEqual([0, 0, 0, 256, 256]);
});

test("caches of pages give up only as many pages as the limit requires", () => {
  observeCaches(cacheLimit(10 * STEP_BYTES));
  const caches = [1, 2].map(() => new PageCache<number>(8 * STEP_BYTES));
  for (const cache of caches)
    for (let page = 0; page < 8; page++) cache.add(`page ${page}`, page, STEP_BYTES);
  expect(caches.map(({ estimatedBytes }) => estimatedBytes / STEP_BYTES)).toEqual([5, 5]);
});

test("a cache that its owner has cleared does not count", () => {
  observeCaches(cacheLimit(10 * STEP_BYTES));
  const oldest = filled(4);
  filled(6).clear();
  expect([filled(6).size, oldest.size]).toEqual([384, 256]);
});

test("a cache without an estimate, such as the failed logins, is never cleared for another one", () => {
  observeCaches(cacheLimit(STEP_BYTES));
  const failures = filled(4, 0);
  expect([filled(4).size, failures.size]).toEqual([256, 256]);
});

test("the tail of a log is cleared for another cache, and continues with the next batch", () => {
  observeCaches(cacheLimit(4 * STEP_BYTES));
  const tail = new LogTail();
  const append = (offset: number) => tail.append(readBatch(dataBatch(offset, 1)) as Batch);
  for (let offset = 0; offset < 500; offset++) append(offset);
  filled(4);
  append(500);
  expect([tail.read(499, 1000, 501), tail.read(500, 1000, 501)]).toEqual([
    null,
    [dataBatch(500, 1)],
  ]);
});

test("the limit does not keep the cache of an evicted object in memory", async () => {
  observeCaches(cacheLimit(10 * STEP_BYTES));
  const cache = new WeakRef(filled(4));
  expect(await isCollected(cache)).toBe(true);
});

test("a controller frees the buffers beyond its equal part when another controller of the isolate needs them", () => {
  const shares = new IsolateShares(() => 0);
  const limitOf = (id: string) =>
    new BufferLimit(new MemoryBudget(100_000, shares.of(id)).share("requestBufferBytes"));
  const [greedy, modest] = [limitOf("a"), limitOf("b")];
  const large = { bufferedBytes: 90_000 };
  expect([greedy.update(large), greedy.settle()]).toEqual([[], []]);
  expect([modest.update({ bufferedBytes: 50_000 }), modest.settle()]).toEqual([[], []]);
  expect(greedy.settle()).toEqual([large]);
});

test("the memory of an evicted controller is available again after a minute", () => {
  let nowMs = 0;
  const shares = new IsolateShares(() => nowMs);
  shares.of("evicted")("largeRequestBytes", 30, 100);
  const allowed = () => shares.of("other")("largeRequestBytes", 0, 100);
  expect(allowed()).toBe(70);
  nowMs = 60_001;
  expect(allowed()).toBe(100);
});
