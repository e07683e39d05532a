/** The start of the socket writes of one event. */

import { expect, test } from "vitest";
import { DeferredWrites } from "../../../workers/controller/deferred-writes.ts";

/** Defers `count` writes and flushes them; `resolve` completes the earlier storage writes. */
function deferred(count: number) {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const started: number[] = [];
  const writes = new DeferredWrites(() => promise);
  for (let i = 0; i < count; i++) writes.add(() => void started.push(i));
  expect(started).toEqual([]);
  writes.flush();
  return { writes, started, resolve, reject };
}

test("a few deferred writes start at once", () => {
  expect(deferred(3).started).toEqual([0, 1, 2]);
});

test("many deferred writes start in order after the storage writes", async () => {
  const { started, resolve } = deferred(4);
  expect(started).toEqual([]);
  resolve();
  await Promise.resolve();
  expect(started).toEqual([0, 1, 2, 3]);
});

test("deferred writes do not delay those of a later event", () => {
  const { writes, started } = deferred(4);
  writes.add(() => void started.push(9));
  writes.flush();
  expect(started).toEqual([9]);
});

test("deferred writes start also when the storage fails", async () => {
  const { started, reject } = deferred(4);
  reject(new Error("the disk is gone"));
  await Promise.resolve();
  expect(started).toEqual([0, 1, 2, 3]);
});
