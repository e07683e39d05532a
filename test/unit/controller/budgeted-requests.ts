/**
 * A large request for each Kafka API, for a cluster of 100,000 leaderless topics in which only
 * broker 4 is alive.
 */

import type { ApiName, RequestInit } from "../../../src/protocol/apis.ts";
import type { TopicState } from "../../../src/state/model/metadata-view.ts";
import type { LargeCluster } from "../../harness/controller/large-cluster.ts";
import { aclFilter } from "../state/acls/acls.ts";

export const LIVE_BROKER = 4;
const UNKNOWN_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
const METADATA_TOPIC = "__cluster_metadata";
const METADATA_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
/** Kafka's limit on the records of a request. */
const MOST_RECORDS = 10_000;
const timeoutMs = 60_000;

/** "voters": only controllers send it to each other, and it does not depend on the metadata. */
type Row<N extends ApiName> = ((cluster: LargeCluster) => RequestInit<N>) | "voters";

function many<T>(count: number, create: (name: string, index: number) => T): T[] {
  return Array.from({ length: count }, (_, i) => create(`created-${i}`, i));
}

function topicsOf(cluster: LargeCluster, count: number): readonly TopicState[] {
  return cluster.view().topics("topic", count);
}

function sender(cluster: LargeCluster) {
  return { brokerId: LIVE_BROKER, brokerEpoch: cluster.epochOf(LIVE_BROKER) };
}

/** A request that creates ACLs. */
export function aclsOf(principal: string): RequestInit<"createAcls"> {
  const allowed = { principal, host: "*", operation: 3, permissionType: 3 };
  return {
    creations: many(MOST_RECORDS, (resourceName) => {
      return { resourceType: 2, resourceName, resourcePatternType: 3, ...allowed };
    }),
  };
}

const ELECTION = { electionType: 1, topicPartitions: null, timeoutMs };

