/** Envelopes, ApiVersions and DescribeCluster on a Kafka connection. */

import { beforeEach, expect, test } from "vitest";
import { encodeBytes } from "../../../../src/base/byte-writer.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { APIS, type RequestInit } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { creation, enveloped, heartbeat, joinBroker } from "./requests.ts";

let cluster: Cluster;

beforeEach(() => {
  cluster = new Cluster({ seed: 7 });
  cluster.format();
});

const lines = (name: string) =>
  cluster.logged.filter(({ event }) => event === name).map(({ fields }) => fields);

function innerCreate(): Uint8Array {
  return encodeRequest({
    api: "createTopics",
    version: 6,
    correlationId: 77,
    clientId: "admin",
    body: creation("forwarded"),
  });
}

test("a forwarded request gets its response inside the Envelope, with its own header and version", () => {
  const stream = cluster.connect(cluster.leader());
  joinBroker(cluster, stream);
  const { errorCode, responseData } = stream.call("envelope", enveloped(innerCreate()));
  expect(errorCode).toBe(0);
  const inner = decodeResponse("createTopics", 6, responseData ?? new Uint8Array(0));
  expect(inner.correlationId).toBe(77);
  expect(inner.body.topics[0]).toMatchObject({ name: "forwarded", errorCode: 0 });
});

test("an Envelope has its own error for an invalid principal, address or request, and for NOT_CONTROLLER", () => {
  const leader = cluster.leader();
  const stream = cluster.connect(leader);
  const code = (envelope: RequestInit<"envelope">): number =>
    stream.call("envelope", envelope).errorCode;
  const good = enveloped(innerCreate());
  expect(code({ ...good, requestPrincipal: Uint8Array.from([0, 0, 9]) })).toBe(
    ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
  );
  expect(code({ ...good, clientHostAddress: new Uint8Array(3) })).toBe(ErrorCode.INVALID_REQUEST);
  expect(code({ ...good, requestData: innerCreate().subarray(0, 20) })).toBe(
    ErrorCode.UNSUPPORTED_VERSION,
  );
  const notForwardable = encodeRequest({
    api: "brokerHeartbeat",
    version: 0,
    correlationId: 1,
    clientId: "x",
    body: heartbeat(1, 1n),
  });
  expect(code({ ...good, requestData: notForwardable })).toBe(ErrorCode.INVALID_REQUEST);
  const follower = cluster.connect(cluster.ids.find((id) => id !== leader) ?? 0);
  expect(follower.call("envelope", good).errorCode).toBe(ErrorCode.NOT_CONTROLLER);
});

/** The principal of alice with tagged fields of this size, and further bytes. */
function extendedPrincipal(fields: number, fieldBytes: number, trailingBytes = 0): Uint8Array {
  const plain = encode(defaultPrincipalData, 0, { type: "User", name: "alice" });
  return encodeBytes((writer) => {
    writer.int16(0);
    writer.raw(plain.subarray(0, -1));
    writer.uvarint(fields);
    for (let tag = 0; tag < fields; tag++) {
      writer.uvarint(tag);
      writer.uvarint(fieldBytes);
      writer.raw(new Uint8Array(fieldBytes));
    }
    writer.raw(new Uint8Array(trailingBytes));
  });
}

test.each([
  ["a token of 100 KB in a tagged field", extendedPrincipal(1, 100_000)],
  ["bytes after its data", extendedPrincipal(0, 0, 10_000)],
])("a forwarded principal with %s acts under its name", (_, requestPrincipal) => {
  const stream = cluster.connect(cluster.leader());
  joinBroker(cluster, stream);
  stream.call("envelope", { ...enveloped(innerCreate()), requestPrincipal });
  expect(lines("audit").at(-1)).toMatchObject({
    principal: "User:alice",
    request: "CreateTopics",
    outcome: "changed",
  });
});

test("a forwarded principal has no more tagged fields than a request", () => {
  const envelope = { ...enveloped(innerCreate()), requestPrincipal: extendedPrincipal(200_001, 0) };
  expect(cluster.connect(cluster.leader()).call("envelope", envelope).errorCode).toBe(
    ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
  );
});

