/** Requests for the snapshots of a controller, and what it reports about its storage. */

import * as v from "valibot";
import { int32, natural, withWhat } from "../../limits/call-input.ts";
import type { BrokerAhead } from "../../raft/progress/observer-guard.ts";
import type { Snapshot, SnapshotId } from "../../raft/storage/snapshot-store.ts";

export const SNAPSHOT_ID = v.object({ endOffset: natural, epoch: int32 });

export const SNAPSHOT_ACTION = v.variant("what", [
  /** The reply is `snapshots`. */
  withWhat("list", {}),
  /**
   * Starts a snapshot unless an existing one reaches `endOffset`, which must be committed. Replies
   * with `snapshots` at once, without waiting for it.
   */
  withWhat("create", { endOffset: natural }),
  /** The reply is `snapshot-part`. `position` is in bytes. */
  withWhat("read", { id: SNAPSHOT_ID, position: natural }),
]);
export type SnapshotAction = v.InferOutput<typeof SNAPSHOT_ACTION>;

export interface StorageFacts {
  /** The snapshots that were deleted last, then the live ones; oldest first. */
  readonly snapshots: readonly Snapshot[];
  readonly logStartOffset: number;
  readonly logBytes: number;
  /** The lowest offset at which the state can be read. */
  readonly oldestOffset: number;
  readonly isRebuilding: boolean;
  readonly brokersAhead: readonly BrokerAhead[];
}

/** How far back one controller has both the log and the earlier states. */
export interface HistoryReach {
  /** In ms since 1970. Null if nothing has been deleted yet. */
  readonly startMs: number | null;
  /** The limit on size that has made the history shorter than metadata.max.retention.ms, if any. */
  readonly shortenedBy: "metadata.max.retention.bytes" | "quorate.history.records" | null;
}

/** The name of the snapshot's file in Kafka, which its tools require. */
export function snapshotName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, "0")}-${String(epoch).padStart(10, "0")}.checkpoint`;
}
