/** Reads of a log in which most batches are the NoOpRecords of an idle controller. */

import { expect, test } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { ApplyingLog } from "../../../../src/controller/engine/metadata/applying-log.ts";
import { IdleRuns } from "../../../../src/controller/engine/metadata/idle-runs.ts";
import { CommittedLog } from "../../../../src/controller/requests/reads/queries/read-log.ts";
import { causeRecord } from "../../../../src/protocol/batch-cause.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import type { StoredLog } from "../../../../src/raft/storage/raft-log.ts";
import { SqlLog } from "../../../../src/raft/storage/sql-log.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";
import { CountingSql } from "../../../harness/controller/counting-sql.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { SnapshotCluster } from "../storage/snapshot-cluster.ts";

const RECORDS: Readonly<Record<string, NewRecord>> = {
  ".": { type: "noOp", version: 0, data: {} },
  e: { type: "endTransaction", version: 0, data: {} },
  c: causeRecord({ reason: "leader-balance" }),
  x: { type: "featureLevel", version: 0, data: { name: "x", featureLevel: 1 } },
};

/** Each word is a batch of `RECORDS`, in a transaction of its own. */
function append(
  log: Pick<StoredLog, "append" | "flush" | "onCommit" | "endOffset">,
  text: string,
): void {
  for (const word of text.split(" ")) {
    const records = [...word].map((name) => ({ key: null, value: encodeRecord(RECORDS[name]!) }));
    const header = { baseOffset: log.endOffset, leaderEpoch: 1, timestampMs: 0, control: false };
    log.append(readBatch(encodeBatch({ ...header, records }))!);
    log.onCommit(log.endOffset);
    log.flush();
  }
}

function indexed(text: string, isScanned = true) {
  const log = new ApplyingLog(new MemoryLog(), new MemoryVersionedStore());
  append(log, text);
  const budget = new WorkBudget();
  const idle = new IdleRuns(log, budget);
  while (isScanned && idle.hasWork) idle.scan();
  return { log, budget, idle };
}

/** Returns a function that reads from such a log. */
function readerOf(text: string, isScanned = true) {
  const { log, budget, idle } = indexed(text, isScanned);
  const committed = new CommittedLog(log, budget, idle);
  return (range: Omit<Parameters<CommittedLog["read"]>[0], "form">) => {
    const at = { highWatermark: log.endOffset, epoch: 1 };
    const { records, nextOffset } = committed.read({ form: "records", ...range }, at);
    return { offsets: records.map(({ offset }) => offset), nextOffset };
  };
}

test.each([1, 2, 100])(
  "pages of %i records have all but the idle batches, from each offset and in both directions",
  (maxRecords) => {
    const read = readerOf(". . x . x. xx . . . c . .");
    const busy = [2, 4, 5, 6, 7, 11];
    const all = (from: number, backwards: boolean): number[] => {
      if (from === (backwards ? 0 : 14)) return [];
      const { offsets, nextOffset } = read({ fromOffset: from, backwards, maxRecords });
      return [...offsets, ...all(nextOffset, backwards)];
    };
    for (let from = 0; from <= 14; from++) {
      expect(all(from, false)).toEqual(busy.filter((offset) => offset >= from));
      expect(all(from, true)).toEqual(busy.filter((offset) => offset < from).reverse());
    }
  },
);

test("one read passes more idle batches than it may decode", () => {
  const read = readerOf(`x ${". ".repeat(2500)}x .`);
  expect(read({ fromOffset: 0, maxRecords: 10 })).toEqual({ offsets: [0, 2501], nextOffset: 2503 });
  expect(read({ fromOffset: 2503, backwards: true, maxRecords: 10 })).toEqual({
    offsets: [2501, 0],
    nextOffset: 0,
  });
});

test("idle batches are left out also before they are indexed", () => {
  const read = readerOf(". x . c .. .", false);
  expect(read({ fromOffset: 0, maxRecords: 10 })).toEqual({ offsets: [1, 3, 4, 5], nextOffset: 7 });
});

test("a read that waits for records returns with the next change, and not with a periodic NoOpRecord", () => {
  const cluster = new SnapshotCluster({ "metadata.max.idle.interval.ms": "500" });
  const read = {
    kind: "log",
    sender: null,
    form: "records",
    maxRecords: 1,
    maxWaitMs: 30_000,
  } as const;
  const reply = cluster.call(cluster.active, { ...read, fromOffset: cluster.endOffset });
  cluster.run(3000);
  expect(reply()).toBeNull();
  cluster.createTopics(1);
  cluster.run(10);
  expect(reply()).toMatchObject({ records: [{ type: "TOPIC_RECORD" }] });
});

test("a filter that names NO_OP_RECORD gets the idle batches", () => {
  const filter = { types: ["NO_OP_RECORD"], topic: null, brokerId: null };
  expect(readerOf(". x .")({ fromOffset: 0, maxRecords: 10, filter }).offsets).toEqual([0, 2]);
});

test("the last records before each offset are counted without the idle batches", () => {
  const { idle } = indexed(". . x . x. xx . . . c . .");
  for (let end = 0; end <= 14; end++) {
    const busy = [-4, -3, -2, -1, 2, 4, 5, 6, 7, 11].filter((offset) => offset < end);
    const starts = [0, 1, 2, 3, 4].map((count) => idle.startOfLast(count, end));
    expect(starts).toEqual([end, ...busy.slice(-4).reverse()]);
  }
});

function indexOf(sql: CountingSql): IdleRuns {
  const idle = new IdleRuns(new SqlLog(sql), new WorkBudget());
  while (idle.hasWork) idle.scan();
  return idle;
}

test("the index loads few rows of a stored log, and finds a record with the size of a NoOpRecord", () => {
  const sql = new CountingSql();
  const idleRun = ". ".repeat(2000);
  append(new SqlLog(sql), `${idleRun}e ${idleRun}x ${idleRun}.`);
  const idle = indexOf(sql);
  expect([0, 2001, 4002].map((offset) => idle.rangeFrom(offset).startOffset)).toEqual([
    2000, 4001, 6003,
  ]);
  expect(sql.rowsRead).toBeLessThan(600);
  sql.exec("DELETE FROM raft_batch WHERE base_offset = 4001");
  expect(() => indexOf(sql)).toThrow("no row contains offset 4001");
});

test.each([false, true])(
  "a machine writes no periodic NoOpRecords, and one read passes those of an earlier time; backwards: %s",
  (backwards) => {
    const cluster = new Cluster({
      seed: 1,
      controllers: 1,
      ownFormat: (shared, id) => ownFormat(shared, id, "initial"),
    });
    cluster.run(10_000);
    cluster.kill(1);
    const stored = new SqlLog(cluster.database(1));
    const firstOffset = stored.endOffset;
    append(stored, `${". ".repeat(5000)}.`);
    cluster.start(1);
    const { log } = cluster.parts(cluster.leader());
    const range = {
      fromOffset: backwards ? stored.endOffset : firstOffset,
      backwards,
      maxRecords: 1,
    };
    expect(
      cluster.api(1, { kind: "log", sender: null, form: "records", maxWaitMs: 0, ...range }),
    ).toMatchObject({
      records: [{ offset: backwards ? firstOffset - 1 : stored.endOffset }],
    });
    cluster.run(5000);
    const { endOffset } = log;
    cluster.run(5000);
    expect(log.endOffset).toBe(endOffset);
  },
);
