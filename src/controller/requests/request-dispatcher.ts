/**
 * The path of every request that a handler serves, from a Kafka connection, an Envelope, a voter or the gateway: it waits for
 * its turn, gets its caller, and is audited with its response.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import type { RequestOf } from "../../protocol/apis.ts";
import type { Replica } from "../../raft/replica.ts";
import { isRoutineHeartbeat } from "../../state/brokers/decide-broker-heartbeat.ts";
import { departureContext } from "../active/broker-monitor.ts";
import type { Leadership } from "../active/leadership.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import type { RequestIdentity } from "../api/request-identity.ts";
import type { ApiAuthentication } from "../authorization/api-authentication.ts";
import type { Caller } from "../authorization/caller.ts";
import { clientHost } from "../authorization/client-host.ts";
import type { AuditedRequest } from "../quorum/audit-log.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import type { Operation } from "../quorum/operation-queue.ts";
import { type Responder, replyToGateway } from "../quorum/responder.ts";
import type { Scheduler } from "../quorum/scheduler.ts";
import { type AuditParts, auditedCaller, withAudit } from "./request-audit.ts";

export type Scheduling = Pick<Operation, "lane" | "isDivisible">;

/**
 * The sender of an HTTP change. It is authenticated in the turn of its request, on the state by which the change is decided, so
 * a token that is revoked while the request waits is refused. A null identity is the gateway itself.
 */
interface HttpSender {
  readonly kind: "http";
  readonly identity: RequestIdentity | null;
}

/** A heartbeat, which does not wait for other operations if it changes nothing. */
export interface Heartbeat {
  readonly request: RequestOf<"brokerHeartbeat">;
  /** True when its response is stored under an idempotency key, which appends a record. */
  readonly isStored: boolean;
}

export interface Request {
  /** The name in logs, for example "CreateTopics". */
  readonly name: string;
  /** Null for a request that is handled when it arrives. */
  readonly scheduling: Scheduling | null;
  readonly heartbeat?: Heartbeat | undefined;
  readonly isAudited: boolean;
  /** The resources in the audit line of a request whose sender is refused, if they are known without decoding it. */
  readonly namedResources?: readonly string[];
  readonly sender: Caller | HttpSender;
  readonly responder: Responder;
  /** The memory that a large Kafka request takes until it is decided, in bytes. */
  readonly memoryBytes?: number | undefined;
  /** Called in the turn of the request, unless its sender is refused. */
  prepare(caller: Caller): PreparedRequest;
}

interface PreparedRequest {
  /** Fills a cache that `resources` and `execute` read. */
  readonly loading?: Steps<void> | undefined;
  /** The resources that the request changes. Called before `execute`, and only for an audited request. */
  resources(): readonly string[];
  /** Authorizes and handles the request. Returns the remaining steps of a long one. */
  execute(turn: Turn): Steps<void> | undefined;
}

export interface Turn {
  readonly caller: Caller;
  readonly responder: Responder;
  readonly nowMs: number;
  /** When the request arrived. */
  readonly receivedMs: number;
}

interface DispatcherParts extends AuditParts {
  readonly replica: Replica;
  readonly scheduler: Scheduler;
  readonly leadership: Pick<Leadership, "isActive" | "active">;
  readonly authentication: ApiAuthentication;
}

/** For the large requests that wait or run, also those of closed connections. A single one can exceed it. */
const MAX_QUEUED_BYTES = 64 * 1024 * 1024;
const LARGE_REQUEST_BYTES = 65_536;
const TOO_MANY_QUEUED = "Too many large requests are waiting. Retry later.";
/** For the smaller reads and changes of one principal. The limits of a connection end when it closes, but its requests still wait. */
const MAX_WAITING_REQUESTS = 2000;
const TOO_MANY_WAITING = "Too many requests of this principal are waiting. Retry later.";

export class RequestDispatcher {
  readonly #parts: DispatcherParts;
  #queuedBytes = 0;
  /** The number of queued heartbeats, by owner and broker. */
  readonly #waitingHeartbeats = new SeededMap<string, number>();
  /** The number of queued requests that `MAX_WAITING_REQUESTS` limits, by owner. */
  readonly #waitingRequests = new SeededMap<string, number>();

  constructor(parts: DispatcherParts) {
    this.#parts = parts;
  }

  /** Handles a request now or in a later event, depending on the work budget and on other operations. */
  submit(request: Request): void {
    const { scheduler, leadership } = this.#parts;
    const { scheduling, sender, heartbeat, memoryBytes = 0 } = request;
    const receivedMs = scheduler.nowMs;
    let caller: Caller | null = null;
    const run = (nowMs: number) => {
      caller = sender.kind === "http" ? this.#authenticate(request, sender, nowMs) : sender;
      return caller === null ? undefined : this.#run(request, { caller, nowMs, receivedMs });
    };
    if (scheduling === null) return void run(receivedMs);
    const onBlocked = (durationMs: number) => {
      if (caller === null) return;
      leadership.active?.changeLimits.chargeBlocking(caller.principal, durationMs, scheduler.nowMs);
    };
    // The principal of an HTTP sender is not known yet, so its token is charged for the work.
    const owner =
      sender.kind === "http" ? (sender.identity?.credentials?.tokenId ?? "") : sender.principal;
    const operation = { ...scheduling, owner, run, onBlocked };
    if (heartbeat !== undefined) this.#submitHeartbeat(heartbeat, operation);
    else if (memoryBytes < LARGE_REQUEST_BYTES) this.#submitSmall(request, operation);
    else if (this.#queuedBytes > 0 && this.#queuedBytes + memoryBytes > MAX_QUEUED_BYTES)
      request.responder.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, TOO_MANY_QUEUED, true);
    else {
      this.#queuedBytes += memoryBytes;
      scheduler.schedule({
        ...operation,
        run: (nowMs) => this.#releasing(memoryBytes, run, nowMs),
      });
    }
  }

