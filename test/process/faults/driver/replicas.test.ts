/** Differences between the databases of controllers must be detected. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { type Batch, encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { SqlLog } from "../../../../src/raft/storage/sql-log.ts";
import { discardState } from "../../../../src/state/table/sql-state-end.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { compareReplicas } from "./replicas.ts";

/** A batch of `count` records with this text. */
function batch(baseOffset: number, count: number, text: string): Batch {
  const records = Array.from({ length: count }, () => ({ key: null, value: Buffer.from(text) }));
  const fields = { baseOffset, leaderEpoch: 1, timestampMs: 0, control: false, records };
  return readBatch(encodeBatch(fields))!;
}

/** A controller's database with one key and one or two batches, in one row or two. */
function replica(id: number, text: string, value: string, lastOffset = 3, inOneRow = false) {
  const sql = new NodeSql();
  const log = new SqlLog(sql);
  log.append(batch(0, Math.min(lastOffset, 3) + 1, text));
  if (!inOneRow) log.flush();
  const state = new SqlVersionedStore(sql);
  state.putAll(3, [{ key: "topic", value: Buffer.from(value) }]);
  if (lastOffset > 3) {
    log.append(batch(4, lastOffset - 3, "more"));
    state.putAll(lastOffset, [{ key: "topic", value: null }]);
  }
  log.flush();
  return { id, sql };
}

test("replicas with different logs or states are reported, and a replica that is ahead is not", () => {
  const same = [
    replica(1, "log", "a"),
    replica(2, "log", "a"),
    replica(3, "log", "a", 4),
    replica(4, "log", "a", 4, true),
  ];
  expect(compareReplicas(same, 4)).toEqual([]);
  expect(compareReplicas([...same, replica(5, "lag", "a")], 4)).toEqual([
    expect.stringContaining("The logs from 0 to 3 differ"),
  ]);
  expect(compareReplicas([...same, replica(5, "log", "b")], 4)).toEqual([
    expect.stringContaining("The states at 3 differ"),
  ]);
});

test("a replica that lacks committed records is reported, also when it is empty", () => {
  const whole = [replica(1, "log", "a"), replica(2, "log", "a")];
  expect(compareReplicas([...whole, replica(3, "log", "a", 2)], 4)).toEqual([
    "3 has 3 of 4 committed offsets",
  ]);
  const empty = replica(3, "log", "a");
  empty.sql.exec("DELETE FROM raft_batch");
  discardState(empty.sql);
  expect(compareReplicas([...whole, empty], 4)).toEqual(["3 has 0 of 4 committed offsets"]);
});
