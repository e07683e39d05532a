/** Finds the active controller and calls it, with retries and a time limit. */

import { GATEWAY_RETENTION_MS } from "../../../src/controller/call-data/idempotency.ts";
import { ParkedReplies, WAKE } from "../../../src/controller/call-data/parked.ts";
import {
  type ApiReply,
  type ApiRequest,
  afterWaiting,
  isChange,
  maxWaitMsOf,
} from "../../../src/controller/node/call-table.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { type Timers, wait } from "../../bindings/timers.ts";
import type { ControllerDirectory } from "./controller-directory.ts";
import { asRetry } from "./idempotency.ts";
import { probeForNewLeader } from "./new-leader-probe.ts";

/** What an isolate caches between requests. Stale values cost time, not correctness. */
export interface LeaderCache {
  leaderId: number | null;
  /** The cluster id, which never changes once the cluster exists. */
  clusterId: string | null;
}

export interface LeaderCallLimits {
  /** For the whole call, including backoff and retries. */
  readonly totalMs: number;
  readonly perTryMs: number;
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
}

export const DEFAULT_CALL_LIMITS: LeaderCallLimits = {
  totalMs: 5000,
  perTryMs: 4000,
  minBackoffMs: 5,
  maxBackoffMs: 100,
};

/**
 * How long a change may be retried, even if this process was suspended in between: later, its
 * stored response has expired and the retry would apply the change again.
 */
const REPEAT_MS = GATEWAY_RETENTION_MS - 5000;

/**
 * Added once to the time of a call that meets a waking cluster. If a voter is down, the others wait
 * 5 s for it before their election. The sum is below the 10 s after which the client repeats a
 * request.
 */
const WAKE_MS = 4000;

/**
 * A timer that is later shows that the process was suspended, or that its clock was set forward.
 */
const MAX_LATE_MS = 500;

/**
 * For all calls together, so that the load of the controllers does not grow with the requests that
 * wait for a leader. The calls beyond these rates use the leader that another one finds.
 */
export const PER_SECOND = { rounds: 100, probes: 20 };

export type LeaderOutcome =
  /** `isRepeated`: an earlier attempt may have taken effect. */
  | { readonly kind: "answered"; readonly reply: ApiReply; readonly isRepeated: boolean }
  /** No controller is formatted. */
  | { readonly kind: "not-formatted" }
  /** No active controller was found in time. Nothing was changed. */
  | { readonly kind: "no-leader" }
  /**
   * The platform has refused a read because a controller has too many calls, and no other one is
   * active.
   */
  | { readonly kind: "overloaded" }
  /** The write was sent and its reply was lost. */
  | { readonly kind: "unknown" };

/** The state of one call. */
interface Search {
  deadlineMs: number;
  /** The deadline for retrying a write that may have taken effect. */
  readonly repeatEndMs: number;
  readonly unformatted: Set<number>;
  /** The controllers that were tried in this round. */
  tried: Set<number>;
  /** The leader that the last controller named, until it is tried. */
  hint: number | null;
  backoffMs: number;
  /** Whether a write was sent that may have taken effect. */
  isUncertain: boolean;
  hasMetWake: boolean;
  /**
   * Retries would add to the overload of a Durable Object, so the current round is the last one.
   */
  hasMetOverload: boolean;
  /** Null until an attempt has failed. */
  parked: ParkedReplies | null;
}

export class LeaderClient {
  readonly #directory: ControllerDirectory;
  readonly #cache: LeaderCache;
  readonly #timers: Timers;
  readonly #limits: LeaderCallLimits;
  readonly #rounds = new RateLimit(PER_SECOND.rounds);
  readonly #probes = new RateLimit(PER_SECOND.probes);

  constructor(
    directory: ControllerDirectory,
    cache: LeaderCache,
    timers: Timers,
    limits: LeaderCallLimits = DEFAULT_CALL_LIMITS,
  ) {
    this.#directory = directory;
    this.#cache = cache;
    this.#timers = timers;
    this.#limits = limits;
  }

  /**
   * Calls the active controller and retries while the reply is lost and time remains. The request
   * must be idempotent, by its nature or by an idempotency key.
   */
  async call(first: ApiRequest): Promise<LeaderOutcome> {
    const { totalMs, perTryMs, minBackoffMs } = this.#limits;
    let request = first;
    const startMs = this.#timers.nowMs();
    const search: Search = {
      deadlineMs: startMs + totalMs,
      repeatEndMs: startMs + REPEAT_MS,
      unformatted: new Set(),
      tried: new Set(),
      hint: null,
      backoffMs: minBackoffMs,
      isUncertain: false,
      hasMetWake: false,
      hasMetOverload: false,
      parked: null,
    };
    for (;;) {
      const leftMs = endMsOf(search) - this.#timers.nowMs();
      if (leftMs <= 0) return { kind: search.isUncertain ? "unknown" : "no-leader" };
      const id = this.#next(search);
      if (id === null) {
        const outcome = this.#outcomeOfRound(search);
        if (outcome !== null) return outcome;
        await this.#backOff(search, leftMs);
        continue;
      }
      const maxWaitMs = maxWaitMsOf(request);
      const timeoutMs = Math.min(perTryMs, leftMs) + maxWaitMs;
      const sentMs = this.#timers.nowMs();
      const reply = await this.#try(id, request, timeoutMs, search);
      const elapsedMs = Math.max(this.#timers.nowMs() - sentMs, 0);
      const waitedMs = Math.min(elapsedMs, maxWaitMs);
      // Neither a wait for a change counts, nor the time for which this process was suspended,
      // which has delayed its timer.
      search.deadlineMs += waitedMs + Math.max(elapsedMs - timeoutMs, 0);
      const final = this.#learn(id, reply, search) ? reply : this.#parkedReply(id, reply, search);
      if (final !== null) return { kind: "answered", reply: final, isRepeated: search.isUncertain };
      if (reply?.kind === "not-controller" && reply.isWaking && !search.hasMetWake) {
        search.hasMetWake = true;
        search.deadlineMs += WAKE_MS;
      }
      search.isUncertain ||= mayHaveWritten(request, reply);
      request = afterWaiting(request, waitedMs);
    }
  }

  /**
   * The reply of a parked cluster, once a majority has given it. Wakes a controller that finds no
   * such majority.
   */
  #parkedReply(id: number, reply: ApiReply | null, search: Search): ApiReply | null {
    const nowMs = this.#timers.nowMs();
    search.parked ??= new ParkedReplies();
    const agreed = search.parked.add(id, reply, nowMs);
    if (agreed === null && search.parked.mustWake(id, nowMs))
      void this.#directory.call(id, WAKE).catch(() => null);
    return agreed;
  }

