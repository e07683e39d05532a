/**
 * The persistent state of a controller: five stores, which change together in the transaction of an
 * event.
 */

import { DamageError } from "../../base/damage-error.ts";
import { type Measurable, type Sql, spaceOf } from "../../base/sql.ts";
import {
  discardElection,
  type ElectionStore,
  SqlElectionStore,
} from "../../raft/storage/election-store.ts";
import type { StoredLog } from "../../raft/storage/raft-log.ts";
import { type SnapshotStore, SqlSnapshotStore } from "../../raft/storage/snapshot-store.ts";
import { discardLog, SqlLog } from "../../raft/storage/sql-log.ts";
import { discardState } from "../../state/table/sql-state-end.ts";
import { SqlVersionedStore } from "../../state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../../state/table/versioned-store.ts";
import { type BufferLimits, WriteBehindStore } from "../../state/table/write-behind-store.ts";
import {
  type ScrubPositionStore,
  SqlScrubPositionStore,
} from "../repair/verification/scrub-position.ts";
import { discardFormat, type FormatStore, SqlFormatStore } from "./format-store.ts";
import { SpaceReserve } from "./space-reserve.ts";

export interface NodeStores extends Measurable {
  readonly formats: FormatStore;
  readonly elections: ElectionStore;
  readonly log: StoredLog;
  readonly snapshots: SnapshotStore;
  readonly state: VersionedStore;
  /** Without it, a scrub begins again after each start. */
  readonly scrubPositions?: ScrubPositionStore;
  readonly reserve?: SpaceReserve;
}

/**
 * Creates the stores, and deletes their content for a repair. Creating a store can throw a
 * DamageError.
 */
export interface Database {
  formats(): FormatStore;
  elections(): ElectionStore;
  stores(): NodeStores;
  /** Does not read the content. Stores that were created before must not be used afterwards. */
  discard(what: "state" | "all"): void;
}

/** `limits` are those of the buffer of the state. */
export function sqlDatabase(sql: Sql, limits?: BufferLimits): Database {
  return {
    formats: () => new SqlFormatStore(sql),
    elections: () => new SqlElectionStore(sql),
    stores: () => sqlStores(sql, limits),
    discard(what) {
      discardState(sql);
      if (what === "state") return;
      discardLog(sql);
      discardElection(sql);
      discardFormat(sql);
    },
  };
}

/** The stores in one SQL database. Creates missing tables. Throws DamageError. */
export function sqlStores(sql: Sql, limits?: BufferLimits): NodeStores {
  const stores = sqlSourceStores(sql);
  const state = new WriteBehindStore(new SqlVersionedStore(sql), limits);
  requireRecords(stores.log, state.replayFrom);
  return {
    ...stores,
    state,
    scrubPositions: new SqlScrubPositionStore(sql),
    reserve: new SpaceReserve(sql),
    space: () => spaceOf(sql),
  };
}

/** Like `sqlStores`, without the state, which is derived from the others. */
export function sqlSourceStores(sql: Sql): Omit<NodeStores, "state"> {
  const stores = {
    formats: new SqlFormatStore(sql),
    elections: new SqlElectionStore(sql),
    log: new SqlLog(sql),
    snapshots: new SqlSnapshotStore(sql),
  };
  verifyStores(stores);
  return stores;
}

/**
 * Throws DamageError if one store lacks data that another one depends on. A store alone cannot tell
 * that from being new.
 */
function verifyStores({ formats, elections, log, snapshots }: Omit<NodeStores, "state">): void {
  const hasElection = elections.load() !== null;
  const entries = snapshots.entries().filter(({ deletion }) => deletion === null);
  // An upload stores the batches of a snapshot before the format, but its entry together with it.
  const isFormatted = formats.load() !== null;
  if (!isFormatted && (hasElection || log.endOffset > 0 || entries.length > 0))
    throw new DamageError("format", "the document is missing, but other tables have data");
  // Also with an empty log the row can hold a vote, or the floor of a repair.
  if (isFormatted && !hasElection)
    throw new DamageError("election", "the row is missing, but the controller is formatted");
  for (const { endOffset, epoch } of entries) {
    requireRecords(log, endOffset);
    if (endOffset < log.startOffset || epoch !== log.epochAt(endOffset - 1))
      throw new DamageError("snapshot", `snapshot ${endOffset}-${epoch} is not in the log`);
  }
}

function requireRecords(log: StoredLog, endOffset: number): void {
  if (endOffset > log.endOffset)
    throw new DamageError("log", `the records from ${log.endOffset} to ${endOffset} are missing`);
}
