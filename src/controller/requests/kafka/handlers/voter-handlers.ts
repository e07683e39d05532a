/**
 * Handles AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter (KIP-853). All three go through
 * `handleChange`, which validates the request, checks that the new voters respond
 * (`voter-changes.ts`), and then has Raft append the new voter set.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { ZERO_UUID } from "../../../../base/uuid.ts";
import { APIS, type RequestOf } from "../../../../protocol/apis.ts";
import { causeRecord } from "../../../../protocol/batch-cause.ts";
import { type Endpoint, endpointOn, type Voter } from "../../../../raft/membership/voter-set.ts";
import type { VoterChange } from "../../../../raft/voter-change.ts";
import { errorFields, responseOnly } from "../../../../state/model/decision.ts";
import type { ActiveController } from "../../../active/active-controller.ts";
import { clipped } from "../../../engine/reporting/event-lines.ts";
import { isHosted } from "../../../quorum/hosted-quorum.ts";
import { leaderEndpointOn } from "../../../quorum/leader-endpoint.ts";
import {
  completedChange,
  confirmVoters,
  plannedVoters,
} from "../../../quorum/membership/voter-changes.ts";
import { refuseAsNotController } from "../../../quorum/not-controller.ts";
import type { Responder } from "../../../quorum/responder.ts";
import { voterChangeRefusal } from "../../authorization/voter-rights.ts";
import type { Turn } from "../../dispatch/request.ts";
import type { Declarations } from "./declaration.ts";
import { causeOf, type HandlerParts, type RequestContext } from "./handler.ts";

interface ChangeRequest {
  readonly clusterId: string | null;
  readonly voterId: number;
  readonly voterDirectoryId: string;
  readonly listeners?: readonly Endpoint[];
  /** If false, we respond right after the append, without waiting for the commit. */
  readonly ackWhenCommitted?: boolean;
}

/** How long we wait for the commit. As in Kafka, AddRaftVoter's own timeout has no effect. */
const COMMIT_TIMEOUT_MS = 30_000;
/**
 * How long we wait to commit a stored refusal. Shorter than the gateway's timeout for one attempt.
 */
const REFUSAL_TIMEOUT_MS = 3000;
/** All voters' listeners go into a single record, which every replica and snapshot must hold. */
const MAX_LISTENERS = 16;
const MAX_NAME_LENGTH = 255;

export const VOTER_APIS = {
  addRaftVoter: {
    permission: "ALTER",
    lane: "client",
    resources: ({ voterId }) => [`Controller:${voterId}`],
    hasGenericErrorText: true,
    handle: (parts, request, context) => handleChange(parts, "add", request, context),
  },
  removeRaftVoter: {
    permission: "ALTER",
    lane: "client",
    resources: ({ voterId }) => [`Controller:${voterId}`],
    hasGenericErrorText: true,
    handle: (parts, request, context) => handleChange(parts, "remove", request, context),
  },
  updateRaftVoter: {
    permission: "CLUSTER_ACTION",
    lane: "client",
    resources: null,
    handle: handleUpdate,
  },
} satisfies Declarations;

