/** A small request must not cause a large response by having a long text repeated. */

import { expect, test } from "vitest";
import { Cluster } from "../../../../harness/controller/cluster.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection/default-principal-data.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { acl, type Creation, importAcls } from "../../state/acls/acls.ts";
import { creation, enveloped, joinBroker } from "./requests.ts";

const LONG = "x".repeat(32_000);
const BROKER = 4;
const WITH_AUTHORIZER = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

function connect(properties: Record<string, string> = {}, imported: readonly Creation[] = []) {
  const cluster = new Cluster({ seed: 1, controllers: 1, properties });
  cluster.format();
  const stream = cluster.connect(1);
  joinBroker(cluster, stream);
  importAcls(cluster, imported);
  return stream;
}

function setDefault(stream: ReturnType<typeof connect>, name: string, value: string): void {
  const resource = { resourceType: BROKER, resourceName: "", configs: [{ name, value }] };
  const { responses } = stream.call("incrementalAlterConfigs", { resources: [resource] });
  expect(responses[0]?.errorCode).toBe(ErrorCode.NONE);
}

test("the errors for the partitions of an unknown topic quote only the start of its name", () => {
  const stream = connect();
  const quoted = `${"x".repeat(249)}...`;
  const elected = stream.call("electLeaders", {
    topicPartitions: [{ topic: LONG, partitions: [0] }],
  });
  expect(elected.replicaElectionResults[0]?.partitionResult[0]?.errorMessage).toBe(
    `No such topic as ${quoted}`,
  );
  const topics = [{ name: LONG, partitions: [{ partitionIndex: 0, replicas: [101] }] }];
  const { responses } = stream.call("alterPartitionReassignments", { topics });
  expect(responses[0]?.partitions[0]?.errorMessage).toBe(`Unable to find a topic named ${quoted}.`);
});

test("CreateTopics stops repeating long defaults, and still accepts the topics", () => {
  const stream = connect({ "log.cleanup.policy": `${"delete,".repeat(4500)}delete` });
  const topics = Array.from({ length: 300 }, (_, i) => ({
    name: `t${i}`,
    numPartitions: 1,
    replicationFactor: 1,
  }));
  const results = stream.call("createTopics", { topics, validateOnly: true }).topics;
  expect(new Set(results.map(({ errorCode }) => errorCode))).toEqual(new Set([ErrorCode.NONE]));
  expect(results.at(-1)).toMatchObject({
    topicConfigErrorCode: ErrorCode.POLICY_VIOLATION,
    configs: [],
  });
});

test("the names of configs count towards the limit of DescribeConfigs, and have at most 512 characters", () => {
  const stream = connect();
  for (const digit of "0123456789") setDefault(stream, digit.repeat(512), "1");
  const resource = { resourceType: BROKER, resourceName: "" };
  const resources = Array(100).fill({ ...resource, configurationKeys: null });
  const { results } = stream.call("describeConfigs", { resources });
  expect(results.filter(({ errorCode }) => errorCode === ErrorCode.NONE)).toHaveLength(5);
  const tooLong = [{ ...resource, configs: [{ name: "x".repeat(513), value: "1" }] }];
  const { responses } = stream.call("incrementalAlterConfigs", { resources: tooLong });
  expect(responses[0]?.errorCode).toBe(ErrorCode.POLICY_VIOLATION);
});

test("the prefix of an ACL has at most 255 bytes", () => {
  const entry = { principal: "User:a", host: "*", operation: 3, permissionType: 3 };
  const creations = [86, 85].map((length) => ({
    ...entry,
    resourceType: 2,
    resourcePatternType: 4,
    resourceName: "€".repeat(length),
  }));
  const { results } = connect(WITH_AUTHORIZER).call("createAcls", { creations });
  expect(results.map(({ errorCode }) => errorCode)).toEqual([
    ErrorCode.POLICY_VIOLATION,
    ErrorCode.NONE,
  ]);
});

test("an ACL with long texts counts several times towards the limit of DeleteAcls", () => {
  const stream = connect(WITH_AUTHORIZER, [acl({ resourceName: LONG, principal: `User:${LONG}` })]);
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null };
  const errorCode = (count: number) =>
    stream.call("deleteAcls", { filters: Array(count).fill(filter) }).filterResults[0]?.errorCode;
  expect([errorCode(1000), errorCode(1)]).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.NONE]);
});

