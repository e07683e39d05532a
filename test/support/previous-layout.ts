/** The storage of builds without checksums. */

import type { Sql } from "../../src/base/sql.ts";

const ADDED_COLUMNS = {
  format: ["checksum"],
  raft_election: ["floor_epoch", "floor_end_offset", "checksum"],
  raft_batch: ["committed_end_offset", "checksum"],
  raft_start: ["checksum"],
  raft_snapshot: ["checksum"],
};

/** Gives the tables of format, election, log and snapshots, as far as they exist, the layout of version 4. */
export function toPreviousLayout(sql: Sql): void {
  const tables = sql.all("SELECT name FROM sqlite_master").map(({ name }) => name);
  for (const [table, columns] of Object.entries(ADDED_COLUMNS)) {
    if (!tables.includes(table)) continue;
    for (const column of columns) sql.exec(`ALTER TABLE ${table} DROP COLUMN ${column}`);
  }
  if (tables.includes("format")) sql.exec("UPDATE format SET version = 4");
  if (tables.includes("raft_election")) sql.exec("UPDATE raft_election SET format_version = 1");
  if (tables.includes("raft_start")) sql.exec("DELETE FROM raft_start WHERE start_offset = 0");
}
