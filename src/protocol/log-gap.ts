/**
 * The offsets that a restore or a recovery has skipped, because the lost quorum may have used them.
 */

import type { MetadataRecord } from "./metadata-record.ts";

/**
 * A gap ends at this multiple of the epoch at which the quorum and all partitions continue. With
 * the highest epoch, offsets stay below 2^46.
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
 * For a copy of the log that ends before a gap, in the epoch of its source or a later one: the end
 * of that source. The copy has lost records unless it has the same epoch and is not longer. Null
 * for other copies. `gaps` are ascending.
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

/** The last offset of a gap is that of the restored state. */
export function isInGap({ sourceEndOffset, endOffset }: LogGap, offset: number): boolean {
  return sourceEndOffset <= offset && offset < endOffset - 1;
}
