/**
 * The candidate's side of an election, which has two phases:
 * 1. As a prospective replica it asks for pre-votes (KIP-996). That changes no epoch and no stored
 *    state.
 * 2. With a majority of pre-votes it becomes a candidate: it enters the next epoch, votes for
 *    itself, and asks for votes.
 *
 * Without the first phase, a voter that is cut off would enter a new epoch at every timeout. On its
 * return, its high epoch would depose a leader that has worked all the time.
 */

import type { VoteResponse } from "../protocol/messages/quorum.ts";
import { Ballot } from "./ballot.ts";
import type { Core } from "./core.ts";
import { askBootstrapServer, lacksLeaderEndpoint } from "./leader-search.ts";
import { becomeLeader } from "./leading.ts";
import type { ReplicaKey } from "./membership/voter-set.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import type { Candidate, Prospective } from "./quorum-state.ts";
import { compareEnds, type EpochEnd, endOf } from "./storage/raft-log.ts";
import { drawElectionBackoffMs } from "./timeouts/timing.ts";
import {
  becomeFollower,
  becomeUnattached,
  learnEpoch,
  MAX_EPOCH,
  startElection,
} from "./transitions.ts";
import { canCampaign } from "./vote-rules.ts";

/**
 * Enters the role that follows from the stored election after a start.
 *
 * A replica that was the leader does not continue to lead its epoch. Suppose that it sent a batch
 * at offset 120 to a follower, and crashed before writing it. If it continued, it would write
 * another batch with the same offset and epoch, and no fetch could reveal that the two logs differ.
 */
export function enterInitialRole(core: Core): void {
  const { quorumState, log, self } = core;
  const hasLedThisEpoch = quorumState.leaderId === self.id && quorumState.epoch >= log.lastEpoch;
  // A sole voter need not resign, because it can begin the next epoch at once. A voter that is
  // fetching a lost log again may know no peers either, but it may not be a candidate.
  if (hasLedThisEpoch && (core.peers.length > 0 || !canCampaign(core))) {
    const electionDeadlineMs = core.electionDeadlineMs();
    quorumState.transitionToResigned("started", { electionDeadlineMs });
    return;
  }
  if (quorumState.epoch < log.lastEpoch) becomeUnattached(core, log.lastEpoch, "started");
  else if (quorumState.hasVotedFor(self) && quorumState.leaderId === -1 && core.isVoter) {
    becomeCandidate(core, quorumState.epoch);
  } else if (
    quorumState.leaderId !== self.id &&
    core.voters.byId(quorumState.leaderId) !== undefined
  ) {
    becomeFollower(core, quorumState.epoch, quorumState.leaderId, "started");
  } else {
    becomeUnattached(core, quorumState.epoch, "started");
  }
  // This replica knows no leader. If there is one, the other voters refuse the pre-vote and name
  // it.
  if (quorumState.role.kind === "unattached" && core.isVoter) {
    startElection(core, { atOnce: false, cause: "started" });
  }
}

/** Takes one step of an election. The caller repeats it while the role changes. */
export function driveElection(core: Core, role: Prospective | Candidate): void {
  if (role.ballot.granted.size + 1 >= core.majority && canCampaign(core)) win(core, role);
  else if (role.kind === "prospective") driveProspective(core, role);
  else driveCandidate(core, role);
}

function win(core: Core, role: Prospective | Candidate): void {
  if (role.kind === "candidate") becomeLeader(core, role.ballot.granted);
  else if (core.quorumState.epoch < MAX_EPOCH) becomeCandidate(core, core.quorumState.epoch + 1);
}

/** Votes for itself in `epoch`; the next step requests the votes of the others. */
export function becomeCandidate(core: Core, epoch: number): void {
  core.outbox.abandonCalls();
  core.quorumState.transitionToCandidate(epoch, {
    electionDeadlineMs: core.electionDeadlineMs(epoch),
    ballot: new Ballot(core.nowMs),
  });
}

