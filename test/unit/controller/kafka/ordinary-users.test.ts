/** A user with permissions on its own topics cannot cause large responses or much growth with small requests. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { WorkCost } from "../../../../src/base/work-budget.ts";
import { Operation, PatternType } from "../../../../src/protocol/acl-vocabulary.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { acl } from "../../state/acls/acls.ts";
import { guardedCluster, HttpClient, joinBroker } from "../http/http-client.ts";
import { enveloped } from "./requests.ts";

const { NONE, POLICY_VIOLATION, THROTTLING_QUOTA_EXCEEDED } = ErrorCode;
const { UNKNOWN_TOPIC_OR_PARTITION, UNSUPPORTED_VERSION } = ErrorCode;
const THROTTLED = "leader.replication.throttled.replicas";
/** 31,999 characters. */
const LONG = Array(8000).fill("1:1").join();

const many = <T>(length: number, create: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => create(i));
const topic = (name: string, numPartitions = 1) => ({ name, numPartitions, replicationFactor: 1 });
const longTopic = (i: number) => ({
  ...topic(`a${100 + i}`),
  configs: [{ name: THROTTLED, value: LONG }],
});
const describing = (names: readonly string[]) => ({
  resources: names.map((resourceName) => ({
    resourceType: 2,
    resourceName,
    configurationKeys: null,
  })),
  includeSynonyms: true,
});

function started(properties: Record<string, string> = {}, longTopics = 0) {
  const cluster = guardedCluster({
    properties: { "delegation.token.secret.key": "s", ...properties },
  });
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  const alice = admin.newClient("User:alice");
  admin.allow(
    acl({ resourceName: "a", resourcePatternType: PatternType.PREFIXED, operation: Operation.ALL }),
  );
  for (const one of many(longTopics, longTopic)) admin.written("createTopics", { topics: [one] });
  const connect = (client: HttpClient) => {
    const { credentials } = client.sender;
    const principal = client === admin ? "User:admin" : "User:alice";
    const verified = credentials && { ...credentials, principal };
    return cluster.connect(admin.target, "10.0.0.1", verified);
  };
  return { cluster, admin, alice, connect };
}

test("pages of topic configs with long values end at 1 MiB, and contain every topic", () => {
  const { alice } = started({}, 20);
  const read = (after: string | null) =>
    alice.result({ what: "all-topic-configs", page: { after, limit: 100 } });
  const first = read(null);
  const second = read(first.next);
  expect([first.topics.length, first.shown, second.topics.length, second.next]).toEqual([
    17,
    first.next,
    3,
    null,
  ]);
});

test("pages of the history and of a difference with long values end at 1 MiB", () => {
  const { cluster, admin } = started({}, 40);
  const toOffset = cluster.status(admin.target).highWatermark - 1;
  const page = { after: null, limit: 100 };
  for (let i = 0; i < 20; i++) {
    const configs = [{ name: THROTTLED, configOperation: 0, value: `${LONG}${i}` }];
    admin.written("incrementalAlterConfigs", {
      resources: [{ resourceType: 2, resourceName: "a100", configs }],
    });
  }
  const resource = { type: "TOPIC", name: "a100", partitionIndex: null, configName: null } as const;
  const { entries } = admin.result({ what: "history", resource, page });
  expect(entries.length).toBe(17);
  const fromOffset =
    admin.result({ what: "history", resource: { ...resource, name: "a101" }, page }).entries[0]
      ?.offset ?? 0;
  expect(
    admin.result({ what: "diff", fromOffset, toOffset, kinds: ["config"], page }).changes.length,
  ).toBe(34);
});

test("DescribeConfigs limits long values and repeated resources", () => {
  const { alice, connect } = started({}, 52);
  const stream = connect(alice);
  const described = (names: string[]) =>
    stream
      .call("describeConfigs", describing(names))
      .results.filter(({ errorCode }) => errorCode === NONE).length;
  expect(described(many(270, () => "a100"))).toBe(2);
  expect(described(many(52, (i) => `a${100 + i}`))).toBe(50);
});

test("waiting requests are refused after 10 MiB of responses, unless their principal has CLUSTER_ACTION", () => {
  const { cluster, admin, alice, connect } = started({}, 45);
  const errorsOf = (client: HttpClient) => {
    const streams = many(6, () => connect(client));
    for (const stream of streams)
      stream.post("describeConfigs", describing(many(45, (i) => `a${100 + i}`)), 4);
    cluster.runUntil(() => streams.every(({ frames }) => frames.length > 0), "all have a response");
    return streams.map(
      ({ frames }) =>
        decodeResponse("describeConfigs", 4, frames[0] as Uint8Array).body.results[0]?.errorCode,
    );
  };
  expect(errorsOf(alice)).toEqual([
    ...many(4, () => NONE),
    ...many(2, () => THROTTLING_QUOTA_EXCEEDED),
  ]);
  expect(errorsOf(admin)).toEqual(many(6, () => NONE));
});

