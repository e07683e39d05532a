/**
 * Detects a client whose position comes from a "lost history": records that are not in this log. If
 * the client simply continued, it would miss changes, and a broker would think that its newer
 * replicas had been removed.
 *
 * A restore skips the offsets that the lost records may have used, so the offset alone gives such a
 * position away. A reformatted cluster reuses offsets, so we also compare the batch's timestamp.
 */

import { isInGap } from "../../../../protocol/log-gap.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";

interface ClientPosition {
  /** The end (exclusive) of the records that the client has seen. */
  readonly endOffset: number;
  /** The time of the batch with the last of them; null or absent if it is unknown. */
  readonly timestampMs?: number | null | undefined;
}

/** What the caller knows about this log. An absent fact is not checked. */
interface LogFacts {
  /**
   * The committed end offset, confirmed by a read barrier. Without the barrier, a new or replaced
   * leader might simply know less than the client.
   */
  readonly confirmedEndOffset?: number | undefined;
  /** The time of the batch that this log has at the position. */
  readonly timestampMs?: number | null;
}

/**
 * Returns an error message if the position is from a lost history, or else null. A position that is
 * merely too old is not lost.
 */
export function lostPositionMessage(
  metadata: LocalMetadata,
  { endOffset, timestampMs = null }: ClientPosition,
  { confirmedEndOffset = endOffset, timestampMs: ownTimestampMs = null }: LogFacts = {},
): string | null {
  const lost = (reason: string) => `Offset ${endOffset - 1} is from a lost history: ${reason}.`;
  // Gaps lie before the start of the log, so most reads need not load them.
  const gaps = endOffset < metadata.log.startOffset ? metadata.committedView().logGaps() : [];
  const gap = gaps.find((one) => isInGap(one, endOffset - 1));
  if (gap !== undefined)
    return lost(
      `the cluster was restored to offset ${gap.sourceEndOffset - 1}, and its log continues at ${gap.endOffset}`,
    );
  if (endOffset > confirmedEndOffset)
    return lost(`the last committed offset of this cluster is ${confirmedEndOffset - 1}`);
  if (timestampMs !== null && ownTimestampMs !== null && timestampMs !== ownTimestampMs)
    return lost("this cluster has another record there, for example because it was created again");
  return null;
}
