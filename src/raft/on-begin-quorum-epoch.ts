/** BeginQuorumEpoch (KIP-595): a new leader announces itself to the other voters. */

import { ErrorCode } from "../base/error-code.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { BeginQuorumEpochRequest } from "../protocol/messages/quorum.ts";
import { type Core, FIRST_VERSION_WITH_NODE_ENDPOINTS } from "./core.ts";
import { onLeaderContact } from "./leader-check.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import { checkVoterKey } from "./on-vote.ts";
import { becomeFollower, isPlausibleEpoch, learnEpoch } from "./transitions.ts";

export function onBeginQuorumEpoch(
  core: Core,
  version: number,
  request: BeginQuorumEpochRequest,
): ResponseInit<"beginQuorumEpoch"> {
  if (request.clusterId !== null && request.clusterId !== core.clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  }
  const partition = soleMetadataPartition(request.topics);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const { leaderId, leaderEpoch, voterDirectoryId } = partition;
  let errorCode = follow(core, leaderId, leaderEpoch);
  if (errorCode === ErrorCode.NONE) {
    core.endpoints.onLeader(leaderId, request.leaderEndpoints, leaderEpoch);
    errorCode = checkVoterKey(core, request.voterId, voterDirectoryId);
  }
  return {
    topics: inMetadataTopic({
      errorCode,
      leaderId: core.quorumState.leaderId,
      leaderEpoch: core.quorumState.epoch,
    }),
    nodeEndpoints: version >= FIRST_VERSION_WITH_NODE_ENDPOINTS ? core.leaderEndpoints : [],
  };
}

/** Follows the sender. Refuses a second leader in the same epoch, which Raft rules out. */
function follow(core: Core, leaderId: number, leaderEpoch: number): number {
  const { quorumState } = core;
  if (leaderId < 0 || leaderEpoch < 0 || leaderId === core.self.id) {
    return ErrorCode.INVALID_REQUEST;
  }
  if (leaderEpoch < quorumState.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (!isPlausibleEpoch(leaderEpoch, quorumState.epoch)) return ErrorCode.INVALID_REQUEST;
  learnEpoch(core, leaderEpoch, leaderId);
  if (quorumState.leaderId !== leaderId) return ErrorCode.INVALID_REQUEST;
  // The request shows that the leader is alive, although the last fetch from it failed.
  if (quorumState.role.kind === "prospective")
    becomeFollower(core, leaderEpoch, leaderId, "leader-alive");
  if (quorumState.role.kind === "follower") onLeaderContact(core, quorumState.role);
  return ErrorCode.NONE;
}
