/** The committed state at the offset that a read asks for, or at a later one. */

import { METADATA_FEATURE } from "../../../../state/features/metadata-version.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { Consistency } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import type { OffsetAndEpoch } from "../../../call-data/offset-and-epoch.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import { positionAt } from "./batch-positions.ts";
import { lostPositionMessage } from "./lost-position.ts";

export type OffsetConsistency = Exclude<Consistency, { kind: "committed" }>;

export interface ViewAt extends OffsetAndEpoch {
  readonly view: MetadataView;
}

/** Whether the offset is committed and applied here, and there is metadata at it. */
export function hasOffset(metadata: LocalMetadata, { kind, offset }: OffsetConsistency): boolean {
  if (offset >= metadata.committedEndOffset) return false;
  // The log begins with control records; the first metadata follows in a later batch.
  return kind === "at-offset" || hasMetadata(metadata.committedView());
}

/**
 * Returns the state that a read asks for. Refuses an offset that is lost, uncommitted or pruned,
 * lies in the middle of a batch, or precedes the first metadata.
 */
export function viewAtOffset(
  metadata: LocalMetadata,
  { kind, offset }: OffsetConsistency,
  { isEndConfirmed = false } = {},
): ViewAt | ApiRefusal {
  const { epoch } = metadata;
  const newest = metadata.committedEndOffset - 1;
  const refuse = (message: string, more: { readonly isLost?: true } = {}) =>
    new ApiRefusal({ kind: "offset-refused", message, offset: newest, epoch, ...more });
  // A client gets its minimum offset from an earlier response, so it was once committed. If it is
  // beyond our confirmed end, it has been lost.
  const log = isEndConfirmed && kind === "min-offset" ? { confirmedEndOffset: newest + 1 } : {};
  const lost = lostPositionMessage(metadata, { endOffset: offset + 1 }, log);
  if (lost !== null) return refuse(lost, { isLost: true });
  if (offset > newest) {
    return refuse(`Offset ${offset} is not committed yet. The last committed offset is ${newest}.`);
  }
  if (kind === "min-offset") return { view: metadata.committedView(), offset: newest, epoch };
  if (offset < metadata.log.oldestOffset) {
    const oldest = oldestReadableOffset(metadata);
    return refuse(
      `Offset ${offset} is no longer retained. The oldest offset is ${oldest}; see metadata.max.retention.ms and quorate.history.records.`,
    );
  }
  const batch = positionAt(metadata.log, offset);
  if (batch !== null && batch.lastOffset !== offset) {
    const oldest = oldestReadableOffset(metadata);
    const nearest = [batch.baseOffset - 1, batch.lastOffset].map((one) => Math.max(one, oldest));
    const allowed = [...new Set(nearest)];
    return refuse(`Offset ${offset} is inside a batch. Nearest allowed: ${allowed.join(", ")}.`);
  }
  const { reader } = metadata.log.view(offset, null);
  if (hasMetadata(reader))
    return { view: reader, offset, epoch: batch?.epoch ?? metadata.log.epochAt(offset) };
  const first = firstWithMetadata(metadata, newest);
  return refuse(`No metadata exists at offset ${offset}. The first offset is ${first}.`);
}

/** The lowest offset that `viewAtOffset` accepts. */
export function oldestReadableOffset(metadata: LocalMetadata): number {
  return firstWithMetadata(metadata, metadata.committedEndOffset - 1);
}

function hasMetadata(view: MetadataView): boolean {
  return view.featureLevel(METADATA_FEATURE) > 0;
}

/**
 * Finds the first offset with metadata. Binary search works, since metadata.version is never unset.
 */
function firstWithMetadata(metadata: LocalMetadata, newest: number): number {
  let low = metadata.log.oldestOffset;
  if (hasMetadata(metadata.log.view(low, null).reader)) return low;
  let high = newest;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (hasMetadata(metadata.log.view(middle, null).reader)) high = middle;
    else low = middle + 1;
  }
  return low;
}
