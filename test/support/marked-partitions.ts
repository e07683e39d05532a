/** The index by mark, for tests that need no pauses. */

import { withoutPauses } from "../../src/base/steps.ts";
import type {
  MetadataView,
  PartitionAt,
  PartitionMark,
  PartitionPosition,
} from "../../src/state/model/metadata-view.ts";

/** All marks in a cluster with these brokers. */
export function everyMark(brokerIds: readonly number[]): PartitionMark[] {
  const electable = brokerIds.map((id) => `electable-${id}` as const);
  const marks = ["reassigning", "leaderless", "imbalanced", "elr", "under-replicated"] as const;
  return [...marks, "awaiting-survivor", ...electable];
}

export function markedPartitions(
  view: MetadataView,
  mark: PartitionMark,
  from?: PartitionPosition,
): PartitionAt[] {
  return [...withoutPauses(view.searchMarked(mark, from))];
}
