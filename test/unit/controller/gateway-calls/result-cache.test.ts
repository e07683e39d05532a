import { expect, test, vi } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import type { Consistency } from "../../../../src/controller/call-data/api.ts";
import {
  type MetadataRead,
  type ReadResult,
  readEntryOf,
} from "../../../../src/controller/requests/reads/read-table.ts";
import { ResultCache } from "../../../../src/controller/requests/reads/result-cache.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";

const ALICE = {
  principal: "User:alice",
  host: "192.0.2.1",
  kind: "token" as const,
  mayRequestTokens: true,
};
const STATE = { offset: 7, epoch: 2, readOffset: 7, caller: ALICE };
const TOPICS: MetadataRead = { what: "topics", page: { after: null, limit: 10 } };

/** A result whose JSON text has about `characters` characters. */
function topics(characters = 0): ReadResult {
  const topic = {
    topicId: "id" as never,
    name: "t".repeat(characters),
    partitionCount: 1,
    replicationFactor: 1,
  };
  return { what: "topics", topics: [topic], shown: null, next: null };
}

/** A cache whose results are created in one step. */
function syncCache() {
  const cache = new ResultCache();
  type Arguments = Parameters<ResultCache["get"]>;
  const get = (read: Arguments[0], state: Arguments[1], create: () => ReadResult) => {
    const steps = cache.get(read, state, function* createAtOnce() {
      yield;
      return create();
    });
    return complete(steps);
  };
  return { get };
}

test("An equal read of the same state by the same caller returns the cached result and its JSON text", () => {
  const cache = syncCache();
  const create = vi.fn(() => topics());
  const first = cache.get(TOPICS, STATE, create);
  const again = cache.get(structuredClone(TOPICS), { ...STATE, caller: { ...ALICE } }, create);
  expect(again).toBe(first);
  expect(first.json).toBe(JSON.stringify(topics()));
  expect(create).toHaveBeenCalledTimes(1);
});

test.each([
  ["offset", { ...STATE, offset: 8 }, TOPICS],
  ["offset of the read", { ...STATE, readOffset: 6 }, TOPICS],
  ["epoch at the same offset", { ...STATE, epoch: 3 }, TOPICS],
  ["principal", { ...STATE, caller: { ...ALICE, principal: "User:carol" } }, TOPICS],
  ["host", { ...STATE, caller: { ...ALICE, host: "192.0.2.2" } }, TOPICS],
  [
    "caller without an access token",
    { ...STATE, caller: { ...ALICE, kind: "gateway" as const } },
    TOPICS,
  ],
  ["page", STATE, { ...TOPICS, page: { after: null, limit: 11 } } as MetadataRead],
])("The result cache does not return a result for another %s", (_, state, read) => {
  const cache = syncCache();
  cache.get(TOPICS, STATE, () => topics(1));
  const other = topics(2);
  expect(cache.get(read, state, () => other).result).toBe(other);
});

test("Callers without an access token share cached results, because they have all permissions", () => {
  const cache = syncCache();
  const gateway = { ...ALICE, kind: "gateway" as const };
  const first = cache.get(TOPICS, { ...STATE, caller: gateway }, () => topics());
  const caller = { ...gateway, host: "192.0.2.2" };
  expect(cache.get(TOPICS, { ...STATE, caller }, () => topics())).toBe(first);
});

test("A principal and a host that contain spaces do not get the cached result of another caller", () => {
  const cache = syncCache();
  const callers = [
    { principal: "User:a", host: "b 192.0.2.1", kind: "token" as const, mayRequestTokens: true },
    { principal: "User:a b", host: "192.0.2.1", kind: "token" as const, mayRequestTokens: true },
    { principal: "User:a", host: "192.0.2.1", kind: "token" as const, mayRequestTokens: true },
  ];
  const results = callers.map((caller) => cache.get(TOPICS, { ...STATE, caller }, () => topics()));
  expect(new Set(results).size).toBe(3);
});

test("Reads that depend on more than the committed state are not cacheable", () => {
  const page = { after: null, limit: 1 };
  const isCacheable = (read: MetadataRead) => readEntryOf(read).isCached === true;
  expect(isCacheable(TOPICS)).toBe(true);
  expect(isCacheable({ what: "quorum" })).toBe(false);
  expect(isCacheable({ what: "access-tokens", page })).toBe(false);
});

test("The result cache is cleared when it would exceed four million characters", () => {
  const cache = syncCache();
  const page = (limit: number): MetadataRead => ({ what: "topics", page: { after: null, limit } });
  const first = cache.get(page(1), STATE, () => topics(1_900_000));
  cache.get(page(2), STATE, () => topics(1_900_000));
  expect(cache.get(page(1), STATE, () => topics())).toBe(first);
  cache.get(page(3), STATE, () => topics(300_000));
  expect(cache.get(page(1), STATE, () => topics())).not.toBe(first);
});

test("A read at an older offset does not evict the cached results of the newest state", () => {
  const cluster = new Cluster({ seed: 5 });
  cluster.format();
  const leader = cluster.leader();
  const read = (consistency: Consistency): unknown => {
    const reply = cluster.api(leader, { kind: "read", sender: null, read: TOPICS, consistency });
    return reply.kind === "result" ? reply.result : reply;
  };
  const offset = cluster.status(leader).highWatermark - 1;
  const body = { topics: [{ name: "t", numPartitions: 1, replicationFactor: 1 }], timeoutMs: 1000 };
  cluster.api(leader, { kind: "write", sender: null, api: "createTopics", body });
  const first = read({ kind: "committed" });
  expect(read({ kind: "at-offset", offset, anywhere: false })).toMatchObject({ what: "topics" });
  expect(read({ kind: "committed" })).toBe(first);
});

test("the result cache counts the reads that clients choose, so that distinct page tokens cannot fill the memory", () => {
  const cache = syncCache();
  const readAfter = (after: string): MetadataRead => ({
    what: "topics",
    page: { after, limit: 1 },
  });
  const empty: ReadResult = { what: "topics", topics: [], shown: null, next: null };
  const first = readAfter("0".repeat(1_000_000));
  cache.get(first, STATE, () => empty);
  for (const digit of "1234") cache.get(readAfter(digit.repeat(1_000_000)), STATE, () => empty);
  const create = vi.fn(() => empty);
  cache.get(first, STATE, create);
  expect(create).toHaveBeenCalledTimes(1);
});

test.each([{ offset: 8 }, { epoch: 3 }])(
  "A result is not cached if another read has moved the cache on to %j meanwhile",
  (change) => {
    const cache = new ResultCache();
    const reading = (state: typeof STATE, result: ReadResult) =>
      cache.get(TOPICS, state, function* create() {
        yield;
        return result;
      });
    const slow = reading(STATE, topics(1));
    slow.next();
    complete(reading({ ...STATE, ...change }, topics(2)));
    expect(complete(slow).result).toEqual(topics(1));
    expect(complete(reading({ ...STATE, ...change }, topics(3))).result).toEqual(topics(2));
  },
);
