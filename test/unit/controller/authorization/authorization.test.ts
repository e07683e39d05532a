/**
 * Each served Kafka API requires exactly the permission that Kafka requires, and is refused as by
 * Kafka without it.
 */

import { beforeEach, describe, expect, it } from "vitest";
import type { Uuid } from "../../../../src/base/uuid.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { SERVED_APIS } from "../../../../src/controller/requests/kafka/served-apis.ts";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { aclFilter, type Creation } from "../../state/acls/acls.ts";
import { creation, heartbeat, registration } from "../kafka/requests.ts";
import { onCluster, TOPIC } from "./permission-row.ts";
import { ROWS } from "./required-permissions.ts";

/**
 * TOPIC_, GROUP_, CLUSTER_, TRANSACTIONAL_ID_ and DELEGATION_TOKEN_AUTHORIZATION_FAILED,
 * UNKNOWN_SERVER_ERROR.
 */
const DENIALS = [29, 30, 31, 53, 65, -1];

const PROPERTIES = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:root" };

let cluster: Cluster;
let leader: number;
let stream: Stream;
let topicId: Uuid;

beforeEach(() => {
  const options = { controllers: 1, metadataVersion: 33, properties: PROPERTIES };
  cluster = new Cluster({ seed: 7, ...options });
  cluster.format();
  leader = cluster.leader();
  const ask = <N extends ApiName>(api: N, body: RequestInit<N>) =>
    cluster.callAsPeer(leader, api, body);
  const { brokerEpoch } = ask("brokerRegistration", registration(cluster, 101));
  ask("brokerHeartbeat", heartbeat(101, brokerEpoch));
  topicId = ask("createTopics", creation(TOPIC)).topics[0]!.topicId;
  stream = cluster.connect(leader);
});

function allow(...creations: readonly Creation[]): void {
  const { results } = cluster.callAsPeer(leader, "createAcls", { creations: [...creations] });
  expect(results.map(({ errorCode }) => errorCode)).toEqual(creations.map(() => 0));
}

function ask(api: ApiName): object {
  return stream.call(api, ROWS[api].body(topicId) as never) as object;
}

/** All error codes of a response, at any depth. */
function codesOf(response: unknown): number[] {
  if (response === null || typeof response !== "object" || response instanceof Uint8Array)
    return [];
  return Object.entries(response).flatMap(([name, value]) =>
    name === "errorCode" ? [value as number] : codesOf(value),
  );
}

/** ACLs for all operations on the cluster that do not imply the given one. */
function otherAcls(operation: number): Creation[] {
  const { ALL, ANY, READ, WRITE, DELETE, ALTER, ALTER_CONFIGS, ...rest } = AclOperation;
  const implying = operation === AclOperation.DESCRIBE ? [] : [READ, WRITE, DELETE, ALTER];
  return [...Object.values(rest), ALTER_CONFIGS, ...implying]
    .filter((other) => other !== operation)
    .map(onCluster);
}

const OF_CLUSTER = SERVED_APIS.filter(
  (api) => ROWS[api].acl?.resourceType === ResourceType.CLUSTER,
);
const WITH_PERMISSION = SERVED_APIS.filter((api) => ROWS[api].acl !== null);
const PEERS_ONLY = WITH_PERMISSION.filter((api) => ROWS[api].peersOnly === true);
const FOR_CLIENTS = WITH_PERMISSION.filter((api) => ROWS[api].peersOnly !== true);

describe("authorization without any ACL", () => {
  it.each(SERVED_APIS)(
    "%s without an ACL gets the same error as from Kafka, and nothing is written",
    (api) => {
      const { logEndOffset } = cluster.status(leader);
      expect(ask(api)).toMatchObject(ROWS[api].refusal);
      expect(cluster.status(leader).logEndOffset).toBe(logEndOffset);
    },
  );
});