  /**
   * The next controller to try: the named leader, then the cached one, then the others of this
   * round.
   */
  #next(search: Search): number | null {
    const { hint, tried, unformatted } = search;
    const isFirst = hint === null && tried.size === 0 && unformatted.size === 0;
    if (isFirst && this.#cache.leaderId !== null) return this.#cache.leaderId;
    const ids = this.#directory.ids().filter((id) => !tried.has(id) && !unformatted.has(id));
    const first = [hint, this.#cache.leaderId].find((id) => id !== null && ids.includes(id));
    return first ?? ids[0] ?? null;
  }

  /** Null if another round may find the active controller. */
  #outcomeOfRound({ unformatted, hasMetOverload, isUncertain }: Search): LeaderOutcome | null {
    if (this.#directory.ids().every((id) => unformatted.has(id))) return { kind: "not-formatted" };
    if (!hasMetOverload) return null;
    return { kind: isUncertain ? "unknown" : "overloaded" };
  }

  async #backOff(search: Search, leftMs: number): Promise<void> {
    const delayMs = Math.min(search.backoffMs, leftMs);
    const dueMs = this.#timers.nowMs() + delayMs;
    await wait(this.#timers, delayMs);
    const lateMs = this.#timers.nowMs() - dueMs;
    if (lateMs > MAX_LATE_MS) search.deadlineMs += lateMs;
    search.backoffMs = Math.min(search.backoffMs * 2, this.#limits.maxBackoffMs);
    const { leaderId } = this.#cache;
    if (this.#rounds.take("", this.#timers.nowMs()) === 0) search.tried = new Set();
    else if (leaderId !== null) search.tried.delete(leaderId);
  }

  /**
   * Returns null without a reply: it was lost, timed out, or the others have another leader or are
   * parked.
   */
  #try(
    id: number,
    request: ApiRequest,
    timeoutMs: number,
    search: Search,
  ): Promise<ApiReply | null> {
    return new Promise((resolve) => {
      let isAbandoned = false;
      const stop = probeForNewLeader(id, timeoutMs, {
        directory: this.#directory,
        timers: this.#timers,
        cachedLeaderId: () => this.#cache.leaderId,
        canProbe: () =>
          maxWaitMsOf(request) === 0 && this.#probes.take("", this.#timers.nowMs()) === 0,
        onEnd: (result) => {
          if (typeof result === "object") this.#cache.leaderId = result.leaderId;
          isAbandoned = true;
          resolve(null);
        },
      });
      const onReply = (reply: ApiReply | null): void => {
        stop();
        resolve(reply);
      };
      const onError = (error: { readonly overloaded?: boolean } | undefined): void => {
        search.hasMetOverload ||= error?.overloaded === true;
        onReply(null);
      };
      const sent = search.isUncertain ? asRetry(request) : request;
      this.#directory.call(id, sent, () => isAbandoned).then(onReply, onError);
    });
  }

  /**
   * Updates the cached leader from a reply or its absence. Returns whether this controller is the
   * active one.
   */
  #learn(id: number, reply: ApiReply | null, search: Search): boolean {
    if (reply !== null && reply.kind !== "not-controller" && reply.kind !== "not-formatted") {
      if (!isLost(reply)) {
        this.#cache.leaderId = id;
        return true;
      }
    }
    search.tried.add(id);
    if (this.#cache.leaderId === id) this.#cache.leaderId = null;
    if (reply?.kind === "not-formatted") search.unformatted.add(id);
    search.hint = reply?.kind === "not-controller" ? reply.leaderId : null;
    return false;
  }
}

function endMsOf({ isUncertain, deadlineMs, repeatEndMs }: Search): number {
  return isUncertain ? Math.min(deadlineMs, repeatEndMs) : deadlineMs;
}

/** Whether a call without a final reply may have changed something. */
function mayHaveWritten(request: ApiRequest, reply: ApiReply | null): boolean {
  return isChange(request) && reply?.kind !== "not-controller" && reply?.kind !== "not-formatted";
}

/**
 * Whether a refusal leaves the outcome open: leadership or time ran out while the write was
 * pending.
 */
function isLost(reply: ApiReply): boolean {
  return (
    reply.kind === "refused" &&
    (reply.error === "NOT_CONTROLLER" || reply.error === "REQUEST_TIMED_OUT")
  );
}
