/** The cost of verifying the storage does not grow with the log. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { Sql } from "../../../../src/base/sql.ts";
import { sqlSourceStores } from "../../../../src/controller/storage/node-stores.ts";
import { type Batch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { SqlLog } from "../../../../src/raft/storage/sql-log.ts";
import { batchOf, smallDatabase } from "./small-database.ts";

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

test("a start writes nothing, and reads the same number of rows for a short and a long log", () => {
  const [short, long] = [10, 2000].map((rows) => {
    const sql = smallDatabase();
    appendRows(new SqlLog(sql), rows);
    return accessesOf(sql, sqlSourceStores);
  });
  expect(long).toEqual(short);
  expect(long?.written).toBe(0);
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
