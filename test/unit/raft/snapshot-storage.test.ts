import { expect, test } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { MAX_ROW_BYTES } from "../../../src/base/row-overflow.ts";
import { encodeControlRecord } from "../../../src/protocol/control-record.ts";
import {
  type Batch,
  encodeBatch,
  readBatch,
  readRecords,
} from "../../../src/protocol/record-batch.ts";
import { SqlSnapshotStore } from "../../../src/raft/storage/snapshot-store.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { SqlLog } from "../../../src/raft/storage/sql-log.ts";
import { dataBatch } from "./lone-replica.ts";

function control(baseOffset: number, type: "snapshotHeader" | "snapshotFooter"): Uint8Array {
  return encodeBatch({
    baseOffset,
    leaderEpoch: 1,
    timestampMs: 0,
    control: true,
    records: [encodeControlRecord({ type, data: {} })],
  });
}

const [HEADER, DATA, FOOTER] = [
  control(0, "snapshotHeader"),
  dataBatch(1, 1),
  control(2, "snapshotFooter"),
] as const;
const BATCH_BYTES = dataBatch(0, 1, 2).length;

function write(sql: NodeSql, parts: readonly Uint8Array[], epoch = 1) {
  const writer = new Snapshots(new SqlSnapshotStore(sql)).begin(
    { endOffset: 9, epoch },
    "fetched",
    0,
  );
  for (const part of parts) writer.append(part);
  return writer.finish();
}

/** A log with one batch of two records for each epoch. Batches of one epoch share a row. */
function logOf(sql: NodeSql, ...epochs: number[]): SqlLog {
  const log = new SqlLog(sql);
  for (const epoch of epochs) log.append(readBatch(dataBatch(log.endOffset, epoch, 2)) as Batch);
  log.flush();
  return log;
}

test.each([
  ["does not begin with a header", [dataBatch(0, 1)]],
  ["does not continue the snapshot", [HEADER, FOOTER]],
  ["does not continue the snapshot", [HEADER, DATA, FOOTER, dataBatch(3, 1)]],
  ["does not continue the snapshot", [HEADER, dataBatch(1, 2), FOOTER]],
  ["does not end with a footer", [HEADER, DATA, FOOTER.subarray(0, -1)]],
  ["fails its checksum", [HEADER, DATA.with(-1, 9), FOOTER]],
])("a snapshot is refused: %s", (message, parts) => {
  const sql = new NodeSql();
  expect(() => write(sql, parts)).toThrow(message);
  expect(new SqlSnapshotStore(sql).entries()).toEqual([]);
});

test("the log starts inside a row, keeps its size and can be truncated to its start", () => {
  const sql = new NodeSql();
  const first = logOf(sql, 1, 2, 2, 2);
  first.advanceStart(4);
  expect([first.deleteGarbage(1000), first.deleteGarbage(1000)]).toEqual([BATCH_BYTES, 0]);
  const log = new SqlLog(sql);
  expect(log.positionOf(8) - log.positionOf(4)).toBe(2 * BATCH_BYTES);
  expect(log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 2 });
  log.truncate(4);
  log.deleteGarbage(1000);
  expect(new SqlLog(sql)).toMatchObject({
    startOffset: 4,
    endOffset: 4,
    startEpoch: 2,
    lastEpoch: 2,
  });
});

test.each([3, 20])("a reset to offset %i discards a longer or a shorter log", (endOffset) => {
  const sql = new NodeSql();
  logOf(sql, 1, 2, 2, 3).reset({ endOffset, epoch: 5 });
  const log = logOf(sql, 6);
  expect(new SqlLog(sql).read(endOffset, 1000, endOffset + 2)).toEqual(dataBatch(endOffset, 6, 2));
  expect([3, 5].map((epoch) => log.endOffsetForEpoch(epoch))).toEqual([
    { epoch: 0, endOffset },
    { epoch: 5, endOffset },
  ]);
});

test("a batch of Apache that exceeds a row is stored as several, while the position counts its own bytes", () => {
  const records = [1, 2, 3].map((byte) => ({
    key: null,
    value: new Uint8Array(MAX_ROW_BYTES / 2).fill(byte),
  }));
  const header = { baseOffset: 1, leaderEpoch: 1, timestampMs: 0, control: false };
  const parts = [HEADER, encodeBatch({ ...header, records }), control(4, "snapshotFooter")];
  const snapshots = new Snapshots(new SqlSnapshotStore(new NodeSql()));
  const writer = snapshots.begin({ endOffset: 9, epoch: 1 }, "fetched", 0);
  for (const part of parts) writer.append(part);
  expect(writer.position).toBe(parts.reduce((sum, { length }) => sum + length, 0));
  const stored = [...snapshots.batches(writer.finish())].filter((batch) => !batch.control);
  expect(stored.map((batch) => [batch.baseOffset, readRecords(batch)[0]?.value[0]])).toEqual([
    [1, 1],
    [2, 2],
    [3, 3],
  ]);
});

test("a restart finishes the deletion of many snapshots, and keeps one that was written again", () => {
  const store = new SqlSnapshotStore(new NodeSql());
  const add = (to: Snapshots, endOffset: number) => {
    const writer = to.begin({ endOffset, epoch: 1 }, "interval", 0);
    for (const part of [HEADER, DATA, FOOTER]) writer.append(part);
    return writer.finish();
  };
  const before = new Snapshots(store);
  const all = Array.from({ length: 30 }, (_, index) => add(before, index + 1));
  for (const snapshot of all.slice(1, -1)) before.delete(snapshot, "count", 0);
  const kept = [all[0], add(before, 25), all[29]];
  expect(before.live).toEqual(kept);

  const after = new Snapshots(store);
  expect([after.live, after.deleted]).toEqual([kept, before.deleted]);
  kept.push(add(after, 31));
  while (after.hasGarbage) after.deleteGarbage();
  expect(after.live.map((snapshot) => [...after.batches(snapshot)].length)).toEqual([3, 3, 3, 3]);
  expect(new Set(store.keysWithBatches())).toEqual(new Set(kept.map((one) => one?.key)));
});
