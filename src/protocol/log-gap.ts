/**
 * A backup does not show which offsets the lost quorum went on to use. A restore or a recovery
 * therefore skips far ahead, and leaves a "gap" in the log (docs/internals/storage.md#renumbering).
 * The "source" is the log that it restored from.
 */

import type { MetadataRecord } from "./metadata-record.ts";

/**
 * After a restore, the log continues at its new epoch times this number. Even with the highest
 * epoch, that is below 2^46.
 */
export const OFFSETS_PER_EPOCH = 2 ** 15;

export interface LogGap {
  /** End (exclusive) of the records that the restore has kept. */
  readonly sourceEndOffset: number;
  /** The epoch of the last of those records. */
  readonly sourceEpoch: number;
  /** The offset at which the log continues. */
  readonly endOffset: number;
}

export function gapRecord({ sourceEndOffset, sourceEpoch, endOffset }: LogGap): MetadataRecord {
  return {
    type: "logGap",
    version: 0,
    data: { sourceEndOffset: BigInt(sourceEndOffset), endOffset: BigInt(endOffset), sourceEpoch },
  };
}

/**
 * Checks whether a copy of the log, such as a broker's, dates from before a restore. If it ends
 * before the end of a gap, in the source's last epoch or later, this returns the end of that
 * source, and otherwise null. If the copy is longer than the source or in a later epoch, it has
 * records that the quorum has lost. `gaps` must be ascending.
 */
export function sourceEndBefore(
  gaps: readonly LogGap[],
  copyEnd: { readonly endOffset: number; readonly epoch: number },
): { readonly endOffset: number; readonly epoch: number } | null {
  const gap = gaps.findLast(
    ({ sourceEpoch, endOffset }) => copyEnd.epoch >= sourceEpoch && copyEnd.endOffset < endOffset,
  );
  return gap === undefined ? null : { endOffset: gap.sourceEndOffset, epoch: gap.sourceEpoch };
}

/** Whether a restore has skipped an offset, such as a broker epoch. */
export function isLostOffset(gaps: readonly LogGap[], offset: number): boolean {
  return gaps.some((gap) => isInGap(gap, offset));
}

/**
 * Whether an offset was skipped. The gap's last offset was not: it belongs to the restored state.
 */
export function isInGap({ sourceEndOffset, endOffset }: LogGap, offset: number): boolean {
  return sourceEndOffset <= offset && offset < endOffset - 1;
}
