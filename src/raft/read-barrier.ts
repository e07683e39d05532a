/**
 * Read barriers make reads linearizable (ReadIndex in Raft). Suppose that leader 1 is cut off, and
 * the others elect leader 2 and create a topic. Leader 1 has not noticed yet, and would tell a
 * client that the topic does not exist.
 *
 * A read therefore waits for a barrier. The barrier is complete once a majority has confirmed that
 * it follows this leader in this epoch, in response to ConfirmLeader requests that were sent after
 * the read arrived. An earlier confirmation does not count, because that voter may have elected
 * another leader since.
 *
 * The leader asks only as many voters as form a majority with it: the nearest, and among equally
 * near voters those that have confirmed most recently. If one fails or does not respond within
 * `readBarrierLingerMs`, it asks all others. Reads that arrive meanwhile share the next barrier.
 */

import { assert } from "../base/assert.ts";
import type { ConfirmLeaderRequest, ConfirmLeaderResponse } from "../protocol/confirm-leader.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import { onLeaderContact } from "./leader-check.ts";
import { isReplicaOf } from "./membership/voter-set.ts";
import type { Confirmations } from "./progress/leader-progress.ts";
import { isNearer } from "./progress/round-trips.ts";
import type { Leader } from "./quorum-state.ts";
import { learnEpoch } from "./transitions.ts";

/** Returns the id of a barrier that no voter was asked to confirm before this call. */
export function requestReadBarrier(core: Core): number {
  const { role } = core.quorumState;
  assert(role.kind === "leader", `Cannot create a read barrier as ${role.kind}`);
  const isSoleVoter = core.isVoter && core.majority === 1;
  if (isSoleVoter && exposedHighWatermark(core, role) >= 0) {
    core.quorumState.confirmOwnership();
    return core.readBarriers.completed;
  }
  return core.readBarriers.next();
}

/** Asks voters to confirm the newest barrier, unless requests in flight can still complete one. */
export function requestConfirmations(core: Core): void {
  const { role } = core.quorumState;
  if (role.kind !== "leader" || !core.readBarriers.isPending) return;
  const { nowMs } = core;
  if (core.readBarriers.isBeingConfirmed && nowMs < role.barrierRetryAtMs) return;
  const free = votersToAsk(core, role).filter(({ retryAtMs }) => retryAtMs <= nowMs);
  if (free.length === 0) return;
  sortByPreference(role, free);
  const chosen = core.readBarriers.isBeingConfirmed ? free : free.slice(0, core.requiredFollowers);
  for (const confirmations of chosen) sendConfirmLeader(core, confirmations);
  core.readBarriers.onRequested();
  role.barrierRetryAtMs = nowMs + core.timing.readBarrierLingerMs;
}

/**
 * When `requestConfirmations` has work; Infinity without a pending barrier or if every voter has a
 * request in flight.
 */
export function confirmationDeadlineMs(core: Core, role: Leader): number {
  if (!core.readBarriers.isPending) return Number.POSITIVE_INFINITY;
  const freeAtMs = Math.min(...votersToAsk(core, role).map(({ retryAtMs }) => retryAtMs));
  return core.readBarriers.isBeingConfirmed ? Math.max(freeAtMs, role.barrierRetryAtMs) : freeAtMs;
}

/**
 * Responds with the leader that this replica follows, or with its own id if it leads; with -1 if
 * there is none, or if the request is meant for another directory id.
 */
export function onConfirmLeader(core: Core, request: ConfirmLeaderRequest): ConfirmLeaderResponse {
  const { role, epoch, leaderId } = core.quorumState;
  const hasLeader =
    role.kind === "leader" || (role.kind === "follower" && core.eligibility.mayAcknowledge);
  const receiver = { id: core.self.id, directoryId: request.voterDirectoryId };
  if (!hasLeader || !isReplicaOf(receiver, core.self)) {
    return { leaderEpoch: epoch, leaderId: -1 };
  }
  const isFromLeader = request.leaderEpoch === epoch && request.leaderId === leaderId;
  if (role.kind === "follower" && isFromLeader) onLeaderContact(core, role);
  // A newer instance of this Durable Object may follow another leader by now. If there is one, this
  // read of the storage stops the old instance.
  core.quorumState.confirmOwnership();
  return { leaderEpoch: epoch, leaderId };
}

/** Leader: handles the response of a voter. */
export function onConfirmLeaderResponse(
  core: Core,
  role: Leader,
  confirmations: Confirmations,
  { leaderEpoch, leaderId }: ConfirmLeaderResponse,
): void {
  if (leaderEpoch !== core.quorumState.epoch || leaderId !== core.self.id) {
    onConfirmLeaderFailure(core, role, confirmations);
    learnEpoch(core, leaderEpoch, leaderId);
    return;
  }
  confirmations.confirmedBarrier = confirmations.requestedBarrier ?? 0;
  confirmations.requestedBarrier = null;
  confirmations.confirmedAtMs = core.nowMs;
  completeReadBarriers(core, role);
}

/**
 * Leader: the request has failed or the voter does not confirm. The remaining voters are asked at
 * once.
 */
export function onConfirmLeaderFailure(
  core: Core,
  role: Leader,
  confirmations: Confirmations,
): void {
  confirmations.requestedBarrier = null;
  confirmations.retryAtMs = core.nowMs + core.timing.retryBackoffMs;
  const progress = role.progress.get(confirmations);
  if (progress !== undefined) progress.roundTripMs = Number.POSITIVE_INFINITY;
  role.barrierRetryAtMs = core.nowMs;
}

/**
 * Completes the barriers that a majority has confirmed. A new leader completes none until it has
 * committed a record of its epoch: before that, its high watermark can be below a change that the
 * previous leader has acknowledged.
 */
export function completeReadBarriers(core: Core, role: Leader): void {
  if (!core.readBarriers.isPending) return;
  if (exposedHighWatermark(core, role) === -1) return;
  const reached = role.progress.reachedByMajority(
    core.voters.voters,
    core.self,
    core.readBarriers.newest,
    ({ confirmations }) => confirmations.confirmedBarrier,
  );
  if (reached <= core.readBarriers.completed) return;
  core.quorumState.confirmOwnership();
  core.readBarriers.onCompleted(reached);
}

/** The other voters that have neither confirmed the newest barrier nor a request in flight. */
function votersToAsk(core: Core, role: Leader): Confirmations[] {
  return core.voters.voters
    .filter(({ id }) => id !== core.self.id)
    .map((voter) => role.progress.getOrCreate(voter, true).confirmations)
    .filter(({ requestedBarrier, confirmedBarrier }) => {
      return requestedBarrier === null && confirmedBarrier < core.readBarriers.newest;
    });
}

function sortByPreference(role: Leader, voters: Confirmations[]): void {
  const all = voters.map((voter) => role.progress.getOrCreate(voter, true));
  const nearerCount = (voter: Confirmations): number => {
    const own = role.progress.getOrCreate(voter, true);
    return all.filter((other) => isNearer(other, own)).length;
  };
  voters.sort((a, b) => nearerCount(a) - nearerCount(b) || b.confirmedAtMs - a.confirmedAtMs);
}

function sendConfirmLeader(core: Core, confirmations: Confirmations): void {
  confirmations.requestedBarrier = core.readBarriers.newest;
  const request = {
    leaderEpoch: core.quorumState.epoch,
    leaderId: core.self.id,
    voterDirectoryId: confirmations.directoryId,
  };
  core.outbox.confirmLeader(confirmations, request, core.timeouts.requestTimeoutMs);
}