function handleUpdate(
  parts: HandlerParts,
  request: RequestOf<"updateRaftVoter">,
  context: RequestContext,
): undefined {
  const { replica } = parts;
  const finish = (errorCode: number): void => {
    const { leaderId, epoch: leaderEpoch } = replica;
    const { host = "", port = 0 } = leaderEndpointOn(parts, context.listenerName, leaderId) ?? {};
    // Send errors that an Apache controller retries. INVALID_REQUEST would make it exit.
    const retried: Record<number, number> = {
      [ErrorCode.INVALID_REQUEST]: ErrorCode.REQUEST_TIMED_OUT,
      [ErrorCode.NOT_CONTROLLER]: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    };
    const currentLeader = { leaderId, leaderEpoch, host, port };
    context.responder.respond({ errorCode: retried[errorCode] ?? errorCode, currentLeader }, null);
  };
  const responder: Responder = {
    transport: "kafka",
    respond: (body) => finish((body as { errorCode?: number }).errorCode ?? ErrorCode.NONE),
    refuse: finish,
  };
  if (request.currentLeaderEpoch < replica.epoch) finish(ErrorCode.FENCED_LEADER_EPOCH);
  else if (request.currentLeaderEpoch > replica.epoch) finish(ErrorCode.UNKNOWN_LEADER_EPOCH);
  // In a static quorum, Apache voters keep reporting their directory IDs until the leader accepts.
  else if (replica.isLeader && replica.kraftVersion === 0) finish(ErrorCode.NONE);
  else {
    const change = { ...request, ackWhenCommitted: false };
    handleChange(parts, "update", change, { ...context, responder });
  }
}

function handleChange(
  parts: HandlerParts,
  kind: VoterChange["kind"],
  request: ChangeRequest,
  context: RequestContext,
): undefined {
  const { leadership, replica, scheduler } = parts;
  const { caller, responder } = context;
  const { active } = leadership;
  if (active === null) {
    refuseAsNotController(replica, responder);
    return;
  }
  const plan = planChange(parts, kind, request, context);
  if (plan instanceof Refusal) {
    respondWith(active, plan, context);
    return;
  }
  const { change, next } = plan;
  const voters = replica.voters();
  confirmVoters(parts, change, next, (silence) => {
    // Queue the append as a task, so that it cannot fall between the steps of another decision.
    const run = (nowMs: number): undefined => {
      // If another request has changed the voters meanwhile, we have checked the wrong set.
      const isOvertaken = replica.voters() !== voters;
      if (leadership.active !== active) refuseAsNotController(replica, responder);
      else if (silence !== null || isOvertaken) respondWith(active, silence ?? OVERTAKEN, context);
      else append(parts, active, { change, request }, { ...context, nowMs });
    };
    scheduler.enqueue({ lane: "client", owner: caller.principal, run });
  });
}

/** The change that a request asks for and the voters after it, or why it is refused. */
function planChange(
  parts: HandlerParts,
  kind: VoterChange["kind"],
  request: ChangeRequest,
  context: RequestContext,
): { readonly change: VoterChange; readonly next: readonly Voter[] } | Refusal {
  if (parts.settings.config.hasFixedVoters) return FIXED_VOTERS;
  const { voterId: id, voterDirectoryId: directoryId, listeners = [] } = request;
  const endpoints = listeners.map(({ name, host, port }) => ({ name, host, port }));
  const given = { kind, voter: { id, directoryId, endpoints } };
  const change = isFromGateway(context) ? completedChange(parts, given, context.nowMs) : given;
  if (change instanceof Refusal) return change;
  const next =
    voterChangeRefusal(parts.settings.config, context.caller) ??
    validateChange(parts, change, request) ??
    hostedQuorumRefusal(parts, kind, context) ??
    plannedVoters(parts, change, context.nowMs);
  return next instanceof Refusal ? next : { change, next };
}

/**
 * In a hosted quorum, merely calling a controller creates it. Only the gateway may therefore add a
 * voter or change its address.
 */
function hostedQuorumRefusal(
  { settings }: HandlerParts,
  kind: VoterChange["kind"],
  context: RequestContext,
): Refusal | null {
  if (kind === "remove" || !isHosted(settings.document) || isFromGateway(context)) return null;
  const message =
    "Kafka's tools cannot add or move a voter in this quorum, because Quorate creates the controllers itself. Use `quorate voter add`.";
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}

const FIXED_VOTERS = new Refusal(
  ErrorCode.INVALID_REQUEST,
  "The voters of this quorum are fixed, because it runs under `quorate start` or with quorate.voters.fixed=true.",
);

function isFromGateway({ responder }: RequestContext): boolean {
  return responder.transport === "http";
}

