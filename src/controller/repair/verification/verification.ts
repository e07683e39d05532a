/**
 * Schedules the two checks that find hidden damage: the scrub, which reads all our storage, and the
 * comparison of our state with the other voters' (docs/internals/storage.md#scrub-and-digest). We
 * verify soon after a start, after a repair, periodically, and on request. `StorageTasks` calls
 * `step` to do the work.
 *
 * A periodic verification sets no timer. It begins in the next event, so it never wakes an idle
 * controller.
 */

import { isReplicaOf } from "../../../raft/membership/voter-set.ts";
import { Comparisons } from "./comparisons.ts";
import {
  COMPUTE_DIGEST,
  REQUEST_ROUND,
  type RoundId,
  type RoundRequest,
  VERDICT,
} from "./messages.ts";
import { Participation } from "./participation.ts";
import { Scrub } from "./scrub.ts";
import { knownDamage, type VerificationParts } from "./verification-parts.ts";

/** After a start, first serve the brokers and clients that have been waiting. */
const START_DELAY_MS = 5000;
/** How long to wait for a verdict before asking for a round again. Doubles each time. */
const FIRST_RETRY_MS = 10_000;

export class Verification {
  readonly #parts: VerificationParts;
  readonly #scrub: Scrub;
  readonly #self: Participation;
  readonly comparisons: Comparisons;
  /** Infinity once the verification after the start has begun. */
  #startMs = Number.POSITIVE_INFINITY;
  /**
   * The last compared offset when `#startMs` was set. If it has changed by then, a round has
   * already checked us, and we need not ask for another.
   */
  #judgedBeforeStart = 0;
  #periodicMs: number;
  /** The epoch in which `#requestMs` and `#retryMs` were reset; -1 before the first event. */
  #epoch = -1;
  #requestMs = 0;
  #retryMs = FIRST_RETRY_MS;
  /** Whether the round that this voter needs has to run without pauses. */
  #isRoundUrgent = false;

