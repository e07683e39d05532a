/** Large requests, and many at the same time. */

import { type LargeCluster, topicName } from "../../harness/controller/large-cluster.ts";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../src/base/uuid.ts";
import type { RequestInit } from "../../src/protocol/apis.ts";
import type { PartitionAt } from "../../src/state/model/metadata-view.ts";
import {
  ACL_DELETION,
  ALL_ACLS,
  AUTHORIZER_PROPERTIES,
  aclCreations,
  CLIENTS,
  clusterAcl,
  clusterAclCreations,
  DELETED_TOGETHER,
  DESCRIBED_ACLS,
  ENFORCING_PROPERTIES,
  MOST_PRINCIPALS,
  MOST_TOPICS,
  SEARCHED_ACLS,
  SMALL_CHANGES,
  TOPICS_OF_EACH_CLIENT,
  topicCreations,
} from "./large-requests.ts";
import { accept, type Scenario, type Shape, state } from "./state.ts";

/** Broker 1 leads partitions whose ISRs the returned broker 2 has left, and adds it to this many of them at once. */
function alterIsrs(cluster: LargeCluster, count: number): void {
  const byTopic = new Map<string, PartitionAt[]>();
  let found = 0;
  for (const at of cluster.view().partitionsOfBroker(1)) {
    if (found === count) break;
    if (at.partition.leader !== 1) continue;
    const those = byTopic.get(at.topicId) ?? [];
    byTopic.set(at.topicId, those);
    those.push(at);
    found += 1;
  }
  const topics = [...byTopic].map(([topicId, those]) => ({
    topicId,
    partitions: those.map(({ partitionIndex, partition }) => ({
      partitionIndex,
      leaderEpoch: partition.leaderEpoch,
      partitionEpoch: partition.partitionEpoch,
      newIsrWithEpochs: [...partition.isr, 2].map((brokerId) => {
        return { brokerId, brokerEpoch: cluster.epochOf(brokerId) };
      }),
    })),
  }));
  const brokerEpoch = cluster.epochOf(1);
  const response = cluster.call("alterPartition", { brokerId: 1, brokerEpoch, topics });
  accept([response, ...response.topics.flatMap(({ partitions }) => partitions)]);
}

/** Only broker 1 is left, then broker 2 returns. */
function oneReturns(cluster: LargeCluster): void {
  cluster.run(30_000, [1]);
  cluster.run(5000, [1, 2]);
}

/** Each client creates topics with one request, and all requests arrive in the same turn. */
function createTopics(cluster: LargeCluster, clients: number, topicsOfEach: number): void {
  const requests = topicCreations(clients, topicsOfEach);
  const responses = cluster.callTogether("many connections", "createTopics", requests);
  accept(responses.flatMap(({ topics }) => topics));
}

function createAcls(cluster: LargeCluster, requests: Iterable<RequestInit<"createAcls">>): void {
  for (const body of requests) accept(cluster.call("createAcls", body).results);
}

function deleteTopics(cluster: LargeCluster, topics: readonly { readonly name: string }[]): void {
  const names = topics.map(({ name }) => ({ name }));
  accept(cluster.call("deleteTopics", { topics: names, timeoutMs: 60_000 }).responses);
}

/** Topics from all over the cluster, which share no rows with each other. */
function scatteredTopics({ topics }: Shape, limit: number): { readonly name: string }[] {
  const count = Math.min(topics, limit);
  return Array.from({ length: count }, (_, i) => ({
    name: topicName(Math.floor((i * topics) / count)),
  }));
}

