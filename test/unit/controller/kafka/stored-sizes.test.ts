/** The limits on the size of stored names and values, and on the number of partitions. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { acl, type Creation, importAcls } from "../../state/acls/acls.ts";
import { TenantCluster } from "../tenant-cluster.ts";
import { creation, enveloped, joinBroker } from "./requests.ts";

const { NONE, POLICY_VIOLATION } = ErrorCode;
const LONG = "x".repeat(32_000);
const BROKER = 4;
const WITH_AUTHORIZER = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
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
  expect(responses[0]?.errorCode).toBe(NONE);
}

test("an ACL with long texts counts several times towards the limit of DeleteAcls", () => {
  const stream = connect(WITH_AUTHORIZER, [acl({ resourceName: LONG, principal: `User:${LONG}` })]);
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  const filter = { ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null };
  const errorCode = (count: number) =>
    stream.call("deleteAcls", { filters: Array(count).fill(filter) }).filterResults[0]?.errorCode;
  expect([errorCode(1000), errorCode(1)]).toEqual([ErrorCode.INVALID_REQUEST, NONE]);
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
  expect(errorCodes("é".repeat(512))).toEqual(Array(3).fill(NONE));
  expect(errorCodes("é".repeat(513))).toEqual(Array(3).fill(POLICY_VIOLATION));
  const header = { version: 7, correlationId: 1, clientId: "" };
  const inner = encodeRequest({ ...header, api: "createTopics", body: creation("t") });
  function forward(name: string): number {
    const principal = encode(defaultPrincipalData, 0, { type: "User", name });
    const requestPrincipal = Uint8Array.of(0, 0, ...principal);
    return stream.call("envelope", { ...enveloped(inner), requestPrincipal }).errorCode;
  }
  expect([forward("x".repeat(1024)), forward("x".repeat(1025))]).toEqual([
    NONE,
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
    "The configs of this resource can have at most 73728 characters in all.",
  ]);
});

test("a SCRAM salt has at most 512 bytes", () => {
  const stream = connect();
  const errorCode = (bytes: number) => {
    const keys = { salt: new Uint8Array(bytes), saltedPassword: new Uint8Array(32) };
    const upsertions = [{ name: "user", mechanism: 1, iterations: 4096, ...keys }];
    return stream.call("alterUserScramCredentials", { upsertions }).results[0]?.errorCode;
  };
  expect([errorCode(513), errorCode(512)]).toEqual([ErrorCode.UNACCEPTABLE_CREDENTIAL, NONE]);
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
    errorCode: POLICY_VIOLATION,
    errorMessage: "The configs of this resource can have at most 524288 characters in all.",
  });
});

test("quorate.max.partitions limits new topics and partitions, and a deletion makes room", () => {
  const stream = connect({ "quorate.max.partitions": "10" });
  const topic = (name: string, numPartitions: number) => ({
    name,
    numPartitions,
    replicationFactor: 1,
  });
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

test("the names of a new config and of its resource have at most 1,024 bytes", () => {
  const stream = connect();
  const errorOf = (resourceType: number, resourceName: string, name: string) => {
    const configs = [{ name, configOperation: 0, value: "50000" }];
    const resources = [{ resourceType, resourceName, configs }];
    return stream.call("incrementalAlterConfigs", { resources }).responses[0]?.errorCode;
  };
  expect([
    errorOf(32, "é".repeat(512), "consumer.session.timeout.ms"),
    errorOf(32, "é".repeat(513), "consumer.session.timeout.ms"),
    errorOf(16, "a".repeat(1025), "interval.ms"),
    errorOf(BROKER, "", "a".repeat(1025)),
  ]).toEqual([NONE, POLICY_VIOLATION, POLICY_VIOLATION, POLICY_VIOLATION]);
});

test("the renewers of a delegation token can have 2,048 bytes by default", () => {
  const cluster = new TenantCluster({
    controllers: 1,
    properties: { "delegation.token.secret.key": "s" },
  });
  const create = (principalName: string) =>
    cluster.forward("createDelegationToken", {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [{ principalType: "User", principalName }],
    }).errorCode;
  expect([create("é".repeat(1024)), create("é".repeat(1025))]).toEqual([NONE, POLICY_VIOLATION]);
});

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
