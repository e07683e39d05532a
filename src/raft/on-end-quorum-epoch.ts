/** EndQuorumEpoch (KIP-595): the leader has resigned and lists the preferred candidates. */

import { ErrorCode } from "../base/error-code.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { EndQuorumEpochRequest } from "../protocol/messages/quorum.ts";
import { type Core, FIRST_VERSION_WITH_NODE_ENDPOINTS } from "./core.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import { isPlausibleEpoch, learnEpoch } from "./transitions.ts";

type EndPartition = EndQuorumEpochRequest["topics"][number]["partitions"][number];

export function onEndQuorumEpoch(
  core: Core,
  version: number,
  request: EndQuorumEpochRequest,
): ResponseInit<"endQuorumEpoch"> {
  if (request.clusterId !== null && request.clusterId !== core.clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  }
  const partition = soleMetadataPartition(request.topics);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  const errorCode = onResignation(core, partition);
  return {
    topics: inMetadataTopic({
      errorCode,
      leaderId: core.quorumState.role.kind === "resigned" ? -1 : core.quorumState.leaderId,
      leaderEpoch: core.quorumState.epoch,
    }),
    nodeEndpoints: version >= FIRST_VERSION_WITH_NODE_ENDPOINTS ? core.leaderEndpoints : [],
  };
}

function onResignation(core: Core, partition: EndPartition): number {
  const { leaderId, leaderEpoch } = partition;
  const { quorumState } = core;
  if (leaderId < 0 || leaderEpoch < 0 || leaderId === core.self.id) {
    return ErrorCode.INVALID_REQUEST;
  }
  if (leaderEpoch < quorumState.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (!isPlausibleEpoch(leaderEpoch, quorumState.epoch)) return ErrorCode.INVALID_REQUEST;
  learnEpoch(core, leaderEpoch, leaderId);
  if (quorumState.leaderId !== leaderId) return ErrorCode.INVALID_REQUEST;
  const waitMs = electionDelayMs(core, partition);
  const { role } = quorumState;
  if (role.kind === "follower") {
    role.hasReachedLeader = false;
    role.electionAtMs = Math.min(role.electionAtMs, core.nowMs + waitMs);
  } else if (role.kind === "prospective" && !role.ballot.hasStarted && waitMs === 0) {
    role.ballot.nextRoundAtMs = core.nowMs;
  }
  return ErrorCode.NONE;
}

/**
 * How long this voter waits before it starts an election. The preferred candidates start one after
 * another, so that they do not split the vote: the first at once, the next ones after doubling
 * pauses, and voters that are not listed last.
 */
function electionDelayMs(core: Core, partition: EndPartition): number {
  const longestMs = core.timing.electionBackoffMaxMs;
  const ids =
    partition.preferredCandidates.length > 0
      ? partition.preferredCandidates.map(({ candidateId }) => candidateId)
      : partition.preferredSuccessors;
  const position = ids.indexOf(core.self.id);
  if (position === -1) return longestMs;
  if (position === 0) return 0;
  return Math.min(longestMs, Math.floor(longestMs / 2 ** (ids.length - 1)) * 2 ** (position - 1));
}
