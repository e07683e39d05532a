/**
 * The data with which the gateway starts unformatted controllers from a snapshot, and reads the log
 * of a survivor.
 */

import * as v from "valibot";
import { anyBytes, natural, shortText } from "../../limits/call-input.ts";
import type { Address } from "../../raft/membership/peer-endpoints.ts";
import type { EpochEnd } from "../../raft/storage/raft-log.ts";
import { SNAPSHOT_ID } from "./snapshots.ts";

/** Consecutive bytes of a checkpoint file. */
export const SNAPSHOT_CHUNK = v.object({
  /** Identifies the content of the whole file. */
  restoreId: shortText,
  snapshotId: SNAPSHOT_ID,
  /** The position of the first byte in the file. */
  position: natural,
  bytes: anyBytes,
});
export type SnapshotChunk = v.InferOutput<typeof SNAPSHOT_CHUNK>;

/**
 * A chunk of one controller's storage. `start` is a position in its latest snapshot, or an offset of
 * its log.
 */
export const COPY_RANGE = v.object({
  what: v.picklist(["facts", "snapshot", "log"]),
  start: natural,
});
export type CopyRange = v.InferOutput<typeof COPY_RANGE>;

export interface CopyFacts {
  readonly directoryId: string;
  /** With the uncommitted records. */
  readonly end: EpochEnd;
  readonly highestEpoch: number;
  /** A lower bound of the high watermark. */
  readonly committedEndOffset: number;
  readonly snapshot: (EpochEnd & { readonly sizeBytes: number }) | null;
  /** The addresses of the first voters of a hosted quorum. */
  readonly bootstrapServers: readonly Address[];
}

export interface CopyChunk {
  readonly facts: CopyFacts;
  readonly bytes: Uint8Array;
  /** The `start` of the following chunk. */
  readonly next: number;
}

/**
 * How a restored cluster began. Together with the snapshot it determines every byte of the first
 * log.
 */
export interface RestoreOrigin {
  readonly restoreId: string;
  readonly snapshotId: EpochEnd;
  /** The epoch of the batches that follow the snapshot. It has no leader. */
  readonly epoch: number;
  readonly timestampMs: number;
  /** Set if each broker has reported that it has applied no record beyond the snapshot. */
  readonly isComplete?: true;
  /** With `excludesFormerVoters`: the end of the source. If absent, `snapshotId`. */
  readonly sourceEnd?: EpochEnd;
  /**
   * Set for self-hosted controllers, which the former ones can reach (`generation.ts`).
   */
  readonly excludesFormerVoters?: true;
}
