/**
 * Makes room for elections in the database of a stopped voter. All high epochs move down by the same amount, in the election
 * state and in the log. Their order and the votes stay, so Raft's guarantees hold once every voter is repaired, and an
 * interrupted repair can be repeated.
 */

import type { Sql } from "../../base/sql.ts";
import { SqlElectionStore } from "./election-store.ts";
import { SqlSnapshotStore } from "./snapshot-store.ts";
import { SqlLog } from "./sql-log.ts";

const SHIFT = 2 ** 30;
/** One election per second would take 50 years to get here. */
const FIRST_HIGH_EPOCH = 3 * 2 ** 29;

/** The current epoch of a voter and the epochs of its log. Throws DamageError, like `lowerEpochs`. */
export function storedEpochs(sql: Sql): number[] {
  const election = new SqlElectionStore(sql).load();
  const epochs = [election?.leaderEpoch, election?.floor?.epoch, ...new SqlLog(sql).epochs];
  return [...new Set(epochs.filter((epoch) => epoch !== undefined))];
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
  new SqlLog(sql).renumberEpochs(loweredEpoch);
  // Readers take the epoch of a snapshot from its id, not from its batches.
  const snapshots = new SqlSnapshotStore(sql);
  for (const entry of snapshots.entries())
    snapshots.putEntry({ ...entry, epoch: loweredEpoch(entry.epoch) });
  const elections = new SqlElectionStore(sql);
  const election = elections.load();
  if (election === null) return;
  const { leaderEpoch, floor } = election;
  elections.save({
    ...election,
    leaderEpoch: loweredEpoch(leaderEpoch),
    floor: floor && { ...floor, epoch: loweredEpoch(floor.epoch) },
  });
}
