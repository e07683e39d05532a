/** Which failed reads end a client's watch, and where it continues after the others. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Watch } from "../../../client/calls/watch.ts";
import type { MetadataUpdates } from "../../../client/generated/types.ts";
import { errorOf } from "../../../client/http/quorate-error.ts";
import { failure } from "./fake-gateway.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

const LOST = await errorOf(failure(410, 41001)(), false);
const UNAVAILABLE = await errorOf(failure(503, 50003)(), false);
const THROTTLED = await errorOf(failure(429, 42902, { "Retry-After": "20" })(), false);
const REVOKED = await errorOf(failure(401, 40101)(), false);

const topic = (topic_name: string) => ({ type: "TOPIC", topic_name });
const commit = (offset: number) => ({ type: "COMMIT", offset, position: `${offset}` });
const part = (position: string, ...events: object[]) =>
  ({ position, has_more: position.includes("."), events }) as MetadataUpdates;

/** Follows a watch from position 5, until it ends or has had all these results. */
async function follow(...results: readonly (MetadataUpdates | Error)[]) {
  const reads: string[] = [];
  const watch = new Watch(async ({ position, waitMs }) => {
    const result = results[reads.push(waitMs > 0 ? `${position} waits` : `${position}`) - 1]!;
    if (result instanceof Error) throw result;
    return { value: result };
  }, "5");
  const updates: object[] = [];
  const reading = async () => {
    while (reads.length < results.length) updates.push(...(await watch.next(undefined)));
  };
  const startMs = performance.now();
  const [end] = await Promise.all([reading().catch((error) => error), vi.runAllTimersAsync()]);
  return { reads, updates, end, elapsedMs: performance.now() - startMs };
}

test("a watch survives a temporary failure of a waiting read, but not also of the next read", async () => {
  expect(await follow(part("5"), UNAVAILABLE, part("5"), UNAVAILABLE, UNAVAILABLE)).toMatchObject({
    reads: ["5", "5 waits", "5", "5 waits", "5"],
    end: UNAVAILABLE,
  });
});

test("a throttled watch pauses for at least the time that the gateway asks for", async () => {
  const { end, elapsedMs } = await follow(part("5"), THROTTLED);
  expect([end, Math.floor(elapsedMs / 10_000)]).toEqual([undefined, 2]);
});

test.each([
  ["a revoked token", REVOKED],
  ["a lost history", LOST],
  ["a bug", new TypeError("A bug.")],
])("%s ends a waiting watch at once", async (_, error) => {
  const { reads, end } = await follow(part("6", commit(6)), error, part("6"));
  expect([reads, end]).toEqual([["5", "6 waits"], error]);
});

test("a watch drops an incomplete update from a lost history, and continues at its last COMMIT", async () => {
  const incomplete = part("6.1", commit(6), { type: "IMAGE" }, topic("lost"));
  const { reads, updates, end } = await follow(
    incomplete,
    LOST,
    part("7", topic("new"), commit(7)),
  );
  expect([reads, end]).toEqual([["5", "6.1", "6"], undefined]);
  expect(updates).toEqual([
    { offset: 6, id: "6", isImage: false, events: [] },
    { offset: 7, id: "7", isImage: false, events: [topic("new")] },
  ]);
});

test("an image that interrupts an incomplete update does not inherit its items", async () => {
  const image = part("9", { type: "IMAGE" }, topic("kept"), commit(9));
  expect((await follow(part("5.1", topic("deleted")), image)).updates).toEqual([
    { offset: 9, id: "9", isImage: true, events: [topic("kept")] },
  ]);
});

test("a watch ends within an update if its last COMMIT is lost too, or its token is revoked", async () => {
  const incomplete = part("5.1", topic("a"));
  const lost = await follow(incomplete, LOST, LOST, part("5"));
  expect([lost.reads, lost.end]).toEqual([["5", "5.1", "5"], LOST]);
  const revoked = await follow(incomplete, REVOKED, part("5"));
  expect([revoked.reads, revoked.end]).toEqual([["5", "5.1"], REVOKED]);
});

test("a watch that is behind pauses only after a read that makes no progress", async () => {
  expect((await follow(part("5.1"), part("5.2"), part("6"), part("6"))).elapsedMs).toBe(0);
  expect((await follow(part("5.1"), part("5.1"), part("5.1"))).elapsedMs).toBeGreaterThan(0);
});
