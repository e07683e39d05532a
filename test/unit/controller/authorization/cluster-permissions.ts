/** The APIs that require a permission on the cluster. */

import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import type { ApiName } from "../../../../src/protocol/apis.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { acl, aclFilter } from "../../state/acls/acls.ts";
import {
  CLUSTER_DENIED,
  denied,
  onCluster,
  principalBytes,
  type Row,
  TOPIC,
} from "./permission-row.ts";

const { CLUSTER_ACTION, ALTER, ALTER_CONFIGS, DESCRIBE } = AclOperation;
const GENERIC = "Cluster authorization failed.";
const UNKNOWN_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
const METADATA = "__cluster_metadata";

export const CLUSTER_PERMISSIONS = {
  fetch: {
    body: () => ({ maxWaitMs: 0, minBytes: 0, topics: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, responses: [] },
  },
  fetchSnapshot: {
    body: () => ({ topics: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, topics: [] },
  },
  vote: {
    body: () => ({ clusterId: null, voterId: 1, topics: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, topics: [] },
    peersOnly: true,
  },
  beginQuorumEpoch: {
    body: () => ({ clusterId: null, voterId: 1, topics: [], leaderEndpoints: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, topics: [] },
    peersOnly: true,
  },
  endQuorumEpoch: {
    body: () => ({ clusterId: null, topics: [], leaderEndpoints: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, topics: [] },
    peersOnly: true,
  },
  updateRaftVoter: {
    body: () => ({
      clusterId: null,
      currentLeaderEpoch: 1,
      voterId: 9,
      voterDirectoryId: UNKNOWN_ID,
      listeners: [],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED },
    peersOnly: true,
  },
  envelope: {
    body: () => ({
      requestData: encodeRequest({
        api: "describeQuorum",
        version: 2,
        correlationId: 1,
        clientId: "client",
        body: { topics: [] },
      }),
      requestPrincipal: principalBytes("root"),
      clientHostAddress: Uint8Array.of(127, 0, 0, 1),
    }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, responseData: null },
  },
  alterPartition: {
    body: () => ({ brokerId: 1, brokerEpoch: 1n, topics: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, topics: [] },
  },
  brokerRegistration: {
    body: () => ({
      brokerId: 7,
      clusterId: "other",
      incarnationId: UNKNOWN_ID,
      listeners: [],
      features: [],
      rack: null,
      logDirs: [UNKNOWN_ID],
      previousBrokerEpoch: -1n,
    }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, brokerEpoch: -1n },
  },
  brokerHeartbeat: {
    body: () => ({
      brokerId: 7,
      brokerEpoch: 1n,
      currentMetadataOffset: 1n,
      wantFence: false,
      wantShutDown: false,
    }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, isCaughtUp: false, isFenced: true },
  },
  controllerRegistration: {
    body: () => ({
      controllerId: 1,
      incarnationId: UNKNOWN_ID,
      zkMigrationReady: false,
      listeners: [],
      features: [],
    }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, errorMessage: GENERIC },
  },
  allocateProducerIds: {
    body: () => ({ brokerId: 7, brokerEpoch: 1n }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, producerIdLen: 0 },
  },
  assignReplicasToDirs: {
    body: () => ({ brokerId: 7, brokerEpoch: 1n, directories: [] }),
    acl: onCluster(CLUSTER_ACTION),
    refusal: { errorCode: CLUSTER_DENIED, directories: [] },
  },
  updateFeatures: {
    body: () => ({ featureUpdates: [], validateOnly: true }),
    acl: onCluster(ALTER),
    refusal: { ...denied("updateFeatures", ALTER), results: [] },
  },
  unregisterBroker: {
    body: () => ({ brokerId: 101 }),
    acl: onCluster(ALTER),
    refusal: denied("unregisterBroker", ALTER),
  },
  unregisterController: {
    body: () => ({ controllerId: 9 }),
    acl: onCluster(ALTER),
    refusal: denied("unregisterController", ALTER),
  },
  addRaftVoter: {
    body: () => ({
      clusterId: null,
      timeoutMs: 1000,
      voterId: 9,
      voterDirectoryId: UNKNOWN_ID,
      listeners: [{ name: "CONTROLLER", host: "host", port: 1 }],
    }),
    acl: onCluster(ALTER),
    refusal: { errorCode: CLUSTER_DENIED, errorMessage: GENERIC },
  },
  removeRaftVoter: {
    body: () => ({ clusterId: null, voterId: 9, voterDirectoryId: UNKNOWN_ID }),
    acl: onCluster(ALTER),
    refusal: { errorCode: CLUSTER_DENIED, errorMessage: GENERIC },
  },
  electLeaders: {
    body: () => ({
      electionType: 0,
      topicPartitions: [{ topic: TOPIC, partitions: [0] }],
      timeoutMs: 1000,
    }),
    acl: onCluster(ALTER),
    refusal: {
      errorCode: CLUSTER_DENIED,
      replicaElectionResults: [
        {
          topic: TOPIC,
          partitionResult: [{ partitionId: 0, ...denied("electLeaders", ALTER) }],
        },
      ],
    },
  },
  alterPartitionReassignments: {
    body: () => ({
      timeoutMs: 1000,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [101] }] }],
    }),
    acl: onCluster(ALTER),
    refusal: {
      ...denied("alterPartitionReassignments", ALTER),
      responses: [
        {
          name: TOPIC,
          partitions: [{ partitionIndex: 0, ...denied("alterPartitionReassignments", ALTER) }],
        },
      ],
    },
  },
  createAcls: {
    body: () => ({ creations: [acl()] }),
    acl: onCluster(ALTER),
    refusal: { results: [denied("createAcls", ALTER)] },
  },
  deleteAcls: {
    body: () => ({ filters: [aclFilter({ resourceTypeFilter: ResourceType.USER })] }),
    acl: onCluster(ALTER),
    refusal: { filterResults: [{ ...denied("deleteAcls", ALTER), matchingAcls: [] }] },
  },
  alterUserScramCredentials: {
    body: () => ({ deletions: [{ name: "alice", mechanism: 1 }], upsertions: [] }),
    acl: onCluster(ALTER),
    refusal: { results: [{ user: "alice", ...denied("alterUserScramCredentials", ALTER) }] },
  },
  describeCluster: {
    body: () => ({ endpointType: 2, includeClusterAuthorizedOperations: true }),
    acl: onCluster(ALTER),
    refusal: { ...denied("describeCluster", ALTER), clusterId: "", brokers: [] },
  },
  alterClientQuotas: {
    body: () => ({
      entries: [
        {
          entity: [{ entityType: "user", entityName: "alice" }],
          ops: [{ key: "producer_byte_rate", value: 1, remove: false }],
        },
      ],
      validateOnly: false,
    }),
    acl: onCluster(ALTER_CONFIGS),
    refusal: {
      entries: [
        {
          errorCode: CLUSTER_DENIED,
          errorMessage: GENERIC,
          entity: [{ entityType: "user", entityName: "alice" }],
        },
      ],
    },
  },
  describeQuorum: {
    body: () => ({ topics: [{ topicName: METADATA, partitions: [{ partitionIndex: 0 }] }] }),
    acl: onCluster(DESCRIBE),
    refusal: { errorCode: CLUSTER_DENIED, errorMessage: GENERIC, topics: [] },
  },
  listPartitionReassignments: {
    body: () => ({ timeoutMs: 1000, topics: null }),
    acl: onCluster(DESCRIBE),
    refusal: { ...denied("listPartitionReassignments", DESCRIBE), topics: [] },
  },
  describeAcls: {
    body: () => aclFilter(),
    acl: onCluster(DESCRIBE),
    refusal: { ...denied("describeAcls", DESCRIBE), resources: [] },
  },
} satisfies { readonly [N in ApiName]?: Row<N> };
