/** The principal and address that requests are authorized with, and the log lines of denials. */

import { beforeEach, describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { AclOperation, PatternType, Permission } from "../../../../src/protocol/acl-vocabulary.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { acl, aclFilter, type Creation } from "../../state/acls/acls.ts";
import { creation } from "../kafka/requests.ts";
import { onCluster, principalBytes } from "./permission-row.ts";

let cluster: Cluster;
let leader: number;
let stream: Stream;

beforeEach(() => {
  const properties = {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:root",
  };
  cluster = new Cluster({ seed: 7, controllers: 1, metadataVersion: 33, properties });
  cluster.format();
  leader = cluster.leader();
  stream = cluster.connect(leader, "10.0.0.9");
});

function allow(...creations: readonly Creation[]): void {
  const { results } = cluster.callAsPeer(leader, "createAcls", { creations: [...creations] });
  expect(results.map(({ errorCode }) => errorCode)).toEqual(creations.map(() => 0));
}

const denials = () => cluster.logged.filter(({ event }) => event === "authorization-denied");

/** Sends a request in an Envelope, as a broker does for its client. */
function forward<N extends ApiName>(
  api: N,
  body: RequestInit<N>,
  { name = "alice", type = "User", address = [10, 0, 0, 1] } = {},
) {
  const version = APIS[api].request.maxVersion;
  const requestData = encodeRequest({ api, version, correlationId: 5, clientId: "c", body });
  const { errorCode, responseData } = stream.call("envelope", {
    requestData,
    requestPrincipal: principalBytes(name, type),
    clientHostAddress: Uint8Array.from(address),
  });
  if (errorCode !== 0) return errorCode;
  return decodeResponse(api, version, responseData ?? new Uint8Array(0)).body;
}

const quorum = {
  topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
};
const described = { errorCode: 0 };
const refused = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED };

describe("authorization of forwarded requests", () => {
  it("an Envelope is refused unless the broker has CLUSTER_ACTION", () => {
    expect(forward("describeQuorum", quorum, { name: "root" })).toBe(refused.errorCode);
    // A malformed one too: its content is not inspected.
    const empty = new Uint8Array(0);
    const nothing = { requestData: empty, requestPrincipal: empty, clientHostAddress: empty };
    expect(stream.call("envelope", nothing).errorCode).toBe(refused.errorCode);
    allow(onCluster(AclOperation.CLUSTER_ACTION));
    expect(forward("describeQuorum", quorum, { name: "root" })).toMatchObject(described);
    expect(stream.call("envelope", nothing).errorCode).toBe(
      ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
    );
  });

  it("a forwarded request is authorized with the client's principal, not the broker's", () => {
    allow(onCluster(AclOperation.CLUSTER_ACTION), onCluster(AclOperation.DESCRIBE));
    expect(forward("describeQuorum", quorum)).toMatchObject(refused);
    allow({ ...onCluster(AclOperation.DESCRIBE), principal: "User:alice" });
    expect(forward("describeQuorum", quorum)).toMatchObject(described);
    expect(forward("describeQuorum", quorum, { name: "bob" })).toMatchObject(refused);
    expect(forward("describeQuorum", quorum, { type: "Group" })).toMatchObject(refused);
  });

  it("a forwarded request is authorized with the client's address, IPv4 or IPv6", () => {
    const from = (host: string): Creation => ({
      ...onCluster(AclOperation.DESCRIBE),
      principal: "User:alice",
      host,
    });
    allow(onCluster(AclOperation.CLUSTER_ACTION), from("10.0.0.1"), from("2001:db8:0:0:0:0:0:1"));
    const ask = (address: number[]) => forward("describeQuorum", quorum, { address });
    expect(ask([10, 0, 0, 1])).toMatchObject(described);
    expect(ask([10, 0, 0, 2])).toMatchObject(refused);
    expect(ask([0x20, 1, 0x0d, 0xb8, ...Array(11).fill(0), 1])).toMatchObject(described);
    expect(ask([0x20, 1, 0x0d, 0xb8, ...Array(11).fill(0), 2])).toMatchObject(refused);
    expect(ask([...Array(10).fill(0), 0xff, 0xff, 10, 0, 0, 1])).toMatchObject(described);
  });

  it("a forwarded request with the wildcard principal is refused", () => {
    allow(onCluster(AclOperation.CLUSTER_ACTION), {
      ...onCluster(AclOperation.DESCRIBE),
      principal: "User:*",
    });
    expect(forward("describeQuorum", quorum)).toMatchObject(described);
    expect(forward("describeQuorum", quorum, { name: "*" })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
    });
  });

  it("a forwarded request with an UNKNOWN enum value gets UNSUPPORTED_VERSION", () => {
    allow(onCluster(AclOperation.CLUSTER_ACTION));
    const creations = [acl({ permissionType: 0 })];
    expect(forward("createAcls", { creations }, { name: "root" })).toBe(
      ErrorCode.UNSUPPORTED_VERSION,
    );
  });
});