function setMinInsyncReplicas(cluster: LargeCluster, count: number): void {
  const configs = [{ name: "min.insync.replicas", configOperation: 0, value: String(count) }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  accept(cluster.call("incrementalAlterConfigs", { resources }).responses);
}

function fetchLog(cluster: LargeCluster, expected: number, offset = 0): void {
  const currentLeaderEpoch = cluster.parts.replica.epoch;
  const lastFetchedEpoch = offset === 0 ? 0 : cluster.parts.log.epochAt(offset - 1);
  const partition = {
    currentLeaderEpoch,
    lastFetchedEpoch,
    fetchOffset: BigInt(offset),
    partitionMaxBytes: 8 * 1024 * 1024,
  };
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
  const bodies = Array.from({ length: 16 }, (_, i) => {
    return { replicaState: { replicaId: 1000 + i }, maxWaitMs: 500, minBytes: 1, topics };
  });
  for (const { responses } of cluster.callTogether("many connections", "fetch", bodies)) {
    const errorCode = responses[0]?.partitions[0]?.errorCode;
    if (errorCode !== expected) throw new Error(`refused: ${errorName(errorCode ?? -1)}`);
  }
}

export const REQUEST_STATES: readonly Scenario[] = [
  ...[50_000, 66_400].map((isrs) =>
    state(
      `AlterPartition adds a returned broker to up to ${isrs.toLocaleString("en")} ISRs`,
      (cluster) => alterIsrs(cluster, isrs),
      { prepare: oneReturns },
    ),
  ),
  state(
    "the default min.insync.replicas changes while two of three brokers are dead",
    (cluster) => {
      setMinInsyncReplicas(cluster, 1);
      cluster.run(30_000, [1]);
    },
    {
      prepare: (cluster) => {
        // Only partitions below the minimum have an ELR.
        setMinInsyncReplicas(cluster, 2);
        cluster.run(30_000, [1]);
      },
    },
  ),
  state("CreateTopics of up to 4,990 topics", (cluster, { topics }) =>
    createTopics(cluster, 1, Math.min(topics, MOST_TOPICS)),
  ),
  state(
    "128 clients create up to 1,000 topics each at the same time",
    (cluster, { topics }) =>
      createTopics(cluster, CLIENTS, Math.min(topics, TOPICS_OF_EACH_CLIENT)),
    { isEmpty: true },
  ),
  state(
    "20 DescribeAcls in one segment, with up to 20,000 ACLs",
    (cluster) => {
      const bodies = Array.from({ length: 20 }, () => ALL_ACLS);
      accept(cluster.callTogether("one connection", "describeAcls", bodies));
    },
    {
      isEmpty: true,
      properties: AUTHORIZER_PROPERTIES,
      prepare: (cluster, { topics }) => createAcls(cluster, aclCreations(topics, DESCRIBED_ACLS)),
    },
  ),
  state(
    "DeleteAcls with 1,000 filters, with up to 100,000 ACLs",
    (cluster) => accept(cluster.call("deleteAcls", ACL_DELETION).filterResults),
    {
      isEmpty: true,
      properties: ENFORCING_PROPERTIES,
      prepare: (cluster, { topics }) => createAcls(cluster, aclCreations(topics, SEARCHED_ACLS)),
    },
  ),
  state(
    "topics and ACLs are created while the cluster has ACLs of up to 50,000 principals",
    (cluster) => {
      for (const [i, body] of topicCreations(SMALL_CHANGES, 1).entries()) {
        accept(cluster.call("createTopics", body).topics);
        createAcls(cluster, [{ creations: [clusterAcl(MOST_PRINCIPALS + i)] }]);
        accept([cluster.heartbeat(1)]);
      }
    },
    {
      isEmpty: true,
      properties: ENFORCING_PROPERTIES,
      prepare: (cluster, { topics }) => createAcls(cluster, clusterAclCreations(topics)),
    },
  ),
  state(
    "16 new brokers fetch the whole log at once",
    (cluster) => {
      fetchLog(cluster, ErrorCode.NONE);
      // A fetch from offset 0 is referred to a snapshot, and reads no records.
      const { log } = cluster.parts;
      fetchLog(
        cluster,
        ErrorCode.NONE,
        log.batchAt((log.startOffset + log.endOffset) >> 1)?.baseOffset,
      );
    },
    {
      // The first response to a new broker has only the address of the leader.
      prepare: (cluster) => fetchLog(cluster, ErrorCode.NOT_LEADER_OR_FOLLOWER),
    },
  ),
  state("DeleteTopics of up to 10,000 topics", (cluster, shape) =>
    deleteTopics(cluster, scatteredTopics(shape, DELETED_TOGETHER)),
  ),
  state(
    "list of topics after all were deleted",
    (cluster) => {
      cluster.read({ what: "topics", page: { after: null, limit: 100 } });
    },
    {
      prepare: (cluster) => {
        while (cluster.view().topics("", 1).length > 0)
          deleteTopics(cluster, cluster.view().topics("", 5000));
      },
    },
  ),
];
