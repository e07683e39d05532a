/**
 * Detects a leader that has fallen silent without closing its connections: its process is
 * suspended, its machine has lost power, or the network drops its packets.
 *
 * A follower that misses a message of the leader, or whose clients or peers look for a leader,
 * sends a ConfirmLeader request to it. If there is no answer in time, the follower starts a
 * pre-vote. The other followers refuse it until they have missed an answer too, so the epoch ends
 * only if a majority finds the leader silent. An idle quorum sends no such requests.
 */

import { ZERO_UUID } from "../base/uuid.ts";
import type { ConfirmLeaderResponse } from "../protocol/confirm-leader.ts";
import type { Core } from "./core.ts";
import type { Follower, LeaderCheck } from "./quorum-state.ts";

/**
 * The wait for a response is counted in steps of this length, so that pauses of this replica can be
 * left out.
 */
const STEP_MS = 25;
/**
 * If a step ends later than this, the replica itself was paused, and the response may be waiting
 * unread. Such a step does not count against the leader.
 */
const LATE_TIMER_MS = 10;

export function newLeaderCheck(core: Core): LeaderCheck {
  return {
    dueMs: core.nowMs + core.timeouts.unusualIntervalMs,
    correlationId: null,
    sentAtMs: 0,
    unansweredMs: 0,
    stepEndMs: 0,
  };
}

/** A message of the leader has arrived, which shows that it is alive. */
export function onLeaderContact(core: Core, { check }: Follower): void {
  core.leaderContactMs = core.nowMs;
  check.correlationId = null;
  check.dueMs = core.nowMs + core.timeouts.unusualIntervalMs;
}

/**
 * Checks the leader soon, because a client or a peer looks for a leader. Does nothing if it has
 * just sent a message.
 */
export function checkLeaderSoon(core: Core, { check }: Follower): void {
  const contactMs = core.leaderContactMs ?? Number.NEGATIVE_INFINITY;
  const soonMs = Math.max(contactMs + core.timing.minLeaderCheckMs, core.nowMs);
  check.dueMs = Math.min(check.dueMs, soonMs);
}

/** Sends a check when one is due. Returns "leader-silent" if the leader is too slow to answer. */
export function driveLeaderCheck(core: Core, { check }: Follower): "leader-silent" | null {
  const { nowMs, timeouts } = core;
  if (check.correlationId === null) {
    if (nowMs >= check.dueMs) sendCheck(core, check);
    return null;
  }
  if (nowMs < check.stepEndMs) return null;
  const lateMs = nowMs - check.stepEndMs;
  if (lateMs > LATE_TIMER_MS) timeouts.onDelay(lateMs);
  else check.unansweredMs += stepMs(core);
  check.stepEndMs = nowMs + stepMs(core);
  return check.unansweredMs >= timeouts.leaderCheckTimeoutMs ? "leader-silent" : null;
}

/**
 * How often to wake up during a check. Short steps serve to notice a silent leader before the fetch
 * timeout does. If the check's own timeout is just as long, one step is enough.
 */
function stepMs({ timeouts }: Core): number {
  return timeouts.leaderCheckTimeoutMs < timeouts.fetchTimeoutMs
    ? STEP_MS
    : timeouts.fetchTimeoutMs;
}

export function leaderCheckDeadlineMs({ check }: Follower): number {
  return check.correlationId === null ? check.dueMs : check.stepEndMs;
}

function sendCheck(core: Core, check: LeaderCheck): void {
  const { nowMs, quorumState } = core;
  const { epoch: leaderEpoch, leaderId } = quorumState;
  // A replica that has not fetched the voters yet knows only the id of its leader.
  const voterDirectoryId = core.voters.byId(leaderId)?.directoryId ?? ZERO_UUID;
  check.correlationId = core.outbox.checkLeader(
    { leaderEpoch, leaderId, voterDirectoryId },
    core.timeouts.followerRequestTimeoutMs,
  );
  check.sentAtMs = nowMs;
  check.unansweredMs = 0;
  check.stepEndMs = nowMs + stepMs(core);
}

/** Handles the answer of the leader. Returns false if it does not lead this epoch any more. */
export function onLeaderCheckResponse(
  core: Core,
  role: Follower,
  { leaderEpoch, leaderId }: ConfirmLeaderResponse,
): boolean {
  const { epoch, leaderId: knownId } = core.quorumState;
  if (leaderEpoch !== epoch || leaderId !== knownId) return false;
  core.timeouts.onLeaderResponse(core.nowMs - role.check.sentAtMs);
  onLeaderContact(core, role);
  // The leader may keep the fetch waiting for fetchMaxWaitMs, so silence until then needs no
  // further check.
  role.check.dueMs = core.nowMs + core.timing.fetchMaxWaitMs;
  return true;
}
