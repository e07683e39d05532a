/** The APIs of a controller listener in Apache Kafka, by name and by key. */

import {
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
  brokerHeartbeatRequest,
  brokerHeartbeatResponse,
  brokerRegistrationRequest,
  brokerRegistrationResponse,
  controllerRegistrationRequest,
  controllerRegistrationResponse,
  unregisterBrokerRequest,
  unregisterBrokerResponse,
  unregisterControllerRequest,
  unregisterControllerResponse,
} from "./messages/brokers.ts";
import {
  alterClientQuotasRequest,
  alterClientQuotasResponse,
  alterConfigsRequest,
  alterConfigsResponse,
  describeConfigsRequest,
  describeConfigsResponse,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
  updateFeaturesRequest,
  updateFeaturesResponse,
} from "./messages/configs.ts";
import {
  apiVersionsRequest,
  apiVersionsResponse,
  describeClusterRequest,
  describeClusterResponse,
  envelopeRequest,
  envelopeResponse,
  saslAuthenticateRequest,
  saslAuthenticateResponse,
  saslHandshakeRequest,
  saslHandshakeResponse,
} from "./messages/connection.ts";
import {
  addRaftVoterRequest,
  addRaftVoterResponse,
  beginQuorumEpochRequest,
  beginQuorumEpochResponse,
  describeQuorumRequest,
  describeQuorumResponse,
  endQuorumEpochRequest,
  endQuorumEpochResponse,
  fetchRequest,
  fetchResponse,
  fetchSnapshotRequest,
  fetchSnapshotResponse,
  removeRaftVoterRequest,
  removeRaftVoterResponse,
  updateRaftVoterRequest,
  updateRaftVoterResponse,
  voteRequest,
  voteResponse,
} from "./messages/quorum.ts";
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
  createAclsRequest,
  createAclsResponse,
  createDelegationTokenRequest,
  createDelegationTokenResponse,
  deleteAclsRequest,
  deleteAclsResponse,
  describeAclsRequest,
  describeAclsResponse,
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
  renewDelegationTokenRequest,
  renewDelegationTokenResponse,
} from "./messages/security.ts";
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
  alterPartitionRequest,
  alterPartitionResponse,
  assignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
  createPartitionsRequest,
  createPartitionsResponse,
  createTopicsRequest,
  createTopicsResponse,
  deleteTopicsRequest,
  deleteTopicsResponse,
  electLeadersRequest,
  electLeadersResponse,
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
} from "./messages/topics.ts";
import type { Decoded, Fields, Init, Schema } from "./schema/schema.ts";

export interface Api<Q extends Fields = Fields, A extends Fields = Fields> {
  readonly key: number;
  readonly name: string;
  /** Brokers may forward the request in an Envelope (KIP-590). */
  readonly forwardable: boolean;
  readonly request: Schema<Q>;
  readonly response: Schema<A>;
}

function api<Q extends Fields, A extends Fields>(
  key: number,
  name: string,
  forwardable: boolean,
  request: Schema<Q>,
  response: Schema<A>,
): Api<Q, A> {
  return { key, name, forwardable, request, response };
}