  #submitSmall({ sender, isAudited, responder }: Request, operation: Operation): void {
    const waiting = this.#waitingRequests;
    if (sender.kind !== "connection" || !(isAudited || operation.lane === "read"))
      this.#parts.scheduler.schedule(operation);
    else if ((waiting.get(sender.principal) ?? 0) >= MAX_WAITING_REQUESTS)
      responder.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, TOO_MANY_WAITING, true);
    else this.#scheduleCounted(waiting, sender.principal, operation);
  }

  *#releasing(bytes: number, run: Operation["run"], nowMs: number): Steps<void> {
    try {
      yield* run(nowMs) ?? [];
    } finally {
      this.#queuedBytes -= bytes;
    }
  }

  /** The heartbeats of one broker keep their order. */
  #submitHeartbeat(heartbeat: Heartbeat, operation: Operation): void {
    const { scheduler } = this.#parts;
    const waiting = this.#waitingHeartbeats;
    const key = `${heartbeat.request.brokerId} ${operation.owner}`;
    if (!waiting.has(key) && this.#changesNothing(heartbeat)) {
      operation.run(scheduler.nowMs);
      return;
    }
    this.#scheduleCounted(waiting, key, operation);
  }

  /** Counts an operation under `key` until its turn. */
  #scheduleCounted(waiting: SeededMap<string, number>, key: string, operation: Operation): void {
    waiting.set(key, (waiting.get(key) ?? 0) + 1);
    this.#parts.scheduler.schedule({
      ...operation,
      run(nowMs) {
        const others = (waiting.get(key) ?? 0) - 1;
        if (others > 0) waiting.set(key, others);
        else waiting.delete(key);
        return operation.run(nowMs);
      },
    });
  }

  /** Such a heartbeat is invisible to an interrupted decision. A controller that is not active refuses every heartbeat. */
  #changesNothing({ request, isStored }: Heartbeat): boolean {
    const { leadership, scheduler } = this.#parts;
    const scope = leadership.active?.scope;
    if (scope === undefined) return true;
    if (isStored || scheduler.isAdmissionBehind) return false;
    const context = departureContext(scope, scheduler.nowMs);
    return isRoutineHeartbeat(request, scope.metadata.view(), context);
  }

  #run(request: Request, turn: Omit<Turn, "responder">): Steps<void> | undefined {
    const prepared = request.prepare(turn.caller);
    const execute = (nowMs: number) => this.#execute(request, prepared, { ...turn, nowMs });
    const { loading } = prepared;
    return loading === undefined ? execute(turn.nowMs) : this.#afterLoading(loading, execute);
  }

  *#afterLoading(loading: Steps<void>, execute: Operation["run"]): Steps<void> {
    yield* loading;
    yield* execute(this.#parts.scheduler.nowMs) ?? [];
  }

  #execute(
    request: Request,
    { resources, execute }: PreparedRequest,
    turn: Omit<Turn, "responder">,
  ): Steps<void> | undefined {
    const { caller } = turn;
    let { responder } = request;
    const client = request.isAudited && this.#parts.leadership.isActive && auditedCaller(caller);
    if (client) {
      const audited = {
        ...relayOf(request),
        ...client,
        request: request.name,
        resources: resources(),
      };
      responder = withAudit(this.#parts, audited, responder);
    }
    return execute({ ...turn, responder });
  }

  /** Returns null after refusing the request. Only the active controller knows the newest access tokens. */
  #authenticate(request: Request, { identity }: HttpSender, nowMs: number): Caller | null {
    const { leadership, replica, authentication } = this.#parts;
    let { responder } = request;
    if (!leadership.isActive) {
      replyToGateway(responder, notControllerReply(replica));
      return null;
    }
    const caller = authentication.admit(identity, { request: request.name, nowMs });
    if (!(caller instanceof ApiRefusal)) return caller;
    if (request.isAudited && identity !== null) {
      const client = { requestId: identity.requestId, host: clientHost(identity.host) };
      const resources = request.namedResources ?? [];
      const audited = {
        ...relayOf(request),
        ...client,
        principal: "",
        request: request.name,
        resources,
      };
      responder = withAudit(this.#parts, audited, responder);
    }
    replyToGateway(responder, caller.reply);
    return null;
  }
}

function relayOf({ sender }: Request): Pick<AuditedRequest, "forwardedBy"> {
  return { forwardedBy: (sender.kind === "http" && sender.identity?.forwardedBy) || null };
}
