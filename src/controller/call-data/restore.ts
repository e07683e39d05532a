/**
 * The data that a restore needs: the snapshot that the gateway uploads to unformatted controllers,
 * and the copy of the log that it can download from a surviving controller.
 */

import * as v from "valibot";
import { anyBytes, natural, shortText } from "../../limits/call-input.ts";
import type { Address } from "../../raft/membership/peer-endpoints.ts";
import type { EpochEnd } from "../../raft/storage/raft-log.ts";
import { SNAPSHOT_ID } from "./snapshots.ts";

/** Consecutive bytes of a checkpoint file. */
export const SNAPSHOT_CHUNK = v.object({
  /**
   * Identifies the content of the whole file, so that chunks of different files cannot be mixed.
   */
  restoreId: shortText,
  snapshotId: SNAPSHOT_ID,
  /** The position of the first byte in the file. */
  position: natural,
  bytes: anyBytes,
});
export type SnapshotChunk = v.InferOutput<typeof SNAPSHOT_CHUNK>;

/**
 * Selects what to copy from a controller. `start` is a byte position in its latest snapshot, or an
 * offset in its log.
 */
export const COPY_RANGE = v.object({
  what: v.picklist(["facts", "snapshot", "log"]),
  start: natural,
});
export type CopyRange = v.InferOutput<typeof COPY_RANGE>;

/** Describes the log and the latest snapshot of the controller that is being copied. */
export interface CopyFacts {
  readonly directoryId: string;
  /** The end of the log, including uncommitted records. */
  readonly end: EpochEnd;
  readonly highestEpoch: number;
  /** A lower bound of the high watermark. */
  readonly committedEndOffset: number;
  readonly snapshot: (EpochEnd & { readonly sizeBytes: number }) | null;
  /** The initial voters' addresses. Empty if the controllers were formatted one by one. */
  readonly bootstrapServers: readonly Address[];
}

export interface CopyChunk {
  readonly facts: CopyFacts;
  readonly bytes: Uint8Array;
  /** The `start` of the following chunk. */
  readonly next: number;
}

/**
 * How a restored cluster began. This and the snapshot determine every byte of the initial log, so
 * all the new voters write the same log.
 */
export interface RestoreOrigin {
  readonly restoreId: string;
  readonly snapshotId: EpochEnd;
  /**
   * The epoch of the batches that the restore writes after the snapshot. No controller ever leads
   * it.
   */
  readonly epoch: number;
  readonly timestampMs: number;
  /**
   * Set if every broker has reported that it has not applied any record beyond the snapshot. A
   * broker may still hold uncommitted records beyond it (`observer-guard.ts`).
   */
  readonly isComplete?: true;
  /**
   * The end of the old log that was restored, or `snapshotId` if absent. When an old voter is
   * refused, it uses this to report which of its records the new quorum lacks.
   */
  readonly sourceEnd?: EpochEnd;
  /**
   * Makes the new controllers refuse the old quorum's voters. Self-hosted controllers need this,
   * because an old voter could still reach them (`generation.ts`).
   */
  readonly excludesFormerVoters?: true;
}
