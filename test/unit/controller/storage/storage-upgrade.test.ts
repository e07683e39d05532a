/** Databases of builds without checksums are upgraded in place, and the cost of the checks does not grow with the log. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/data/node-sql.ts";
import type { Sql } from "../../../../src/base/sql.ts";
import { sqlSourceStores } from "../../../../src/controller/node-stores.ts";
import { type Batch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { SqlLog } from "../../../../src/raft/storage/sql-log.ts";
import { toPreviousLayout } from "../../../support/previous-layout.ts";
import { answersOf, batchOf, smallDatabase } from "./small-database.ts";

function previousDatabase(): NodeSql {
  const sql = smallDatabase();
  toPreviousLayout(sql);
  return sql;
}

function appendRows(log: SqlLog, count: number): void {
  for (let i = 0; i < count; i++) {
    log.append(readBatch(batchOf(log.endOffset, 8)) as Batch);
    log.flush();
  }
}

/** The numbers of rows that `step` reads and writes. */
function accessesOf(sql: NodeSql, step: (sql: Sql) => unknown): { read: number; written: number } {
  const changes = () => Number(sql.all("SELECT total_changes() AS count")[0]?.count);
  const before = changes();
  let read = 0;
  step({
    exec: (statement, ...params) => sql.exec(statement, ...params),
    all(statement, ...params) {
      const rows = sql.all(statement, ...params);
      read += rows.length;
      return rows;
    },
  });
  return { read, written: changes() - before };
}

test("an upgraded database gives the same answers, without a floor and a committed offset", () => {
  const expected = answersOf(smallDatabase())!;
  expected.set("committed", "-1");
  expected.set("election", expected.get("election")!.replace(/"floor":{.*?}/, '"floor":null'));
  const sql = previousDatabase();
  expect(answersOf(sql)).toEqual(expected);
  expect(answersOf(sql)).toEqual(expected);
});

test("an upgraded log can be truncated inside a row and continued", () => {
  const [previous, current] = [previousDatabase(), smallDatabase()].map((sql) => {
    sqlSourceStores(sql);
    const log = new SqlLog(sql);
    log.truncate(9);
    appendRows(log, 2);
    const answers = answersOf(sql)!;
    for (const name of ["committed", "election"]) answers.delete(name);
    return answers;
  });
  expect(previous).toEqual(current);
  expect([...current!.values()]).not.toContain("damaged");
});

test.each([
  ["UPDATE format SET version = 5", "format: the document fails its checksum"],
  [
    "UPDATE format SET document = substr(document, 2)",
    "format: table format has a row that is not a JSON object",
  ],
  ["UPDATE raft_election SET format_version = 3", "election: the row fails its checksum"],
  ["UPDATE raft_election SET leader_epoch = 'x'", "election: the row fails its checksum"],
  [
    "UPDATE raft_epoch SET start_offset = 8 WHERE epoch = 6",
    "log: epoch 6 does not begin at offset 8",
  ],
  ["UPDATE raft_epoch SET epoch = 7 WHERE epoch = 6", "log: epoch 7 does not begin at offset 7"],
  ["DELETE FROM raft_epoch WHERE epoch = 6", "log: epoch 8 does not begin at offset 10"],
  ["DELETE FROM raft_epoch WHERE epoch = 8", "log: the row at offset 11 is not in its epoch"],
  ["UPDATE raft_snapshot SET key = 7 WHERE key = 3", "snapshot: entry 7 is invalid"],
  [
    "UPDATE raft_snapshot SET entry = json_set(entry, '$.epoch', 7) WHERE key = 3",
    "snapshot: snapshot 8-7 is not in the log",
  ],
])("an upgrade reports the damage of %s, also at the next start", (statement, message) => {
  const sql = previousDatabase();
  sql.exec(statement);
  expect(() => sqlSourceStores(sql)).toThrow(`Damaged ${message}`);
  expect(answersOf(sql)).toBeNull();
});

test("an upgrade and a start access the same number of rows for a short and a long log", () => {
  const [short, long] = [10, 2000].map((rows) => {
    const sql = smallDatabase();
    appendRows(new SqlLog(sql), rows);
    toPreviousLayout(sql);
    return { upgrade: accessesOf(sql, sqlSourceStores), start: accessesOf(sql, sqlSourceStores) };
  });
  expect(long).toEqual(short);
  // The format, the election, the start of the log, and three entries of snapshots.
  expect([long?.upgrade.written, long?.start.written]).toEqual([6, 0]);
});

test("an append writes one row, which also stores the committed offset", () => {
  const sql = smallDatabase();
  const { written } = accessesOf(sql, (counted) => {
    const log = new SqlLog(counted);
    log.onCommit(12);
    appendRows(log, 1);
    log.onCommit(14);
    log.flush();
  });
  const log = new SqlLog(sql);
  expect([written, log.committedEndOffset]).toEqual([1, 12]);
  log.truncate(9);
  expect([log.committedEndOffset, new SqlLog(sql).committedEndOffset]).toEqual([9, 9]);
});

test("a scrub reads the log in bounded parts, also the batches that are cached", () => {
  const sql = new NodeSql();
  const log = new SqlLog(sql);
  appendRows(log, 300);
  expect([0, 123, 246, 300].map((offset) => log.scrub(offset))).toEqual([123, 246, null, null]);
  sql.exec("DELETE FROM raft_batch WHERE base_offset = 299");
  expect(() => log.scrub(246)).toThrow("Damaged log: no row contains offset 299");
});
