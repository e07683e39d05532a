/**
 * Changes of role that several events can cause. A new role abandons the calls of the previous one.
 */

import { Ballot } from "./ballot.ts";
import type { Core } from "./core.ts";
import { newLeaderCheck } from "./leader-check.ts";
import type { ReplicaKey } from "./membership/voter-set.ts";
import type { RoleCause } from "./role-history.ts";
import { drawElectionBackoffMs } from "./timeouts/timing.ts";

/**
 * The last epoch that a voter enters. An epoch is an int32 and never decreases, so without limits,
 * one faulty message with the epoch 2^31 - 1 would make all further elections impossible.
 */
export const MAX_EPOCH = 2 ** 31 - 2 ** 20;
/**
 * How far a request may raise the epoch. A voter that is further behind learns it from responses to
 * its own requests.
 */
const MAX_EPOCH_JUMP = 10_000;

/** Whether a voter in `ownEpoch` accepts a request with `epoch`. */
export function isPlausibleEpoch(epoch: number, ownEpoch: number): boolean {
  return epoch <= Math.min(ownEpoch + MAX_EPOCH_JUMP, MAX_EPOCH);
}

/** Enters `epoch`, or stays in it, without a leader. */
export function becomeUnattached(core: Core, epoch: number, cause: RoleCause): void {
  const { nowMs } = core;
  core.outbox.abandonCalls();
  core.quorumState.transitionToUnattached(epoch, cause, {
    electionDeadlineMs: core.electionDeadlineMs(epoch),
    fetching: {
      correlationId: null,
      sentAtMs: nowMs,
      retryAtMs: nowMs + core.timing.retryBackoffMs,
    },
  });
}

/** Stores the vote for `candidate` and waits for the result of the election. */
export function grantVote(core: Core, candidate: ReplicaKey): void {
  const { nowMs } = core;
  core.outbox.abandonCalls();
  core.quorumState.recordVote(candidate, {
    electionDeadlineMs: core.electionDeadlineMs(),
    fetching: {
      correlationId: null,
      sentAtMs: nowMs,
      retryAtMs: nowMs + core.timing.retryBackoffMs,
    },
  });
}

/**
 * Follows `leaderId` in `epoch`. The cause "leader-alive" means that the leader itself has just
 * sent a message, so the follower refuses pre-votes from the start.
 */
export function becomeFollower(
  core: Core,
  epoch: number,
  leaderId: number,
  cause: RoleCause,
): void {
  const { nowMs, leaderContactMs } = core;
  if (cause === "leader-alive" && leaderContactMs !== null) {
    core.timeouts.onDelay(nowMs - leaderContactMs);
  }
  const { rejection } = core.eligibility;
  const retryAtMs = rejection?.leaderEpoch === epoch ? Math.max(rejection.retryAtMs, nowMs) : nowMs;
  core.outbox.abandonCalls();
  core.quorumState.transitionToFollower(epoch, leaderId, cause, {
    fetchedAtMs: nowMs,
    electionAtMs: Number.POSITIVE_INFINITY,
    check: newLeaderCheck(core),
    hasReachedLeader: cause === "leader-alive",
    fetching: { correlationId: null, sentAtMs: nowMs, retryAtMs },
  });
  if (cause === "leader-alive") core.leaderContactMs = nowMs;
}

/**
 * Becomes prospective. The first pre-votes are sent at once or after a pause that grows with the
 * number of lost rounds.
 */
export function startElection(
  core: Core,
  { atOnce, cause }: { readonly atOnce: boolean; readonly cause: RoleCause },
): void {
  const { nowMs } = core;
  const pauseMs = atOnce ? 0 : drawElectionBackoffMs(core.timing, core.prng, core.electionRounds);
  core.outbox.abandonCalls();
  core.quorumState.transitionToProspective(cause, {
    electionDeadlineMs: core.electionDeadlineMs(),
    ballot: new Ballot(nowMs + pauseMs),
  });
}

/**
 * Adopts a higher epoch, or the leader of the current one, from a message of a peer (`leaderId` is
 * -1 if unknown). Returns whether the role has changed. A second leader of the same epoch is
 * ignored, because Raft rules it out.
 *
 * An Apache voter may repeat an epoch that a broker has made up (see `Core.distrustsResponses`). In
 * a mixed quorum, an epoch far ahead therefore counts only if `senderId` is its leader or a Quorate
 * voter.
 */
export function learnEpoch(
  core: Core,
  epoch: number,
  leaderId: number,
  senderId?: number,
): boolean {
  if (epoch > MAX_EPOCH) return false;
  const { quorumState } = core;
  const isFirstHand = senderId !== undefined && (senderId === leaderId || !core.isApache(senderId));
  if (!isFirstHand && !isPlausibleEpoch(epoch, quorumState.epoch) && core.distrustsResponses)
    return false;
  const isOtherLeader = leaderId >= 0 && leaderId !== core.self.id;
  if (epoch > quorumState.epoch) {
    if (isOtherLeader) becomeFollower(core, epoch, leaderId, "higher-epoch");
    else becomeUnattached(core, epoch, "higher-epoch");
    return true;
  }
  if (epoch < quorumState.epoch || !isOtherLeader) return false;
  const isFound = quorumState.leaderId === leaderId && quorumState.role.kind === "unattached";
  if (quorumState.leaderId !== -1 && !isFound) return false;
  becomeFollower(core, epoch, leaderId, "leader-found");
  return true;
}
