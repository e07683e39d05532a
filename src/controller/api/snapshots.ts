/** Requests for the snapshots of a controller, and what it reports about its storage. */

import type { BrokerAhead } from "../../raft/progress/observer-guard.ts";
import type { Snapshot, SnapshotId } from "../../raft/storage/snapshot-store.ts";

export type SnapshotAction =
  /** The reply is `snapshots`. */
  | { readonly what: "list" }
  /** Starts a snapshot unless one reaches `endOffset`, which is committed. The reply is `snapshots`, and does not wait. */
  | { readonly what: "create"; readonly endOffset: number }
  /** The reply is `snapshot-part`. `position` is in bytes. */
  | { readonly what: "read"; readonly id: SnapshotId; readonly position: number };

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

/** The name of the snapshot's file in Kafka, which its tools require. */
export function snapshotName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, "0")}-${String(epoch).padStart(10, "0")}.checkpoint`;
}
