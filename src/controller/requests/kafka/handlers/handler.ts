/**
 * The kinds of handlers: mutations and reads at the active controller, reads at any controller, and
 * requests for Raft.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { isSteps, type Steps } from "../../../../base/steps.ts";
import type { WorkBudget } from "../../../../base/work-budget.ts";
import { APIS, type ApiName, type RequestOf } from "../../../../protocol/apis.ts";
import { withCause } from "../../../../protocol/batch-cause.ts";
import { encodeAhead } from "../../../../protocol/codec.ts";
import type { NewRecord } from "../../../../protocol/metadata-record.ts";
import { RESPONSE_TOO_LARGE } from "../../../../protocol/schema/encoded-arrays.ts";
import type { Schema } from "../../../../protocol/schema/schema.ts";
import type { ObserverGuard } from "../../../../raft/progress/observer-guard.ts";
import type { Replica } from "../../../../raft/replica.ts";
import type { Decision } from "../../../../state/model/decision.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import { ANONYMOUS } from "../../../../state/model/principal.ts";
import type {
  CommitPipeline,
  ResponseRecords,
  WriteOptions,
} from "../../../active/commit-pipeline.ts";
import type { DecisionScope } from "../../../active/decision-scope.ts";
import type { Leadership } from "../../../active/leadership.ts";
import type { OffsetAndEpoch } from "../../../call-data/offset-and-epoch.ts";
import type { Settings } from "../../../config/settings.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import type { ControllerMetrics } from "../../../engine/reporting/controller-metrics.ts";
import { clipped } from "../../../engine/reporting/event-lines.ts";
import type { EventLog } from "../../../engine/reporting/event-log.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";
import { refuseAsNotController, refusedWhenAborted } from "../../../quorum/not-controller.ts";
import type { PeerMessages } from "../../../quorum/peers/peer-messages.ts";
import type { QuorumClock } from "../../../quorum/peers/quorum-clock.ts";
import { isBrokerApi } from "../../authorization/authorization.ts";
import type { Turn } from "../../dispatch/request.ts";
import { schedulingOf } from "./request-scheduling.ts";
import { withinWorkLimit } from "./work-limit.ts";

export interface RequestContext extends Turn {
  readonly api: ApiName;
  readonly version: number;
  /**
   * The listener whose endpoints the response contains: that of the request, or else that of the
   * voters.
   */
  readonly listenerName: string;
  /** Only for a change with an idempotency key. */
  readonly responseRecords?: ResponseRecords | undefined;
  /** The further parts of a large request of a broker. The request itself is the first part. */
  readonly moreParts?: Iterator<object> | undefined;
}

/**
 * What the kinds of handlers in this file use. The functions that they call get a `DecisionScope`
 * or a `ReadScope`.
 */
export interface HandlerParts {
  readonly guard: ObserverGuard;
  readonly settings: Settings;
  readonly replica: Replica;
  readonly metadata: LocalMetadata;
  readonly clock: QuorumClock;
  readonly leadership: Leadership;
  readonly metrics: ControllerMetrics;
  readonly events: EventLog;
  readonly scheduler: Scheduler;
  readonly budget: WorkBudget;
  readonly peerMessages: PeerMessages;
}

/** What a read uses besides its view. */
interface ReadScope {
  readonly clock: Pick<QuorumClock, "timeMs">;
  readonly settings: Settings;
  readonly replica: Pick<Replica, "highWatermark" | "leaderId" | "kraftVersion">;
}

/** Returns the remaining steps of a long request. */
export type Handler<N extends ApiName> = (
  parts: HandlerParts,
  request: RequestOf<N>,
  context: RequestContext,
) => Steps<void> | undefined;

export type Handlers = { readonly [N in ApiName]?: Handler<N> };

/** For requests without a timeout of their own, as in Kafka. */
const DEFAULT_TIMEOUT_MS = 30_000;

type Decide<N extends ApiName> = (
  view: MetadataView,
  request: RequestOf<N>,
  context: RequestContext,
  scope: DecisionScope,
) => Decision<object> | Steps<Decision<object>>;

/** A change: decided on the newest state. The response is sent when its records are committed. */
export function mutation<N extends ApiName>(
  decide: Decide<N>,
  { linearizable }: { readonly linearizable: boolean } = { linearizable: false },
): Handler<N> {
  return function handleMutation(parts, request, context) {
    const { leadership, replica, metadata } = parts;
    const { api, nowMs, receivedMs, responder, responseRecords } = context;
    if (leadership.active === null) {
      refuseAsNotController(replica, responder);
      return undefined;
    }
    const requestedMs = (request as { timeoutMs?: number }).timeoutMs ?? DEFAULT_TIMEOUT_MS;
    const timeoutMs = Math.min(Math.max(requestedMs, 0), 10 * DEFAULT_TIMEOUT_MS);
    const deadlineMs = receivedMs + timeoutMs;
    if (nowMs > receivedMs && nowMs >= deadlineMs) {
      const message = "The request was not executed: its timeout passed while it waited.";
      responder.refuse(ErrorCode.REQUEST_TIMED_OUT, message, true);
      return undefined;
    }
    const { pipeline, scope } = leadership.active;
    const decision = decide(metadata.view(), request, context, scope);
    const isFinal = linearizable || isFinalOverHttp(decision, context);
    const options = { deadlineMs, linearizable: isFinal, responseRecords };
    if (isSteps(decision)) {
      const steps = isBrokerApi(api) ? decision : withinWorkLimit(parts, decision, context);
      return refusedWhenAborted(writing(pipeline, steps, context, options), responder);
    }
    pipeline.write(explained(decision, context), responder, options);
    return undefined;
  };
}

