/**
 * The summary that a parked controller answers from, and the rule by which the gateway decides
 * whether to trust those answers (docs/internals/parking.md).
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

/**
 * A cheap call that wakes a parked controller. The controller replies as soon as it has started.
 */
export const WAKE = { kind: "read", sender: null, read: { what: "features" } } as const;

/** The reply to any call; null if there is none. */
type AnyReply = ApiFailure | { readonly kind: string } | null;

/**
 * Extracts the reply that a parked controller proposes. Undefined if the controller is not parked.
 */
export function parkedReplyOf(reply: AnyReply): ParkedReply | undefined {
  return isNotController(reply) ? reply.parked?.reply : undefined;
}

function isNotController(
  reply: AnyReply,
): reply is Extract<ApiFailure, { kind: "not-controller" }> {
  return reply?.kind === "not-controller";
}

/**
 * How long to wait for a majority before waking the cluster. The voters need much less to park one
 * after another, and a readiness check allows more.
 */
const MAJORITY_WAIT_MS = 1000;

/**
 * Collects the replies of parked controllers to one request. A single reply may be stale, because
 * the other voters may have woken. But if a majority is parked in the same epoch, nothing can have
 * been committed since, so their reply is linearizable.
 */
export class ParkedReplies {
  /** The epoch of each controller that was parked when it last replied. */
  readonly #epochs = new Map<number, number>();
  readonly #kinds = new Map<number, string>();
  /** The parked controllers that we have asked again after trying all the others. */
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
   * Whether to send `WAKE` to a parked controller, because no majority has agreed in time. We must
   * have asked it twice, since a flood of requests can make a single round slow.
   */
  mustWake(controllerId: number, nowMs: number): boolean {
    const isStillParked = this.#epochs.has(controllerId) && this.#repeated.has(controllerId);
    return isStillParked && nowMs - this.#firstMs >= MAJORITY_WAIT_MS;
  }
}
