/** Requests that keep others waiting, or that wait themselves, must not take the controller from other principals. */

import { expect, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { orderedUuid } from "../../../../src/base/uuid.ts";
import { Operation } from "../../../../src/protocol/acl-vocabulary.ts";
import { decodeResponse } from "../../../../src/protocol/request-frame.ts";
import { acl } from "../../state/acls/acls.ts";
import { guardedCluster, HttpClient, joinBroker } from "../http/http-client.ts";
import { clusterWithBroker, creation, fetchFrom } from "./requests.ts";

test("a principal pauses for three times as long as it has kept others waiting, unless it has ALTER on the cluster", () => {
  const cluster = guardedCluster({});
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  const alice = admin.newClient("User:alice");
  admin.allow(acl({ resourceName: "*", operation: Operation.CREATE }));
  const schedule = vi.spyOn(cluster.parts(admin.target).scheduler, "schedule");
  const create = (client: HttpClient) =>
    client.written("createTopics", { ...creation("t"), validateOnly: true });
  for (const client of [admin, alice]) {
    schedule.mockClear();
    create(client);
    schedule.mock.calls[0]?.[0].onBlocked?.(2000);
  }
  // The first second is free.
  expect(create(alice)).toEqual({ kind: "throttled", retryAfterMs: 5001 });
  expect(create(admin).kind).toBe("written");
  cluster.run(5001);
  expect(create(alice).kind).toBe("written");
});

test.each([
  ["User:alice", [12, 1, 1]],
  ["User:admin", [0, 0, 0]],
])("of 600 new, 501 grown and 501 deleted topics, %s has to repeat %j", (principal, expected) => {
  const cluster = guardedCluster({ controllers: 1 });
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  admin.allow(acl({ resourceName: "*", operation: Operation.ALL }));
  const client = principal === "User:admin" ? admin : admin.newClient(principal);
  const configs = ["retention.ms", "segment.ms", "flush.ms"].map((name) => ({ name, value: "9" }));
  const shape = { numPartitions: 1, replicationFactor: 1, configs };
  const topics = Array.from({ length: 600 }, (_, i) => ({ name: `t${i}`, ...shape }));
  const some = topics.slice(0, 501).map(({ name }) => ({ name, count: 2, assignments: null }));
  const replies = [
    client.written("createTopics", { topics, timeoutMs: 60_000 }),
    client.written("createPartitions", { topics: some, timeoutMs: 60_000 }),
    client.written("deleteTopics", { topics: some, timeoutMs: 60_000 }),
  ];
  const throttled = `"errorCode":${ErrorCode.THROTTLING_QUOTA_EXCEEDED}`;
  expect(replies.map(({ kind }) => kind)).toEqual(["written", "written", "written"]);
  expect(replies.map((reply) => JSON.stringify(reply).split(throttled).length - 1)).toEqual(
    expected,
  );
});

test("changing the configs of more than 1,000 resources needs ALTER on the cluster", () => {
  const admin = new HttpClient(guardedCluster({ controllers: 1 }));
  const alice = admin.newClient("User:alice");
  const isRefused = (client: HttpClient, length: number) => {
    const resources = Array.from({ length }, (_, i) => ({
      resourceType: 2,
      resourceName: `t${i}`,
    }));
    const reply = client.written("incrementalAlterConfigs", { resources });
    return JSON.stringify(reply).includes("More than 1000 resources need ALTER on the cluster.");
  };
  expect([isRefused(alice, 1000), isRefused(alice, 1001), isRefused(admin, 1001)]).toEqual([
    false,
    true,
    false,
  ]);
});

test("the search for a colliding name pauses after each 1,024 rows of deleted topics", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  const nameOf = (i: number) =>
    `t${(4096 + i).toString(2).replaceAll("0", ".").replaceAll("1", "_")}`;
  const topics = Array.from({ length: 1300 }, (_, i) => ({
    name: nameOf(i),
    topicId: orderedUuid(i, Prng.fromNumber(i)),
  }));
  for (const type of ["topic", "removeTopic"] as const) {
    const records = topics.map((data) => ({ type, version: 0, data }));
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  expect([...metadata.view().searchingCollidingName(nameOf(0))]).toHaveLength(2);
});

test("a list of configs pauses after each 1,024 rows of deleted ones", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  for (const value of ["v", null]) {
    const records = Array.from({ length: 1300 }, (_, i) => {
      const data = { resourceType: 32, resourceName: `g${i}`, name: "n", value };
      return { type: "config", version: 0, data } as const;
    });
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  expect([...metadata.view().configsOfType(32)]).toEqual([null, null]);
});

test("a list of quotas at an old offset pauses between the rows of later ones", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  const before = metadata.committedView();
  const records = Array.from({ length: 2600 }, (_, i) => {
    const entity = [{ entityType: "user", entityName: `u${i}` }];
    const data = { entity, key: "producer_byte_rate", value: 1, remove: false };
    return { type: "clientQuota", version: 0, data } as const;
  });
  leadership.active?.pipeline.append({ records, atomic: true });
  cluster.deliver(leader, { kind: "tick" });
  cluster.run(100);
  expect([...before.clientQuotas()]).toEqual([null, null]);
});

