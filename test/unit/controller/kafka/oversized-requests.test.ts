/** A request that exceeds a limit fails at once, and the log says who has sent it. */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { SIZE } from "../../../../src/limits/limits.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import { encode } from "../../../../src/protocol/codec.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { defaultPrincipalData } from "../../../../src/protocol/messages/connection.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { acl } from "../../state/acls/acls.ts";
import { SecuredCluster } from "../sasl/secured-cluster.ts";
import {
  altering,
  creating,
  deleting,
  describing,
  many,
  TenantCluster,
} from "../tenant-cluster.ts";
import { enveloped } from "./requests.ts";

const BUFFER_BYTES = 1024 * 1024;
const SMALL_BUFFER = { "quorate.client.buffer.max.bytes": `${BUFFER_BYTES}` };
const TOO_MANY = many(SIZE.arrayElements + 1, (index) => `app-${index}`);
const REFUSED = { errorCode: ErrorCode.INVALID_REQUEST, responseData: null };

const exceeding = (limit: string) =>
  `The request exceeds the limit of ${limit}. Split it into smaller requests.`;
const PER_ARRAY = exceeding("30000 elements per array");
const BUFFER = exceeding("1048576 bytes (quorate.client.buffer.max.bytes)");

function linesOf({ logged }: Cluster) {
  return logged.filter(({ event }) => event === "request-too-large").map(({ fields }) => fields);
}

/** The line about a request of the tenant, whom its broker sees at 127.0.0.1. */
function lineOf(request: string, reason: string) {
  return { request, principal: "User:alice", host: "127.0.0.1", reason };
}

test("a forwarded request with too many elements gets INVALID_REQUEST", () => {
  const tenant = new TenantCluster({ controllers: 1 });
  expect(tenant.envelope("deleteTopics", deleting(TOO_MANY))).toEqual(REFUSED);
  expect(linesOf(tenant.cluster)).toEqual([lineOf("DeleteTopics", PER_ARRAY)]);
});

test("only CreateAcls may have a longer array, of 60,000 entries", () => {
  const tenant = new TenantCluster({ controllers: 1 });
  const creations = many(60_001, () => acl());
  expect(tenant.envelope("createAcls", { creations })).toEqual(REFUSED);
  const reason = exceeding("60000 elements per array");
  expect(linesOf(tenant.cluster)).toEqual([lineOf("CreateAcls", reason)]);
});

test("the client of ListPartitionReassignments learns the limit", () => {
  const tenant = new TenantCluster({ controllers: 1 });
  const topics = TOO_MANY.map((name) => ({ name, partitionIndexes: [0] }));
  expect(tenant.forward("listPartitionReassignments", { topics })).toMatchObject({
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: PER_ARRAY,
  });
  expect(linesOf(tenant.cluster)).toEqual([lineOf("ListPartitionReassignments", PER_ARRAY)]);
});

test("a forwarded request that is damaged still gets UNSUPPORTED_VERSION, as from Apache", () => {
  const { cluster, admin, connect } = tenantWithSmallBuffer();
  const header = { api: "deleteTopics", version: 6, correlationId: 1, clientId: "" } as const;
  const truncated = encodeRequest({ ...header, body: deleting(["app"]) }).slice(0, -3);
  const { errorCode } = connect(admin, "User:admin").call("envelope", enveloped(truncated));
  expect([errorCode, linesOf(cluster)]).toEqual([ErrorCode.UNSUPPORTED_VERSION, []]);
});

test("a direct request with too many elements is logged, and its connection is closed", () => {
  const { cluster, admin, connect } = tenantWithSmallBuffer();
  const stream = connect(admin.newClient("User:alice"), "User:alice");
  stream.post("deleteTopics", { topicNames: TOO_MANY }, 5);
  cluster.run(100);
  expect(stream.closeReason).toBe(PER_ARRAY);
  expect(linesOf(cluster)).toEqual([{ ...lineOf("DeleteTopics", PER_ARRAY), host: "10.0.0.1" }]);
});

test("a request that needs too much work is logged", () => {
  const { cluster, admin, connect, tenant } = tenantWithSmallBuffer();
  const value = many(1600, (index) => `${1e8 + index}:${1e8}`).join();
  const configs = [{ name: "leader.replication.throttled.replicas", value }];
  tenant.forward("createTopics", creating(["app"], 1, configs));
  const stream = connect(admin.newClient("User:alice"), "User:alice");
  stream.call("describeConfigs", describing(Array(2000).fill("app"), ["flush.ms"]));
  const reason =
    "The request needs too much work. Nothing was changed. Split it into smaller requests.";
  expect(linesOf(cluster)).toEqual([{ ...lineOf("DescribeConfigs", reason), host: "10.0.0.1" }]);
});

function tenantWithSmallBuffer() {
  const tenant = new TenantCluster({ controllers: 1, properties: SMALL_BUFFER });
  const { cluster, admin } = tenant;
  return { tenant, cluster, admin, connect: tenant.connect.bind(tenant) };
}

