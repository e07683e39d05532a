/** `MetadataCache` with prepared streams: what it reports, when it reconnects, and how it ends. Time is virtual. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  type CacheChange,
  MetadataCache,
  type MetadataCacheOptions,
} from "../../../client/quorate-client.ts";
import { FakeGateway, failure, lost, stream } from "./fake-gateway.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

const IMAGE = { type: "IMAGE" };
const topic = (topic_name: string, partitions_count = 1) => ({
  type: "TOPIC",
  topic_name,
  partitions_count,
});
const partition = (topic_name: string, partition_id: number) => ({
  type: "PARTITION",
  topic_name,
  partition_id,
});
const broker = (broker_id: number) => ({ type: "BROKER", broker_id });

/** A number is a COMMIT of that offset. */
function events(...list: (object | number)[]): string[] {
  return list.map((one) =>
    typeof one === "number"
      ? `id: ${one}-7\ndata: {"type":"COMMIT","offset":${one}}\n\n`
      : `data: ${JSON.stringify(one)}\n\n`,
  );
}

const open = (...list: (object | number)[]) => stream(events(...list), { after: "silence" });

function cacheOf(gateway: FakeGateway, options?: MetadataCacheOptions) {
  const cache = new MetadataCache(gateway.client(), options);
  const reported: CacheChange[] = [];
  const errors: unknown[] = [];
  cache.onChange((change) => reported.push(change));
  cache.onError((error) => errors.push(error));
  return { cache, reported, errors };
}

test("the getters return the items in order, and null for a missing one", async () => {
  const config = { type: "CONFIG", resource_type: "TOPIC", resource_name: "a", name: "n" };
  const partitions = [partition("b", 0), partition("a", 10), partition("a", 9)];
  const gateway = new FakeGateway().give(
    open(IMAGE, broker(10), broker(9), topic("b"), topic("a"), ...partitions, config, 5),
  );
  const { cache } = cacheOf(gateway, { brokerId: 9, topics: ["a", "b"] });
  expect(cache.offset).toBe(-1);
  await cache.start();
  await cache.close();
  expect(gateway.seen[0]?.target).toBe("/kafka/v3/clusters/cluster-1/watch?broker=9&topics=a%2Cb");
  expect([cache.offset, cache.brokers(), cache.topics()]).toEqual([
    5,
    [broker(9), broker(10)],
    [topic("a"), topic("b")],
  ]);
  expect(cache.partitions()).toEqual(partitions.toReversed());
  expect([cache.partition("b", 0), cache.configs("TOPIC", "a")]).toEqual([partitions[0], [config]]);
  expect([cache.broker(1), cache.topic("c"), cache.partition("a", 0)]).toEqual([null, null, null]);
  expect(vi.getTimerCount()).toBe(0);
});

test("a cache drops an incomplete batch or image, and reports a new image as a difference", async () => {
  const gateway = new FakeGateway().give(
    stream(events(IMAGE, topic("a"), topic("b"), 5, topic("lost")), { after: "break" }),
    stream(events(6, IMAGE, topic("lost"))),
    open(
      topic("lost"),
      IMAGE,
      topic("b"),
      topic("c"),
      9,
      topic("c", 2),
      topic("c", 3),
      topic("d"),
      { type: "DELETED", item: topic("d") },
      12,
    ),
  );
  const { cache, reported, errors } = cacheOf(gateway);
  await cache.start();
  await vi.advanceTimersByTimeAsync(1000);
  expect(reported.slice(1)).toEqual([
    { offset: 6, isImage: false, changes: [] },
    {
      offset: 9,
      isImage: true,
      changes: [
        { before: topic("a"), after: null },
        { before: null, after: topic("c") },
      ],
    },
    { offset: 12, isImage: false, changes: [{ before: topic("c"), after: topic("c", 3) }] },
  ]);
  expect(gateway.seen.map(({ headers }) => headers.get("Last-Event-ID"))).toEqual([
    null,
    "5-7",
    "6-7",
  ]);
  expect(errors).toEqual([]);
  await cache.close();
});

test("a cache reports a long outage and continues after it", async () => {
  const gateway = new FakeGateway().give(stream(events(IMAGE, 5)), failure(404, 404), lost);
  const { cache, errors } = cacheOf(gateway);
  await cache.start();
  await vi.advanceTimersByTimeAsync(40_000);
  expect(errors).toMatchObject([{ status: 404 }, { status: null }]);
  gateway.give(open(topic("a"), 6));
  await vi.advanceTimersByTimeAsync(5000);
  await cache.waitFor(6);
  expect(gateway.seen.at(-1)?.headers.get("Last-Event-ID")).toBe("5-7");
  await cache.close();
});

test.each([401, 403])("a cache ends after the status %i, and rejects the waits", async (status) => {
  const gateway = new FakeGateway().give(stream(events(IMAGE, 5)), failure(status, status));
  const { cache, errors } = cacheOf(gateway);
  await cache.start();
  const waiting = expect(cache.waitFor(6)).rejects.toMatchObject({ status });
  await vi.advanceTimersByTimeAsync(60_000);
  await waiting;
  await expect(cache.waitFor(7)).rejects.toMatchObject({ status });
  expect([errors, gateway.seen.length]).toMatchObject([[{ status }], 2]);
});

test("start rejects when the first image is refused", async () => {
  const { cache } = cacheOf(new FakeGateway().give(failure(400, 400)));
  await expect(cache.start()).rejects.toMatchObject({ status: 400 });
});

test("the signal closes a cache, also before its start", async () => {
  const abort = new AbortController();
  const gateway = new FakeGateway().give(open(IMAGE, 5));
  const { cache } = cacheOf(gateway, { signal: abort.signal });
  await cache.start();
  const waiting = cache.waitFor(6);
  abort.abort(new Error("stop"));
  await expect(waiting).rejects.toThrow("stop");
  await expect(cacheOf(gateway, { signal: abort.signal }).cache.start()).rejects.toThrow("stop");
  expect(gateway.seen).toHaveLength(1);
});

test("a listener that throws stops neither the cache nor other listeners", async () => {
  const { cache, errors } = cacheOf(new FakeGateway().give(open(IMAGE, 5, 6, 7)));
  const offsets: number[] = [];
  const remove = cache.onChange(({ offset }) => {
    if (offset === 6) remove();
    throw new Error(`at ${offset}`);
  });
  cache.onChange(({ offset }) => offsets.push(offset));
  await cache.start();
  await cache.waitFor(7);
  expect([offsets, errors]).toEqual([
    [5, 6, 7],
    [new Error("at 5"), new Error("at 6")],
  ]);
  await cache.close();
});
