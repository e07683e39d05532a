/** Finds the active controller and calls it, with retries and a time limit. */

import { GATEWAY_RETENTION_MS } from "../../../src/controller/call-data/idempotency.ts";
import { ParkedReplies, parkedReplyOf, WAKE } from "../../../src/controller/call-data/parked.ts";
import {
  type ApiReply,
  type ApiRequest,
  afterWaiting,
  isChange,
  maxWaitMsOf,
} from "../../../src/controller/node/call-table.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { type Timers, wait } from "../../bindings/timers.ts";
import { accountLimitOf } from "../http/platform-error.ts";
import type { ControllerDirectory } from "./controller-directory.ts";
import { asRetry } from "./idempotency.ts";
import { probeForNewLeader } from "./new-leader-probe.ts";
import { SearchBackoff } from "./search-backoff.ts";

/** What an isolate caches between requests. Stale values cost time, not correctness. */
export interface LeaderCache {
  leaderId: number | null;
  /** The cluster id, which never changes once the cluster exists. */
  clusterId: string | null;
}

/** For the whole call, including backoff and retries. */
const TOTAL_MS = 5000;
const PER_TRY_MS = 4000;

/**
 * How often a waiting call looks whether it has the turn, or another one has found the leader: at a
 * share of its age, within these bounds.
 */
const LOOK = { share: 1 / 16, minMs: 5, maxMs: 100 };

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

/** For all calls together, also while a slow leader answers some of them. */
export const PROBES_PER_SECOND = 4;
/** A probe calls several controllers, so it is followed by a longer pause. */
const PAUSES_PER_PROBE = 2;
/**
 * A long poll probes once its reply is this late. It must do so before its client gives up, because
 * Cloudflare then cancels the request, and the next one would go to the same hanging controller.
 */
const OVERDUE_MS = 900;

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
  readonly startMs: number;
  deadlineMs: number;
  readonly unformatted: Set<number>;
  /** The controllers that were tried in this round. */
  tried: Set<number>;
  /** The leader that the last controller named, until it is tried. */
  hint: number | null;
  /** Whether this round asks only one controller, and the leader that it names. */
  isBrief: boolean;
  readonly pendingProbes: Map<number, Promise<ApiReply>>;
  /** Whether a write was sent that may have taken effect. */
  isUncertain: boolean;
  hasMetWake: boolean;
  /**
   * Retries would add to the overload of a Durable Object, so the current round is the last one.
   */
  hasMetOverload: boolean;
  /** The platform rejects the calls to all controllers. */
  hasMetAccountLimit: boolean;
  /** Null until an attempt has failed. */
  parked: ParkedReplies | null;
}

export class LeaderClient {
  readonly #directory: ControllerDirectory;
  readonly #cache: LeaderCache;
  readonly #timers: Timers;
  readonly #backoff: SearchBackoff;
  readonly #probes = new RateLimit(PROBES_PER_SECOND);

  constructor(directory: ControllerDirectory, cache: LeaderCache, timers: Timers) {
    this.#directory = directory;
    this.#cache = cache;
    this.#timers = timers;
    this.#backoff = new SearchBackoff(timers);
  }

