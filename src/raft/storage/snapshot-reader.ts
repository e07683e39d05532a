/**
 * Reads and verifies the batches of a snapshot. Kafka's checksum covers neither the position of a
 * batch nor its offset, length and epoch. Each batch is therefore compared with an adjacent one:
 * batches follow each other without a gap, in one epoch.
 */

import { DamageError } from "../../base/damage-error.ts";
import { attempt, MalformedError } from "../../base/malformed-error.ts";
import { type Batch, readBatch } from "../../protocol/record-batch.ts";
import type { Snapshot, SnapshotStore, StoredBatch } from "./snapshot-store.ts";

type PlacedBatch = Batch & StoredBatch;

/**
 * The batches from the one that contains `position` to the end, read one at a time. Throws
 * DamageError.
 */
export function* batchesFrom(
  store: SnapshotStore,
  snapshot: Snapshot,
  position: number,
): Generator<PlacedBatch> {
  if (position >= snapshot.sizeBytes) return;
  const at = (wanted: number): PlacedBatch => batchAt(store, snapshot, wanted);
  let batch = at(position);
  let next = batch.position === 0 ? at(endOf(batch)) : null;
  if (next === null) verifyAdjacent(snapshot, at(batch.position - 1), batch);
  else verifyAdjacent(snapshot, batch, next);
  yield batch;
  while (endOf(batch) < snapshot.sizeBytes) {
    next ??= at(endOf(batch));
    verifyAdjacent(snapshot, batch, next);
    batch = next;
    next = null;
    yield batch;
  }
}

function batchAt(store: SnapshotStore, snapshot: Snapshot, position: number): PlacedBatch {
  const stored = store.batchAt(snapshot.key, position);
  if (stored === null || stored.position > position || endOf(stored) <= position)
    throw damage(snapshot, position, "is missing");
  const batch = attempt(() => readBatch(stored.bytes));
  if (batch instanceof MalformedError || batch?.bytes.length !== stored.bytes.length)
    throw damage(snapshot, stored.position, "is damaged");
  // Only the footer, a control batch, ends a snapshot.
  const isInPlace =
    (stored.position === 0) === (batch.baseOffset === 0) &&
    (endOf(stored) < snapshot.sizeBytes || (endOf(stored) === snapshot.sizeBytes && batch.control));
  if (!isInPlace) throw damage(snapshot, stored.position, "is misplaced");
  return { ...batch, position: stored.position };
}

function verifyAdjacent(snapshot: Snapshot, first: PlacedBatch, second: PlacedBatch): void {
  const isAdjacent =
    second.position === endOf(first) &&
    second.baseOffset === first.lastOffset + 1 &&
    second.leaderEpoch === first.leaderEpoch;
  if (!isAdjacent) throw damage(snapshot, second.position, "does not continue the previous one");
}

function endOf({ position, bytes }: StoredBatch): number {
  return position + bytes.length;
}

function damage({ endOffset }: Snapshot, position: number, problem: string): DamageError {
  const batch = `the batch at position ${position} of snapshot ${endOffset}`;
  return new DamageError("snapshot", `${batch} ${problem}`);
}
