/**
 * Answers another controller that asks for this one's vote (KIP-595, KIP-853).
 *
 * An election has two rounds. A controller first asks for pre-votes, to find out whether it could
 * win without disturbing a working leader (KIP-996). If a majority agrees, it starts a new epoch
 * and asks for real votes. Both rounds arrive here as Vote requests. The rules that decide who
 * deserves a vote are in `vote-rules.ts`.
 */

import { ErrorCode } from "../base/error-code.ts";
import { ZERO_UUID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { VoteRequest } from "../protocol/messages/quorum.ts";
import { type Core, FIRST_VERSION_WITH_NODE_ENDPOINTS } from "./core.ts";
import { deferTo } from "./election.ts";
import { checkLeaderSoon } from "./leader-check.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import type { EpochEnd } from "./storage/raft-log.ts";
import { becomeUnattached, grantVote, isPlausibleEpoch, startElection } from "./transitions.ts";
import { canCampaign, raftAllowsVote, withholdReason } from "./vote-rules.ts";

type VotePartition = VoteRequest["topics"][number]["partitions"][number];

/** Grants or refuses the vote. The response also names the leader, if this voter knows one. */
export function onVote(core: Core, version: number, request: VoteRequest): ResponseInit<"vote"> {
  if (request.clusterId !== null && request.clusterId !== core.clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  }
  const partition = soleMetadataPartition(request.topics);
  if (partition === null) return { errorCode: ErrorCode.INVALID_REQUEST };
  // Even a refused request shows how far the sender's log reaches. A controller that believes it is
  // the only voter uses that to notice that its own storage is an old copy.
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
 * Returns the error code for the request, or NONE. If the sender's epoch is higher, this voter
 * moves to that epoch, even if the request was meant for another voter.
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
 * Returns INVALID_VOTER_KEY if a request is addressed to another node ID or directory ID. A
 * controller whose disk was replaced has a new directory ID, and must not vote in place of its
 * former self (KAFKA-17426).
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
 * Like `tryGrantVote`, for a candidate that is an Apache controller. After a restart, a voter waits
 * to hear where the other voters' logs end, in case it has lost writes. An Apache controller that
 * does not lead reveals that only in a Vote request, so the request also counts as its report.
 */
function tryGrantToApache(core: Core, partition: VotePartition): boolean {
  const { replicaId: id, replicaEpoch: epoch, replicaDirectoryId: directoryId } = partition;
  const { eligibility, quorumState } = core;
  if (core.voters.has({ id, directoryId })) {
    const position = { id, epoch, logEnd: positionOf(partition), isLeader: false };
    eligibility.onVoterPosition(position, core.nowMs);
  }
  if (tryGrantVote(core, partition)) return true;
  // Kafka 3.9 has no pre-votes. If its log is too short to win, it starts a new epoch about once a
  // second, and each new epoch resets this voter's election timeout. This voter has the better log
  // but would never get its turn, so it starts an election now.
  const isUndecided = quorumState.role.kind === "unattached" && quorumState.votedId === -1;
  if (!partition.preVote && isUndecided && core.isVoter && canCampaign(core))
    startElection(core, { atOnce: true, cause: "higher-epoch" });
  return false;
}

/** Returns whether the vote is granted. A real vote is stored, while a pre-vote is not. */
function tryGrantVote(core: Core, partition: VotePartition): boolean {
  const { role } = core.quorumState;
  const candidate = { id: partition.replicaId, directoryId: partition.replicaDirectoryId };
  const position = positionOf(partition);
  const candidacy = { logEnd: position, isPreVote: partition.preVote, isOwn: false };
  const isAllowed = raftAllowsVote(core, candidacy) && withholdReason(core, candidacy) === null;
  if (partition.preVote) {
    if (!isAllowed) return false;
    // This follower still hears from the leader, so the sender may just have a bad link (KIP-996).
    // Refuse, but check on the leader, so that the next pre-vote succeeds if it has really failed.
    if (role.kind === "follower" && role.hasReachedLeader && !core.eligibility.rejectsLeader) {
      checkLeaderSoon(core, role);
      return false;
    }
    if (role.kind === "prospective") deferTo(core, role, { ...candidate, ...position });
    return true;
  }
  // In any other role, this voter already knows the epoch's leader or has voted for itself.
  if (role.kind !== "unattached" && role.kind !== "prospective") return false;
  // A candidate retries if the response was lost, and must then get the same vote again.
  if (!isAllowed && !core.quorumState.hasVotedFor(candidate)) return false;
  grantVote(core, candidate);
  return true;
}