  constructor(parts: VerificationParts, nowMs: number) {
    this.#parts = parts;
    this.#scrub = new Scrub(parts);
    this.#self = new Participation(parts, this.#scrub);
    this.comparisons = new Comparisons(parts, this.#self);
    this.#periodicMs = nowMs + parts.intervalMs;
    if (parts.stores.log.storedEndOffset > 0) this.scheduleStart(nowMs);
    const { peerMessages, replica } = parts;
    // Only the leader may send these messages. For another epoch we accept any sender, because the
    // message then has no effect.
    const leaderOf = ({ epoch }: RoundId) => (epoch === replica.epoch ? replica.leaderId : null);
    const voterOf = ({ voterId }: RoundRequest) => voterId;
    peerMessages.serve(COMPUTE_DIGEST, leaderOf, (request, atMs) =>
      this.#self.onRequest(request, atMs),
    );
    peerMessages.serve(VERDICT, leaderOf, (verdict, atMs) => {
      if (!replica.isLeader && replica.leaderId !== -1) this.#self.onVerdict(verdict, atMs);
      return {};
    });
    peerMessages.serve(REQUEST_ROUND, voterOf, (request) => {
      this.comparisons.onRequest(request);
      return {};
    });
  }

  /** Whether `step` has something to do. */
  get hasWork(): boolean {
    if (!this.#scrub.isRunning && this.#self.job?.hasWork !== true) return false;
    return !this.#parts.metadata.log.isRebuilding && knownDamage(this.#parts.faults) === null;
  }

  /** Whether the steps have to run without pauses. */
  get isUrgent(): boolean {
    const { job } = this.#self;
    return this.#scrub.isUrgent || (job?.hasWork === true && job.request.isUrgent);
  }

  get isDiverged(): boolean {
    return this.#self.isDiverged;
  }

  /** The lowest offset at which a digest still reads the state; Infinity without one. */
  get pinnedOffset(): number {
    return this.#self.job?.pinnedOffset ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Schedules a verification of data that we did not write in this run: the storage that we started
   * with, or a snapshot from the leader.
   */
  scheduleStart(nowMs: number): void {
    if (Number.isFinite(this.#parts.intervalMs)) this.#startMs = nowMs + START_DELAY_MS;
    this.#judgedBeforeStart = this.#self.judgedEndOffset;
  }

  /** Scrubs the storage without pauses, and then asks the leader for a comparison. */
  verifySoon(): void {
    if (!this.#scrub.isUrgent) this.#scrub.restartUrgently(this.#parts.scheduler.nowMs);
    this.#needRound(true);
  }

  /** To be called once after each batch of events. Does not access the storage. */
  settle(nowMs: number): void {
    const { replica, metadata, intervalMs } = this.#parts;
    // We serve a repaired state right away, so find out quickly whether the repair has helped.
    if (this.#epoch === -1 && this.#self.repairedFault !== null) this.#needRound(true);
    if (this.#epoch !== replica.epoch) {
      this.#epoch = replica.epoch;
      this.#resetRetries();
    }
    if (nowMs >= this.#startMs) {
      this.#startMs = Number.POSITIVE_INFINITY;
      this.#scrub.start(nowMs);
      if (this.#self.judgedEndOffset === this.#judgedBeforeStart) this.#needRound(false);
    }
    if (nowMs >= this.#periodicMs) {
      this.#periodicMs = nowMs + intervalMs;
      this.#scrub.start(nowMs);
      const hasAdvanced = metadata.committedEndOffset > this.#self.judgedEndOffset;
      if (replica.isLeader && hasAdvanced) this.#needRound(false);
    }
    if (!this.#self.needsVerdict) {
      this.#isRoundUrgent = false;
      // If the leader includes us in a round, give its verdict time to arrive before we ask for
      // one.
      this.#resetRetries(nowMs + FIRST_RETRY_MS);
    } else if (nowMs >= this.#requestMs) this.#requestRound(nowMs);
    this.comparisons.settle(nowMs);
  }

  /** The deadline for everything but `step`. */
  nextDeadlineMs(): number {
    return Math.min(this.#startMs, this.comparisons.nextDeadlineMs());
  }

  /** Does a small part of the scrub or of a digest. Throws DamageError. */
  step(nowMs: number): void {
    const { job } = this.#self;
    // The other voters wait for a digest, so it goes before a scrub in the background.
    if (job?.hasWork === true && !this.#scrub.isUrgent) job.step();
    else this.#scrub.step(nowMs);
  }

  #needRound(isUrgent: boolean): void {
    if (!this.#self.needsVerdict || (isUrgent && !this.#isRoundUrgent)) this.#resetRetries();
    this.#self.needsVerdict = true;
    this.#isRoundUrgent ||= isUrgent;
  }

  #resetRetries(requestMs = 0): void {
    this.#requestMs = requestMs;
    this.#retryMs = FIRST_RETRY_MS;
  }

  #requestRound(nowMs: number): void {
    const { replica, metadata, faults, peerMessages, controllerId } = this.#parts;
    const isReady = replica.isLeader ? this.comparisons.canStart : metadata.isCaughtUp(nowMs);
    // A round judges only the voters.
    const self = { id: controllerId, directoryId: this.#parts.settings.membership.directoryId };
    const isIncluded = replica.voters().some((voter) => isReplicaOf(voter, self));
    if (!isReady || !isIncluded || replica.leaderId === -1) return;
    if (this.#scrub.isUrgent || knownDamage(faults) !== null) return;
    this.#requestMs = nowMs + this.#retryMs;
    this.#retryMs *= 2;
    const last = this.#self.job?.request ?? null;
    const request = { voterId: controllerId, isUrgent: this.#isRoundUrgent, last };
    if (replica.isLeader) this.comparisons.onRequest(request);
    else peerMessages.request(replica.leaderId, REQUEST_ROUND, request, () => {});
  }
}
