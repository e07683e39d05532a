/**
 * Brokers: registration, session timeout, shutdown and restart, also during a controller failover.
 */

import { beforeEach, expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import type { PartitionState } from "../../../src/state/model/metadata-view.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import type { Stream } from "../../harness/controller/stream.ts";
import { creation, heartbeat, joinBroker, registration } from "../controller/kafka/requests.ts";

const SESSION_MS = 9000;

let cluster: Cluster;
let stream: Stream;
let leader: number;

beforeEach(() => {
  cluster = new Cluster({ seed: 7 });
  cluster.format();
  leader = cluster.leader();
  stream = cluster.connect(leader);
});

/** Crashes the active controller and connects `stream` to its successor. */
function failOver(): void {
  cluster.kill(leader);
  leader = cluster.leader();
  stream = cluster.connect(leader);
}

/** A heartbeat of a broker that has read the whole log. */
function beat(brokerId: number, epoch: bigint) {
  const currentMetadataOffset = BigInt(cluster.status(leader).logEndOffset);
  return stream.call("brokerHeartbeat", { ...heartbeat(brokerId, epoch), currentMetadataOffset });
}

/** Advances the time while only the given broker sends heartbeats. */
function passWith(brokerId: number, epoch: bigint, ms: number): void {
  for (let passed = 0; passed < ms; passed += 1000) {
    cluster.run(1000);
    expect(beat(brokerId, epoch).errorCode).toBe(0);
  }
}

function isFenced(brokerId: number): boolean | undefined {
  const reply = cluster.api(leader, {
    kind: "read",
    sender: null,
    read: { what: "broker", brokerId },
  });
  if (reply.kind !== "result" || reply.result.what !== "broker") throw new Error(reply.kind);
  return reply.result.broker?.fenced;
}

function topicOf(name: string): { topicId: string; partitions: readonly PartitionState[] } {
  const reply = cluster.api(leader, { kind: "read", sender: null, read: { what: "topic", name } });
  if (reply.kind !== "result" || reply.result.what !== "topic") throw new Error(reply.kind);
  return { topicId: reply.result.topic!.topicId, partitions: reply.result.partitions };
}

function createOn(name: string, ...partitions: readonly number[][]): void {
  const assignments = partitions.map((brokerIds, partitionIndex) => ({
    partitionIndex,
    brokerIds,
  }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments };
  const { topics } = stream.call("createTopics", { topics: [topic], timeoutMs: 5000 });
  expect(topics[0]?.errorCode).toBe(0);
}

/** Sends AlterPartition with `isr` from broker 101, the leader of partition 0 of the topic. */
function alter(
  name: string,
  brokers: ReadonlyMap<number, bigint>,
  isr: readonly number[],
  ahead: { leaderEpoch?: number; partitionEpoch?: number } = {},
) {
  const { topicId, partitions } = topicOf(name);
  const { leaderEpoch, partitionEpoch } = partitions[0]!;
  const request: RequestInit<"alterPartition"> = {
    brokerId: 101,
    brokerEpoch: brokers.get(101)!,
    topics: [
      {
        topicId,
        partitions: [
          {
            partitionIndex: 0,
            leaderEpoch: leaderEpoch + (ahead.leaderEpoch ?? 0),
            partitionEpoch: partitionEpoch + (ahead.partitionEpoch ?? 0),
            newIsrWithEpochs: isr.map((id) => ({ brokerId: id, brokerEpoch: brokers.get(id)! })),
          },
        ],
      },
    ],
  };
  const { errorCode, topics } = stream.call("alterPartition", request);
  expect(errorCode).toBe(0);
  return topics[0]!.partitions[0]!;
}

test("KAFKA-13916: a fenced replica cannot join an ISR, also after a controller failover", () => {
  const brokers = new Map([101, 102].map((id) => [id, joinBroker(cluster, stream, id)]));
  createOn("t", [101, 102]);
  passWith(101, brokers.get(101)!, SESSION_MS + 2000);
  expect(isFenced(102)).toBe(true);
  expect(topicOf("t").partitions[0]).toMatchObject({ isr: [101], leader: 101 });
  const refused = { errorCode: ErrorCode.INELIGIBLE_REPLICA };
  const before = topicOf("t");
  expect(alter("t", brokers, [101, 102])).toMatchObject(refused);
  // Only a refusal over HTTP increases the partition epoch.
  expect(topicOf("t")).toEqual(before);
  failOver();
  expect(alter("t", brokers, [101, 102])).toMatchObject(refused);
  expect(topicOf("t").partitions[0]).toMatchObject({ isr: [101], leader: 101 });
  expect(beat(102, brokers.get(102)!)).toMatchObject({ errorCode: 0, isFenced: false });
  expect(alter("t", brokers, [101, 102])).toMatchObject({ errorCode: 0, isr: [101, 102] });
});

test("KAFKA-14154: AlterPartition with a newer leader epoch than the controller's gets NOT_CONTROLLER", () => {
  const brokers = new Map([101, 102].map((id) => [id, joinBroker(cluster, stream, id)]));
  createOn("t", [101, 102]);
  const { logEndOffset } = cluster.status(leader);
  const refused = { errorCode: ErrorCode.NOT_CONTROLLER };
  expect(alter("t", brokers, [101], { leaderEpoch: 1 })).toMatchObject(refused);
  expect(alter("t", brokers, [101], { partitionEpoch: 1 })).toMatchObject(refused);
  expect(alter("t", brokers, [101], { leaderEpoch: 1, partitionEpoch: -1 })).toMatchObject(refused);
  expect(cluster.status(leader).logEndOffset).toBe(logEndOffset);
  expect(alter("t", brokers, [101], { leaderEpoch: -1 })).toMatchObject({
    errorCode: ErrorCode.FENCED_LEADER_EPOCH,
  });
});

test("KAFKA-16952: a repeated registration of the same incarnation keeps the broker epoch, state and ISRs", () => {
  const epoch = joinBroker(cluster, stream, 101);
  createOn("t", [101]);
  const before = topicOf("t");
  const again = { errorCode: 0, brokerEpoch: epoch };
  expect(stream.call("brokerRegistration", registration(cluster, 101))).toMatchObject(again);
  failOver();
  expect(stream.call("brokerRegistration", registration(cluster, 101))).toMatchObject(again);
  expect(isFenced(101)).toBe(false);
  expect(topicOf("t")).toEqual(before);
  expect(beat(101, epoch)).toMatchObject({ errorCode: 0, isFenced: false });
});

test("KAFKA-19130: after a failover, a new incarnation of a fenced broker can register at once, of others after the session timeout", () => {
  const brokers = new Map([101, 102].map((id) => [id, joinBroker(cluster, stream, id)]));
  passWith(101, brokers.get(101)!, SESSION_MS + 2000);
  expect([isFenced(101), isFenced(102)]).toEqual([false, true]);
  failOver();
  const activeMs = cluster.nowMs;
  const register = (brokerId: number) =>
    stream.call("brokerRegistration", {
      ...registration(
        cluster,
        brokerId,
        `another-${brokerId}-AAAAAAAAAAAA`.slice(0, 21).concat("A"),
      ),
    }).errorCode;
  expect(register(102)).toBe(0);
  expect(register(101)).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
  cluster.run(activeMs + SESSION_MS - 1000 - cluster.nowMs);
  expect([register(101), isFenced(101)]).toEqual([ErrorCode.DUPLICATE_BROKER_REGISTRATION, false]);
  cluster.run(2000);
  expect([register(101), isFenced(101)]).toEqual([0, true]);
});

test("KAFKA-13959: a broker is unfenced once it has read its own registration, even if the log has grown further", () => {
  const other = joinBroker(cluster, stream, 101);
  const { brokerEpoch } = stream.call("brokerRegistration", registration(cluster, 102));
  for (let block = 0; block < 50; block++) {
    const request = { brokerId: 101, brokerEpoch: other };
    expect(stream.call("allocateProducerIds", request).errorCode).toBe(0);
  }
  expect(cluster.status(leader).highWatermark).toBeGreaterThan(Number(brokerEpoch) + 50);
  const early = { ...heartbeat(102, brokerEpoch), currentMetadataOffset: brokerEpoch - 1n };
  expect(stream.call("brokerHeartbeat", early)).toMatchObject({
    isCaughtUp: false,
    isFenced: true,
  });
  const read = heartbeat(102, brokerEpoch);
  expect(stream.call("brokerHeartbeat", read)).toMatchObject({ isCaughtUp: true, isFenced: false });
});

test("KAFKA-14204: fencing a broker with more partitions than fit in one batch succeeds", () => {
  joinBroker(cluster, stream, 101);
  for (const name of ["a", "b"]) {
    const topic = { ...creation(name).topics![0]!, numPartitions: 6000 };
    const { topics } = stream.call("createTopics", { topics: [topic], timeoutMs: 5000 });
    expect(topics[0]?.errorCode).toBe(0);
  }
  const { logEndOffset, epoch } = cluster.status(leader);
  cluster.run(SESSION_MS + 2000);
  expect(isFenced(101)).toBe(true);
  for (const name of ["a", "b"]) {
    const leaders = topicOf(name).partitions.map((partition) => partition.leader);
    expect([leaders.length, new Set(leaders)]).toEqual([6000, new Set([-1])]);
  }
  const after = cluster.status(leader);
  expect([after.role, after.epoch]).toEqual(["leader", epoch]);
  // Each batch ends with its cause.
  const batches = [
    ...readBatches(cluster.parts(leader).log.read(logEndOffset, 2 ** 30, after.logEndOffset)),
  ];
  expect(after.logEndOffset).toBe(logEndOffset + 12_000 + 1 + batches.length);
});
