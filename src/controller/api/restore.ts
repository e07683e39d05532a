/** The data with which the gateway starts unformatted controllers from a snapshot. */

import type { EpochEnd } from "../../raft/storage/raft-log.ts";

/** Consecutive bytes of a checkpoint file. */
export interface SnapshotPart {
  /** Identifies the content of the whole file. */
  readonly restoreId: string;
  readonly snapshotId: EpochEnd;
  /** The position of the first byte in the file. */
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** How a restored cluster began. Together with the snapshot it determines every byte of the first log. */
export interface RestoreOrigin {
  readonly restoreId: string;
  readonly snapshotId: EpochEnd;
  /** The epoch of the batches that follow the snapshot. It has no leader. */
  readonly epoch: number;
  readonly timestampMs: number;
}