describe("a request that exceeds the buffer", () => {
  const HUGE = altering(TOO_MANY.slice(0, 40), [{ name: "a", value: "x".repeat(30_000) }]);
  const api = "incrementalAlterConfigs";

  /** The frame of an Envelope with the correlation ID 77. */
  function envelopeOf(name = "alice", clientId = ""): Uint8Array {
    const request = encodeRequest({ api, version: 1, correlationId: 1, clientId, body: HUGE });
    const principal = encode(defaultPrincipalData, 0, { type: "User", name });
    const body: RequestInit<"envelope"> = {
      ...enveloped(request),
      requestPrincipal: Uint8Array.of(0, 0, ...principal),
    };
    const header = { api: "envelope", version: 0, correlationId: 77, clientId: "101" } as const;
    return withLengthPrefix(encodeRequest({ ...header, body })).slice();
  }

  test.each([
    ["in one piece", 2 * BUFFER_BYTES],
    ["in pieces that are longer than the ends we keep", 65_536],
    ["in pieces that are shorter", 999],
  ])("is refused if a broker forwards it %s, and the broker can go on", (_, pieceBytes) => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin, "User:admin");
    const frame = envelopeOf();
    for (let start = 0; start < frame.length; start += pieceBytes) {
      expect(stream.frames).toEqual([]);
      stream.send(frame.subarray(start, start + pieceBytes));
    }
    expect(stream.frames.splice(0).map((one) => decodeResponse("envelope", 0, one))).toEqual([
      { correlationId: 77, body: REFUSED },
    ]);
    expect(linesOf(cluster)).toEqual([lineOf("IncrementalAlterConfigs", BUFFER)]);
    expect(stream.call("apiVersions", {}, 0).errorCode).toBe(ErrorCode.NONE);
  });

  test.each([1, 3, 6])("is refused if its first piece has %i bytes", (bytes) => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin, "User:admin");
    const frame = envelopeOf();
    stream.send(frame.subarray(0, bytes));
    stream.send(frame.subarray(bytes));
    expect([stream.closeReason, stream.frames.length]).toEqual([null, 1]);
    expect(linesOf(cluster)).toEqual([lineOf("IncrementalAlterConfigs", BUFFER)]);
  });

  test("is logged under the client's name, however long its client ID is", () => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    connect(admin, "User:admin").send(envelopeOf("alice", "c".repeat(30_000)));
    expect(linesOf(cluster)).toEqual([lineOf("IncrementalAlterConfigs", BUFFER)]);
  });

  test("is logged under the broker's name if the client's principal is too long to keep", () => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin, "User:admin");
    stream.send(envelopeOf("a".repeat(8000)));
    expect(decodeResponse("envelope", 0, stream.frames[0]!).body).toEqual(REFUSED);
    expect(linesOf(cluster)).toEqual([
      { request: "Envelope", principal: "User:admin", host: "10.0.0.1", reason: BUFFER },
    ]);
  });

  test("closes the broker's connection if more bytes follow before the response", () => {
    const { admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin, "User:admin");
    stream.send(Buffer.concat([envelopeOf(), Uint8Array.of(0)]));
    expect([stream.frames, stream.closeReason]).toEqual([
      [],
      "an Envelope is too large, and cannot be answered",
    ]);
  });

  test("closes the broker's connection if the Envelope's header is damaged", () => {
    const { admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin, "User:admin");
    const clientIdAt = 12;
    stream.send(envelopeOf().fill(0x80, clientIdAt, clientIdAt + 2));
    expect([stream.frames, stream.closeReason]).toEqual([
      [],
      "an Envelope is too large, and cannot be answered",
    ]);
  });

  test.each([4, 5])("closes the connection if its first %i bytes lack the API key", (bytes) => {
    const { cluster, tenant } = tenantWithSmallBuffer();
    const stream = cluster.connect(tenant.leaderId);
    stream.send(envelopeOf().subarray(0, bytes));
    expect([stream.closeReason?.slice(0, 8), linesOf(cluster)]).toEqual(["frame of", []]);
  });

  test("is logged once, however often its client repeats it within a minute", () => {
    const { cluster, tenant } = tenantWithSmallBuffer();
    const start = envelopeOf().subarray(0, 100);
    for (let i = 0; i < 5; i++) cluster.connect(tenant.leaderId).send(start);
    expect(linesOf(cluster)).toEqual([
      { ...lineOf("Envelope", BUFFER), principal: "User:ANONYMOUS" },
    ]);
  });

  test("is logged with only the start of a long principal", () => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    connect(admin, "User:admin").send(envelopeOf("a".repeat(1000)));
    expect(linesOf(cluster).map(({ principal }) => principal)).toEqual([
      `${"User:".padEnd(300, "a")}...`,
    ]);
  });

  test.each([
    ["a client sends it itself", "IncrementalAlterConfigs"],
    ["a client without CLUSTER_ACTION forwards it", "Envelope"],
  ])("closes the connection at its first bytes if %s", (_, request) => {
    const { cluster, admin, connect } = tenantWithSmallBuffer();
    const stream = connect(admin.newClient("User:alice"), "User:alice");
    const direct = encodeRequest({ api, version: 1, correlationId: 1, clientId: "", body: HUGE });
    stream.send((request === "Envelope" ? envelopeOf() : withLengthPrefix(direct)).slice(0, 100));
    expect(stream.closeReason).toMatch(/^frame of \d+ bytes: 0 to 1048576 bytes are allowed$/);
    expect(linesOf(cluster)).toEqual([{ ...lineOf(request, BUFFER), host: "10.0.0.1" }]);
  });

  test("closes a connection that has not logged in, even without an authorizer", () => {
    const properties = { ...SMALL_BUFFER, "authorizer.class.name": "" };
    const cluster = SecuredCluster.formatted({ properties });
    const stream = cluster.openSasl();
    stream.send(envelopeOf().subarray(0, 100));
    expect([stream.closeReason?.slice(0, 8), linesOf(cluster)]).toEqual(["frame of", []]);
  });

  test.each([
    ["HTTP", Buffer.from("GET / HTTP/1.1\r\n")],
    ["TLS", Buffer.from("1603010200010001fc0303", "hex")],
  ])("is not logged if it is really %s", (_, bytes) => {
    const { cluster, tenant } = tenantWithSmallBuffer();
    const stream = cluster.connect(tenant.leaderId);
    stream.send(bytes);
    expect([stream.closeReason?.slice(0, 8), linesOf(cluster)]).toEqual(["frame of", []]);
  });
});