test("a change or read that needs too much work is refused and throttles its principal, unless that has ALTER on the cluster", () => {
  const { cluster, admin, alice, connect } = started();
  const { budget } = cluster.parts(admin.target);
  const spend = budget.spend.bind(budget);
  // Stands for metadata whose rows are expensive to read.
  budget.spend = (units) => spend(units === WorkCost.STEP ? units : 2000 * units);
  const names = many(200, (i) => `a${i}`);
  const create = (client: HttpClient) =>
    connect(client).call("createTopics", { topics: names.map((name) => topic(name)) }).topics[0];
  const describe = (client: HttpClient) =>
    connect(client).call("describeConfigs", describing(names)).results[0]?.errorCode;
  expect(create(alice)?.errorMessage).toContain("needs too much work");
  expect(describe(alice)).toBe(THROTTLING_QUOTA_EXCEEDED);
  cluster.run(12_000);
  expect(describe(alice)).toBe(POLICY_VIOLATION);
  expect(describe(admin)).toBe(UNKNOWN_TOPIC_OR_PARTITION);
});

test("quorate.max.partitions limits new topics and partitions, and a deletion makes room", () => {
  const { alice, connect } = started({ "quorate.max.partitions": "10" });
  const stream = connect(alice);
  const { topics } = stream.call("createTopics", {
    topics: [topic("a1", 6), topic("a2", 5), topic("a3", 3)],
  });
  expect(topics.map(({ errorMessage }) => errorMessage)).toEqual([
    null,
    "The cluster cannot have more than 10 partitions (quorate.max.partitions).",
    null,
  ]);
  const grow = (count: number) =>
    stream.call("createPartitions", {
      topics: [{ name: "a1", count, assignments: null }],
      timeoutMs: 5000,
    }).results[0]?.errorCode;
  expect([grow(8), grow(7)]).toEqual([POLICY_VIOLATION, NONE]);
  stream.call("deleteTopics", { topics: [{ name: "a3" }], timeoutMs: 5000 });
  expect([grow(11), grow(10)]).toEqual([POLICY_VIOLATION, NONE]);
});

test("quorate.change.bytes.per.second limits the records of a principal without ALTER on the cluster", () => {
  const { admin, alice, connect } = started({ "quorate.change.bytes.per.second": "1" });
  const create = (client: HttpClient, name: string) =>
    connect(client).call("createTopics", { topics: [topic(name, 200)] }).topics[0];
  expect(create(alice, "a1")?.errorCode).toBe(NONE);
  expect(create(alice, "a2")).toMatchObject({
    errorCode: THROTTLING_QUOTA_EXCEEDED,
    errorMessage: expect.stringContaining("quorate.change.bytes.per.second"),
  });
  expect([create(admin, "b1")?.errorCode, create(admin, "b2")?.errorCode]).toEqual([NONE, NONE]);
});

test("the renewers of a delegation token can have 2,048 bytes by default", () => {
  const { alice, connect } = started();
  const create = (principalName: string) =>
    connect(alice).call("createDelegationToken", {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [{ principalType: "User", principalName }],
    }).errorCode;
  expect([create("é".repeat(1024)), create("é".repeat(1025))]).toEqual([NONE, POLICY_VIOLATION]);
});

test("a forwarded request with more than 61,000 elements needs ALTER on the cluster", () => {
  const { admin, connect } = started();
  const body = { topics: [{ name: "t", partitionIndexes: many(61_000, () => 0) }] };
  const inner = encodeRequest({
    api: "listPartitionReassignments",
    version: 0,
    correlationId: 1,
    clientId: "",
    body,
  });
  const forward = () => connect(admin).call("envelope", enveloped(inner)).errorCode;
  expect(forward()).toBe(UNSUPPORTED_VERSION);
  admin.allow(
    acl({
      resourceType: 4,
      resourceName: "kafka-cluster",
      principal: "User:ANONYMOUS",
      operation: Operation.ALTER,
    }),
  );
  expect(forward()).toBe(NONE);
});

test("a group or a subscription with a name of more than 512 bytes gets no configs", () => {
  const { admin, connect } = started();
  const errorOf = (resourceType: number, resourceName: string, name: string) => {
    const configs = [{ name, configOperation: 0, value: "50000" }];
    const resources = [{ resourceType, resourceName, configs }];
    return connect(admin).call("incrementalAlterConfigs", { resources }).responses[0]?.errorCode;
  };
  expect([
    errorOf(32, "é".repeat(256), "consumer.session.timeout.ms"),
    errorOf(32, "é".repeat(257), "consumer.session.timeout.ms"),
    errorOf(16, "a".repeat(513), "interval.ms"),
  ]).toEqual([NONE, POLICY_VIOLATION, POLICY_VIOLATION]);
});