/** An API without a row does not compile. An Envelope contains one of the other requests. */
export const REQUESTS: { readonly [N in Exclude<ApiName, "envelope">]: Row<N> } = {
  vote: "voters",
  beginQuorumEpoch: "voters",
  endQuorumEpoch: "voters",
  updateRaftVoter: "voters",
  addRaftVoter: "voters",
  removeRaftVoter: "voters",
  fetchSnapshot: () => ({ topics: [] }),
  fetch: () => ({
    replicaState: { replicaId: 1000 },
    maxWaitMs: 0,
    minBytes: 0,
    topics: [
      {
        topicId: METADATA_TOPIC_ID,
        partitions: [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1_048_576 }],
      },
    ],
  }),
  describeQuorum: () => ({
    topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }],
  }),
  apiVersions: () => ({ clientSoftwareName: "test", clientSoftwareVersion: "1" }),
  describeCluster: () => ({ endpointType: 2, includeClusterAuthorizedOperations: true }),
  saslHandshake: () => ({ mechanism: "PLAIN" }),
  saslAuthenticate: () => ({ authBytes: new Uint8Array(0) }),
  describeAcls: () => aclFilter(),
  describeUserScramCredentials: () => ({ users: null }),
  describeDelegationToken: () => ({ owners: null }),
  describeConfigs: (cluster) => ({
    resources: topicsOf(cluster, 2000).map(({ name }) => {
      return { resourceType: 2, resourceName: name, configurationKeys: null };
    }),
    includeSynonyms: true,
  }),
  listPartitionReassignments: () => ({ timeoutMs, topics: null }),
  electLeaders: () => ELECTION,
  createTopics: () => ({
    topics: many(4990, (name) => ({ name, numPartitions: 1, replicationFactor: 1 })),
    timeoutMs,
  }),
  alterPartition: (cluster) => ({
    ...sender(cluster),
    topics: [...cluster.view().partitionsOfBroker(LIVE_BROKER)].map(
      ({ topicId, partitionIndex, partition: { leaderEpoch, partitionEpoch } }) => {
        const newIsrWithEpochs = [sender(cluster)];
        const changed = { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs };
        return { topicId, partitions: [changed] };
      },
    ),
  }),
  assignReplicasToDirs: (cluster) => {
    const topics = [...cluster.view().partitionsOfBroker(LIVE_BROKER)].map(
      ({ topicId, partitionIndex }) => ({ topicId, partitions: [{ partitionIndex }] }),
    );
    const [id = UNKNOWN_ID] = cluster.view().broker(LIVE_BROKER)?.logDirs ?? [];
    return { ...sender(cluster), directories: [{ id, topics }] };
  },
  createPartitions: (cluster) => ({
    topics: topicsOf(cluster, MOST_RECORDS).map(({ name, partitionCount }) => {
      return { name, count: partitionCount + 1, assignments: null };
    }),
    timeoutMs,
    validateOnly: false,
  }),
  alterPartitionReassignments: (cluster) => ({
    topics: topicsOf(cluster, MOST_RECORDS).map(({ name }) => ({
      name,
      partitions: [{ partitionIndex: 0, replicas: [LIVE_BROKER, 1, 2] }],
    })),
    timeoutMs,
  }),
  alterConfigs: (cluster) => ({
    resources: topicsOf(cluster, MOST_RECORDS).map(({ name }) => ({
      resourceType: 2,
      resourceName: name,
      configs: [{ name: "retention.ms", value: "1" }],
    })),
    validateOnly: false,
  }),
  incrementalAlterConfigs: (cluster) => ({
    resources: topicsOf(cluster, MOST_RECORDS).map(({ name }) => ({
      resourceType: 2,
      resourceName: name,
      configs: [{ name: "retention.ms", configOperation: 0, value: "2" }],
    })),
    validateOnly: false,
  }),
  deleteTopics: (cluster) => ({
    topics: topicsOf(cluster, MOST_RECORDS).map(({ name }) => ({ name })),
    timeoutMs,
  }),
  createAcls: () => aclsOf("User:alice"),
  deleteAcls: () => ({
    filters: ["User:nobody", "User:alice"].map((principalFilter) => aclFilter({ principalFilter })),
  }),
  alterClientQuotas: () => ({
    entries: many(MOST_RECORDS, (entityName) => ({
      entity: [{ entityType: "user", entityName }],
      ops: [{ key: "producer_byte_rate", value: 1, remove: false }],
    })),
    validateOnly: false,
  }),
  alterUserScramCredentials: () => ({
    deletions: [],
    upsertions: many(5000, (name) => ({
      name,
      mechanism: 1,
      iterations: 4096,
      salt: Uint8Array.of(1),
      saltedPassword: new Uint8Array(32),
    })),
  }),
  createDelegationToken: () => ({ renewers: [], maxLifetimeMs: 1000n }),
  renewDelegationToken: () => ({ hmac: new Uint8Array(32), renewPeriodMs: 1000n }),
  expireDelegationToken: () => ({ hmac: new Uint8Array(32), expiryTimePeriodMs: 1000n }),
  updateFeatures: () => ({
    featureUpdates: [{ feature: "metadata.version", maxVersionLevel: 26, upgradeType: 1 }],
    validateOnly: false,
  }),
  allocateProducerIds: sender,
  controllerRegistration: () => ({
    controllerId: 1,
    incarnationId: UNKNOWN_ID,
    zkMigrationReady: false,
    listeners: [],
    features: [],
  }),
  unregisterController: () => ({ controllerId: 9 }),
  brokerHeartbeat: (cluster) => ({
    ...sender(cluster),
    currentMetadataOffset: BigInt(cluster.parts.log.endOffset - 1),
    wantFence: false,
    wantShutDown: true,
  }),
  brokerRegistration: (cluster) => cluster.registrationOf(1),
  unregisterBroker: () => ({ brokerId: 2 }),
};
