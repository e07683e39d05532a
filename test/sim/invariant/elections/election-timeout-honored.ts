/** A voter without a leader becomes a candidate or finds a leader within the election timeout. */

import {
  type Invariant,
  InvariantBroken,
  type ReplicaView,
  type Vote,
} from "../../world/observation.ts";

/**
 * The longest randomized election timeout is twice the configured one. It doubles once or twice
 * after failed elections.
 */
const LONGEST_MS = 2000;
const MAX_DOUBLINGS = 2;
/** A clock that is set back adds at most the time since the last check. */
const NOTICED_WITHIN_MS = 2000;
/**
 * A controller without an event for this long was paused and may handle several events at once
 * afterwards.
 */
const PAUSE_MS = 1000;
const WAITING: readonly string[] = ["unattached", "candidate", "resigned"];

interface Since {
  readonly instance: number;
  readonly role: string;
  readonly epoch: number;
  readonly atMs: number;
  readonly longestMs: number;
  lastSeenMs: number;
}

export class ElectionTimeoutHonored implements Invariant {
  readonly name = "election-timeout-honored";
  readonly #since = new Map<number, Since>();

  /** Granting a vote, also a repeated one, restarts the timeout. */
  onVote({ voterId }: Vote): void {
    this.#since.delete(voterId);
  }

  /** Uses the world's time, because timers do not depend on the wall clock of the controller. */
  onReplica({ id, instance, role, epoch, atMs, hasLostDisk, log, voters }: ReplicaView): void {
    if (!WAITING.includes(role) || hasLostDisk || !voters.includes(id)) {
      this.#since.delete(id);
      return;
    }
    const since = this.#since.get(id);
    const isSame = since?.instance === instance && since.role === role && since.epoch === epoch;
    if (!isSame || atMs - since.lastSeenMs > PAUSE_MS) {
      // Every leader writes to the log, so the epochs after the last one in the log had none.
      const failed = epoch - (log.entryBefore(log.endOffset)?.epoch ?? 0) - 1;
      const doublings = Math.min(Math.max(failed, 0), MAX_DOUBLINGS);
      const longestMs = LONGEST_MS * 2 ** doublings + NOTICED_WITHIN_MS;
      this.#since.set(id, { instance, role, epoch, atMs, longestMs, lastSeenMs: atMs });
      return;
    }
    since.lastSeenMs = atMs;
    const waitedMs = atMs - since.atMs;
    if (waitedMs <= since.longestMs) return;
    throw new InvariantBroken(
      this.name,
      `${id} is ${role} in epoch ${epoch} for ${Math.round(waitedMs)} ms`,
    );
  }
}
