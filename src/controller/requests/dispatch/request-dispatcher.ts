/**
 * The path of every Kafka request and of every HTTP change. `submit` puts a request into the queue
 * of the scheduler. In its turn it is authenticated, admitted, authorized and decided.
 * `CommitPipeline` then appends its records, and responds after their commit.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import { SeededMap } from "../../../base/seeded-keys.ts";
import { complete, type Steps } from "../../../base/steps.ts";
import type { MemoryBudget } from "../../../limits/memory-budget.ts";
import { MemoryPool } from "../../../limits/memory-pool.ts";
import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { RoleStatus } from "../../../raft/replica-views.ts";
import { isRoutineHeartbeat } from "../../../state/brokers/decide-broker-heartbeat.ts";
import { departureContext } from "../../active/broker-monitor.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";
import type { LeaderHint } from "../../quorum/not-controller.ts";
import {
  notControllerMessage,
  notControllerReply,
  refusedWhenAborted,
} from "../../quorum/not-controller.ts";
import { type Responder, replyToGateway } from "../../quorum/responder.ts";
import type { ApiAuthentication } from "../authorization/api-authentication.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import { ChangeRate, type RateParts } from "./change-rate.ts";
import { KeyLocks } from "./key-locks.ts";
import { type Heartbeat, ownerOfIdentity, type Request } from "./request.ts";
import { type AuditParts, auditingResponder } from "./request-audit.ts";
import { WaitingLines } from "./waiting-lines.ts";

interface DispatcherParts extends AuditParts, RateParts {
  readonly replica: RoleStatus & LeaderHint;
  readonly authentication: ApiAuthentication;
  readonly memory: MemoryBudget;
}

/** A request in the queue of the scheduler. */
interface Queued extends Task {
  readonly request: Request;
  readonly owner: string;
  readonly receivedMs: number;
  /** Counts `bytes` until the request is decided. */
  readonly pool: MemoryPool | null;
  readonly bytes: number;
  /** The request has waited for another one with its idempotency key. */
  hasAwaitedKey: boolean;
  isDivisible: boolean;
}

/**
 * Requests from this size on have a share of their own, so that a few of them cannot exclude all
 * ordinary requests.
 */
const LARGE_REQUEST_BYTES = 65_536;
/** The requests that the totals of policies limit. */
const NEEDS_TOTALS: ReadonlySet<string> = new Set(["CreateTopics", "CreatePartitions"]);
/**
 * Other decisions can set the count back again and again, so after this time a request counts the
 * rest in its own decision.
 */
const MAX_COUNTING_MS = 20_000;
const RETRY_AFTER_MS = 1000;
const NO_MEMORY = "The memory for waiting requests is exhausted. Retry later.";
const RATE_EXCEEDED =
  "The request was not executed: the changes of its principal exceed quorate.change.bytes.per.second.";

export class RequestDispatcher {
  readonly #parts: DispatcherParts;
  readonly #rate: ChangeRate;
  readonly #keyLocks: KeyLocks;
  /**
   * By owner: a request that counts totals, and the later ones, which must keep the order of their
   * connection.
   */
  readonly #behindCount: WaitingLines;
  readonly #smallRequests: MemoryPool;
  readonly #largeRequests: MemoryPool;
  /** The number of queued heartbeats, by `heartbeatKey`. */
  readonly #queuedHeartbeats = new SeededMap<string, number>();

  constructor(parts: DispatcherParts) {
    this.#parts = parts;
    this.#rate = new ChangeRate(parts);
    this.#keyLocks = new KeyLocks(parts.scheduler);
    this.#behindCount = new WaitingLines(parts.scheduler);
    this.#smallRequests = new MemoryPool(parts.memory.share("smallRequestBytes"));
    this.#largeRequests = new MemoryPool(parts.memory.share("largeRequestBytes"));
  }

