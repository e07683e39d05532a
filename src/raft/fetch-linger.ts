/**
 * Decides when the leader delays its response to a voter although it has records or a new high
 * watermark. A response has two costs: the voter flushes its disk, and the leader cannot send it
 * anything else until its next fetch arrives.
 */

import { type Core, exposedHighWatermark } from "./core.ts";
import { isNearer, ROUND_TRIP_MARGIN } from "./progress/round-trips.ts";
import type { PendingFetch } from "./progress/waiting-fetches.ts";
import type { Leader } from "./quorum-state.ts";

/**
 * `awaitTurn` saves a change at most one round trip. On a network faster than this, the change
 * spends longer waiting for its batch anyway, so `awaitTurn` does nothing.
 */
const MIN_TURN_ROUND_TRIP_MS = 10;

/**
 * Until when the leader collects more records for this replica; null for an observer, or if a
 * commit waits for the response.
 */
export function lingerDeadlineMs(core: Core, role: Leader, fetch: PendingFetch): number | null {
  if (!core.voters.has(fetch.replica) || !canCommitWithout(core, role, fetch)) return null;
  return Math.min(fetch.deadlineMs, core.nowMs + core.timing.recordsLingerMs);
}

/**
 * Whether the records after `fetchOffset` can be committed without this voter: enough other voters
 * to form a majority with the leader have these records or were sent them. A voter that is further
 * away does not count until it has them, because this one could acknowledge them sooner. Among
 * equally near voters with equal logs, the one whose fetch arrived first gets the next records, and
 * keeps getting them. Papers on Paxos call this "thrifty": send to a majority only.
 */
function canCommitWithout(
  core: Core,
  role: Leader,
  { replica, fetchOffset }: PendingFetch,
): boolean {
  if (fetchOffset >= core.log.endOffset || exposedHighWatermark(core, role) === -1) return false;
  const own = role.progress.getOrCreate(replica, true);
  let ahead = 0;
  for (const voter of core.voters.voters) {
    if (voter.id === core.self.id || voter.id === replica.id) continue;
    const other = role.progress.get(voter);
    if (other === undefined) continue;
    if ((isNearer(own, other) ? other.endOffset : other.sentEndOffset) > fetchOffset) ahead += 1;
  }
  return ahead >= core.requiredFollowers;
}

/**
 * Postpones a response that has only a new high watermark, so that the voters get it one after
 * another.
 *
 * Suppose that the round trip is 100 ms, and the leader answers both followers at once. It then has
 * no waiting fetch for 100 ms. A change that arrives just afterwards waits for the next fetch, and
 * needs a second round trip to commit. So this fetch keeps waiting until enough other voters should
 * have fetched again to commit without it.
 */
export function awaitTurn(core: Core, role: Leader, fetch: PendingFetch): void {
  const { roundTripMs } = core.timeouts;
  if (roundTripMs < MIN_TURN_ROUND_TRIP_MS || core.nowMs < fetch.deadlineMs) return;
  const awayMs = Math.ceil(ROUND_TRIP_MARGIN * roundTripMs);
  const returnsAtMs = core.voters.voters
    .filter(({ id }) => id !== core.self.id && id !== fetch.replica.id)
    .map((voter) => role.progress.get(voter)?.respondedAtMs ?? null)
    .map((respondedAtMs) => (respondedAtMs === null ? core.nowMs : respondedAtMs + awayMs))
    .sort((a, b) => a - b);
  fetch.deadlineMs = Math.min(
    returnsAtMs[core.requiredFollowers - 1] ?? core.nowMs,
    fetch.expiryMs,
  );
}