  /**
   * Calls the active controller and retries while the reply is lost and time remains. The request
   * must be idempotent, by its nature or by an idempotency key.
   */
  async call(first: ApiRequest): Promise<LeaderOutcome> {
    let request = first;
    const search = this.#begin();
    for (;;) {
      const leftMs = endMsOf(search) - this.#timers.nowMs();
      if (leftMs <= 0 || search.hasMetAccountLimit)
        return { kind: search.isUncertain ? "unknown" : "no-leader" };
      const id = this.#next(search);
      if (id === null) {
        const outcome = this.#outcomeOfRound(search);
        if (outcome !== null) return outcome;
        await this.#backOff(search, leftMs);
        continue;
      }
      const maxWaitMs = maxWaitMsOf(request);
      const timeoutMs = Math.min(PER_TRY_MS, leftMs) + maxWaitMs;
      const sentMs = this.#timers.nowMs();
      const reply = await this.#try(id, request, timeoutMs, search);
      const elapsedMs = Math.max(this.#timers.nowMs() - sentMs, 0);
      const waitedMs = Math.min(elapsedMs, maxWaitMs);
      // Neither a wait for a change counts, nor the time for which this process was suspended,
      // which has delayed its timer.
      search.deadlineMs += waitedMs + Math.max(elapsedMs - timeoutMs, 0);
      const final = this.#learn(id, reply, search) ? reply : this.#parkedReply(id, reply, search);
      if (final !== null) {
        this.#backoff.reset();
        return { kind: "answered", reply: final, isRepeated: search.isUncertain };
      }
      if (reply?.kind === "not-controller" && reply.isWaking && !search.hasMetWake) {
        search.hasMetWake = true;
        search.deadlineMs += WAKE_MS;
      }
      search.isUncertain ||= mayHaveWritten(request, reply);
      request = afterWaiting(request, waitedMs);
    }
  }

  /** A first attempt needs no turn, because the outage may be over. It delays the next turn. */
  #begin(): Search {
    const search = newSearch(this.#timers.nowMs());
    if (this.#cache.leaderId === null && this.#backoff.isSearching) {
      this.#backoff.pause();
      this.#beginBriefRound(search);
    }
    return search;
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
    const ids = this.#candidateIds(search).filter((id) => !tried.has(id));
    const first = [hint, this.#cache.leaderId].find((id) => id !== null && ids.includes(id));
    return first ?? (search.isBrief ? undefined : ids[0]) ?? null;
  }

  /** Null if another round may find the active controller. */
  #outcomeOfRound({ unformatted, hasMetOverload, isUncertain }: Search): LeaderOutcome | null {
    if (this.#directory.ids().every((id) => unformatted.has(id))) return { kind: "not-formatted" };
    if (!hasMetOverload) return null;
    return { kind: isUncertain ? "unknown" : "overloaded" };
  }

  async #backOff(search: Search, leftMs: number): Promise<void> {
    const shareMs = Math.ceil(LOOK.share * (this.#timers.nowMs() - search.startMs));
    const delayMs = Math.min(Math.max(shareMs, LOOK.minMs), LOOK.maxMs, leftMs);
    const dueMs = this.#timers.nowMs() + delayMs;
    await wait(this.#timers, delayMs);
    const lateMs = this.#timers.nowMs() - dueMs;
    if (lateMs > MAX_LATE_MS) search.deadlineMs += lateMs;
    // A call at the end of its time would not use its turn.
    if (this.#timers.nowMs() >= endMsOf(search)) return;
    const { leaderId } = this.#cache;
    if (leaderId !== null && this.#candidateIds(search).includes(leaderId))
      search.tried.delete(leaderId);
    else if (this.#backoff.takeTurn()) this.#beginBriefRound(search);
  }

  #beginBriefRound(search: Search): void {
    search.tried = new Set();
    search.hint = this.#backoff.nextOf(this.#candidateIds(search));
    search.isBrief = true;
  }

  #candidateIds({ unformatted }: Search): number[] {
    return this.#directory.ids().filter((id) => !unformatted.has(id));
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
      const maxWaitMs = maxWaitMsOf(request);
      const overdueAtMs = this.#timers.nowMs() + maxWaitMs + OVERDUE_MS;
      const stop = probeForNewLeader(id, timeoutMs, {
        directory: this.#directory,
        timers: this.#timers,
        cachedLeaderId: () => this.#cache.leaderId,
        pending: search.pendingProbes,
        canProbe: () =>
          (maxWaitMs === 0 || this.#timers.nowMs() >= overdueAtMs) &&
          this.#probes.take("", this.#timers.nowMs()) === 0 &&
          this.#backoff.takeTurn(PAUSES_PER_PROBE),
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
        search.hasMetAccountLimit ||= accountLimitOf(error) !== null;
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
    if (reply === null) this.#backoff.onNoReply(id);
    if (search.isBrief && search.tried.size > 0) this.#backoff.onWrongHint();
    search.tried.add(id);
    if (this.#cache.leaderId === id) this.#cache.leaderId = null;
    if (reply?.kind === "not-formatted") search.unformatted.add(id);
    // These outcomes depend on the replies of the other controllers.
    if (reply?.kind === "not-formatted" || parkedReplyOf(reply) || search.hasMetOverload)
      search.isBrief = false;
    search.hint = reply?.kind === "not-controller" ? reply.leaderId : null;
    return false;
  }
}

function newSearch(startMs: number): Search {
  return {
    startMs,
    deadlineMs: startMs + TOTAL_MS,
    unformatted: new Set(),
    tried: new Set(),
    hint: null,
    isBrief: false,
    pendingProbes: new Map(),
    isUncertain: false,
    hasMetWake: false,
    hasMetOverload: false,
    hasMetAccountLimit: false,
    parked: null,
  };
}

function endMsOf({ isUncertain, deadlineMs, startMs }: Search): number {
  return isUncertain ? Math.min(deadlineMs, startMs + REPEAT_MS) : deadlineMs;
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
