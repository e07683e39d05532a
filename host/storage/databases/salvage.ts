// Rescues a controller's vote from a database whose write-ahead log is damaged. A controller that
// still knows its vote can rejoin even while another voter is down.
//
// SQLite would drop every transaction after the damage. Each frame has its own checksum, though, so
// we replay the frames into a copy, and read the vote if its page is intact.

import { constants, copyFileSync, rmSync } from "node:fs";
import type { Salvaged } from "../../../src/controller/node/part-event.ts";
import { SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { endOf } from "../../../src/raft/storage/raft-log.ts";
import { SqlLog } from "../../../src/raft/storage/sql-log.ts";
import { NodeSql } from "./node-sql.ts";
import { DATABASE_FILES } from "./quarantine.ts";
import { replayDamagedLog, writeAheadLogDamage } from "./write-ahead-log.ts";

/**
 * Null if the write-ahead log is not the damaged part, or the vote is in doubt. Works on a
 * temporary copy, and does not throw.
 */
export function salvage(database: string): Salvaged | null {
  const image = `${database}-salvage`;
  try {
    if (writeAheadLogDamage(database) === null) return null;
    copyFileSync(database, image, constants.COPYFILE_FICLONE);
    const damagedPages = replayDamagedLog(database, image);
    return damagedPages && readImage(image, damagedPages);
  } catch {
    // After further damage, or on a full disk, the controller recovers without its vote.
    return null;
  } finally {
    for (const suffix of DATABASE_FILES) rmSync(image + suffix, { force: true });
  }
}

function readImage(image: string, damagedPages: ReadonlySet<number>): Salvaged | null {
  using sql = new NodeSql(image);
  // The table has one row, and therefore one page.
  const [table] = sql.all("SELECT rootpage FROM sqlite_schema WHERE name = 'raft_election'");
  if (table === undefined || damagedPages.has(Number(table.rootpage))) return null;
  const election = new SqlElectionStore(sql).load();
  // A damaged page could hide the last rows of the log.
  const logEnd = damagedPages.size === 0 ? endOf(new SqlLog(sql)) : null;
  return election && { election, logEnd };
}