/**
 * A gateway can return to a replaced leader, and an HTTP broker acts on each response, for
 * example by exiting. Only an accepted heartbeat may be outdated, because the next one corrects it.
 */
function isFinalOverHttp(decision: ReturnType<Decide<ApiName>>, context: RequestContext): boolean {
  if (context.responder.transport !== "http") return false;
  if (context.api !== "brokerHeartbeat" || isSteps(decision)) return true;
  return "errorCode" in decision.response;
}

/**
 * Adds the cause to the records of a decision: its own, or else the principal of a client. No
 * record is spent on a principal that is anonymous, or that the stored response contains.
 */
function explained(decision: Decision<object>, context: RequestContext): Decision<object> {
  const { api, caller, responseRecords } = context;
  const isNamed = caller.principal !== ANONYMOUS && responseRecords === undefined;
  if (!isNamed || isBrokerApi(api)) return withCause(decision, decision.cause);
  return withCause(decision, causeOf(caller, APIS[api].name, caller.kind === "token"));
}

/** The cause of the records that a client has requested. */
export function causeOf({ principal }: Turn["caller"], request: string, isHttp: boolean) {
  const reason = isHttp ? "http-request" : "kafka-request";
  return { reason, principal: clipped(principal).toWellFormed(), request } as const;
}

/**
 * The steps of a decision in parts, each of which is consistent by itself: the records of a part
 * are appended before the next part is decided. If its API is divisible (see
 * `request-scheduling.ts`), other changes can come in between.
 */
export function* inParts(
  { pipeline }: DecisionScope,
  parts: Generator<readonly NewRecord[], Decision<object>, undefined>,
): Steps<Decision<object>> {
  for (;;) {
    const { done, value } = parts.next();
    if (done === true) return value;
    if (value.length > 0) pipeline.append({ records: value, atomic: false });
    yield;
  }
}

/** Decides and writes in steps. */
function* writing(
  pipeline: CommitPipeline,
  steps: Steps<Decision<object> | null>,
  context: RequestContext,
  options: WriteOptions,
): Steps<void> {
  const decided = yield* steps;
  if (decided === null) return;
  const decision = explained(decided, context);
  // Another change could run in a pause between the decision and its records, and invalidate them.
  if (decision.records.length > 0 && schedulingOf(context.api)?.isDivisible === true) {
    pipeline.write(decision, context.responder, options);
    return;
  }
  if (!(yield* encodingAhead(decision.response, context))) return;
  yield* pipeline.writing(decision, context.responder, options);
}

/** Returns false after refusing a request whose response is too large. */
function* encodingAhead(response: object, context: RequestContext): Steps<boolean> {
  const schema: Schema = APIS[context.api].response;
  if (yield* encodeAhead(schema, context.version, response as never)) return true;
  context.responder.refuse(ErrorCode.POLICY_VIOLATION, RESPONSE_TOO_LARGE, true);
  return false;
}

/**
 * For the mutations of clients: their refusals are linearizable too. Otherwise a controller that
 * has been replaced could refuse a request because of outdated state.
 */
export const LINEARIZABLE = { linearizable: true } as const;

type Read<N extends ApiName> = (
  view: MetadataView,
  request: RequestOf<N>,
  context: RequestContext,
  scope: ReadScope,
) => object | Steps<object>;

/** A linearizable read: at the active controller, after a read barrier. */
export function leaderRead<N extends ApiName>(read: Read<N>): Handler<N> {
  return function handleLeaderRead(parts, request, context) {
    const { responder } = context;
    const { active } = parts.leadership;
    if (active === null) {
      refuseAsNotController(parts.replica, responder);
      return undefined;
    }
    active.pipeline.read({
      owner: context.caller.principal,
      run: (view, at) => {
        const body = read(view, request, context, parts);
        if (isSteps(body)) return responding(parts, body, context, at);
        responder.respond(body, at);
        return undefined;
      },
      onFailed: (error, message) => responder.refuse(error, message),
    });
    return undefined;
  };
}

/** A read of the committed metadata that this controller knows, active or not. */
export function localRead<N extends ApiName>(read: Read<N>): Handler<N> {
  return function handleLocalRead(parts, request, context) {
    // After a start and during a rebuild the committed state is empty, so the response would be
    // wrong.
    if (parts.metadata.committedEndOffset < 0 && context.api !== "apiVersions") {
      refuseAsNotController(parts.replica, context.responder);
      return undefined;
    }
    const body = read(parts.metadata.committedView(), request, context, parts);
    if (isSteps(body)) return responding(parts, body, context, null);
    context.responder.respond(body, null);
    return undefined;
  };
}

function* responding(
  parts: HandlerParts,
  steps: Steps<object>,
  context: RequestContext,
  at: OffsetAndEpoch | null,
): Steps<void> {
  const body = yield* withinWorkLimit(parts, steps, context);
  if (body !== null && (yield* encodingAhead(body, context))) context.responder.respond(body, at);
}

/** Passes a request to Raft, which responds immediately or later. */
export function consensus<
  N extends
    | "vote"
    | "beginQuorumEpoch"
    | "endQuorumEpoch"
    | "fetch"
    | "fetchSnapshot"
    | "describeQuorum",
>(api: N): Handler<N> {
  return function handleConsensus({ replica }, request, { version, responder, nowMs }) {
    replica.onRequest(api, version, request as never, responder, nowMs);
    return undefined;
  };
}