const OVERTAKEN = new Refusal(
  ErrorCode.REQUEST_TIMED_OUT,
  "Another request has changed the voters. Retry if this change is still needed.",
);

function append(
  { replica, metadata }: HandlerParts,
  active: ActiveController,
  { change, request }: { readonly change: VoterChange; readonly request: ChangeRequest },
  context: RequestContext,
): void {
  const { api, caller, responder, responseRecords, nowMs } = context;
  const refusal = replica.changeVoters(change, nowMs);
  if (refusal !== null) {
    const isOwnRemoval = refusal.errorCode === ErrorCode.NOT_CONTROLLER;
    const successor = isOwnRemoval ? active.transfer.bestSuccessor(nowMs) : undefined;
    if (successor === undefined) respondWith(active, refusal, context);
    else active.transfer.begin(successor, nowMs, responder);
    return;
  }
  const cause = causeRecord(causeOf(caller, APIS[api].name, isFromGateway(context)));
  const decision = { records: [cause], atomic: true, response: { errorMessage: null } };
  if (request.ackWhenCommitted !== false) {
    const options = { deadlineMs: nowMs + COMMIT_TIMEOUT_MS, linearizable: true, responseRecords };
    active.pipeline.write(decision, responder, options);
    return;
  }
  active.pipeline.append(decision);
  const asOf = { offset: metadata.log.endOffset - 1, epoch: replica.epoch, isChanged: true };
  responder.respond(decision.response, asOf);
}

/**
 * Responds without changing anything. A final response goes through the commit pipeline. A
 * temporary refusal (REQUEST_TIMED_OUT) is sent at once, because the quorum may be unable to
 * commit. If we were only just elected, we make the client retry instead, since we may not know the
 * voters' progress yet, and our predecessor may have handed over so that we can remove it.
 */
export function respondWith(
  active: ActiveController,
  refusal: Refusal | null,
  { responder, responseRecords, nowMs }: Turn & Pick<RequestContext, "responseRecords">,
): void {
  const options = { deadlineMs: nowMs + REFUSAL_TIMEOUT_MS, linearizable: true, responseRecords };
  const response = errorFields(refusal);
  if (refusal?.errorCode !== ErrorCode.REQUEST_TIMED_OUT)
    active.pipeline.write(responseOnly(response), responder, options);
  else if (active.isNew(nowMs))
    responder.refuse(ErrorCode.NOT_CONTROLLER, refusal.message ?? "", true);
  else responder.respond(response, null);
}

function validateChange(
  { settings: { document, membership } }: HandlerParts,
  { kind, voter }: VoterChange,
  { clusterId }: ChangeRequest,
): Refusal | null {
  if (clusterId !== null && clusterId !== document.clusterId) {
    const message = `The cluster id is ${document.clusterId}, not ${clipped(clusterId)}.`;
    return new Refusal(ErrorCode.INCONSISTENT_CLUSTER_ID, message);
  }
  const invalid = (message: string) => new Refusal(ErrorCode.INVALID_REQUEST, message);
  if (voter.id < 0 || voter.directoryId === ZERO_UUID)
    return invalid(
      "Invalid voter: the ID must not be negative, and the directory ID must not be zero.",
    );
  if (kind === "remove") return null;
  const { endpoints } = voter;
  const isUsable = ({ name, host, port }: Endpoint): boolean =>
    port > 0 && [name, host].every(({ length }) => length > 0 && length <= MAX_NAME_LENGTH);
  if (endpoints.length > MAX_LISTENERS || !endpoints.every(isUsable)) {
    return invalid(
      `Invalid listeners: at most ${MAX_LISTENERS} are allowed. Each needs a port, and its name and host must have 1 to ${MAX_NAME_LENGTH} characters.`,
    );
  }
  if (endpointOn(membership.listenerName, voter) !== undefined) return null;
  return invalid(`Invalid listeners: the voters use ${membership.listenerName}, which is missing.`);
}