test("a refused Envelope is logged with its reason, and an equal one only after a minute", () => {
  const stream = cluster.connect(cluster.leader(), "10.0.0.9");
  const envelope = { ...enveloped(innerCreate()), clientHostAddress: new Uint8Array(3) };
  for (let i = 0; i < 3; i++) stream.call("envelope", envelope);
  stream.call("envelope", { ...envelope, requestPrincipal: null });
  cluster.run(60_000);
  stream.call("envelope", envelope);
  const address = {
    host: "10.0.0.9",
    principal: "User:ANONYMOUS",
    error: "INVALID_REQUEST",
    reason: "The address of the client has 3 bytes. Allowed: 4 or 16.",
  };
  expect(lines("forwarded-request-refused")).toMatchObject([
    address,
    {
      error: "PRINCIPAL_DESERIALIZATION_FAILURE",
      reason: expect.stringContaining("principal.builder.class"),
      omittedBefore: 2,
    },
    address,
  ]);
});

test("ApiVersions lists the served APIs with their version ranges, and the finalized features", () => {
  const leader = cluster.leader();
  const stream = cluster.connect(leader);
  const response = stream.call("apiVersions", {
    clientSoftwareName: "apache-kafka-java",
    clientSoftwareVersion: "4.4.0",
  });
  expect(response.errorCode).toBe(0);
  const offered = new Map(response.apiKeys.map(({ apiKey, ...range }) => [apiKey, range]));
  expect(offered.get(APIS.fetch.key)).toEqual({ minVersion: 4, maxVersion: 18 });
  expect(offered.get(APIS.brokerHeartbeat.key)).toEqual({ minVersion: 0, maxVersion: 2 });
  const finalized = response.finalizedFeatures.map(({ name, maxVersionLevel }) => [
    name,
    maxVersionLevel,
  ]);
  expect(new Map(finalized as [string, number][])).toEqual(
    new Map([
      ["group.version", 1],
      ["kraft.version", 1],
      ["metadata.version", 25],
      ["transaction.version", 2],
    ]),
  );
  const invalid = stream.call("apiVersions", {
    clientSoftwareName: "-",
    clientSoftwareVersion: "",
  });
  expect(invalid.errorCode).toBe(ErrorCode.INVALID_REQUEST);
});

test("DescribeCluster lists the controllers, also at an inactive controller", () => {
  const leader = cluster.leader();
  cluster.run(1000);
  const follower = cluster.connect(cluster.ids.find((id) => id !== leader) ?? 0);
  const response = follower.call("describeCluster", { endpointType: 2 });
  expect(response).toMatchObject({
    errorCode: 0,
    endpointType: 2,
    clusterId: cluster.document.clusterId,
    controllerId: leader,
  });
  expect(response.brokers.map(({ brokerId, port }) => [brokerId, port])).toEqual([
    [1, 9093],
    [2, 9094],
    [3, 9095],
  ]);
  expect(follower.call("describeCluster", { endpointType: 1 }).errorCode).toBe(
    ErrorCode.MISMATCHED_ENDPOINT_TYPE,
  );
});

test.each([
  [
    "alice",
    {
      type: "NO_OP_RECORD",
      cause: { reason: "kafka-request", principal: "User:alice", request: "CreateTopics" },
    },
  ],
  ["ANONYMOUS", { type: "PARTITION_RECORD", cause: undefined }],
])("the log names the principal of a forwarded change unless it is anonymous: %s", (name, last) => {
  const stream = cluster.connect(cluster.leader());
  joinBroker(cluster, stream);
  const requestPrincipal = Uint8Array.of(
    0,
    0,
    ...encode(defaultPrincipalData, 0, { type: "User", name }),
  );
  stream.call("envelope", { ...enveloped(innerCreate()), requestPrincipal });
  const newest = { fromOffset: 1000, backwards: true, maxRecords: 1, maxWaitMs: 0 };
  const reply = cluster.api(cluster.leader(), {
    kind: "log",
    sender: null,
    form: "records",
    ...newest,
  });
  expect(reply).toMatchObject({ records: [last] });
});
