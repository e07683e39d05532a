/**
 * Tells a new leader that an operator has chosen it with `quorate voter lead`. The previous leader
 * says so in the cause of its last batch, which the successor must have before it can be elected.
 */

import { DamageError, verified } from "../../base/damage-error.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import { decodeCause } from "../../protocol/metadata-record.ts";
import { readRecords } from "../../protocol/record-batch.ts";
import type { ApplyingLog } from "../engine/metadata/applying-log.ts";

/** Adds the chosen voter to the cause of an operator's request. */
export function choosing(successorId: number, cause: BatchCause): BatchCause {
  return { ...cause, operation: handoverTo(successorId) };
}

/** Whether the batch before the epoch that begins at `epochStartOffset` chooses `leaderId`. */
export function wasChosen(
  leaderId: number,
  epochStartOffset: number,
  log: Pick<ApplyingLog, "batchAt">,
): boolean {
  const cause = verified(() => {
    const batch = log.batchAt(epochStartOffset - 1);
    const [record] = batch?.control === false && batch.recordCount === 1 ? readRecords(batch) : [];
    return record && decodeCause(record.value);
  });
  // Damage to old history must not keep a controller from leading.
  return !(cause instanceof DamageError) && cause?.operation === handoverTo(leaderId);
}

/** Leaders of different builds compare this text, so it must not change. */
function handoverTo(id: number): string {
  return `the handover to controller ${id}`;
}
