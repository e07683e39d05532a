/**
 * Protects observers, which are mostly brokers, from three responses that are correct in Raft: an
 * error that would send a broker into a busy loop, records that it cannot use before it knows the
 * leader's address, and old metadata that would make it delete its data.
 */

import { ErrorCode } from "../base/error-code.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { Core } from "./core.ts";
import { leaderError, MAX_BYTES_PER_EVENT, partitionError } from "./fetch-response.ts";
import type { ReplicaProgress } from "./progress/leader-progress.ts";
import type { PendingFetch } from "./progress/waiting-fetches.ts";

/** Returns the response to a fetch, or null if the fetch has to wait. */
type Responder = (core: Core, fetch: PendingFetch) => ResponseInit<"fetch"> | null;

/**
 * Lets `respond` answer the fetch, unless its sender is an observer that needs one of the
 * protections. Returns null if the fetch has to wait.
 */
export function protectObserver(
  core: Core,
  fetch: PendingFetch,
  respond: Responder,
): ResponseInit<"fetch"> | null {
  const { role, epoch } = core.quorumState;
  if (leaderError(core, fetch.epoch) !== ErrorCode.NONE || role.kind !== "leader") {
    if (mustDelay(core, fetch)) return null;
    // The observer has seen a higher epoch than this leader. If the leader had simply been
    // replaced, it would usually have found out during the delay. More likely the quorum was set
    // back to an older log, so the operator is told that this broker is ahead.
    if (role.kind === "leader" && fetch.isDelayed && fetch.epoch > epoch)
      core.guard?.report(fetch, core.nowMs);
    return respond(core, fetch);
  }
  if (fetch.replica.id < 0 || core.voters.has(fetch.replica)) return respond(core, fetch);
  const progress = role.progress.getOrCreate(fetch.replica, false);
  if (needsLeaderEndpoints(core, fetch, progress)) {
    progress.hasLeaderEndpoints = true;
    return partitionError(core, fetch.version, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
  if (!mustWithhold(core, fetch, progress)) return respond(core, fetch);
  // An empty response keeps the broker connected and changes nothing.
  return core.nowMs < fetch.deadlineMs ? null : partitionError(core, fetch.version, ErrorCode.NONE);
}

/**
 * Whether to hold back an error response for a while. A broker retries immediately if its epoch is
 * higher or the response does not name a leader, so a quick response would cause a busy loop.
 * Voters are never delayed, because they need the response for elections.
 */
function mustDelay(core: Core, fetch: PendingFetch): boolean {
  if (core.voters.has(fetch.replica)) return false;
  if (fetch.epoch <= core.quorumState.epoch && core.leader !== null) return false;
  if (!fetch.isDelayed) {
    fetch.isDelayed = true;
    fetch.deadlineMs = core.nowMs + core.timing.unknownLeaderWaitMs;
  }
  return core.nowMs < fetch.deadlineMs;
}

/**
 * Whether an observer must be told the leader's address before it gets records. A broker that
 * restarts with an empty log may know the leader's ID but not its address, and then fails on a
 * successful response. We therefore answer its first fetch with NOT_LEADER_OR_FOLLOWER, which
 * includes the address. A broker that already knew the address simply retries.
 */
function needsLeaderEndpoints(core: Core, fetch: PendingFetch, progress: ReplicaProgress): boolean {
  return !progress.hasLeaderEndpoints && fetch.fetchOffset === 0 && core.leader !== null;
}

/** Whether the normal response could make a broker delete its data (see `observer-guard.ts`). */
function mustWithhold(core: Core, fetch: PendingFetch, progress: ReplicaProgress): boolean {
  const { guard } = core;
  if (guard === null) return false;
  if (fetch.fetchOffset > 0) return guard.checkFetch(fetch, core.log, core.nowMs);
  if (core.snapshots.latest === null && guard.logBytes() <= MAX_BYTES_PER_EVENT) return false;
  return guard.needsNewerSnapshot(progress, core.snapshots.latest?.endOffset ?? 0);
}
