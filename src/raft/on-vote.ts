/**
 * The voter's side of an election (KIP-595, KIP-853, KIP-996): grants or refuses a vote or a
 * pre-vote. The rules are in `vote-rules.ts`.
 */

import { ErrorCode } from "../base/error-code.ts";
import { ZERO_UUID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { VoteRequest } from "../protocol/messages/quorum.ts";
import { type Core, FIRST_VERSION_WITH_NODE_ENDPOINTS } from "./core.ts";
import { deferTo } from "./election.ts";
import { isPlausibleEpoch } from "./epoch-limits.ts";
import { checkLeaderSoon } from "./leader-check.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import type { EpochEnd } from "./storage/raft-log.ts";
import { becomeUnattached, grantVote, startElection } from "./transitions.ts";
import { mayStand, raftAllowsVote, withholdReason } from "./vote-rules.ts";

type VotePartition = VoteRequest["topics"][number]["partitions"][number];

export function onVote(core: Core, version: number, request: VoteRequest): ResponseInit<"vote"> {
  if (request.clusterId !== null && request.clusterId !== core.clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  }
  const partition = soleMetadataPartition(request.topics);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  if (checkVoterKey(core, request.voterId, partition.voterDirectoryId) === ErrorCode.NONE)
    core.eligibility.onOtherLog(positionOf(partition));
  const errorCode = validate(core, request.voterId, partition);
  const decide = core.isApache(partition.replicaId) ? tryGrantToApache : tryGrantVote;
  const voteGranted = errorCode === ErrorCode.NONE && decide(core, partition);
  const leaderId = core.quorumState.role.kind === "resigned" ? -1 : core.quorumState.leaderId;
  return {
    topics: inMetadataTopic({
      errorCode,
      leaderId,
      leaderEpoch: core.quorumState.epoch,
      voteGranted,
    }),
    nodeEndpoints: version >= FIRST_VERSION_WITH_NODE_ENDPOINTS ? core.leaderEndpoints : [],
  };
}

/**
 * Validates the request. Enters its epoch if that is higher, even if the request is meant for
 * another voter.
 */
function validate(core: Core, voterId: number, partition: VotePartition): number {
  const { replicaEpoch, replicaId, lastOffset, lastOffsetEpoch, preVote } = partition;
  const isPast = preVote ? lastOffsetEpoch <= replicaEpoch : lastOffsetEpoch < replicaEpoch;
  if (replicaId < 0 || lastOffset < 0n || lastOffsetEpoch < 0 || !isPast) {
    return ErrorCode.INVALID_REQUEST;
  }
  if (replicaEpoch < core.quorumState.epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (!isPlausibleEpoch(replicaEpoch, core.quorumState.epoch)) return ErrorCode.INVALID_REQUEST;
  if (replicaEpoch > core.quorumState.epoch) becomeUnattached(core, replicaEpoch, "higher-epoch");
  return checkVoterKey(core, voterId, partition.voterDirectoryId);
}

/**
 * INVALID_VOTER_KEY if a request is meant for another replica or another directory id
 * (KAFKA-17426).
 */
export function checkVoterKey(core: Core, voterId: number, directoryId: string): number {
  const isSelf = voterId === -1 || voterId === core.self.id;
  const isOwnDirectory = directoryId === ZERO_UUID || directoryId === core.self.directoryId;
  return isSelf && isOwnDirectory ? ErrorCode.NONE : ErrorCode.INVALID_VOTER_KEY;
}

function positionOf({ lastOffsetEpoch, lastOffset }: VotePartition): EpochEnd {
  return { epoch: lastOffsetEpoch, endOffset: Number(lastOffset) };
}

/**
 * `tryGrantVote` for an Apache candidate. Its request also counts as its report for the start wait,
 * because an Apache controller that does not lead reveals the end of its log in no other message.
 */
function tryGrantToApache(core: Core, partition: VotePartition): boolean {
  const { replicaId: id, replicaEpoch: epoch, replicaDirectoryId: directoryId } = partition;
  const { eligibility, quorumState } = core;
  if (core.voters.has({ id, directoryId })) {
    const position = { id, epoch, logEnd: positionOf(partition), isLeader: false };
    eligibility.onVoterPosition(position, core.nowMs);
  }
  if (tryGrantVote(core, partition)) return true;
  // Kafka 3.9 has no pre-votes. Its candidate with a short log starts a new epoch about once a
  // second, and each one resets the election timeout of this voter, which has the better log. So
  // this voter starts an election now.
  const isUndecided = quorumState.role.kind === "unattached" && quorumState.votedId === -1;
  if (!partition.preVote && isUndecided && core.isVoter && mayStand(core))
    startElection(core, { atOnce: true, cause: "higher-epoch" });
  return false;
}

function tryGrantVote(core: Core, partition: VotePartition): boolean {
  const { role } = core.quorumState;
  const candidate = { id: partition.replicaId, directoryId: partition.replicaDirectoryId };
  const position = positionOf(partition);
  const candidacy = { logEnd: position, isPreVote: partition.preVote, isOwn: false };
  const isAllowed = raftAllowsVote(core, candidacy) && withholdReason(core, candidacy) === null;
  if (partition.preVote) {
    if (!isAllowed) return false;
    // This follower still hears from the leader, so the sender may only have a bad link (KIP-996).
    // Refuse, but check the leader, so that a later pre-vote succeeds if it has really failed.
    if (role.kind === "follower" && role.hasReachedLeader && !core.eligibility.rejectsLeader) {
      checkLeaderSoon(core, role);
      return false;
    }
    if (role.kind === "prospective") deferTo(core, role, { ...candidate, ...position });
    return true;
  }
  if (role.kind !== "unattached" && role.kind !== "prospective") return false;
  // A candidate repeats its request if the response was lost.
  if (!isAllowed && !core.quorumState.hasVotedFor(candidate)) return false;
  grantVote(core, candidate);
  return true;
}