test("a topic config of more than 1,024 characters needs ALTER on the cluster", () => {
  const cluster = guardedCluster({ controllers: 1 });
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  admin.allow(acl({ resourceName: "*", operation: Operation.ALL }));
  admin.written("createTopics", creation("t"));
  const alice = admin.newClient("User:alice");
  for (const [client, length, errorCode] of [
    [alice, 1024, ErrorCode.NONE],
    [alice, 1025, ErrorCode.POLICY_VIOLATION],
    [admin, 1025, ErrorCode.NONE],
  ] as const) {
    const configs = [{ name: "retention.ms", value: "1".padStart(length) }];
    const topics = [{ name: `t${length}`, numPartitions: 1, replicationFactor: 1, configs }];
    const resources = [{ resourceType: 2, resourceName: "t", configs }];
    expect([
      client.written("createTopics", { topics }),
      client.written("incrementalAlterConfigs", { resources }),
    ]).toMatchObject([
      { body: { topics: [{ errorCode }] } },
      { body: { responses: [{ errorCode }] } },
    ]);
  }
});

test("large requests that wait have 64 MiB in total, also after their connections are closed", () => {
  const { cluster, leader } = clusterWithBroker();
  const { scheduler } = cluster.parts(leader);
  // Each has 16 MB when it is decoded.
  const resources = Array(10).fill({
    resourceType: 0,
    resourceName: "",
    configs: Array(9999).fill({ name: "", value: null }),
  });
  function send() {
    const stream = cluster.connect(leader);
    stream.post("alterConfigs", { resources }, 2);
    cluster.run(10);
    return stream;
  }
  scheduler.holdChanges(true);
  for (let i = 0; i < 4; i++)
    cluster.deliver(leader, { kind: "disconnected", connectionId: send().connectionId });
  const [frame = new Uint8Array()] = send().frames;
  expect(decodeResponse("alterConfigs", 2, frame).body.responses[0]?.errorCode).toBe(
    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  );
  scheduler.holdChanges(false);
  cluster.run(100);
  const [later = new Uint8Array()] = send().frames;
  expect(decodeResponse("alterConfigs", 2, later).body.responses[0]?.errorCode).toBe(
    ErrorCode.UNSUPPORTED_VERSION,
  );
});

test("a resource with more than 10,000 configs is refused before they are validated", () => {
  const configs = Array.from({ length: 10_001 }, (_, i) => ({ name: `n${i}`, value: "" }));
  const topics = [{ name: "t", numPartitions: 1, replicationFactor: 1, configs }];
  expect(clusterWithBroker().stream.call("createTopics", { topics }).topics[0]?.errorCode).toBe(
    ErrorCode.POLICY_VIOLATION,
  );
});

test("a fetch counts the large batch that it has loaded but not returned", () => {
  const { cluster, leader, stream } = clusterWithBroker();
  const { log, replica, leadership } = cluster.parts(leader);
  const offset = log.endOffset;
  const config = { resourceType: 32, resourceName: "g", name: "n", value: "v".repeat(30_000) };
  for (const count of [0, 40, 40]) {
    const records = Array(count).fill({ type: "config", version: 0, data: config });
    records.push({ type: "noOp", version: 0, data: {} });
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  const request = { ...fetchFrom(cluster, offset, replica.epoch, 0), maxBytes: 1000 };
  const streams = [stream, cluster.connect(leader)];
  const before = log.loadedBytes ?? 0;
  cluster.deliver(leader, ...streams.map((one) => one.event("fetch", request)));
  expect(Math.floor(((log.loadedBytes ?? 0) - before) / 1_200_000)).toBe(1);
});

test("fetches that have waited too long for their turn get an empty response", () => {
  const { cluster, leader } = clusterWithBroker();
  const { log, replica, leadership } = cluster.parts(leader);
  const request = { ...fetchFrom(cluster, log.endOffset, replica.epoch, 0), maxWaitMs: 0 };
  const config = { resourceType: 32, resourceName: "g", name: "n", value: "v".repeat(30_000) };
  const records = Array(40).fill({ type: "config", version: 0, data: config });
  leadership.active?.pipeline.append({ records, atomic: true });
  cluster.deliver(leader, { kind: "tick" });
  cluster.run(100);
  const streams = Array.from({ length: 6 }, () => cluster.connect(leader));
  cluster.deliver(leader, ...streams.map((one) => one.event("fetch", request)));
  const answered = streams.filter(({ frames }) => frames.length > 0).length;
  cluster.nowMs += 1001;
  cluster.deliver(leader, { kind: "tick" });
  const hasRecords = streams.map(({ frames: [frame] }) => frame && frame.length > 1_000_000);
  expect(hasRecords).toEqual(streams.map((_, index) => index <= answered));
  expect(hasRecords.at(-1)).toBe(false);
});
