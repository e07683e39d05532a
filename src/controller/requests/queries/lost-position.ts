/**
 * Decides whether the position of a client is from a lost history: from records that this log has
 * never had. A client that continued there would skip changes, and a broker would take its newer
 * replicas for removed ones.
 *
 * A restore skips the offsets that the lost records may have had, so the offset alone tells. A
 * cluster that was formatted again uses its offsets again, so an event id also has the time of its
 * batch.
 */

import { isInGap } from "../../../protocol/log-gap.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";

interface ClientPosition {
  /** The end (exclusive) of the records that the client has seen. */
  readonly endOffset: number;
  /** The time of the batch with the last of them; null or absent if it is unknown. */
  readonly timestampMs?: number | null | undefined;
}

/** What the caller knows about this log. An absent fact is not checked. */
interface LogFacts {
  /**
   * The end of the committed log after a read barrier. Without one, a new or a replaced leader may
   * know less than a client.
   */
  readonly confirmedEndOffset?: number | undefined;
  /** The time of the batch that this log has at the position. */
  readonly timestampMs?: number | null;
}

/**
 * Returns the message for a client whose position is from a lost history; null for any other, also
 * one that is cleaned.
 */
export function lostPositionMessage(
  metadata: LocalMetadata,
  { endOffset, timestampMs = null }: ClientPosition,
  { confirmedEndOffset = endOffset, timestampMs: ownTimestampMs = null }: LogFacts = {},
): string | null {
  const lost = (reason: string) => `Offset ${endOffset - 1} is from a lost history: ${reason}.`;
  // Most reads are inside the log, which has no gap, and need not scan the table.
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
