/**
 * The storage of snapshots (KIP-630): one entry for each snapshot, and its record batches by
 * position.
 */

import { DamageError } from "../../base/damage-error.ts";
import { MAX_ROW_BYTES, RowOverflow } from "../../base/row-overflow.ts";
import { reportingDamage, type Sql } from "../../base/sql.ts";
import { checksumOf, openTable, parseObject, type Table } from "../../base/verified-table.ts";
import type { EpochEnd } from "./raft-log.ts";

/**
 * The first offset that a snapshot does not contain, and the epoch of the last record that it
 * contains.
 */
export type SnapshotId = EpochEnd;

/** Why a controller has a snapshot. docs/internals/storage.md describes each reason. */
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
  /**
   * The time of the last batch of the log that the snapshot contains. Retention by time refers to
   * it.
   */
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

/**
 * A store verifies its entries and throws DamageError. `Snapshots` verifies the batches and their
 * positions.
 */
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

const ENTRIES: Table = {
  name: "raft_snapshot",
  part: "snapshot",
  columns: ["key INTEGER PRIMARY KEY", "entry TEXT NOT NULL", "checksum INTEGER"],
};
const BATCHES: Table = {
  name: "raft_snapshot_batch",
  part: "snapshot",
  columns: ["key INTEGER NOT NULL", "position INTEGER NOT NULL", "bytes BLOB NOT NULL"],
  constraint: "PRIMARY KEY (key, position)",
};

export class SqlSnapshotStore implements SnapshotStore {
  readonly #sql: Sql;
  readonly #overflow: RowOverflow;

  constructor(sql: Sql) {
    this.#sql = reportingDamage(sql, "snapshot");
    this.#overflow = new RowOverflow(this.#sql, "raft_snapshot_overflow");
    openTable(this.#sql, BATCHES);
    openTable(this.#sql, ENTRIES);
  }

  entries(): Snapshot[] {
    const rows = this.#sql.all("SELECT key, entry, checksum FROM raft_snapshot");
    return rows.map(({ key, entry, checksum }) => {
      if (checksum === checksumOf([key, entry])) return parseObject(entry, ENTRIES) as Snapshot;
      throw new DamageError("snapshot", `entry ${key} fails its checksum`);
    });
  }

  putEntry(snapshot: Snapshot): void {
    const columns = [snapshot.key, JSON.stringify(snapshot)];
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_snapshot VALUES (?, ?, ?)",
      ...columns,
      checksumOf(columns),
    );
  }

  deleteEntry(key: number): void {
    this.#sql.exec("DELETE FROM raft_snapshot WHERE key = ?", key);
  }

  keysWithBatches(): number[] {
    return this.#sql
      .all("SELECT DISTINCT key FROM raft_snapshot_batch")
      .map(({ key }) => integer(key));
  }

  putBatch(key: number, { position, bytes }: StoredBatch): void {
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_snapshot_batch VALUES (?, ?, ?)",
      key,
      position,
      this.#overflow.put({ key, offset: position }, bytes),
    );
  }

  batchAt(key: number, position: number): StoredBatch | null {
    // A plain query takes key and position from the index, and would not notice that its entry
    // points to another row.
    const [row] = this.#sql.all(
      `SELECT key, position, bytes FROM raft_snapshot_batch WHERE rowid = (
         SELECT rowid FROM raft_snapshot_batch WHERE key = ? AND position <= ? ORDER BY position DESC LIMIT 1)`,
      key,
      position,
    );
    if (row?.key !== key) return null;
    if (!(row.bytes instanceof Uint8Array)) throw invalidBatchRow();
    const offset = integer(row.position);
    return { position: offset, bytes: this.#overflow.completed({ key, offset }, row.bytes) };
  }

  deleteBatch(key: number): number {
    const [row] = this.#sql.all(
      "SELECT position, length(bytes) AS size FROM raft_snapshot_batch WHERE key = ? LIMIT 1",
      key,
    );
    if (row === undefined) return 0;
    const position = integer(row.position);
    const deleted = this.#sql.all(
      "DELETE FROM raft_snapshot_batch WHERE key = ? AND position = ? RETURNING 1",
      key,
      position,
    );
    // A DELETE misses a row whose damaged key is out of order. Without this check, the cleaner
    // would retry that row forever.
    if (deleted.length === 0) throw invalidBatchRow();
    if (row.size === MAX_ROW_BYTES) this.#overflow.delete({ key, offset: position });
    return Number(row.size);
  }
}

function integer(value: unknown): number {
  if (Number.isSafeInteger(value)) return value as number;
  throw invalidBatchRow();
}

function invalidBatchRow(): DamageError {
  return new DamageError("snapshot", "the row of a batch is invalid");
}
