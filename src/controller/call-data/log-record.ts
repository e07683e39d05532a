/** Records and batches of the log in the replies to the gateway. */

import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { Json } from "../../protocol/json-form.ts";
import type { AclState } from "../../state/model/metadata-view.ts";

/** A decoded record of the log. */
export interface LogRecordJson {
  readonly offset: number;
  readonly batchBaseOffset: number;
  readonly batchLastOffset: number;
  readonly epoch: number;
  readonly timestampMs: number;
  readonly control: boolean;
  readonly type: string;
  readonly version: number;
  readonly data: Json;
  /** The name that belongs to `data.topicId`, as long as the state knows it. */
  readonly topicName?: string | undefined;
  /** The owner of a token or the principal of an ACL, as long as the state knows it. */
  readonly affectedPrincipal?: string | undefined;
  /** For a RemoveAccessControlEntryRecord: the ACL, as long as the state knows it. */
  readonly removedAcl?: AclState | undefined;
  /** The cause of the whole batch, if the log records it. */
  readonly cause?: BatchCause | undefined;
  /** For a KRaftVoters record: how it differs from the previous one. */
  readonly voterChange?: VoterSetChange | undefined;
  /** Set on a PartitionChangeRecord after which every replica is on a new disk. */
  readonly emptiesLastReplica?: true;
}

/**
 * The difference between two voter sets. A voter with another directory id is both removed and
 * added.
 */
export interface VoterSetChange {
  readonly addedIds: readonly number[];
  readonly removedIds: readonly number[];
  /** The voters with other endpoints. */
  readonly movedIds: readonly number[];
}

/** A voter set from the log, or from the snapshot at which the log starts. */
export interface VoterSetEntry {
  /** The last offset of the batch or of the snapshot. */
  readonly offset: number;
  readonly timestampMs: number;
  readonly voterIds: readonly number[];
  /** Absent for the oldest set. */
  readonly change?: VoterSetChange | undefined;
  readonly cause?: BatchCause | undefined;
}

export interface BatchPosition {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly timestampMs: number;
}

/** Describes the batch that a change belongs to, including what else happened in it. */
export interface BatchSummary extends BatchPosition {
  readonly cause: BatchCause | undefined;
  readonly partitionChanges: number;
  /** The first records that change the registration of a broker. */
  readonly brokerRecords: readonly LogRecordJson[];
}

/** How far back a controller's state and log reach. */
export interface RetainedOffsets {
  /** The first and the last offset at which the state can be read. */
  readonly oldestOffset: number;
  readonly newestOffset: number;
  readonly logStartOffset: number;
}
