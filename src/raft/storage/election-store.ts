/**
 * Stores a controller's epoch and vote in SQLite, so that it cannot vote twice in one epoch after a
 * restart. This corresponds to Kafka's quorum-state file.
 */

import { assert } from "../../base/assert.ts";
import { DamageError } from "../../base/damage-error.ts";
import { type Row, reportingDamage, type Sql } from "../../base/sql.ts";
import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import { checksumOf, onlyRow, openTable, type Table } from "../../base/verified-table.ts";
import type { EpochEnd } from "./raft-log.ts";

export interface ElectionState {
  /** -1 while no leader of the epoch is known. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The candidate that got this replica's vote in the epoch; -1 for none. */
  readonly votedId: number;
  readonly votedDirectoryId: Uuid;
  /**
   * Set when this voter has discarded a damaged log: the end of a log that has every record it may
   * have acknowledged. Until its new log reaches the floor, the voter votes as if its log ended
   * there. Otherwise its empty log would let it elect a candidate that lacks committed records.
   * Null if there is no floor.
   */
  readonly floor: EpochEnd | null;
}

export const NO_ELECTION: ElectionState = {
  leaderId: -1,
  leaderEpoch: 0,
  votedId: -1,
  votedDirectoryId: ZERO_UUID,
  floor: null,
};

/**
 * Every `save` is durable before the replica's messages leave, because the host's output gate waits
 * for the write.
 */
export interface ElectionStore {
  /** Reads the storage on every call. Throws DamageError. */
  load(): ElectionState | null;
  /**
   * The stored epoch, 0 when there is none. Cheaper than `load`; a different epoch shows that
   * another instance has written.
   */
  leaderEpoch(): number;
  save(state: ElectionState): void;
}

const FORMAT_VERSION = 2;

const TABLE: Table = {
  name: "raft_election",
  part: "election",
  columns: [
    "id INTEGER PRIMARY KEY CHECK (id = 0)",
    "format_version INTEGER NOT NULL",
    "leader_id INTEGER NOT NULL",
    "leader_epoch INTEGER NOT NULL",
    "voted_id INTEGER NOT NULL",
    "voted_directory_id TEXT NOT NULL",
    "floor_epoch INTEGER",
    "floor_end_offset INTEGER",
    "checksum INTEGER",
  ],
};

/** Drops the election without reading it. A store that is created afterwards is empty. */
export function discardElection(sql: Sql): void {
  sql.exec("DROP TABLE IF EXISTS raft_election");
}

export class SqlElectionStore implements ElectionStore {
  readonly #sql: Sql;
  /** The epoch that was last verified or saved; null before the first one. */
  #knownEpoch: number | null = null;

  constructor(sql: Sql) {
    this.#sql = reportingDamage(sql, "election");
    openTable(this.#sql, TABLE);
  }

  load(): ElectionState | null {
    const row = onlyRow(this.#sql, TABLE);
    if (row === null && this.#knownEpoch === null) return null;
    // Without the stored vote the replica could vote twice in one epoch (KAFKA-15412).
    if (row === null) throw new DamageError("election", "the row is missing");
    const state = stateOf(row);
    if (row.checksum !== checksumOf(columnsOf(row)))
      throw new DamageError("election", "the row fails its checksum");
    assert(
      row.format_version === FORMAT_VERSION,
      `Cannot start: the election row has format ${row.format_version}, not ${FORMAT_VERSION}`,
    );
    this.#knownEpoch = state.leaderEpoch;
    return state;
  }

  leaderEpoch(): number {
    const [row] = this.#sql.all("SELECT leader_epoch FROM raft_election WHERE id = 0");
    const known = this.#knownEpoch;
    return known !== null && row?.leader_epoch === known ? known : (this.load()?.leaderEpoch ?? 0);
  }

  save(state: ElectionState): void {
    const columns = [
      FORMAT_VERSION,
      state.leaderId,
      state.leaderEpoch,
      state.votedId,
      state.votedDirectoryId,
      state.floor?.epoch ?? null,
      state.floor?.endOffset ?? null,
    ];
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_election VALUES (0, ?, ?, ?, ?, ?, ?, ?, ?)",
      ...columns,
      checksumOf(columns),
    );
    this.#knownEpoch = state.leaderEpoch;
  }
}

/** The values that the checksum covers. */
function columnsOf(row: Row): Row[string][] {
  const { id: _id, checksum: _checksum, ...covered } = row;
  return Object.values(covered);
}

function stateOf(row: Row): ElectionState {
  const floor = { epoch: Number(row.floor_epoch), endOffset: Number(row.floor_end_offset) };
  return {
    leaderId: Number(row.leader_id),
    leaderEpoch: Number(row.leader_epoch),
    votedId: Number(row.voted_id),
    votedDirectoryId: String(row.voted_directory_id),
    floor: row.floor_epoch === null ? null : floor,
  };
}