test("the names in new ACLs, credentials and quotas, and the principal of an Envelope, have at most 1,024 bytes", () => {
  const stream = connect(WITH_AUTHORIZER);
  function errorCodes(name: string) {
    const keys = { salt: new Uint8Array(8), saltedPassword: new Uint8Array(32) };
    const upsertions = [{ name, mechanism: 1, iterations: 4096, ...keys }];
    const ops = [{ key: "producer_byte_rate", value: 1 }];
    const entries = [{ entity: [{ entityType: "client-id", entityName: name }], ops }];
    return [
      stream.call("createAcls", { creations: [acl({ resourceName: name })] }).results,
      stream.call("alterUserScramCredentials", { upsertions }).results,
      stream.call("alterClientQuotas", { entries }).entries,
    ].map(([result]) => result?.errorCode);
  }
  expect(errorCodes("é".repeat(512))).toEqual(Array(3).fill(ErrorCode.NONE));
  expect(errorCodes("é".repeat(513))).toEqual(Array(3).fill(ErrorCode.POLICY_VIOLATION));
  const header = { version: 7, correlationId: 1, clientId: "" };
  const inner = encodeRequest({ ...header, api: "createTopics", body: creation("t") });
  function forward(name: string): number {
    const principal = encode(defaultPrincipalData, 0, { type: "User", name });
    const requestPrincipal = Uint8Array.of(0, 0, ...principal);
    return stream.call("envelope", { ...enveloped(inner), requestPrincipal }).errorCode;
  }
  expect([forward("x".repeat(1024)), forward("x".repeat(1040))]).toEqual([
    ErrorCode.NONE,
    ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
  ]);
});

test("the configs of a new topic have at most 73,728 characters", () => {
  const padded = ["retention.ms", "segment.ms", "flush.ms"].map((name) => ({
    name,
    value: "1000".padStart(32_000),
  }));
  const topics = [2, 3].map((count) => ({
    name: `t${count}`,
    numPartitions: 1,
    replicationFactor: 1,
    configs: padded.slice(0, count),
  }));
  const results = connect().call("createTopics", { topics }).topics;
  expect(results.map(({ errorMessage }) => errorMessage)).toEqual([
    null,
    "The configs of this resource can have 73728 characters in all.",
  ]);
});

test("a SCRAM salt has at most 512 bytes", () => {
  const stream = connect();
  const errorCode = (bytes: number) => {
    const keys = { salt: new Uint8Array(bytes), saltedPassword: new Uint8Array(32) };
    const upsertions = [{ name: "user", mechanism: 1, iterations: 4096, ...keys }];
    return stream.call("alterUserScramCredentials", { upsertions }).results[0]?.errorCode;
  };
  expect([errorCode(513), errorCode(512)]).toEqual([
    ErrorCode.UNACCEPTABLE_CREDENTIAL,
    ErrorCode.NONE,
  ]);
});

test("the configs of one resource have at most 524,288 characters", () => {
  const stream = connect();
  for (let i = 0; i < 16; i++) setDefault(stream, `name-${i}`, LONG);
  const resource = {
    resourceType: BROKER,
    resourceName: "",
    configs: [{ name: "b", value: LONG }],
  };
  const { responses } = stream.call("incrementalAlterConfigs", { resources: [resource] });
  expect(responses[0]).toMatchObject({
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: "The configs of this resource can have 524288 characters in all.",
  });
});

test.each([
  ["sets a config of a broker id with leading zeros", "101".padStart(12, "0"), "a", 0],
  ["deletes an unknown config of such an id", "101".padStart(12, "0"), "a", 1],
  ["deletes an unknown config with a long name", "101", LONG, 1],
])("a request that %s is refused", (_, resourceName, name, configOperation) => {
  const configs = [{ name, configOperation, value: "1" }];
  const resources = [{ resourceType: BROKER, resourceName, configs }];
  const { responses } = connect().call("incrementalAlterConfigs", { resources });
  expect(responses[0]?.errorCode).toBe(ErrorCode.POLICY_VIOLATION);
});

test("a default of topics has at most 256 characters", () => {
  const stream = connect();
  setDefault(stream, "log.retention.ms", "1".padStart(256, "0"));
  const configs = [{ name: "log.retention.ms", value: "1".padStart(257, "0") }];
  const resources = [{ resourceType: BROKER, resourceName: "", configs }];
  expect(stream.call("incrementalAlterConfigs", { resources }).responses[0]).toMatchObject({
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: "The value of log.retention.ms can have 256 characters.",
  });
});
