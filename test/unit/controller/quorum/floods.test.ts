/**
 * A client with CLUSTER_ACTION sends requests that are small but expensive to answer, or very many.
 */

import { expect, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { METADATA_TOPIC, METADATA_TOPIC_ID, randomUuid } from "../../../../src/base/uuid.ts";
import { DEFAULT_UNITS, WorkCost } from "../../../../src/base/work-budget.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { joinBroker, registration } from "../kafka/requests.ts";

const PIPELINED = 150;

function soleLeader() {
  const cluster = new Cluster({ seed: 1, controllers: 1 });
  cluster.format();
  const partitions = [{ partition: 0, currentLeaderEpoch: 1, lastFetchedEpoch: 0 }];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  const fetchAs = (replicaId: number) => ({ replicaState: { replicaId }, maxBytes: 1, topics });
  return { cluster, fetchAs };
}

/**
 * Sends the requests in one piece. Returns the number of responses of that event, and of all
 * events.
 */
function flood<N extends ApiName>(cluster: Cluster, api: N, body: RequestInit<N>): number[] {
  const header = { api, version: APIS[api].request.maxVersion, correlationId: 0, clientId: "" };
  const frame = withLengthPrefix(encodeRequest({ ...header, body }));
  const stream = cluster.connect(1);
  stream.send(Buffer.concat(Array(PIPELINED).fill(frame)));
  const atOnce = stream.frames.length;
  cluster.run(1000);
  return [atOnce, stream.frames.length];
}

test("pipelined fetches continue in later events", () => {
  const { cluster, fetchAs } = soleLeader();
  const [atOnce, all] = flood(cluster, "fetch", fetchAs(101));
  expect(atOnce).toBeLessThanOrEqual(DEFAULT_UNITS / WorkCost.PIPELINED_FETCH + 2);
  expect(all).toBe(PIPELINED);
});

test("DescribeQuorum costs work for each observer", () => {
  const { cluster, fetchAs } = soleLeader();
  const observers = cluster.connect(1);
  for (let id = 1000; id < 1400; id++) observers.call("fetch", fetchAs(id));
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const perEvent = Math.ceil(DEFAULT_UNITS / (400 * WorkCost.REPLICA + WorkCost.PIPELINED_REQUEST));
  expect(flood(cluster, "describeQuorum", { topics })).toEqual([perEvent, PIPELINED]);
});

test("pipelined requests of many connections share one budget until the next deadline", () => {
  const { cluster } = soleLeader();
  const heartbeat = { brokerId: 101, brokerEpoch: 1n };
  const streams = Array.from({ length: 20 }, () => cluster.connect(1));
  for (const stream of streams) {
    const events = Array.from({ length: PIPELINED }, () =>
      stream.event("brokerHeartbeat", heartbeat),
    );
    stream.send(Buffer.concat(events.map((event) => (event as { bytes: Uint8Array }).bytes)));
  }
  const answered = () => streams.reduce((sum, { frames }) => sum + frames.length, 0);
  expect(answered()).toBeLessThanOrEqual(
    DEFAULT_UNITS / WorkCost.PIPELINED_REQUEST + streams.length,
  );
  cluster.run(1000);
  expect(answered()).toBe(streams.length * PIPELINED);
});

/** Returns a function that builds the registration of a broker with 1,000 log directories. */
function largeRegistrations(cluster: Cluster) {
  const prng = Prng.fromNumber(1);
  return (brokerId: number) => {
    const logDirs = Array.from({ length: 1000 }, () => randomUuid(prng));
    return { ...registration(cluster, brokerId), logDirs };
  };
}

test("the change of a client does not wait for a flood of registrations", () => {
  const { cluster } = soleLeader();
  const large = largeRegistrations(cluster);
  const [brokers, client] = [cluster.connect(1), cluster.connect(1)];
  const { scheduler } = cluster.parts(1);
  scheduler.holdChanges(true);
  for (let id = 100; id < 140; id++) brokers.post("brokerRegistration", large(id));
  cluster.run(10);
  client.post("allocateProducerIds", { brokerId: 100, brokerEpoch: -1n });
  scheduler.holdChanges(false);
  cluster.runUntil(() => client.frames.length > 0, "the client has a response");
  expect(brokers.frames.length).toBeLessThan(20);
});

test("a refused registration counts the log directories of the other brokers", () => {
  const { cluster } = soleLeader();
  const large = largeRegistrations(cluster);
  const stream = cluster.connect(1);
  for (let id = 100; id < 132; id++) stream.call("brokerRegistration", large(id));
  const refused = { ...registration(cluster, 200), features: [] };
  stream.call("brokerRegistration", refused);
  cluster.run(1000);
  const spend = vi.spyOn(cluster.parts(1).budget, "spend");
  stream.call("brokerRegistration", refused);
  expect(Math.max(...spend.mock.calls.map(([units]) => units))).toBe(250);
});

test("a partition has at most 64 replicas, and 128 during reassignments", () => {
  const { cluster } = soleLeader();
  const stream = cluster.connect(1);
  joinBroker(cluster, stream, 100);
  const ids = Array.from({ length: 129 }, (_, index) => 100 + index);
  for (const id of ids.slice(1)) stream.call("brokerRegistration", registration(cluster, id));
  const placed = { name: "placed", numPartitions: 1, replicationFactor: 65 };
  const assigned = (count: number) => ({
    name: `assigned-${count}`,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: ids.slice(0, count) }],
  });
  const { topics } = stream.call("createTopics", { topics: [placed, assigned(65), assigned(64)] });
  expect(Object.fromEntries(topics.map(({ name, errorCode }) => [name, errorCode]))).toEqual({
    placed: ErrorCode.INVALID_REPLICATION_FACTOR,
    "assigned-65": ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    "assigned-64": ErrorCode.NONE,
  });
  const reassign = (replicas: number[]) =>
    stream.call("alterPartitionReassignments", {
      topics: [{ name: "assigned-64", partitions: [{ partitionIndex: 0, replicas }] }],
    }).responses[0]?.partitions[0]?.errorCode;
  expect(reassign(ids.slice(64, 128))).toBe(ErrorCode.NONE);
  expect(reassign(ids.slice(128))).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
});

