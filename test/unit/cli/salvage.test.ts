// The vote in a database whose write-ahead log has a flipped bit.

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { salvage } from "../../../host/storage/databases/salvage.ts";
import { NO_ELECTION, SqlElectionStore } from "../../../src/raft/storage/election-store.ts";

const FRAME = 24 + 4096;
const election = { ...NO_ELECTION, leaderEpoch: 8, leaderId: 3 };

test.for([
  ["an outdated vote", 5, 100, { election, logEnd: { epoch: 0, endOffset: 0 } }],
  ["the newest version of another page", 4, 100, { election, logEnd: null }],
  ["the page of the last vote", 3, 100, null],
  ["the page number of the last vote", 3, 3, null],
  ["the salt of the last vote", 3, 8, null],
] as const)("a flip in %s gives the last vote or none", ([, fromEnd, position, expected]) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-salvage-"));
  const sql = new NodeSql(join(folder, "original"));
  onTestFinished(() => {
    sql.close();
    rmSync(folder, { recursive: true });
  });
  sql.exec("PRAGMA journal_mode = WAL");
  const store = new SqlElectionStore(sql);
  for (const table of ["a", "b"]) sql.exec(`CREATE TABLE ${table} (value)`);
  // Each of these five transactions writes one frame.
  store.save({ ...election, leaderEpoch: 7 });
  sql.exec("INSERT INTO a VALUES (1)");
  store.save(election);
  for (const value of [1, 2]) sql.exec("INSERT INTO b VALUES (?)", value);
  const log = readFileSync(join(folder, "original-wal"));
  log[log.length - fromEnd * FRAME + position]! ^= 1;
  copyFileSync(join(folder, "original"), join(folder, "copy"));
  writeFileSync(join(folder, "copy-wal"), log);
  expect(salvage(join(folder, "copy"))).toEqual(expected);
});
