/**
 * Holds the refusals of tokens and permissions until a read barrier confirms them: a replaced
 * leader does not know a new token or ACL, and clients take 401 and 403 as final. Strangers can
 * cause such refusals, so they share a limited number of barriers.
 */

import { WORK } from "../../limits/limits.ts";
import { RateLimit } from "../../limits/rate-limit.ts";
import type { RoleStatus } from "../../raft/replica-views.ts";
import type { ApiFailure } from "../call-data/api.ts";
import { type LeaderHint, notControllerReply } from "../quorum/not-controller.ts";
import type { CommitPipeline } from "./commit-pipeline.ts";

interface PendingDenial {
  readonly denial: ApiFailure;
  send(reply: ApiFailure): void;
}

const RETRY_AFTER_MS = 1000;

export class PendingDenials {
  readonly #pipeline: CommitPipeline;
  readonly #replica: RoleStatus & LeaderHint;
  readonly #barriers = new RateLimit(WORK.denialBarriersPerSecond);
  /** The denials that share the next barrier. */
  readonly #queued: PendingDenial[] = [];
  #nextBarrierMs = 0;
  /** Includes the denials whose barrier has begun. */
  #count = 0;

  constructor(pipeline: CommitPipeline, replica: RoleStatus & LeaderHint) {
    this.#pipeline = pipeline;
    this.#replica = replica;
  }

  /**
   * Calls `send` once: with the denial, or with a reply after which the request can be repeated.
   */
  add(denial: ApiFailure, send: PendingDenial["send"]): void {
    // Each one occupies a pending call of the host, which valid tokens need too.
    if (this.#count >= WORK.waitingDenials) {
      send({ kind: "throttled", retryAfterMs: RETRY_AFTER_MS });
      return;
    }
    this.#count += 1;
    this.#queued.push({ denial, send });
  }

  /** To be called after each event, before the pipeline settles. */
  settle(nowMs: number): void {
    if (this.#queued.length === 0) return;
    this.#nextBarrierMs = nowMs + this.#barriers.take("", nowMs);
    if (this.#nextBarrierMs > nowMs) return;
    const denials = this.#queued.splice(0);
    this.#pipeline.confirm(
      () => this.#send(denials, { isConfirmed: false }),
      () => this.#send(denials, { isConfirmed: true }),
    );
  }

  nextDeadlineMs(): number {
    return this.#queued.length > 0 ? this.#nextBarrierMs : Number.POSITIVE_INFINITY;
  }

  /** Refers the queued requests to the next leader. */
  close(): void {
    this.#send(this.#queued.splice(0), { isConfirmed: false });
  }

  #send(denials: readonly PendingDenial[], { isConfirmed }: { isConfirmed: boolean }): void {
    this.#count -= denials.length;
    for (const { denial, send } of denials)
      send(isConfirmed ? denial : notControllerReply(this.#replica));
  }
}