function driveProspective(core: Core, role: Prospective): void {
  const { nowMs, quorumState } = core;
  const isRefused = role.ballot.refused.size >= core.majority;
  const isLate = nowMs >= role.electionDeadlineMs;
  // A replica that has only waited so far, for example for another candidate, asks once before it
  // gives up.
  const isFirstRound = isLate && !role.ballot.hasStarted;
  if (isRefused || (isLate && !isFirstRound)) {
    // Without support the other voters probably still have a leader, so this replica follows the
    // last one it knows.
    if (quorumState.leaderId >= 0 && core.endpointOf(quorumState.leaderId) !== null) {
      becomeFollower(core, quorumState.epoch, quorumState.leaderId, "election-lost");
      return;
    }
  }
  const isDue = isFirstRound || nowMs >= role.ballot.nextRoundAtMs;
  // Normally we ask a bootstrap server only when the election times out. But a leader may keep
  // announcing itself without an address. Each announcement ends the election before its deadline,
  // so in that case we ask in every round.
  if (isLate || (isDue && lacksLeaderEndpoint(core))) askBootstrapServer(core);
  if (isLate) role.electionDeadlineMs = core.electionDeadlineMs();
  if (isDue) requestVotes(core, role);
}

function driveCandidate(core: Core, role: Candidate): void {
  const { nowMs } = core;
  const isRoundOver = nowMs >= role.ballot.nextRoundAtMs;
  if (nowMs >= role.electionDeadlineMs) {
    startElection(core, { atOnce: true, cause: "election-timeout" });
  } else if (isRoundOver && role.ballot.refused.size > 0) {
    startElection(core, { atOnce: true, cause: "election-lost" });
  } else if (isRoundOver) {
    requestVotes(core, role);
  }
}

function requestVotes(core: Core, role: Prospective | Candidate): void {
  core.electionRounds += 1;
  role.ballot.nextRoundAtMs =
    core.nowMs + Math.max(1, drawElectionBackoffMs(core.timing, core.prng, core.electionRounds));
  const preVote = role.kind === "prospective";
  // A pre-vote needs no disk write, so its timeout is not lengthened for slow disks. A lost request
  // would otherwise delay the next round.
  const { requestTimeoutMs } = preVote ? core.timing : core.timeouts;
  for (const id of role.ballot.startRound(core.peers)) {
    core.outbox.send(
      id,
      "vote",
      {
        clusterId: core.clusterId,
        voterId: id,
        topics: inMetadataTopic({
          replicaEpoch: core.quorumState.epoch,
          replicaId: core.self.id,
          replicaDirectoryId: core.self.directoryId,
          voterDirectoryId: core.voters.byId(id)?.directoryId,
          lastOffsetEpoch: core.log.lastEpoch,
          lastOffset: BigInt(core.log.endOffset),
          preVote,
        }),
      },
      requestTimeoutMs,
    );
  }
}

/** Counts one response. A response with a higher epoch or a leader ends the election instead. */
export function onVoteResponse(
  core: Core,
  role: Prospective | Candidate,
  from: number,
  response: VoteResponse,
): void {
  const partition = soleMetadataPartition(response.topics);
  if (response.errorCode !== 0 || partition === null) {
    role.ballot.onFailure(from);
    return;
  }
  core.onNodeEndpoints(response.nodeEndpoints, partition.leaderEpoch);
  if (learnEpoch(core, partition.leaderEpoch, partition.leaderId, from)) return;
  role.ballot.record(from, partition.errorCode === 0 && partition.voteGranted);
  const { epoch, leaderId } = core.quorumState;
  const isStillLeader = from === leaderId && partition.leaderId === from;
  const isAlive = isStillLeader && partition.leaderEpoch === epoch;
  if (role.kind === "prospective" && isAlive && !core.eligibility.rejectsLeader) {
    becomeFollower(core, epoch, leaderId, "leader-alive");
  }
}

/**
 * Postpones this election in favour of `other`, whose pre-vote this replica has just granted.
 *
 * When a leader dies, both followers notice at once. If each granted the pre-vote of the other and
 * went on, both would become candidates and vote for themselves, and neither would win. So only one
 * continues: the one whose log ends later, or else the one with the larger id. A replica that has
 * sent no requests yet always defers.
 */
export function deferTo(core: Core, role: Prospective, other: ReplicaKey & EpochEnd): void {
  const order = compareEnds(endOf(core.log), other);
  const goesFirst = order > 0 || (order === 0 && core.self.id > other.id);
  if (role.ballot.hasStarted && goesFirst) return;
  core.outbox.abandonCalls();
  role.ballot.postponeUntil(
    core.nowMs + drawElectionBackoffMs(core.timing, core.prng, Math.max(2, core.electionRounds)),
  );
}