describe("authorization of Kafka connections", () => {
  it("a Kafka connection without a token is authorized as User:ANONYMOUS with its client address", () => {
    allow({ ...onCluster(AclOperation.DESCRIBE), host: "10.0.0.9" });
    expect(stream.call("describeQuorum", quorum)).toMatchObject(described);
    expect(cluster.connect(leader, "10.0.0.8").call("describeQuorum", quorum)).toMatchObject(
      refused,
    );
  });

  it("the address of a Kafka connection is matched in Java's notation, and is loopback when unknown", () => {
    const hosts = ["127.0.0.1", "0:0:0:0:0:0:0:1", "10.0.0.1"];
    allow(...hosts.map((host) => ({ ...onCluster(AclOperation.DESCRIBE), host })));
    const ask = (host?: string) => cluster.connect(leader, host).call("describeQuorum", quorum);
    expect(ask()).toMatchObject(described);
    expect(ask("::1")).toMatchObject(described);
    expect(ask("::ffff:10.0.0.1")).toMatchObject(described);
    expect(ask("somewhere")).toMatchObject(refused);
  });

  it.each([
    ["createAcls", { creations: [acl({ resourceType: 0 })] }],
    ["deleteAcls", { filters: [aclFilter(), aclFilter({ operation: 0 })] }],
    ["describeAcls", aclFilter({ patternTypeFilter: 0 })],
  ] as const)("%s with an UNKNOWN enum value closes the connection", (api, body) => {
    stream.post(api, body as never);
    expect(stream.closeReason).toBe(`${APIS[api].name} has an UNKNOWN enum value`);
    expect(stream.frames).toEqual([]);
  });
});

describe("the log of authorization denials", () => {
  const line = {
    principal: "User:alice",
    operation: "CREATE",
    host: "10.0.0.1",
    resource: "Topic:LITERAL:orders",
    request: "CreateTopics",
    resourceRefCount: 1,
    rule: "DefaultDeny",
  };

  it("a denial is logged with the fields of Kafka's authorizer log", () => {
    allow(onCluster(AclOperation.CLUSTER_ACTION));
    cluster.logged.length = 0;
    forward("createTopics", creation("orders"));
    expect(denials()).toEqual([{ kind: "log", event: "authorization-denied", fields: line }]);
    const denial = acl({ operation: AclOperation.ALL, permissionType: Permission.DENY });
    allow({ ...denial, resourceName: "o", resourcePatternType: PatternType.PREFIXED });
    forward("createTopics", creation("orders"));
    expect(denials()[1]?.fields.rule).toBe(
      "MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=o, patternType=PREFIXED, " +
        "principal=User:alice, host=*, operation=ALL, permissionType=DENY])",
    );
  });

  it("a denied request and a denied Envelope are each logged once", () => {
    cluster.logged.length = 0;
    stream.call("describeQuorum", quorum);
    forward("describeQuorum", quorum);
    const [direct, envelope] = denials().map(({ fields }) => fields);
    const cluster1 = {
      principal: "User:ANONYMOUS",
      host: "10.0.0.9",
      resource: "Cluster:LITERAL:kafka-cluster",
    };
    expect(direct).toMatchObject({ ...cluster1, operation: "DESCRIBE", request: "DescribeQuorum" });
    expect(envelope).toMatchObject({
      ...cluster1,
      operation: "CLUSTER_ACTION",
      request: "Envelope",
    });
    expect(denials()).toHaveLength(2);
  });

  it("at most 50 denials are logged for one request, with truncated resource names", () => {
    allow(onCluster(AclOperation.CLUSTER_ACTION));
    cluster.logged.length = 0;
    const topics = Array.from({ length: 60 }, (_, i) => ({ ...creation(`t${i}`).topics?.[0] }));
    forward("createTopics", { topics: topics as never, timeoutMs: 1000 });
    expect(denials()).toHaveLength(51);
    expect(denials()[50]?.fields).toEqual({ omitted: 10 });
    forward("createTopics", creation("x".repeat(20_000)));
    expect(String(denials()[51]?.fields.resource)).toHaveLength(303);
  });

  it("quiet permission checks and allowed actions are not logged as denials", () => {
    allow(
      onCluster(AclOperation.CLUSTER_ACTION),
      acl({ resourceName: "*", operation: AclOperation.CREATE }),
    );
    cluster.logged.length = 0;
    expect(forward("createTopics", creation("orders"))).toMatchObject({
      topics: [{ name: "orders" }],
    });
    expect(denials()).toEqual([]);
  });
});
