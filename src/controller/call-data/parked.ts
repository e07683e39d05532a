/**
 * What a parked controller keeps and replies, and when the gateway can rely on such replies
 * (docs/internals/parking.md).
 */

import { majorityOf } from "../../raft/progress/high-watermark.ts";
import type { ApiFailure, ParkedReply } from "./api.ts";
import type { ControllerStatus } from "./controller-status.ts";
import type { ClusterResult } from "./read-result.ts";

/** The role in the status of a parked controller. */
export const PARKED = "parked";

/** Plain data that the host stores until the controller wakes. The whole log is committed. */
export interface ParkedState {
  readonly status: ControllerStatus;
  /** The result of the gateway's own read of the cluster. */
  readonly cluster: ClusterResult;
}

/** Wakes a parked controller. It replies as soon as it has started. */
export const WAKE = { kind: "read", sender: null, read: { what: "features" } } as const;

/** The reply to any call; null if there is none. */
type AnyReply = ApiFailure | { readonly kind: string } | null;

/** What a parked controller would reply with a majority; undefined for the reply of any other. */
export function parkedReplyOf(reply: AnyReply): ParkedReply | undefined {
  return isNotController(reply) ? reply.parked?.reply : undefined;
}

function isNotController(
  reply: AnyReply,
): reply is Extract<ApiFailure, { kind: "not-controller" }> {
  return reply?.kind === "not-controller";
}

/**
 * Far longer than the voters take to park one after the other, and shorter than a check of
 * readiness.
 */
const MAJORITY_WAIT_MS = 1000;

/**
 * Collects the replies of parked controllers to one request. One of them may have missed a wake.
 * But if a majority is parked in the same epoch, no later record was committed before the request,
 * so their reply is linearizable.
 */
export class ParkedReplies {
  /** The epoch of each controller whose last reply was that of a parked one. */
  readonly #epochs = new Map<number, number>();
  readonly #kinds = new Map<number, string>();
  /** Those that were asked again, after all others. */
  readonly #repeated = new Set<number>();
  #firstMs = Number.POSITIVE_INFINITY;

  /**
   * Adds the reply of a controller. Returns the reply of the parked cluster once a majority has
   * given it; else null.
   */
  add(controllerId: number, reply: AnyReply, nowMs: number): ParkedReply | null {
    if (this.#epochs.delete(controllerId)) this.#repeated.add(controllerId);
    if (!isNotController(reply) || reply.parked === undefined) return null;
    const { epoch, parked } = reply;
    this.#firstMs = Math.min(this.#firstMs, nowMs);
    this.#epochs.set(controllerId, epoch);
    this.#kinds.set(controllerId, parked.reply.kind);
    const agreeing = parked.voterIds.filter(
      (id) => this.#epochs.get(id) === epoch && this.#kinds.get(id) === parked.reply.kind,
    );
    return agreeing.length >= majorityOf(parked.voterIds.length) ? parked.reply : null;
  }

  /**
   * Whether this controller has to get `WAKE`: it is parked, and no majority has agreed in time.
   * One slow round does not suffice: a flood causes that.
   */
  mustWake(controllerId: number, nowMs: number): boolean {
    const isStillParked = this.#epochs.has(controllerId) && this.#repeated.has(controllerId);
    return isStillParked && nowMs - this.#firstMs >= MAJORITY_WAIT_MS;
  }
}