describe("authorization with all other cluster permissions", () => {
  it.each(OF_CLUSTER)(
    "%s is refused with all cluster permissions except the required one",
    (api) => {
      allow(...otherAcls(ROWS[api].acl?.operation ?? 0));
      expect(ask(api)).toMatchObject(ROWS[api].refusal);
    },
  );
});

describe("authorization with exactly the required permission", () => {
  it.each(FOR_CLIENTS)("%s is authorized with exactly the required permission", (api) => {
    allow(ROWS[api].acl as Creation);
    const codes = codesOf(ask(api));
    expect(codes.filter((code) => DENIALS.includes(code))).toEqual([]);
  });

  it.each(PEERS_ONLY)(
    "%s is refused on a Kafka connection even with the permission: it is for voters only",
    (api) => {
      allow(ROWS[api].acl as Creation);
      expect(ask(api)).toMatchObject(ROWS[api].refusal);
    },
  );
});

it("every API is authorized when no authorizer is configured", () => {
  const open = new Cluster({ seed: 7, controllers: 1 });
  open.format();
  const connection = open.connect(open.leader());
  for (const api of FOR_CLIENTS) {
    const body = ROWS[api].body(topicId) as never;
    const codes = codesOf(connection.call(api, body));
    expect(codes.filter((code) => DENIALS.includes(code))).toEqual([]);
  }
});

it("an old Fetch version gets the authorization error in each partition", () => {
  const topics = [
    { topic: "__cluster_metadata", partitions: [{ partition: 0, partitionMaxBytes: 1 }] },
  ];
  const old = stream.call("fetch", { maxWaitMs: 0, minBytes: 0, topics }, 4);
  expect(old.errorCode).toBe(0);
  expect(old.responses[0]?.partitions[0]).toMatchObject({ errorCode: 31, highWatermark: -1n });
});

it("a controller that does not know the ACLs yet responds with a retriable error, except to super users", () => {
  const open = { ...PROPERTIES, "allow.everyone.if.no.acl.found": "true" };
  const lonely = (properties: Record<string, string>) => {
    const three = new Cluster({ seed: 7, properties });
    three.format();
    for (const id of three.ids) three.kill(id);
    three.start(1);
    expect(three.status(1).highWatermark).toBe(-1);
    return three.connect(1).call("describeAcls", aclFilter());
  };
  expect(lonely(open)).toMatchObject({ errorCode: -1, errorMessage: null });
  // A super user is authorized, and then learns that this controller has no committed state to
  // describe.
  expect(lonely({ ...open, "super.users": "User:ANONYMOUS" })).toMatchObject({ errorCode: 41 });
});

describe("authorized operations in the DescribeCluster response", () => {
  const describeCluster = () =>
    stream.call("describeCluster", { endpointType: 2, includeClusterAuthorizedOperations: true })
      .clusterAuthorizedOperations;

  it("DescribeCluster returns the authorized operations of the caller", () => {
    allow(onCluster(AclOperation.ALTER));
    expect(describeCluster()).toBe((1 << AclOperation.ALTER) | (1 << AclOperation.DESCRIBE));
    allow(onCluster(AclOperation.ALL));
    expect(describeCluster()).toBe(8096);
  });

  it("DescribeCluster omits the authorized operations unless they are requested", () => {
    allow(onCluster(AclOperation.ALTER));
    const response = stream.call("describeCluster", { endpointType: 2 });
    expect(response.clusterAuthorizedOperations).toBe(-2147483648);
  });
});

it("a deleted ACL no longer grants its permission", () => {
  allow(onCluster(AclOperation.DESCRIBE));
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  expect(stream.call("describeQuorum", { topics }).errorCode).toBe(0);
  const { filterResults } = cluster.callAsPeer(leader, "deleteAcls", { filters: [aclFilter()] });
  expect(filterResults[0]?.matchingAcls).toHaveLength(1);
  expect(stream.call("describeQuorum", { topics }).errorCode).toBe(31);
});

it("the permission table of this test covers every API", () => {
  expect(Object.keys(ROWS).sort()).toEqual(Object.keys(APIS).sort());
});
