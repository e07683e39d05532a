/** Brings the state table of a stopped controller up to date. */

import type { NodeSql } from "../../host/storage/databases/node-sql.ts";
import { ApplyingLog } from "../../src/controller/engine/metadata/applying-log.ts";
import { SqlSnapshotStore } from "../../src/raft/storage/snapshot-store.ts";
import { Snapshots } from "../../src/raft/storage/snapshots.ts";
import { SqlLog } from "../../src/raft/storage/sql-log.ts";
import { SqlVersionedStore } from "../../src/state/table/sql-versioned-store.ts";
import { WriteBehindStore } from "../../src/state/table/write-behind-store.ts";

/**
 * Applies the rest of the log, as a controller does when it starts, and writes all buffered rows.
 */
export function storeState(sql: NodeSql): void {
  sql.transactionSync(() => {
    const limits = { rows: 4096, bytes: 1_000_000, records: 1 };
    const state = new WriteBehindStore(new SqlVersionedStore(sql), limits);
    const snapshots = new Snapshots(new SqlSnapshotStore(sql));
    const log = new ApplyingLog(new SqlLog(sql), state, { snapshots });
    state.onCommit(log.endOffset);
    while (state.isWriteDue) state.writeDue();
  });
}
