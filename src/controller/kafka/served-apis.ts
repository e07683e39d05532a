/** The Kafka APIs that a controller serves, and the handler of each. */

import { ErrorCode } from "../../base/error-code.ts";
import type { Steps } from "../../base/steps.ts";
import { WorkCost } from "../../base/work-budget.ts";
import { APIS, type ApiName } from "../../protocol/apis.ts";
import { KRAFT_VERSION } from "../../state/features/features.ts";
import { BATCH_TOO_LARGE } from "../../state/model/decision.ts";
import { isAudited } from "../audit/changed-resources.ts";
import { auditingResponder } from "../audit/with-audit.ts";
import { authorizeRequest } from "../authorization/authorization.ts";
import { INTERNAL_CALLER } from "../authorization/create-caller.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import { ACL_HANDLERS } from "./handlers/acl-handlers.ts";
import { BROKER_HANDLERS } from "./handlers/broker-handlers.ts";
import { CLIENT_HANDLERS } from "./handlers/client-handlers.ts";
import { CONFIG_HANDLERS } from "./handlers/config-handlers.ts";
import { describeApiVersions } from "./handlers/describe-api-versions.ts";
import { FEATURE_HANDLERS } from "./handlers/feature-handlers.ts";
import { type Handler, type Handlers, localRead, type RequestContext } from "./handlers/handler.ts";
import { PARTITION_HANDLERS } from "./handlers/partition-handlers.ts";
import { QUORUM_HANDLERS } from "./handlers/quorum-handlers.ts";
import { schedulingOf } from "./handlers/request-scheduling.ts";
import { SASL_HANDLERS } from "./handlers/sasl-handlers.ts";
import { TOPIC_HANDLERS } from "./handlers/topic-handlers.ts";
import { isTooLarge, itemCount } from "./request-size.ts";

/** One line for each API, from its name to the definition of its handler. */
const HANDLERS: Handlers = {
  fetch: QUORUM_HANDLERS.fetch,
  vote: QUORUM_HANDLERS.vote,
  beginQuorumEpoch: QUORUM_HANDLERS.beginQuorumEpoch,
  endQuorumEpoch: QUORUM_HANDLERS.endQuorumEpoch,
  describeQuorum: QUORUM_HANDLERS.describeQuorum,
  fetchSnapshot: QUORUM_HANDLERS.fetchSnapshot,
  describeCluster: QUORUM_HANDLERS.describeCluster,
  controllerRegistration: QUORUM_HANDLERS.controllerRegistration,
  alterPartition: BROKER_HANDLERS.alterPartition,
  brokerRegistration: BROKER_HANDLERS.brokerRegistration,
  brokerHeartbeat: BROKER_HANDLERS.brokerHeartbeat,
  unregisterBroker: BROKER_HANDLERS.unregisterBroker,
  allocateProducerIds: BROKER_HANDLERS.allocateProducerIds,
  assignReplicasToDirs: BROKER_HANDLERS.assignReplicasToDirs,
  createTopics: TOPIC_HANDLERS.createTopics,
  deleteTopics: TOPIC_HANDLERS.deleteTopics,
  createPartitions: TOPIC_HANDLERS.createPartitions,
  alterConfigs: CONFIG_HANDLERS.alterConfigs,
  incrementalAlterConfigs: CONFIG_HANDLERS.incrementalAlterConfigs,
  describeConfigs: CONFIG_HANDLERS.describeConfigs,
  createAcls: ACL_HANDLERS.createAcls,
  deleteAcls: ACL_HANDLERS.deleteAcls,
  describeAcls: ACL_HANDLERS.describeAcls,
  alterClientQuotas: CLIENT_HANDLERS.alterClientQuotas,
  alterUserScramCredentials: CLIENT_HANDLERS.alterUserScramCredentials,
  describeUserScramCredentials: CLIENT_HANDLERS.describeUserScramCredentials,
  createDelegationToken: CLIENT_HANDLERS.createDelegationToken,
  renewDelegationToken: CLIENT_HANDLERS.renewDelegationToken,
  expireDelegationToken: CLIENT_HANDLERS.expireDelegationToken,
  describeDelegationToken: CLIENT_HANDLERS.describeDelegationToken,
  alterPartitionReassignments: PARTITION_HANDLERS.alterPartitionReassignments,
  listPartitionReassignments: PARTITION_HANDLERS.listPartitionReassignments,
  electLeaders: PARTITION_HANDLERS.electLeaders,
  updateFeatures: FEATURE_HANDLERS.updateFeatures,
  unregisterController: FEATURE_HANDLERS.unregisterController,
  saslHandshake: SASL_HANDLERS.saslHandshake,
  saslAuthenticate: SASL_HANDLERS.saslAuthenticate,
  apiVersions: localRead((view, request, { version }, { replica }) => {
    const levels = new Map(view.features());
    if (levels.size > 0) levels.set("kraft.version", KRAFT_VERSION);
    const finalized = { offset: Math.max(replica.highWatermark - 1, -1), levels };
    return describeApiVersions(request, version, SERVED_APIS, finalized);
  }),
};

/** In the order of their keys, as in the ApiVersions response. */
export const SERVED_APIS: readonly ApiName[] = (Object.keys(APIS) as ApiName[])
  .filter(isServed)
  .sort((a, b) => APIS[a].key - APIS[b].key);

export function isServed(api: ApiName): boolean {
  // An Envelope has no handler: kafka-requests.ts unwraps it and handles the request inside.
  return api === "envelope" || HANDLERS[api] !== undefined;
}

/** Handles a request now or in a later event, depending on the work budget and on other operations. */
export function scheduleRequest(
  quorum: QuorumController,
  request: object,
  context: RequestContext,
): void {
  const scheduling = schedulingOf(context.api);
  if (scheduling === null) {
    handleRequest(quorum, request, context);
    return;
  }
  const { api, version, caller, moreParts, nowMs: receivedMs } = context;
  const run = (nowMs: number): Steps<void> | undefined => {
    const needsAudit = isAudited(api) && caller !== INTERNAL_CALLER && quorum.isActive;
    const responder = needsAudit ? auditingResponder(quorum, request, context) : context.responder;
    return handleRequest(quorum, request, {
      api,
      version,
      nowMs: Math.max(nowMs, receivedMs),
      receivedMs,
      responder,
      caller,
      moreParts,
    });
  };
  const { lane, isDivisible = false } = scheduling;
  quorum.schedule({ lane, isDivisible, owner: caller.principal, run }, context.nowMs);
}

/**
 * Runs the handler of a request, after checking the permission of the caller and the size of the request. Returns the
 * remaining steps of a long request.
 */
export function handleRequest(
  quorum: QuorumController,
  request: object,
  context: RequestContext,
): Steps<void> | undefined {
  const { api } = context;
  quorum.metrics.countRequest(api);
  const handler = HANDLERS[api] as Handler<ApiName> | undefined;
  if (handler === undefined) {
    context.responder.refuse(ErrorCode.UNSUPPORTED_VERSION, `${api} is not served here.`);
    return undefined;
  }
  if (authorizeRequest(api, context)) {
    if (!isTooLarge(api, request)) return handler(quorum, request as never, context);
    context.responder.refuse(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE, true);
  }
  // A refusal repeats each item of the request.
  quorum.budget.spend(Math.min(WorkCost.REFUSED_ITEM * itemCount(request), quorum.budget.units));
  return undefined;
}
