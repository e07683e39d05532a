/**
 * When the leader keeps the fetch of a voter parked although it has news for it. Each response costs the voter a flush, and
 * the leader cannot send it further records until its next fetch has arrived.
 */

import { type Core, exposedHighWatermark } from "./core.ts";
import type { PendingFetch } from "./progress/parked-fetches.ts";
import type { Leader } from "./quorum-state.ts";

/** With shorter round trips the voters do not take turns: a change waits less for a fetch than for its batch. */
const MIN_TURN_ROUND_TRIP_MS = 10;
/** The estimate is the shortest recent round trip, and most take a little longer. */
const ROUND_TRIP_MARGIN = 1.25;

/** Whether to collect more records for this voter before the response, because no commit waits for it. */
export function mustLinger(core: Core, role: Leader, fetch: PendingFetch): boolean {
  if (!canCommitWithout(core, role, fetch)) return false;
  fetch.deadlineMs = Math.min(fetch.deadlineMs, core.nowMs + core.timing.recordsLingerMs);
  return core.nowMs < fetch.deadlineMs;
}

/**
 * Whether the records after `fetchOffset` can be committed without this voter: enough other voters to form a majority with
 * the leader have these records or were sent them. Among voters with equal logs, the one whose fetch was parked first gets
 * the next records, and keeps getting them. Papers on Paxos call this "thrifty": send to a majority only.
 */
function canCommitWithout(
  core: Core,
  role: Leader,
  { replica, fetchOffset }: PendingFetch,
): boolean {
  if (fetchOffset >= core.log.endOffset || exposedHighWatermark(core, role) === -1) return false;
  let ahead = 0;
  for (const voter of core.voters.voters) {
    if (voter.id === core.self.id || voter.id === replica.id) continue;
    if ((role.progress.get(voter)?.sentEndOffset ?? -1) > fetchOffset) ahead += 1;
  }
  return ahead >= core.requiredFollowers;
}

/**
 * Postpones a due response that has only a new high watermark, until the fetches of enough other voters should be back to
 * commit without this one. If all voters got it at once, the next change would take up to two round trips.
 */
export function awaitTurn(core: Core, role: Leader, fetch: PendingFetch): void {
  const { roundTripMs } = core.timeouts;
  if (roundTripMs < MIN_TURN_ROUND_TRIP_MS || core.nowMs < fetch.deadlineMs) return;
  const awayMs = Math.ceil(ROUND_TRIP_MARGIN * roundTripMs);
  const returnsMs = core.voters.voters
    .filter(({ id }) => id !== core.self.id && id !== fetch.replica.id)
    .map((voter) => role.progress.get(voter)?.respondedMs ?? null)
    .map((respondedMs) => (respondedMs === null ? core.nowMs : respondedMs + awayMs))
    .sort((a, b) => a - b);
  fetch.deadlineMs = Math.min(returnsMs[core.requiredFollowers - 1] ?? core.nowMs, fetch.expiryMs);
}
