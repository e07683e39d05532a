/** A small database with rows of every kind, and everything that can be read from it. */

import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { DamageError } from "../../../../src/base/damage-error.ts";
import type { Sql } from "../../../../src/base/sql.ts";
import { sqlSourceStores } from "../../../../src/controller/storage/node-stores.ts";
import { encodeControlRecord } from "../../../../src/protocol/control-record.ts";
import { type Batch, encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { Snapshots } from "../../../../src/raft/storage/snapshots.ts";

const START_OFFSET = 4;

export function batchOf(
  baseOffset: number,
  leaderEpoch: number,
  type?: "snapshotHeader" | "snapshotFooter",
) {
  const record = type
    ? encodeControlRecord({ type, data: {} })
    : { key: null, value: Uint8Array.of(baseOffset) };
  return encodeBatch({
    baseOffset,
    leaderEpoch,
    timestampMs: 5,
    control: type !== undefined,
    records: [record],
  });
}

/**
 * The log has the offsets 4 to 12 and starts inside a row. It has a cleaned row, four epochs, and a
 * control batch in the middle of one. There are two snapshots and a deleted one.
 */
export function smallDatabase(sql = new NodeSql()): NodeSql {
  const { formats, elections, log, snapshots: store } = sqlSourceStores(sql);
  formats.save({
    clusterId: "c",
    controllers: [],
    metadataVersion: 30,
    features: {},
    accessToken: null,
  });
  const floor = { epoch: 6, endOffset: 20 };
  elections.save({ leaderId: 2, leaderEpoch: 9, votedId: 2, votedDirectoryId: "QfIa", floor });
  // Each row: epoch, number of batches, and whether it is a control batch.
  const rows = [
    [1, 2],
    [3, 3],
    [3, 1, 1],
    [3, 1],
    [6, 1, 1],
    [6, 2],
    [8, 1],
    [8, 2],
  ] as const;
  for (const [epoch, count, isControl] of rows) {
    log.onCommit(log.endOffset);
    for (let i = 0; i < count; i++) {
      const bytes = batchOf(log.endOffset, epoch, isControl && "snapshotFooter");
      log.append(readBatch(bytes) as Batch);
    }
    log.flush();
  }
  const snapshots = new Snapshots(store);
  for (const endOffset of [2, START_OFFSET, 8]) {
    const epoch = log.epochAt(endOffset - 1);
    const writer = snapshots.begin({ endOffset, epoch }, "bytes", 7);
    writer.append(batchOf(0, epoch, "snapshotHeader"));
    writer.append(batchOf(1, epoch));
    writer.append(batchOf(2, epoch, "snapshotFooter"));
    writer.finish();
  }
  log.advanceStart(START_OFFSET);
  snapshots.deleteBefore(START_OFFSET, "count", 8);
  return sql;
}

const DAMAGED = "damaged";

function attempt(read: () => unknown): string {
  try {
    return JSON.stringify(read(), (_, value) =>
      value instanceof Uint8Array ? Buffer.from(value).toString("base64") : value,
    );
  } catch (error) {
    if (error instanceof DamageError) return DAMAGED;
    throw error;
  }
}

/**
 * The result of each read after a start, by name. Each is "damaged" if it throws DamageError. Null
 * if the start throws it.
 */
export function answersOf(sql: Sql): Map<string, string> | null {
  let reads: [string, () => unknown][] = [];
  const opened = attempt(() => {
    reads = readsOf(sql);
  });
  return opened === DAMAGED ? null : new Map(reads.map(([name, read]) => [name, attempt(read)]));
}

function readsOf(sql: Sql): [string, () => unknown][] {
  const { formats, elections, log, snapshots: store } = sqlSourceStores(sql);
  const snapshots = new Snapshots(store);
  const { startOffset, startEpoch, endOffset, lastEpoch } = log;
  if (startOffset > 0 && snapshots.find({ endOffset: startOffset, epoch: startEpoch }) === null)
    throw new DamageError("snapshot", "as ApplyingLog reports it");
  const reads: [string, () => unknown][] = [
    ["format", () => formats.load()],
    ["election", () => [elections.load(), elections.leaderEpoch()]],
    ["bounds", () => [startOffset, startEpoch, endOffset, lastEpoch]],
    ["committed", () => log.committedEndOffset],
    [
      "epochs",
      () => [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map((i) => [log.epochAt(i), log.endOffsetForEpoch(i)]),
    ],
    ["control", () => [...log.controlBatches(endOffset)]],
    ["entries", () => [snapshots.live, snapshots.deleted]],
    ["scrub", () => [log.scrub(0), snapshots.scrub(0)]],
  ];
  for (let offset = startOffset; offset < endOffset; offset++) {
    reads.push([`batch ${offset}`, () => log.read(offset, 1, endOffset)]);
    reads.push([`size ${offset}`, () => log.positionOf(endOffset) - log.positionOf(offset)]);
  }
  reads.push(["log", () => log.read(startOffset, 10_000, endOffset)]);
  for (const snapshot of snapshots.live) {
    for (const position of [0, 100, 200])
      reads.push([
        `snapshot ${snapshot.endOffset} at ${position}`,
        () => snapshots.read(snapshot, position, 10),
      ]);
  }
  return reads;
}

/**
 * The names of the answers that are neither "damaged" nor the expected ones, and "scrub" if that
 * misses what a read finds.
 */
export function wrongAnswers(
  actual: Map<string, string> | null,
  expected: Map<string, string>,
): string[] {
  if (actual === null) return [];
  const wrong = [...actual].filter(
    ([name, answer]) => answer !== DAMAGED && answer !== expected.get(name),
  );
  const isMissed = actual.get("scrub") !== DAMAGED && [...actual.values()].includes(DAMAGED);
  return [...wrong.map(([name]) => name), ...(isMissed ? ["scrub"] : [])];
}
