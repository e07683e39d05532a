/**
 * A backup does not show which offsets the lost quorum went on to use. A restore or a recovery
 * therefore skips far ahead, and leaves a "gap" in the log (docs/internals/storage.md#renumbering).
 * The "source" is the log that it restored from.
 *
 * A container or `quorate start --cluster-id` that has lost its storage starts a new cluster under
 * the old ID. Its log begins with a gap of epochs instead of offsets, which tells it from the
 * earlier cluster (`originRecord`).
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

/** The gap before a new cluster's log: all lower epochs belong to earlier clusters with its ID. */
export function originRecord(firstEpoch: number): MetadataRecord {
  return gapRecord({ sourceEndOffset: 0, sourceEpoch: firstEpoch - 1, endOffset: 0 });
}

/** Whether a gap is that of `originRecord`, and not that of a restore. */
export function isOrigin({ endOffset }: LogGap): boolean {
  return endOffset === 0;
}

/**
 * Checks whether a copy of the log, such as a broker's, dates from before a restore. If it ends
 * before the end of a gap, in the source's last epoch or later, this returns the end of that
 * source, and otherwise null. If the copy is longer than the source or in a later epoch, it has
 * records that the quorum has lost. An earlier cluster's copy shares nothing, so its source is
 * empty and has the epoch -1. `gaps` must be ascending.
 */
export function sourceEndBefore(
  gaps: readonly LogGap[],
  copyEnd: { readonly endOffset: number; readonly epoch: number },
): { readonly endOffset: number; readonly epoch: number } | null {
  const isForeign = (one: LogGap) => isOrigin(one) && copyEnd.epoch <= one.sourceEpoch;
  if (copyEnd.endOffset > 0 && gaps.some(isForeign)) return { endOffset: 0, epoch: -1 };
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