test("the leader tracks at most 64 directory ids of one observer", () => {
  const { cluster } = soleLeader();
  const stream = cluster.connect(1);
  const prng = Prng.fromNumber(1);
  for (let count = 0; count < 70; count++) {
    const partitions = [
      { currentLeaderEpoch: 1, lastFetchedEpoch: 0, replicaDirectoryId: randomUuid(prng) },
    ];
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
    stream.call("fetch", { replicaState: { replicaId: 101 }, maxBytes: 1, topics });
  }
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  expect(
    stream.call("describeQuorum", { topics }).topics[0]?.partitions[0]?.observers,
  ).toHaveLength(64);
});

test("a voter gets a new batch in an event in which a broker has used up the bytes for fetches", () => {
  const cluster = new Cluster({ seed: 1 });
  cluster.format();
  const leader = cluster.leader();
  const writer = cluster.connect(leader);
  const { logEndOffset, epoch } = cluster.status(leader);
  const configs = Array.from({ length: 20 }, (_, i) => ({
    name: `c${i}`,
    value: "é".repeat(15_000),
  }));
  writer.call("incrementalAlterConfigs", {
    resources: [{ resourceType: 4, resourceName: "", configs }],
  });
  cluster.run(100);
  const position = {
    currentLeaderEpoch: epoch,
    lastFetchedEpoch: epoch,
    fetchOffset: BigInt(logEndOffset),
  };
  const fetch = {
    maxBytes: 1,
    maxWaitMs: 500,
    topics: [{ topicId: METADATA_TOPIC_ID, partitions: [position] }],
  };
  const broker = cluster.connect(leader);
  const change = writer.event("brokerRegistration", registration(cluster, 101));
  let sentToVoters = 0;
  cluster.onSentBeforeWrite = (_id, replies) => {
    sentToVoters += replies.length;
  };
  cluster.deliver(leader, broker.event("fetch", fetch), change);
  expect([broker.frames.length, sentToVoters]).toEqual([1, 1]);
});