export const APIS = {
  fetch: api(1, "Fetch", false, fetchRequest, fetchResponse),
  saslHandshake: api(17, "SaslHandshake", false, saslHandshakeRequest, saslHandshakeResponse),
  apiVersions: api(18, "ApiVersions", false, apiVersionsRequest, apiVersionsResponse),
  createTopics: api(19, "CreateTopics", true, createTopicsRequest, createTopicsResponse),
  deleteTopics: api(20, "DeleteTopics", true, deleteTopicsRequest, deleteTopicsResponse),
  describeAcls: api(29, "DescribeAcls", false, describeAclsRequest, describeAclsResponse),
  createAcls: api(30, "CreateAcls", true, createAclsRequest, createAclsResponse),
  deleteAcls: api(31, "DeleteAcls", true, deleteAclsRequest, deleteAclsResponse),
  describeConfigs: api(
    32,
    "DescribeConfigs",
    false,
    describeConfigsRequest,
    describeConfigsResponse,
  ),
  alterConfigs: api(33, "AlterConfigs", true, alterConfigsRequest, alterConfigsResponse),
  saslAuthenticate: api(
    36,
    "SaslAuthenticate",
    false,
    saslAuthenticateRequest,
    saslAuthenticateResponse,
  ),
  createPartitions: api(
    37,
    "CreatePartitions",
    true,
    createPartitionsRequest,
    createPartitionsResponse,
  ),
  createDelegationToken: api(
    38,
    "CreateDelegationToken",
    true,
    createDelegationTokenRequest,
    createDelegationTokenResponse,
  ),
  renewDelegationToken: api(
    39,
    "RenewDelegationToken",
    true,
    renewDelegationTokenRequest,
    renewDelegationTokenResponse,
  ),
  expireDelegationToken: api(
    40,
    "ExpireDelegationToken",
    true,
    expireDelegationTokenRequest,
    expireDelegationTokenResponse,
  ),
  describeDelegationToken: api(
    41,
    "DescribeDelegationToken",
    false,
    describeDelegationTokenRequest,
    describeDelegationTokenResponse,
  ),
  electLeaders: api(43, "ElectLeaders", true, electLeadersRequest, electLeadersResponse),
  incrementalAlterConfigs: api(
    44,
    "IncrementalAlterConfigs",
    true,
    incrementalAlterConfigsRequest,
    incrementalAlterConfigsResponse,
  ),
  alterPartitionReassignments: api(
    45,
    "AlterPartitionReassignments",
    true,
    alterPartitionReassignmentsRequest,
    alterPartitionReassignmentsResponse,
  ),
  listPartitionReassignments: api(
    46,
    "ListPartitionReassignments",
    true,
    listPartitionReassignmentsRequest,
    listPartitionReassignmentsResponse,
  ),
  alterClientQuotas: api(
    49,
    "AlterClientQuotas",
    true,
    alterClientQuotasRequest,
    alterClientQuotasResponse,
  ),
  describeUserScramCredentials: api(
    50,
    "DescribeUserScramCredentials",
    false,
    describeUserScramCredentialsRequest,
    describeUserScramCredentialsResponse,
  ),
  alterUserScramCredentials: api(
    51,
    "AlterUserScramCredentials",
    true,
    alterUserScramCredentialsRequest,
    alterUserScramCredentialsResponse,
  ),
  vote: api(52, "Vote", false, voteRequest, voteResponse),
  beginQuorumEpoch: api(
    53,
    "BeginQuorumEpoch",
    false,
    beginQuorumEpochRequest,
    beginQuorumEpochResponse,
  ),
  endQuorumEpoch: api(54, "EndQuorumEpoch", false, endQuorumEpochRequest, endQuorumEpochResponse),
  describeQuorum: api(55, "DescribeQuorum", true, describeQuorumRequest, describeQuorumResponse),
  alterPartition: api(56, "AlterPartition", false, alterPartitionRequest, alterPartitionResponse),
  updateFeatures: api(57, "UpdateFeatures", true, updateFeaturesRequest, updateFeaturesResponse),
  envelope: api(58, "Envelope", false, envelopeRequest, envelopeResponse),
  fetchSnapshot: api(59, "FetchSnapshot", false, fetchSnapshotRequest, fetchSnapshotResponse),
  describeCluster: api(
    60,
    "DescribeCluster",
    false,
    describeClusterRequest,
    describeClusterResponse,
  ),
  brokerRegistration: api(
    62,
    "BrokerRegistration",
    false,
    brokerRegistrationRequest,
    brokerRegistrationResponse,
  ),
  brokerHeartbeat: api(
    63,
    "BrokerHeartbeat",
    false,
    brokerHeartbeatRequest,
    brokerHeartbeatResponse,
  ),
  unregisterBroker: api(
    64,
    "UnregisterBroker",
    true,
    unregisterBrokerRequest,
    unregisterBrokerResponse,
  ),
  allocateProducerIds: api(
    67,
    "AllocateProducerIds",
    true,
    allocateProducerIdsRequest,
    allocateProducerIdsResponse,
  ),
  controllerRegistration: api(
    70,
    "ControllerRegistration",
    false,
    controllerRegistrationRequest,
    controllerRegistrationResponse,
  ),
  assignReplicasToDirs: api(
    73,
    "AssignReplicasToDirs",
    false,
    assignReplicasToDirsRequest,
    assignReplicasToDirsResponse,
  ),
  addRaftVoter: api(80, "AddRaftVoter", true, addRaftVoterRequest, addRaftVoterResponse),
  removeRaftVoter: api(
    81,
    "RemoveRaftVoter",
    true,
    removeRaftVoterRequest,
    removeRaftVoterResponse,
  ),
  updateRaftVoter: api(
    82,
    "UpdateRaftVoter",
    false,
    updateRaftVoterRequest,
    updateRaftVoterResponse,
  ),
  unregisterController: api(
    94,
    "UnregisterController",
    true,
    unregisterControllerRequest,
    unregisterControllerResponse,
  ),
} as const;

export type ApiName = keyof typeof APIS;
export type RequestOf<N extends ApiName> = Decoded<(typeof APIS)[N]["request"]>;
export type ResponseOf<N extends ApiName> = Decoded<(typeof APIS)[N]["response"]>;
export type RequestInit<N extends ApiName> = Init<(typeof APIS)[N]["request"]>;
export type ResponseInit<N extends ApiName> = Init<(typeof APIS)[N]["response"]>;

const BY_KEY: ReadonlyMap<number, ApiName> = new Map(
  Object.entries(APIS).map(([name, { key }]) => [key, name as ApiName]),
);

/** The name of the API with this key, or null if controller listeners do not have it. */
export function apiNameOf(key: number): ApiName | null {
  return BY_KEY.get(key) ?? null;
}
