/** Only the newest instance of a controller may access the disk, and any access may fail. */

import { beforeEach, describe, expect, test } from "vitest";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import type { NodeStores } from "../../../src/controller/storage/node-stores.ts";
import { type Batch, encodeBatch, readBatch } from "../../../src/protocol/record-batch.ts";
import { NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import { Disk, DiskFailure, StaleInstance } from "./disk.ts";
import { ownedStores } from "./owned-stores.ts";

const DOCUMENT: FormatDocument = {
  clusterId: "a-cluster",
  controllers: [],
  metadataVersion: 25,
  features: {},
  accessToken: null,
};

let disk: Disk;
let stores: NodeStores;

/** The first instance has written two batches, in epochs 1 and 3, and is about to write more. */
beforeEach(() => {
  disk = new Disk();
  stores = ownedStores(disk, 1);
  disk.begin();
  stores.log.append(batch(0, 1));
  stores.log.append(batch(1, 3));
  stores.state.putAll(1, [{ key: "a", value: Uint8Array.of(7) }]);
});

function batch(baseOffset: number, leaderEpoch: number): Batch {
  const records = [{ key: null, value: new Uint8Array(1) }];
  const bytes = encodeBatch({ baseOffset, leaderEpoch, timestampMs: 0, control: false, records });
  return readBatch(bytes)!;
}

const ACCESSES: readonly [string, (stores: NodeStores) => unknown][] = [
  ["reading the format", ({ formats }) => formats.load()],
  ["writing the format", ({ formats }) => formats.save(DOCUMENT)],
  ["reading the election", ({ elections }) => elections.load()],
  ["writing the election", ({ elections }) => elections.save(NO_ELECTION)],
  ["appending", ({ log }) => log.append(batch(2, 3))],
  ["reading the log", ({ log }) => log.read(0, 1000, 2)],
  ["truncating the log", ({ log }) => log.truncate(1)],
  ["asking for the end of an older epoch", ({ log }) => log.endOffsetForEpoch(2)],
  ["reading control batches", ({ log }) => [...log.controlBatches(2)]],
  ["reading a row", ({ state }) => state.get("a", 1)],
  ["scanning rows", ({ state }) => state.scan({ start: "a", end: "b" }, 1, 10)],
  ["writing rows", ({ state }) => state.putAll(2, [])],
  ["truncating the state", ({ state }) => state.truncate(1)],
];

/** The contents of the disk. */
function contents(): unknown {
  return [disk.format, disk.election, disk.log.entries.slice(), disk.state.entriesFrom(0)];
}

describe("a stale instance", () => {
  beforeEach(() => {
    ownedStores(disk, 2);
  });

  test.each(ACCESSES)("a stale instance is ended by %s, and the disk is unchanged", (_, access) => {
    const before = contents();
    expect(() => access(stores)).toThrow(StaleInstance);
    expect(() => access(stores)).toThrow("instance 1 was replaced by 2");
    expect(contents()).toEqual(before);
  });

  test("a stale instance still knows the end of its log from memory, whatever the newer instance writes", () => {
    const newer = ownedStores(disk, 3);
    newer.log.append(batch(2, 4));
    expect(newer.log.endOffset).toBe(3);
    expect(newer.log.lastEpoch).toBe(4);
    expect(stores.log.startOffset).toBe(0);
    expect(stores.log.endOffset).toBe(2);
    expect(stores.log.lastEpoch).toBe(3);
    expect(stores.log.endOffsetForEpoch(3)).toEqual({ epoch: 3, endOffset: 2 });
    expect(stores.log.endOffsetForEpoch(9)).toEqual({ epoch: 3, endOffset: 2 });
    expect(stores.log.read(2, 1000, 3)).toEqual(new Uint8Array(0));
  });
});

describe("a failing disk", () => {
  test.each(ACCESSES)("a failing disk fails on %s, before anything is written", (_, access) => {
    const before = contents();
    disk.accessesUntilFailure = 1;
    expect(() => access(stores)).toThrow(DiskFailure);
    expect(contents()).toEqual(before);
  });

  test("a failing disk fails once, at the planned access", () => {
    disk.accessesUntilFailure = 3;
    stores.elections.load();
    stores.formats.load();
    expect(() => stores.state.get("a", 1)).toThrow("the storage failed");
    expect(stores.state.get("a", 1)?.value).toEqual(Uint8Array.of(7));
  });

  test("a failing disk is not accessed for values in memory", () => {
    disk.accessesUntilFailure = 1;
    expect(stores.log.endOffset).toBe(2);
    expect(stores.log.lastEpoch).toBe(3);
    expect(stores.log.endOffsetForEpoch(3)).toEqual({ epoch: 3, endOffset: 2 });
    expect(stores.log.read(2, 1000, 2)).toEqual(new Uint8Array(0));
  });
});

test("the owner of a disk reads its own writes", () => {
  stores.formats.save(DOCUMENT);
  stores.elections.save({ ...NO_ELECTION, leaderEpoch: 3 });
  expect(stores.formats.load()).toBe(DOCUMENT);
  expect(stores.elections.load()?.leaderEpoch).toBe(3);
  expect(stores.log.read(0, 1000, 2)).toEqual(disk.log.read(0, 1000, 2));
  expect(stores.log.endOffsetForEpoch(2)).toEqual({ epoch: 1, endOffset: 1 });
  expect(stores.state.scan({ start: "a", end: "b" }, 1, 10).map(({ key }) => key)).toEqual(["a"]);
  stores.log.truncate(1);
  stores.state.truncate(1);
  expect([stores.log.endOffset, stores.log.lastEpoch]).toEqual([1, 1]);
  expect(stores.state.get("a", 1)).toBe(null);
});

test("a new instance starts with the end of the log on disk", () => {
  const { log } = ownedStores(disk, 2);
  expect([log.endOffset, log.lastEpoch]).toEqual([2, 3]);
});

test("cleaned batches and pruned versions cannot be read", () => {
  disk.begin();
  stores.log.advanceStart(2);
  stores.state.setOldestOffset(1);
  stores.state.putAll(1, []);
  expect(() => stores.log.read(1, 1, 2)).toThrow("offset 1 is read, the log starts at 2");
  expect(() => stores.state.get("a", 0)).toThrow("offset 0 is read, the oldest readable one is 1");
});
