/**
 * Makes room for elections in the database of a stopped voter. All high epochs move down by the same amount, in the election
 * state and in the log. Their order and the votes stay, so Raft's guarantees hold once every voter is repaired, and an
 * interrupted repair can be repeated.
 */

import type { Sql } from "../../base/sql.ts";
import { readBatches, setLeaderEpoch } from "../../protocol/record-batch.ts";
import { SqlSnapshotStore } from "./snapshot-store.ts";

const SHIFT = 2 ** 30;
/** One election per second would take 50 years to get here. */
const FIRST_HIGH_EPOCH = 3 * 2 ** 29;

/** The current epoch of a voter and the epochs of its log. */
export function storedEpochs(sql: Sql): number[] {
  const rows = sql.all(
    "SELECT leader_epoch AS epoch FROM raft_election UNION SELECT epoch FROM raft_epoch",
  );
  return rows.map(({ epoch }) => Number(epoch));
}

/** The epoch after the repair. */
export function loweredEpoch(epoch: number): number {
  return epoch >= FIRST_HIGH_EPOCH ? epoch - SHIFT : epoch;
}

/** Whether the repair keeps the order of the epochs of one voter. */
export function canLowerEpochs(epochs: readonly number[]): boolean {
  const lowered = epochs.toSorted((a, b) => a - b).map(loweredEpoch);
  return lowered.every((epoch, i) => epoch > (lowered[i - 1] ?? -1));
}

/** Lowers the high epochs. The caller opens the transaction. */
export function lowerEpochs(sql: Sql): void {
  const rows = sql.all("SELECT base_offset FROM raft_batch WHERE epoch >= ?", FIRST_HIGH_EPOCH);
  for (const baseOffset of rows.map((row) => Number(row.base_offset))) {
    const bytes = sql.all("SELECT bytes FROM raft_batch WHERE base_offset = ?", baseOffset)[0]
      ?.bytes as Uint8Array;
    for (const batch of readBatches(bytes))
      setLeaderEpoch(batch.bytes, loweredEpoch(batch.leaderEpoch));
    sql.exec(
      "UPDATE raft_batch SET epoch = epoch - ?, bytes = ? WHERE base_offset = ?",
      SHIFT,
      bytes,
      baseOffset,
    );
  }
  // Readers take the epoch of a snapshot from its id, not from its batches.
  const snapshots = new SqlSnapshotStore(sql);
  for (const entry of snapshots.entries())
    snapshots.putEntry({ ...entry, epoch: loweredEpoch(entry.epoch) });
  sql.exec("UPDATE raft_epoch SET epoch = epoch - ? WHERE epoch >= ?", SHIFT, FIRST_HIGH_EPOCH);
  sql.exec(
    "UPDATE raft_election SET leader_epoch = leader_epoch - ? WHERE leader_epoch >= ?",
    SHIFT,
    FIRST_HIGH_EPOCH,
  );
}
