/**
 * A leader without contact to a majority of the voters resigns after 1.5 fetch timeouts (check
 * quorum, KAFKA-15489).
 */

import { type Invariant, InvariantBroken, type ReplicaView } from "../../world/observation.ts";

/** How many of its fetch timeouts a leader continues without a majority. */
const FETCH_TIMEOUTS = 1.5;
/** A clock that is set forward is noticed at the next timer. */
const NOTICED_WITHIN_MS = 2000;

interface Since {
  readonly instance: number;
  readonly epoch: number;
  readonly clockMs: number;
  /** How long it may lead without contact to a majority. */
  readonly longestMs: number;
  /** Since when there was no contact to a majority; null while there is. */
  noMajoritySinceMs: number | null;
}

export class LeaderWithoutMajorityResigns implements Invariant {
  readonly name = "leader-without-majority-resigns";
  /** By controller: since when it leads its current epoch, by its own clock. */
  readonly #since = new Map<number, Since>();

  onReplica(view: ReplicaView): void {
    const { id, instance, role, epoch, clockMs, voters, lastRequestMs } = view;
    if (role !== "leader") return;
    const since = this.#since.get(id);
    if (since?.instance !== instance || since.epoch !== epoch) {
      const longestMs = FETCH_TIMEOUTS * view.fetchTimeoutMs;
      this.#since.set(id, { instance, epoch, clockMs, longestMs, noMajoritySinceMs: null });
      return;
    }
    const others = voters.filter((voter) => voter !== id);
    const hasTimedOut = (voter: number): boolean =>
      clockMs - Math.max(lastRequestMs.get(voter) ?? 0, since.clockMs) > since.longestMs;
    const reachable = others.filter((voter) => !hasTimedOut(voter));
    if ((reachable.length + 1) * 2 > voters.length) {
      since.noMajoritySinceMs = null;
      return;
    }
    since.noMajoritySinceMs ??= clockMs;
    if (clockMs - since.noMajoritySinceMs <= NOTICED_WITHIN_MS) return;
    const heardFrom = reachable.length === 0 ? "no other voter" : reachable.join(", ");
    const silentMs = clockMs - since.noMajoritySinceMs + since.longestMs;
    const fact = `${id} leads epoch ${epoch} of ${voters.length} voters and has heard from ${heardFrom} for ${silentMs} ms`;
    throw new InvariantBroken(this.name, fact);
  }
}
