/** The Kafka APIs that a controller serves, and the handler of each. */

import { present } from "../../../base/assert.ts";
import { APIS, type ApiName } from "../../../protocol/apis.ts";
import type { RequestDispatcher } from "../dispatch/request-dispatcher.ts";
import { ACL_HANDLERS } from "./handlers/acl-handlers.ts";
import { BROKER_HANDLERS } from "./handlers/broker-handlers.ts";
import { CLIENT_HANDLERS } from "./handlers/client-handlers.ts";
import { CONFIG_HANDLERS } from "./handlers/config-handlers.ts";
import { describeApiVersions } from "./handlers/describe-api-versions.ts";
import { FEATURE_HANDLERS } from "./handlers/feature-handlers.ts";
import { type Handler, type HandlerParts, type Handlers, localRead } from "./handlers/handler.ts";
import { PARTITION_HANDLERS } from "./handlers/partition-handlers.ts";
import { QUORUM_HANDLERS } from "./handlers/quorum-handlers.ts";
import { SASL_HANDLERS } from "./handlers/sasl-handlers.ts";
import { TOPIC_HANDLERS } from "./handlers/topic-handlers.ts";
import { VOTER_HANDLERS } from "./handlers/voter-handlers.ts";

/** Spelled out one by one, so that you can jump from an API's name to its handler. */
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

/** Asserts that the API is served and is not Envelope. */
export function handlerOf(api: ApiName): Handler<ApiName> {
  return present(HANDLERS[api], "Only served APIs are decoded") as Handler<ApiName>;
}

export interface ServingParts extends HandlerParts {
  readonly dispatcher: RequestDispatcher;
}
