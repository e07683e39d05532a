/** The storage of snapshots (KIP-630): one entry for each snapshot, and its record batches by position. */

import type { Sql } from "../../base/sql.ts";
import type { EpochEnd } from "./raft-log.ts";

/** The first offset that a snapshot does not contain, and the epoch of the last record that it contains. */
export type SnapshotId = EpochEnd;

/** Why a controller has a snapshot. docs/operating/snapshots.md describes each reason. */
export const CREATION_REASONS = [
  "bytes",
  "interval",
  "request",
  "new-broker",
  "fetched",
  "restored",
] as const;
export const DELETION_REASONS = ["retention-bytes", "retention-time", "count", "replaced"] as const;
export type CreationReason = (typeof CREATION_REASONS)[number];
export type DeletionReason = (typeof DELETION_REASONS)[number];

/** A complete snapshot, or the record of a deleted one. */
export interface Snapshot extends SnapshotId {
  /** Identifies the batches of the snapshot. Never reused while the store has any of them. */
  readonly key: number;
  readonly sizeBytes: number;
  /** The time of the last batch of the log that the snapshot contains. Retention by time refers to it. */
  readonly lastTimestampMs: number;
  readonly createdMs: number;
  readonly reason: CreationReason;
  readonly deletion: { readonly timestampMs: number; readonly reason: DeletionReason } | null;
}

/** A record batch, and the position of its first byte in the snapshot. */
export interface StoredBatch {
  readonly position: number;
  readonly bytes: Uint8Array;
}

export interface SnapshotStore {
  entries(): Snapshot[];
  /** Adds an entry, or replaces the one with the same key. */
  putEntry(snapshot: Snapshot): void;
  deleteEntry(key: number): void;
  /** The keys that have batches, with or without an entry. */
  keysWithBatches(): number[];
  putBatch(key: number, batch: StoredBatch): void;
  /** The last batch that begins at or before `position`. */
  batchAt(key: number, position: number): StoredBatch | null;
  /** Deletes one batch. Returns its size in bytes; 0 when none is left. */
  deleteBatch(key: number): number;
}

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS raft_snapshot (key INTEGER PRIMARY KEY, entry TEXT NOT NULL);
  CREATE TABLE IF NOT EXISTS raft_snapshot_batch (
    key INTEGER NOT NULL, position INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (key, position)
  );
`;

export class SqlSnapshotStore implements SnapshotStore {
  readonly #sql: Sql;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(SCHEMA);
  }

  entries(): Snapshot[] {
    const rows = this.#sql.all("SELECT entry FROM raft_snapshot");
    return rows.map(({ entry }) => JSON.parse(String(entry)) as Snapshot);
  }

  putEntry(snapshot: Snapshot): void {
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_snapshot VALUES (?, ?)",
      snapshot.key,
      JSON.stringify(snapshot),
    );
  }

  deleteEntry(key: number): void {
    this.#sql.exec("DELETE FROM raft_snapshot WHERE key = ?", key);
  }

  keysWithBatches(): number[] {
    return this.#sql
      .all("SELECT DISTINCT key FROM raft_snapshot_batch")
      .map(({ key }) => Number(key));
  }

  putBatch(key: number, { position, bytes }: StoredBatch): void {
    this.#sql.exec("INSERT INTO raft_snapshot_batch VALUES (?, ?, ?)", key, position, bytes);
  }

  batchAt(key: number, position: number): StoredBatch | null {
    const [row] = this.#sql.all(
      "SELECT position, bytes FROM raft_snapshot_batch WHERE key = ? AND position <= ? ORDER BY position DESC LIMIT 1",
      key,
      position,
    );
    return row === undefined
      ? null
      : { position: Number(row.position), bytes: row.bytes as Uint8Array };
  }

  deleteBatch(key: number): number {
    const [row] = this.#sql.all(
      "SELECT position, length(bytes) AS size FROM raft_snapshot_batch WHERE key = ? LIMIT 1",
      key,
    );
    if (row === undefined) return 0;
    this.#sql.exec(
      "DELETE FROM raft_snapshot_batch WHERE key = ? AND position = ?",
      key,
      Number(row.position),
    );
    return Number(row.size);
  }
}
