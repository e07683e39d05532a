/** The election state that survives restarts. Corresponds to Kafka's quorum-state file. */

import { assert } from "../../base/assert.ts";
import type { Sql } from "../../base/sql.ts";
import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";

export interface ElectionState {
  /** -1 while no leader of the epoch is known. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The candidate that got this replica's vote in the epoch; -1 for none. */
  readonly votedId: number;
  readonly votedDirectoryId: Uuid;
}

export const NO_ELECTION: ElectionState = {
  leaderId: -1,
  leaderEpoch: 0,
  votedId: -1,
  votedDirectoryId: ZERO_UUID,
};

/** Every `save` is durable before the replica's messages leave, because the host's output gate waits for the write. */
export interface ElectionStore {
  load(): ElectionState | null;
  /**
   * The stored epoch, 0 when there is none. Cheaper than `load`; a different epoch shows that another instance has written.
   */
  leaderEpoch(): number;
  save(state: ElectionState): void;
}

const FORMAT_VERSION = 1;

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS raft_election (
    id INTEGER PRIMARY KEY CHECK (id = 0),
    format_version INTEGER NOT NULL,
    leader_id INTEGER NOT NULL,
    leader_epoch INTEGER NOT NULL,
    voted_id INTEGER NOT NULL,
    voted_directory_id TEXT NOT NULL
  );
`;

export class SqlElectionStore implements ElectionStore {
  readonly #sql: Sql;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(SCHEMA);
  }

  load(): ElectionState | null {
    const [row] = this.#sql.all("SELECT * FROM raft_election WHERE id = 0");
    if (row === undefined) return null;
    // Without the stored vote the replica could vote twice in one epoch (KAFKA-15412).
    assert(
      Number(row.format_version) === FORMAT_VERSION,
      `Cannot start: the election row has format ${row.format_version}, not ${FORMAT_VERSION}`,
    );
    return {
      leaderId: Number(row.leader_id),
      leaderEpoch: Number(row.leader_epoch),
      votedId: Number(row.voted_id),
      votedDirectoryId: String(row.voted_directory_id),
    };
  }

  leaderEpoch(): number {
    const [row] = this.#sql.all("SELECT leader_epoch FROM raft_election WHERE id = 0");
    return Number(row?.leader_epoch ?? 0);
  }

  save(state: ElectionState): void {
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_election VALUES (0, ?, ?, ?, ?, ?)",
      FORMAT_VERSION,
      state.leaderId,
      state.leaderEpoch,
      state.votedId,
      state.votedDirectoryId,
    );
  }
}