  /** Handles a request now or in a later event, depending on the work budget and on other tasks. */
  submit(request: Request): void {
    const { scheduler } = this.#parts;
    const { scheduling, sender } = request;
    const owner = sender.kind === "http" ? ownerOfIdentity(sender.identity) : sender.principal;
    if (scheduling === null || this.#isRoutineHeartbeat(request, owner)) {
      const caller = this.#authenticate(request, false);
      if (caller !== null) complete(this.#executing(request, caller, scheduler.nowMs));
      return;
    }
    const bytes = request.memoryBytes();
    const pool = this.#poolOf(request, bytes);
    if (pool !== null && !pool.hasRoom(owner) && !isOfBroker(request)) {
      this.#refuseForMemory(request.responder);
      return;
    }
    const queued: Queued = {
      lane: scheduling.lane,
      isDivisible: scheduling.isDivisible === true,
      owner,
      request,
      receivedMs: scheduler.nowMs,
      pool,
      bytes,
      hasAwaitedKey: false,
      run: () => this.#takingTurn(queued),
    };
    pool?.add(owner, bytes);
    this.#countHeartbeat(queued, 1);
    if (request.heartbeat !== undefined && scheduler.isAdmissionBehind) this.#postpone(queued);
    else scheduler.schedule(queued);
  }

  /** Gives the next request with the same idempotency key its turn. */
  onResponded(request: Request): void {
    this.#keyLocks.release(request);
  }

  /**
   * Submits a heartbeat again when the state shows whether it is routine. In the queue it would
   * wait for the changes of other brokers.
   */
  #postpone(queued: Queued): void {
    this.#parts.scheduler.afterAdmissionChange(() => {
      this.#release(queued);
      this.submit(queued.request);
    });
  }

  /**
   * Authenticates and admits a request, and executes it unless its idempotency key or the rate of
   * its principal delays it.
   */
  *#takingTurn(queued: Queued): Steps<void> {
    const { request, receivedMs } = queued;
    const rate = this.#rate;
    let isDelayed = false;
    try {
      if (queued.hasAwaitedKey && !this.#parts.leadership.isActive) {
        // Without `nothingWritten`: the next leader may commit the earlier attempt.
        request.responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1));
        return;
      }
      const isRepeated = queued.hasAwaitedKey || rate.wasDelayed(queued);
      isDelayed = !isRepeated && !(yield* this.#awaitingTotals(queued));
      if (isDelayed) return;
      const caller = this.#authenticate(request, isRepeated);
      if (caller === null) return;
      // Before the rate: a change that waits for its key must not hold up the delayed change that
      // has the key.
      if (!this.#keyLocks.acquire(request, caller.principal, queued)) {
        queued.hasAwaitedKey = true;
        isDelayed = true;
        return;
      }
      const executing = this.#executing(request, caller, receivedMs);
      if (!rate.appliesTo(request, caller)) return yield* executing;
      const admission = rate.admit(queued, caller, receivedMs);
      if (admission === "admitted") yield* rate.counting(caller, executing);
      else if (admission === "delayed") isDelayed = true;
      else yield* this.#refusingForRate(request, caller);
    } finally {
      if (!isDelayed) this.#release(queued);
    }
  }

  /**
   * Counts the totals that a request needs. Returns false if it has to wait for an earlier request,
   * and gets another turn.
   */
  *#awaitingTotals(queued: Queued): Steps<boolean> {
    const { request, owner, lane } = queued;
    if (lane !== "client" || request.isEssential) return true;
    const mustCount = NEEDS_TOTALS.has(request.name) && this.#countAhead();
    if (!mustCount && !this.#behindCount.has(owner)) return true;
    if (!this.#behindCount.join(owner, queued)) return false;
    try {
      if (mustCount) yield* refusedWhenAborted(this.#countingTotals(queued), request.responder);
    } finally {
      this.#behindCount.advance(owner);
    }
    return true;
  }

  /**
   * The first count after an election takes seconds in a large cluster. Inside a decision it would
   * delay the fencing of brokers.
   */
  *#countingTotals(queued: Queued): Steps<void> {
    const { isDivisible, receivedMs } = queued;
    queued.isDivisible = true;
    do yield;
    while (this.#parts.scheduler.nowMs - receivedMs < MAX_COUNTING_MS && this.#countAhead());
    queued.isDivisible = isDivisible;
  }

  #countAhead(): boolean {
    return this.#parts.leadership.active?.scope.policies.countAhead() === true;
  }

  /** Authorizes and decides a request. */
  *#executing(request: Request, caller: Caller, receivedMs: number): Steps<void> {
    const loading = request.load?.(caller);
    if (loading !== undefined) yield* loading;
    const responder = this.#responderOf(request, caller);
    const turn = { caller, responder, nowMs: this.#parts.scheduler.nowMs, receivedMs };
    if (!request.authorize(turn)) return;
    const deciding = request.decide(turn);
    if (deciding !== undefined) yield* deciding;
  }

  /**
   * Returns null after refusing the request. A Kafka client is authenticated by its connection. For
   * an HTTP client only the active controller knows the newest access tokens. A repeated turn does
   * not count towards `quorate.http.requests.per.second`.
   */
  #authenticate(request: Request, isRepeated: boolean): Caller | null {
    const { sender } = request;
    if (sender.kind !== "http") return sender;
    const { leadership, replica, authentication, scheduler } = this.#parts;
    if (!leadership.isActive) {
      replyToGateway(request.responder, notControllerReply(replica));
      return null;
    }
    const context = { request: request.name, nowMs: scheduler.nowMs };
    const caller = isRepeated
      ? authentication.authenticate(sender.identity, context)
      : authentication.admit(sender.identity, context);
    if (!(caller instanceof ApiRefusal)) return caller;
    replyToGateway(this.#responderOf(request, null), caller.reply);
    return null;
  }

  #responderOf(request: Request, caller: Caller | null): Responder {
    const isAudited = request.isAudited && this.#parts.leadership.isActive;
    return isAudited ? auditingResponder(this.#parts, request, caller) : request.responder;
  }

  *#refusingForRate(request: Request, caller: Caller): Steps<void> {
    yield* request.load?.(caller) ?? [];
    this.#responderOf(request, caller).refuse(ErrorCode.REQUEST_TIMED_OUT, RATE_EXCEEDED, true);
  }

  /**
   * An HTTP change counts only if it is large and its token is valid, so that an anonymous client
   * cannot exhaust the share of others. The host limits the number of the remaining ones, and the
   * gateway reads no large body without a valid token.
   */
  #poolOf({ name, sender }: Request, bytes: number): MemoryPool | null {
    const isLarge = bytes >= LARGE_REQUEST_BYTES;
    if (sender.kind !== "http") return isLarge ? this.#largeRequests : this.#smallRequests;
    if (!isLarge) return null;
    const { authentication, scheduler } = this.#parts;
    const context = { request: name, nowMs: scheduler.nowMs };
    const caller = authentication.authenticate(sender.identity, context);
    return caller instanceof ApiRefusal ? null : this.#largeRequests;
  }

  #refuseForMemory(responder: Responder): void {
    this.#parts.metrics.exceededLimits["request-bytes"] += 1;
    if (responder.transport === "http")
      responder.reply({ kind: "throttled", retryAfterMs: RETRY_AFTER_MS });
    else responder.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, NO_MEMORY, true);
  }

  #release(queued: Queued): void {
    queued.pool?.remove(queued.owner, queued.bytes);
    this.#countHeartbeat(queued, -1);
    this.#rate.onEnd(queued);
  }

  /**
   * Whether a request is a heartbeat that changes nothing. An interrupted decision cannot observe
   * it, so it skips the queue, unless it would overtake another heartbeat of its broker. A
   * controller that is not active refuses every heartbeat.
   */
  #isRoutineHeartbeat({ heartbeat }: Request, owner: string): boolean {
    if (heartbeat === undefined || this.#queuedHeartbeats.has(heartbeatKey(heartbeat, owner)))
      return false;
    const { leadership, scheduler } = this.#parts;
    const scope = leadership.active?.scope;
    if (scope === undefined) return true;
    if (scheduler.isAdmissionBehind) return false;
    const context = departureContext(scope, scheduler.nowMs);
    return isRoutineHeartbeat(heartbeat, scope.metadata.view(), context);
  }

  #countHeartbeat({ request: { heartbeat }, owner }: Queued, change: 1 | -1): void {
    if (heartbeat === undefined) return;
    const key = heartbeatKey(heartbeat, owner);
    const count = (this.#queuedHeartbeats.get(key) ?? 0) + change;
    if (count > 0) this.#queuedHeartbeats.set(key, count);
    else this.#queuedHeartbeats.delete(key);
  }
}

/**
 * Contains the owner, so that a client cannot delay the heartbeats of a broker by sending some in
 * its name.
 */
function heartbeatKey({ brokerId }: Heartbeat, owner: string): string {
  return `${brokerId} ${owner}`;
}

/**
 * Availability depends on the requests of brokers, so they are queued even if clients have
 * exhausted the memory.
 */
function isOfBroker({ isEssential, sender }: Request): boolean {
  if (!isEssential || sender.kind === "http") return false;
  return sender.authorize(onCluster(AclOperation.CLUSTER_ACTION), { quiet: true });
}
