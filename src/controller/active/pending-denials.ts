/**
 * Delays each 401 and 403 until a read barrier confirms that we still lead. A leader that has been
 * replaced does not know about new tokens and ACLs, and clients treat a denial as final.
 *
 * Anyone can send an invalid token, so those denials are also rate limited.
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

const BURST_SECONDS = 20;

export class PendingDenials {
  readonly #pipeline: CommitPipeline;
  readonly #replica: RoleStatus & LeaderHint;
  readonly #rate = new RateLimit(WORK.invalidTokensPerSecond, { burstSeconds: BURST_SECONDS });
  /** The denials that share the next barrier. */
  readonly #queued: PendingDenial[] = [];

  constructor(pipeline: CommitPipeline, replica: RoleStatus & LeaderHint) {
    this.#pipeline = pipeline;
    this.#replica = replica;
  }

  /** Calls `send` once, either with the confirmed denial or with a reply that invites a retry. */
  add(denial: ApiFailure, nowMs: number, send: PendingDenial["send"]): void {
    // Refuse requests above the rate at once. If they waited, they would tie up the few calls that
    // a gateway has for verifying tokens. Replaced secrets are counted separately, because a client
    // that got a 429 would retry with its old secret, which can revoke the token.
    const retryAfterMs =
      denial.kind === "unauthenticated" ? this.#rate.take(denial.reason ?? "", nowMs) : 0;
    if (retryAfterMs > 0) send({ kind: "throttled", retryAfterMs });
    else this.#queued.push({ denial, send });
  }

  /** To be called after each event, before the pipeline settles. */
  settle(): void {
    if (this.#queued.length === 0) return;
    const denials = this.#queued.splice(0);
    this.#pipeline.confirm(
      () => this.#send(denials, { isConfirmed: false }),
      () => this.#send(denials, { isConfirmed: true }),
    );
  }

  nextDeadlineMs(): number {
    return this.#queued.length > 0 ? 0 : Number.POSITIVE_INFINITY;
  }

  /** Refers the queued requests to the next leader. */
  close(): void {
    this.#send(this.#queued.splice(0), { isConfirmed: false });
  }

  #send(denials: readonly PendingDenial[], { isConfirmed }: { isConfirmed: boolean }): void {
    for (const { denial, send } of denials)
      send(isConfirmed ? denial : notControllerReply(this.#replica));
  }
}
