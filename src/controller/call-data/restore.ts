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

export interface CopyFacts {
  readonly directoryId: string;
  /** The end of the log, including uncommitted records. */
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
  /** Set if every broker has confirmed that it has no records beyond the snapshot. */
  readonly isComplete?: true;
  /**
   * Where the restored copy of the old log ended. Used with `excludesFormerVoters`. Defaults to
   * `snapshotId`.
   */
  readonly sourceEnd?: EpochEnd;
  /**
   * Makes the new controllers refuse the old quorum's voters. Self-hosted controllers need this,
   * because an old voter could still reach them (`generation.ts`).
   */
  readonly excludesFormerVoters?: true;
}
