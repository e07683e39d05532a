/** Requests that wait have a share of the memory, also after their connections are closed. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { MEMORY } from "../../../../src/limits/limits.ts";
import { MemoryBudget } from "../../../../src/limits/memory-budget.ts";
import { ADMIN, guardedCluster, HttpClient } from "../gateway-calls/http-client.ts";
import { clusterWithBroker, creation } from "../kafka/requests.ts";

const { NONE, THROTTLING_QUOTA_EXCEEDED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
/** More small requests than their share holds: each takes over 1 KiB. */
const TOO_MANY = MEMORY.smallRequestBytes / 1024;

test("small requests are refused while their share is exhausted, but those of a broker are not", () => {
  const { cluster, leader, stream: broker } = clusterWithBroker();
  const { scheduler } = cluster.parts(leader);
  scheduler.holdChanges(true);
  const request = { ...creation("t"), validateOnly: true };
  for (let i = 0; i < TOO_MANY; i++) {
    const stream = cluster.connect(leader);
    stream.post("createTopics", request);
    cluster.deliver(leader, { kind: "disconnected", connectionId: stream.connectionId });
  }
  const create = () => cluster.connect(leader).call("createTopics", request).topics[0]?.errorCode;
  expect(create()).toBe(THROTTLING_QUOTA_EXCEEDED);
  scheduler.holdChanges(false);
  const brokerEpoch = BigInt(cluster.parts(leader).metadata.view().broker(101)!.epoch);
  expect(broker.call("allocateProducerIds", { brokerId: 101, brokerEpoch }).errorCode).toBe(NONE);
  expect(create()).toBe(NONE);
});

test("a client without CLUSTER_ACTION cannot exceed the share with the API of a broker, and leaves room for others", () => {
  const cluster = guardedCluster({ controllers: 1 });
  const { credentials } = new HttpClient(cluster).sender;
  const { scheduler } = cluster.parts(1);
  scheduler.holdChanges(true);
  const request = { brokerId: 101, brokerEpoch: 1n };
  for (let i = 0; i < TOO_MANY; i++) cluster.connect(1).post("allocateProducerIds", request);
  expect(cluster.connect(1).call("allocateProducerIds", request).errorCode).toBe(
    THROTTLING_QUOTA_EXCEEDED,
  );
  scheduler.holdChanges(false);
  const admin = cluster.connect(1, "10.0.0.1", credentials);
  const { responses } = admin.call("deleteTopics", { topics: [{ name: "t" }], timeoutMs: 5000 });
  expect(responses[0]?.errorCode).toBe(UNKNOWN_TOPIC_OR_PARTITION);
});

test("a request that exceeds the share is admitted alone, and excludes only other large requests", () => {
  const { cluster, leader, stream } = clusterWithBroker();
  const { scheduler } = cluster.parts(leader);
  const configs = Array(9000).fill({ name: "", value: null });
  const resources = Array(12).fill({ resourceType: 0, resourceName: "", configs });
  const alter = () => stream.call("alterConfigs", { resources }).responses[0]?.errorCode;
  scheduler.holdChanges(true);
  const closed = cluster.connect(leader);
  closed.post("alterConfigs", { resources });
  cluster.deliver(leader, { kind: "disconnected", connectionId: closed.connectionId });
  expect(alter()).toBe(THROTTLING_QUOTA_EXCEEDED);
  scheduler.holdChanges(false);
  expect(stream.call("createTopics", creation("t")).topics[0]?.errorCode).toBe(NONE);
  expect(alter()).toBe(ErrorCode.UNSUPPORTED_VERSION);
});

test.each([
  ["a valid token exhaust", ADMIN.secret, "throttled"],
  ["a wrong secret do not exhaust", "wrong", "written"],
])("large HTTP changes with %s the memory of that token", (_, secret, expected) => {
  const cluster = guardedCluster({ controllers: 1 });
  const admin = new HttpClient(cluster);
  const { sender } = new HttpClient(cluster, { tokenId: ADMIN.tokenId, secret }, 1);
  const body = { topics: Array(10).fill({ name: "t".repeat(10_000) }), timeoutMs: 5000 };
  cluster.parts(1).scheduler.holdChanges(true);
  for (let i = 0; i < MEMORY.largeRequestBytes / 100_000; i++)
    cluster.call(1, { kind: "write", api: "deleteTopics", body, sender });
  cluster.parts(1).scheduler.holdChanges(false);
  expect(admin.written("deleteTopics", body).kind).toBe(expected);
});

test("a larger request buffer enlarges the other shares, and a smaller one leaves them", () => {
  const unsentBytes = (factor: number) =>
    new MemoryBudget(factor * MEMORY.requestBufferBytes).share("unsentResponseBytes").maxBytes;
  expect([0.5, 3].map(unsentBytes)).toEqual([
    MEMORY.unsentResponseBytes,
    3 * MEMORY.unsentResponseBytes,
  ]);
});
