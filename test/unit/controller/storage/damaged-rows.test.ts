/**
 * Damage to the log, the snapshots, the election and the format is reported, or changes no answer.
 */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { MAX_ROW_BYTES } from "../../../../src/base/row-overflow.ts";
import { discardFormat } from "../../../../src/controller/storage/format-store.ts";
import { sqlSourceStores } from "../../../../src/controller/storage/node-stores.ts";
import { type Batch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { discardElection } from "../../../../src/raft/storage/election-store.ts";
import { Snapshots } from "../../../../src/raft/storage/snapshots.ts";
import { discardLog, SqlLog } from "../../../../src/raft/storage/sql-log.ts";
import { UNDETECTABLE, undetectedChanges } from "./damaged-rows.ts";
import { batchOf, smallDatabase } from "./small-database.ts";

/** The long test flips every bit. */
const STRIDE = 101;

test.each(Object.entries(UNDETECTABLE))(
  "damaged rows of %s cause no wrong answer",
  (table, expected) => {
    expect(undetectedChanges(smallDatabase(), table, STRIDE)).toEqual(expected);
  },
);

test.each([
  ["DELETE FROM format", "format: the document is missing, but other tables have data"],
  ["DROP TABLE format", "format: the document is missing, but other tables have data"],
  ["UPDATE format SET version = 4", "format: the document fails its checksum"],
  ["ALTER TABLE format DROP COLUMN checksum", "format: table format has unexpected columns"],
  ["ALTER TABLE format RENAME checksum TO checksul", "format: table format has unexpected columns"],
  ["DELETE FROM raft_election", "election: the row is missing, but the controller is formatted"],
  [
    "DROP TABLE raft_batch; DROP TABLE raft_epoch; DROP TABLE raft_start; DELETE FROM raft_election",
    "election: the row is missing, but the controller is formatted",
  ],
  ["UPDATE raft_election SET format_version = 1", "election: the row fails its checksum"],
  ["DROP TABLE raft_batch", "log: the index of the log fails its checksum"],
  ["DELETE FROM raft_batch WHERE base_offset >= 10", "log: the rows from offset 10 on are missing"],
  [
    "DROP TABLE raft_batch; DROP TABLE raft_epoch; DROP TABLE raft_start",
    "log: the records from 0 to 4 are missing",
  ],
])("a controller does not start after %s", (statement, message) => {
  const sql = smallDatabase();
  sql.exec(statement);
  expect(() => sqlSourceStores(sql)).toThrow(`Damaged ${message}`);
});

test("batches of an upload do not make an unformatted controller damaged", () => {
  const sql = new NodeSql();
  const upload = new Snapshots(sqlSourceStores(sql).snapshots).begin(
    { endOffset: 9, epoch: 1 },
    "restored",
    0,
  );
  upload.append(batchOf(0, 1, "snapshotHeader"));
  expect(sqlSourceStores(sql).formats.load()).toBeNull();
});

test("stores notice rows that change while they are open", () => {
  const sql = smallDatabase();
  const { formats, elections, log, snapshots: store } = sqlSourceStores(sql);
  const snapshots = new Snapshots(store);
  sql.exec(`DELETE FROM format; UPDATE raft_election SET leader_epoch = 8;
    DELETE FROM raft_epoch WHERE epoch = 1; DELETE FROM raft_snapshot WHERE key = 3`);
  expect(() => formats.load()).toThrow("Damaged format: the document is missing");
  expect(() => elections.leaderEpoch()).toThrow("Damaged election: the row fails its checksum");
  expect(() => log.scrub(0)).toThrow("Damaged log: the index of the log fails its checksum");
  expect(() => snapshots.scrub(0)).toThrow("Damaged snapshot: the entry of snapshot 8 is missing");
});

test.each([
  ["a truncation", "end_position = end_position + 1", 8, (log) => log.truncate(9)],
  ["a truncation", "bytes = zeroblob(length(bytes))", 8, (log) => log.truncate(9)],
  ["the cleaner", "last_offset = 3", 2, (log) => log.deleteGarbage(10_000)],
] as [string, string, number, (log: SqlLog) => unknown][])(
  "%s does not rewrite or delete a row with %s",
  (_, change, offset, step) => {
    const sql = smallDatabase();
    const log = new SqlLog(sql);
    sql.exec(`UPDATE raft_batch SET ${change} WHERE base_offset = ?`, offset);
    const row = () => sql.all("SELECT * FROM raft_batch WHERE base_offset = ?", offset);
    const before = row();
    expect(() => step(log)).toThrow(`Damaged log: the row at offset ${offset}`);
    expect(row()).toEqual(before);
  },
);

test.each([
  ["raft_epoch SET epoch = 9 WHERE epoch = 3", "log: the index of the log fails its checksum"],
  ["raft_batch SET base_offset = 13 WHERE base_offset = 6", "log: "],
])("a damaged key is reported and does not abort an append: %s", (change, message) => {
  const sql = smallDatabase();
  const log = new SqlLog(sql);
  sql.exec(`UPDATE ${change}`);
  log.append(readBatch(batchOf(log.endOffset, 9)) as Batch);
  log.flush();
  expect(() => log.scrub(0)).toThrow(`Damaged ${message}`);
});

test("damaged stores can be discarded, and are empty afterwards", () => {
  const sql = smallDatabase();
  sql.exec(
    "UPDATE format SET id = 1; UPDATE raft_election SET voted_id = 3; DELETE FROM raft_start",
  );
  for (const discard of [discardFormat, discardElection, discardLog]) discard(sql);
  const { formats, elections, log, snapshots } = sqlSourceStores(sql);
  expect([formats.load(), elections.load(), log.endOffset, log.committedEndOffset]).toEqual([
    null,
    null,
    0,
    -1,
  ]);
  expect([snapshots.entries(), snapshots.keysWithBatches()]).toEqual([[], []]);
});

test("discarding the log also drops the parts of batches that exceed a row", () => {
  const sql = new NodeSql();
  const { log, snapshots } = sqlSourceStores(sql);
  const bytes = new Uint8Array(MAX_ROW_BYTES + 1);
  log.append({ ...(readBatch(batchOf(0, 1)) as Batch), bytes });
  log.flush();
  snapshots.putBatch(1, { position: 0, bytes });
  discardLog(sql);
  const tables = sql.all("SELECT name FROM sqlite_master ORDER BY name");
  expect(tables.map(({ name }) => name)).toEqual(["format", "raft_election"]);
});

test("a controller does not start with an intact snapshot from another history than its log", () => {
  const sql = smallDatabase();
  const snapshots = new Snapshots(sqlSourceStores(sql).snapshots);
  const writer = snapshots.begin({ endOffset: 12, epoch: 7 }, "bytes", 7);
  writer.append(batchOf(0, 7, "snapshotHeader"));
  writer.append(batchOf(1, 7, "snapshotFooter"));
  writer.finish();
  expect(() => sqlSourceStores(sql)).toThrow("snapshot 12-7 is not in the log");
});
