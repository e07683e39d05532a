/**
 * Partition reassignments and leader elections, requested by clients or started by the controller.
 */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";
import { joinBroker } from "../kafka/requests.ts";

const TOPIC = { name: "t", assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }] };
const CREATION = { ...TOPIC, numPartitions: -1, replicationFactor: -1 };

function withTopic(properties: Record<string, string> = {}, configs: [string, string][] = []) {
  const cluster = new LargeCluster({ brokers: 3, properties });
  const named = configs.map(([name, value]) => ({ name, value }));
  const topics = [{ ...CREATION, configs: named }];
  cluster.call("createTopics", { topics, timeoutMs: 5000 });
  return cluster;
}

function partition(cluster: LargeCluster) {
  const topicId = cluster.view().topicByName("t")?.topicId ?? "";
  return cluster.view().partition(topicId, 0);
}

function reassign(cluster: LargeCluster, replicas: number[] | null): number {
  const topics = [{ name: "t", partitions: [{ partitionIndex: 0, replicas }] }];
  const { responses } = cluster.call("alterPartitionReassignments", { timeoutMs: 5000, topics });
  return responses[0]?.partitions[0]?.errorCode ?? -2;
}

describe("partition reassignments", () => {
  it("a reassignment is listed until it is cancelled", () => {
    const cluster = withTopic();
    const list = () =>
      cluster.call("listPartitionReassignments", { timeoutMs: 5000, topics: null }).topics;
    expect(list()).toEqual([]);
    expect(reassign(cluster, [3, 2])).toBe(0);
    const moving = { replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [1] };
    expect(list()).toEqual([{ name: "t", partitions: [{ partitionIndex: 0, ...moving }] }]);
    expect(reassign(cluster, null)).toBe(0);
    expect(list()).toEqual([]);
    expect(reassign(cluster, null)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  });

  it("a reassignment in version 0 can change the replication factor", () => {
    const cluster = withTopic();
    const partitions = [{ partitionIndex: 0, replicas: [1, 2, 3] }];
    const topics = [{ name: "t", partitions }];
    const strict = { timeoutMs: 5000, allowReplicationFactorChange: false, topics };
    const response = cluster.call("alterPartitionReassignments", strict);
    expect(response.allowReplicationFactorChange).toBe(false);
    expect(response.responses[0]?.partitions[0]).toMatchObject({
      errorCode: ErrorCode.INVALID_REPLICATION_FACTOR,
    });
    const lenient = { timeoutMs: 5000, topics };
    const before = cluster.call("alterPartitionReassignments", lenient, 0);
    expect(before.responses[0]?.partitions[0]?.errorCode).toBe(0);
  });
});

describe("ElectLeaders", () => {
  it("ElectLeaders responds in the form of each version", () => {
    const cluster = withTopic();
    reassign(cluster, [2, 1]);
    expect(partition(cluster)).toMatchObject({ replicas: [2, 1], leader: 1 });
    const topicPartitions = [{ topic: "t", partitions: [0] }];
    const results = [0, 1, 2].map((version) => {
      const body = { topicPartitions, timeoutMs: 5000 };
      const response = cluster.call("electLeaders", body, version);
      return [
        response.errorCode,
        response.replicaElectionResults[0]?.partitionResult[0]?.errorCode,
      ];
    });
    const notNeeded = [0, ErrorCode.ELECTION_NOT_NEEDED];
    expect(results).toEqual([[0, 0], notNeeded, notNeeded]);
    expect(partition(cluster)).toMatchObject({ leader: 2 });
  });
});

it("an inactive controller responds NOT_CONTROLLER in the form of each partition API", () => {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  const leader = cluster.leader();
  joinBroker(cluster, cluster.connect(leader));
  const follower = cluster.connect(cluster.ids.find((id) => id !== leader) ?? -1);
  const errorCode = ErrorCode.NOT_CONTROLLER;
  const partitions = [{ partitionIndex: 0, replicas: [1] }];
  const topics = [{ name: "t", partitions }];
  expect(follower.call("alterPartitionReassignments", { timeoutMs: 1, topics })).toMatchObject({
    errorCode,
  });
  const requested = [{ name: "t", partitionIndexes: [0] }];
  expect(
    follower.call("listPartitionReassignments", { timeoutMs: 1, topics: requested }),
  ).toMatchObject({ errorCode, topics: [{ name: "t", partitions: [{ partitionIndex: 0 }] }] });
  const topicPartitions = [{ topic: "t", partitions: [0] }];
  expect(follower.call("electLeaders", { topicPartitions, timeoutMs: 1 })).toMatchObject({
    errorCode,
    replicaElectionResults: [{ topic: "t", partitionResult: [{ partitionId: 0, errorCode }] }],
  });
});

describe("preferred leader election", () => {
  it("preferred leaders are elected periodically unless auto.leader.rebalance.enable is false", () => {
    for (const [enabled, leader] of [
      ["true", 2],
      ["false", 1],
    ] as const) {
      const cluster = withTopic({ "auto.leader.rebalance.enable": enabled });
      reassign(cluster, [2, 1]);
      cluster.run(61_000, [1, 2, 3]);
      expect(partition(cluster)).toMatchObject({ replicas: [2, 1], leader });
    }
  });
});

describe("unclean leader election", () => {
  const losing = (value: string): LargeCluster => {
    const properties = { "unclean.leader.election.interval.ms": "30000" };
    const cluster = withTopic(properties, [["unclean.leader.election.enable", value]]);
    // Both replicas fail one after the other. The first one returns later, but is not in sync.
    cluster.run(11_000, [2, 3]);
    cluster.run(11_000, [3]);
    return cluster;
  };

  it("an unclean leader is elected at the next periodic check after the topic allows it", () => {
    const cluster = losing("false");
    cluster.heartbeat(1);
    expect(partition(cluster)).toMatchObject({ leader: -1, isr: [2] });
    cluster.run(31_000, [1, 3]);
    expect(partition(cluster)).toMatchObject({ leader: -1, isr: [2] });
    const allowed = { resourceType: 2, resourceName: "t" };
    const configs = [{ name: "unclean.leader.election.enable", value: "true", configOperation: 0 }];
    const response = cluster.call("incrementalAlterConfigs", {
      resources: [{ ...allowed, configs }],
    });
    expect(response.responses[0]?.errorCode).toBe(0);
    cluster.run(31_000, [1, 3]);
    expect(partition(cluster)).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 1 });
  });

  it("an unclean leader is elected as soon as a replica returns if the topic allows it", () => {
    const cluster = losing("true");
    expect(partition(cluster)).toMatchObject({ leader: -1, isr: [2] });
    cluster.heartbeat(1);
    expect(partition(cluster)).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 1 });
  });
});
