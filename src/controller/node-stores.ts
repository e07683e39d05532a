/** The persistent state of a controller: five stores, which change together in the transaction of an event. */

import type { Sql } from "../base/sql.ts";
import { type ElectionStore, SqlElectionStore } from "../raft/storage/election-store.ts";
import type { StoredLog } from "../raft/storage/raft-log.ts";
import { type SnapshotStore, SqlSnapshotStore } from "../raft/storage/snapshot-store.ts";
import { SqlLog } from "../raft/storage/sql-log.ts";
import { SqlVersionedStore } from "../state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../state/table/versioned-store.ts";
import { WriteBehindStore } from "../state/table/write-behind-store.ts";
import { type FormatStore, SqlFormatStore } from "./format-store.ts";

export interface NodeStores {
  readonly formats: FormatStore;
  readonly elections: ElectionStore;
  readonly log: StoredLog;
  readonly snapshots: SnapshotStore;
  readonly state: VersionedStore;
}

/** The stores in one SQL database. Creates missing tables. */
export function sqlStores(sql: Sql): NodeStores {
  return {
    formats: new SqlFormatStore(sql),
    elections: new SqlElectionStore(sql),
    log: new SqlLog(sql),
    snapshots: new SqlSnapshotStore(sql),
    state: new WriteBehindStore(new SqlVersionedStore(sql)),
  };
}
