/** The log tail must return what is on disk while its instance owns the disk. */

import { beforeEach, expect, test } from "vitest";
import { type Batch, encodeBatch, readBatch } from "../../../src/protocol/record-batch.ts";
import { LogTail } from "../../../src/raft/storage/log-tail.ts";
import { CURRENT_BUILD } from "../tool/build.ts";
import type { Counts } from "../tool/coverage.ts";
import { Disk, StaleInstance } from "./disk.ts";
import { type OwnedStores, ownedStores } from "./owned-stores.ts";
import type { WriteBehindCode } from "./write-behind-options.ts";

let disk: Disk;
let counts: Counts;

beforeEach(() => {
  disk = new Disk();
  counts = {};
  disk.begin();
});

function batch(baseOffset: number, leaderEpoch: number): Batch {
  const records = [{ key: null, value: new Uint8Array(1) }];
  const bytes = encodeBatch({ baseOffset, leaderEpoch, timestampMs: 0, control: true, records });
  return readBatch(bytes)!;
}

/** The stores of an instance whose log tail has room for two batches. */
function storesOf(
  instance: number,
  code: WriteBehindCode = CURRENT_BUILD.writeBehindCode,
): OwnedStores {
  const count = (what: string): void => {
    counts[what] = (counts[what] ?? 0) + 1;
  };
  const tailBytes = 2 * batch(0, 1).bytes.length;
  const limits = { rows: 9, bytes: 999, records: 9, tailBytes };
  return ownedStores(disk, instance, { code, limits, count });
}

test("the newest batches are read from the log tail, older ones from disk", () => {
  const { log } = storesOf(1);
  for (const offset of [0, 1, 2]) log.append(batch(offset, 1));
  disk.accessesUntilFailure = 2;
  expect(log.read(1, 1000, 3)).toEqual(disk.log.read(1, 1000, 3));
  expect(disk.accessesUntilFailure).toBe(2);
  expect(log.read(0, 1000, 3)).toEqual(disk.log.read(0, 1000, 3));
  expect(disk.accessesUntilFailure).toBe(1);
  expect(counts).toEqual({ "write-behind: tail read": 1, "write-behind: tail too short": 1 });
});

test("a truncation empties the log tail", () => {
  const { log } = storesOf(1);
  for (const offset of [0, 1, 2]) log.append(batch(offset, 1));
  log.truncate(2);
  log.append(batch(2, 5));
  expect(log.read(2, 1000, 3)).toEqual(batch(2, 5).bytes);
  expect(log.read(1, 1000, 3)).toEqual(disk.log.read(1, 1000, 3));
  expect(counts).toEqual({
    "write-behind: tail truncated": 1,
    "write-behind: tail read": 1,
    "write-behind: tail too short": 1,
  });
});

test("a log tail that differs from the disk breaks write-behind-consistent", () => {
  class Uncut extends LogTail {
    override clear(): void {}
  }
  const { log } = storesOf(1, { ...CURRENT_BUILD.writeBehindCode, LogTail: Uncut });
  for (const offset of [0, 1]) log.append(batch(offset, 1));
  log.truncate(1);
  log.append(batch(1, 5));
  expect(() => log.read(1, 1000, 2)).toThrow("write-behind-consistent: the tail of the log from 1");
});

test("a stale instance reads from its log tail, and is ended when it needs the disk", () => {
  const { log } = storesOf(1);
  for (const offset of [0, 1, 2]) log.append(batch(offset, 1));
  storesOf(2);
  expect(log.read(1, 1000, 3)).toEqual(disk.log.read(1, 1000, 3));
  expect(counts).toEqual({ "write-behind: tail read by a stale instance": 1 });
  expect(() => log.read(0, 1000, 3)).toThrow(StaleInstance);
});
