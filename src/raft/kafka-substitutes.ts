/**
 * Requests of Kafka's protocol that replace Quorate's own messages to an Apache controller
 * (docs/internals/mixed-quorums.md). None of them changes a receiver that knows the current leader.
 */

import { ErrorCode } from "../base/error-code.ts";
import { METADATA_TOPIC_ID } from "../base/uuid.ts";
import type { RequestInit, ResponseOf } from "../protocol/apis.ts";
import type { ConfirmLeaderRequest, ConfirmLeaderResponse } from "../protocol/confirm-leader.ts";
import type { Endpoint } from "./membership/voter-set.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import type { EpochEnd } from "./storage/raft-log.ts";

/** What a replica reveals about itself: its epoch, its leader, and its log if it is the leader. */
export interface Position {
  readonly epoch: number;
  /** -1 if it knows no leader. A leader that has resigned names itself. */
  readonly leaderId: number;
  /**
   * Null unless it leads the epoch of the request. The high watermark is -1 until the leader has
   * committed in its epoch.
   */
  readonly leading: { readonly logEnd: EpochEnd; readonly highWatermark: number } | null;
}

/**
 * Asks for a `Position`, with a fetch without a replica id from beyond the end of every log. The
 * leader of `epoch` responds at once with the offset at which the logs diverge, which is the end of
 * its own. Other replicas refuse it, and name their leader.
 */
export function positionRequest(clusterId: string, epoch: number): RequestInit<"fetch"> {
  const fetchOffset = BigInt(Number.MAX_SAFE_INTEGER);
  const partition = {
    partition: 0,
    currentLeaderEpoch: epoch,
    lastFetchedEpoch: epoch,
    fetchOffset,
  };
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
  return { clusterId, topics };
}

/**
 * The position in a response to `positionRequest`. Null if there is none, for example from another
 * cluster.
 */
export function positionIn({ errorCode, responses }: ResponseOf<"fetch">): Position | null {
  const partition = responses[0]?.partitions[0];
  if (errorCode !== ErrorCode.NONE || partition === undefined) return null;
  const { leaderEpoch: epoch, leaderId } = partition.currentLeader;
  if (epoch < 0) return null;
  const { divergingEpoch: end, highWatermark } = partition;
  if (partition.errorCode !== ErrorCode.NONE) return { epoch, leaderId, leading: null };
  if (end.epoch < 0) return null;
  const logEnd = { epoch: end.epoch, endOffset: Number(end.endOffset) };
  return { epoch, leaderId, leading: { logEnd, highWatermark: Number(highWatermark) } };
}

/**
 * Converts the position of a Kafka 3.9 voter, which has no pre-votes, into the response that it
 * would have given. The pre-vote is refused if the voter has a leader in `epoch`, or a later epoch.
 * The logs are compared only in the real vote.
 */
export function asPreVote(voterId: number, epoch: number, position: Position): ResponseOf<"vote"> {
  const hasResigned =
    position.leaderId === voterId && position.epoch === epoch && !position.leading;
  const leaderId = hasResigned ? -1 : position.leaderId;
  const voteGranted = position.epoch < epoch || (position.epoch === epoch && leaderId === -1);
  const topics = inMetadataTopic({
    errorCode: ErrorCode.NONE,
    leaderId,
    leaderEpoch: position.epoch,
    voteGranted,
  });
  return { errorCode: ErrorCode.NONE, topics, nodeEndpoints: [] };
}

/**
 * ConfirmLeader as a BeginQuorumEpoch request, which only the leader itself may send. The receiver
 * checks its id and directory id.
 */
export function confirmationRequest(
  { leaderId, leaderEpoch, voterDirectoryId }: ConfirmLeaderRequest,
  to: { readonly clusterId: string; readonly voterId: number },
  leaderEndpoints: readonly Endpoint[],
): RequestInit<"beginQuorumEpoch"> {
  const topics = inMetadataTopic({ voterDirectoryId, leaderId, leaderEpoch });
  return { ...to, topics, leaderEndpoints };
}

export function confirmationIn({ topics }: ResponseOf<"beginQuorumEpoch">): ConfirmLeaderResponse {
  const { errorCode, leaderId = -1, leaderEpoch = -1 } = soleMetadataPartition(topics) ?? {};
  return { leaderEpoch, leaderId: errorCode === ErrorCode.NONE ? leaderId : -1 };
}
