/** The Kafka APIs that a controller serves, and the handler of each. */

import { present } from "../../base/assert.ts";
import type { Steps } from "../../base/steps.ts";
import { WorkCost } from "../../base/work-budget.ts";
import { APIS, type ApiName } from "../../protocol/apis.ts";
import { authorizationRefusal } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import { changedResources, isAudited } from "../requests/changed-resources.ts";
import type { Request, RequestDispatcher, Turn } from "../requests/request-dispatcher.ts";
import { ACL_HANDLERS } from "./handlers/acl-handlers.ts";
import { BROKER_HANDLERS } from "./handlers/broker-handlers.ts";
import { CLIENT_HANDLERS } from "./handlers/client-handlers.ts";
import { CONFIG_HANDLERS } from "./handlers/config-handlers.ts";
import { describeApiVersions } from "./handlers/describe-api-versions.ts";
import { FEATURE_HANDLERS } from "./handlers/feature-handlers.ts";
import {
  type Handler,
  type HandlerParts,
  type Handlers,
  localRead,
  type RequestContext,
  refusedWhenAborted,
} from "./handlers/handler.ts";
import { PARTITION_HANDLERS } from "./handlers/partition-handlers.ts";
import { QUORUM_HANDLERS } from "./handlers/quorum-handlers.ts";
import { schedulingOf } from "./handlers/request-scheduling.ts";
import { SASL_HANDLERS } from "./handlers/sasl-handlers.ts";
import { TOPIC_HANDLERS } from "./handlers/topic-handlers.ts";
import { VOTER_HANDLERS } from "./handlers/voter-handlers.ts";
import { itemCount } from "./request-size.ts";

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
  addRaftVoter: VOTER_HANDLERS.addRaftVoter,
  removeRaftVoter: VOTER_HANDLERS.removeRaftVoter,
  updateRaftVoter: VOTER_HANDLERS.updateRaftVoter,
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
    const { kraftVersion } = replica;
    if (levels.size > 0 && kraftVersion > 0) levels.set("kraft.version", kraftVersion);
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

export interface ServingParts extends HandlerParts {
  readonly dispatcher: RequestDispatcher;
}

/** What the conditions of an HTTP request add to its context. */
export type Conditions = Pick<RequestContext, "responseRecords">;

/** A request of a Kafka API, from any transport. */
interface ApiCall
  extends Pick<Request, "sender" | "responder" | "heartbeat" | "memoryBytes">,
    Pick<RequestContext, "api" | "version" | "moreParts"> {
  /** The decoded request. Called once, after authentication. */
  body(caller: Caller): object;
  /** For an HTTP request that names a delegation token by its id instead of its HMAC. */
  readonly delegationTokenId?: string | undefined;
  /** Called before the request is authorized. Returns null after replying. */
  checkConditions?(body: object, turn: Turn): Conditions | null;
}

/** Handles a request now or in a later event, depending on the work budget and on other operations. */
export function submitRequest(parts: ServingParts, call: ApiCall): void {
  const { api, version, sender, responder, moreParts, heartbeat } = call;
  parts.dispatcher.submit({
    name: APIS[api].name,
    scheduling: schedulingOf(api),
    heartbeat,
    memoryBytes: call.memoryBytes,
    isAudited: isAudited(api),
    sender,
    responder,
    prepare(caller) {
      const body = call.body(caller);
      const loading = call.delegationTokenId === undefined && loadingHmacs(parts, body, caller);
      return {
        loading: loading ? refusedWhenAborted(loading, responder) : undefined,
        resources: () =>
          changedResources(
            api,
            body,
            call.delegationTokenId ?? presentedTokenId(parts, body, caller),
          ),
        execute(turn) {
          const conditions = call.checkConditions?.(body, turn);
          if (conditions === null) return undefined;
          return handleRequest(parts, body, { api, version, moreParts, ...turn, ...conditions });
        },
      };
    },
  });
}

/** Runs the handler of a request, after checking the permission of the caller. */
function handleRequest(
  parts: ServingParts,
  request: object,
  context: RequestContext,
): Steps<void> | undefined {
  const { api, caller, responder } = context;
  const { metrics, budget } = parts;
  metrics.countRequest(api);
  const handler = present(HANDLERS[api], "Only served APIs are decoded") as Handler<ApiName>;
  const refusal = authorizationRefusal(api, caller);
  if (refusal !== null) responder.refuse(refusal.errorCode, refusal.message ?? "", true);
  else return handler(parts, request as never, context);
  // A refusal repeats each item of the request.
  budget.spend(Math.min(WorkCost.REFUSED_ITEM * itemCount(request), budget.units));
  return undefined;
}

/** The steps after which the delegation token whose HMAC is in a request can be found at once. */
function loadingHmacs(
  { settings, metadata }: HandlerParts,
  { hmac }: { readonly hmac?: Uint8Array },
  caller: Caller,
): Steps<void> | undefined {
  if (hmac === undefined || !caller.mayRequestTokens) return undefined;
  return settings.tokenHmacs?.loadingFor(hmac, metadata.view());
}

/** The id of the delegation token whose HMAC is in a request. */
function presentedTokenId(
  { settings, metadata }: HandlerParts,
  { hmac }: { readonly hmac?: Uint8Array },
  caller: Caller,
): string | undefined {
  if (hmac === undefined || !caller.mayRequestTokens) return undefined;
  return settings.tokenHmacs?.find(hmac, metadata.view())?.tokenId;
}
