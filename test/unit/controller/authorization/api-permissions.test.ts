/** The permission that each call of the HTTP API requires. */

import { beforeEach, describe, expect, it } from "vitest";
import type { Uuid } from "../../../../src/base/uuid.ts";
import type { WriteApi } from "../../../../src/controller/call-data/api.ts";
import type { MetadataRead } from "../../../../src/controller/requests/reads/read-table.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { ApiName } from "../../../../src/protocol/apis.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { acl, type Creation } from "../../state/acls/acls.ts";
import { clusterWithTopic, type HttpClient, verdict } from "../gateway-calls/http-client.ts";
import { onCluster, TOPIC } from "./permission-row.ts";
import { ROWS } from "./required-permissions.ts";

const { DESCRIBE, DESCRIBE_CONFIGS, CLUSTER_ACTION, ALTER, DELETE, ALTER_CONFIGS } = AclOperation;
const ALL = { after: null, limit: 1000 };
const ABSENT = "absent";
/** TOPIC_, GROUP_ and CLUSTER_AUTHORIZATION_FAILED. */
const DENIALS = [29, 30, 31];

let cluster: Cluster;
let admin: HttpClient;
let alice: HttpClient;
let topicId: Uuid;

beforeEach(() => {
  ({ cluster, admin, alice, topicId } = clusterWithTopic());
});

function allow(...acls: readonly Creation[]): void {
  admin.allow(...acls.map((entry) => ({ ...entry, principal: "User:alice" })));
}

const clusterAcl = (operation: number) => onCluster(operation);
const topicAcl = (operation: number, resourceName: string) => acl({ operation, resourceName });

/** All error codes of a response, at any depth. */
function codesOf(answer: unknown): number[] {
  if (answer === null || typeof answer !== "object" || answer instanceof Uint8Array) return [];
  return Object.entries(answer).flatMap(([name, value]) =>
    name === "errorCode" ? [value as number] : codesOf(value),
  );
}

type RequiredAcls = {
  readonly [W in MetadataRead["what"]]: readonly [
    read: Extract<MetadataRead, { what: W }>,
    acl: Creation | null,
    refusal: string,
  ];
};

const OF_CLUSTER = "CLUSTER_AUTHORIZATION_FAILED";
const OF_TOPIC = "TOPIC_AUTHORIZATION_FAILED";
const ANY_ACL = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
};

/**
 * Null for reads that need no permission: their results have only what the caller is authorized to
 * see.
 */
const READS: RequiredAcls = {
  cluster: [{ what: "cluster" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  features: [{ what: "features" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  brokers: [{ what: "brokers" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  broker: [{ what: "broker", brokerId: 101 }, clusterAcl(DESCRIBE), OF_CLUSTER],
  controllers: [{ what: "controllers" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  quorum: [{ what: "quorum" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  acls: [{ what: "acls", filter: ANY_ACL, page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "scram-credentials": [{ what: "scram-credentials", page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "access-tokens": [{ what: "access-tokens", page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "access-token": [
    { what: "access-token", tokenId: "admin-token-" },
    clusterAcl(DESCRIBE),
    OF_CLUSTER,
  ],
  reassignments: [
    { what: "reassignments", topic: null, page: ALL },
    clusterAcl(DESCRIBE),
    OF_CLUSTER,
  ],
  plan: [
    { what: "plan", goal: { kind: "rebalance" }, page: ALL },
    clusterAcl(DESCRIBE),
    OF_CLUSTER,
  ],
  operation: [{ what: "operation" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  quotas: [{ what: "quotas", page: ALL }, clusterAcl(DESCRIBE_CONFIGS), OF_CLUSTER],
  "all-broker-configs": [
    { what: "all-broker-configs", page: ALL },
    clusterAcl(DESCRIBE_CONFIGS),
    OF_CLUSTER,
  ],
  "config-resources": [
    { what: "config-resources", type: "group", page: ALL },
    clusterAcl(DESCRIBE_CONFIGS),
    OF_CLUSTER,
  ],
  image: [{ what: "image", page: ALL }, clusterAcl(CLUSTER_ACTION), OF_CLUSTER],
  counts: [{ what: "counts", after: null }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "min-isr-counts": [{ what: "min-isr-counts", from: null }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "replica-counts": [
    { what: "replica-counts", brokerId: null, from: null },
    clusterAcl(DESCRIBE),
    OF_CLUSTER,
  ],
  policies: [{ what: "policies", page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  exemptions: [{ what: "exemptions" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "policy-violations": [
    { what: "policy-violations", policyName: null, from: null },
    clusterAcl(AclOperation.READ),
    OF_CLUSTER,
  ],
  "topic-protection": [
    { what: "topic-protection", name: TOPIC },
    topicAcl(DESCRIBE, TOPIC),
    OF_TOPIC,
  ],
  "absent-brokers": [{ what: "absent-brokers" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "stop-risks": [
    { what: "stop-risks", brokerIds: [1, 2], absentIds: [], from: null },
    clusterAcl(DESCRIBE),
    OF_CLUSTER,
  ],
  "broker-session": [
    { what: "broker-session", brokerId: 1, metadataOffset: -1 },
    clusterAcl(CLUSTER_ACTION),
    OF_CLUSTER,
  ],
  heartbeats: [{ what: "heartbeats" }, clusterAcl(DESCRIBE), OF_CLUSTER],
  "voter-sets": [{ what: "voter-sets", page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  elections: [{ what: "elections", page: ALL }, clusterAcl(DESCRIBE), OF_CLUSTER],
  history: [
    {
      what: "history",
      resource: { type: "TOPIC", name: TOPIC, partitionIndex: 0, configName: null },
      page: ALL,
    },
    clusterAcl(AclOperation.READ),
    OF_CLUSTER,
  ],
  diff: [
    { what: "diff", fromOffset: 8, toOffset: 11, kinds: null, page: ALL },
    clusterAcl(AclOperation.READ),
    OF_CLUSTER,
  ],
  "log-batch": [
    { what: "log-batch", offset: 0, timestampMs: null },
    clusterAcl(AclOperation.READ),
    OF_CLUSTER,
  ],
  timeline: [
    { what: "timeline", fromOffset: 0, toOffset: null, samples: 2 },
    clusterAcl(AclOperation.READ),
    OF_CLUSTER,
  ],
  "marked-partitions": [{ what: "marked-partitions", mark: "leaderless", page: ALL }, null, ""],
  topic: [{ what: "topic", name: TOPIC }, topicAcl(DESCRIBE, TOPIC), OF_TOPIC],
  configs: [
    { what: "configs", resource: { type: "topic", name: TOPIC } },
    topicAcl(DESCRIBE_CONFIGS, TOPIC),
    OF_TOPIC,
  ],
  topics: [{ what: "topics", page: ALL }, null, ""],
  "all-topic-configs": [{ what: "all-topic-configs", page: ALL }, null, ""],
  "replicas-of-broker": [{ what: "replicas-of-broker", brokerId: 101, page: ALL }, null, ""],
};

const GUARDED = Object.values(READS).filter(([, required]) => required !== null);

describe("permissions for HTTP reads", () => {
  it.each(GUARDED)(
    "a read of $what is refused without its permission and served with it",
    (...row) => {
      const [read, required, refusal] = row;
      // Unrelated permissions do not help.
      allow(topicAcl(AclOperation.ALL, "other"), clusterAcl(AclOperation.IDEMPOTENT_WRITE));
      expect(verdict(alice.read(read))).toBe(refusal);
      allow(required as Creation);
      expect(alice.read(read).kind).toBe("result");
    },
  );

  it("a read of broker configs requires DESCRIBE_CONFIGS on the cluster", () => {
    const read: MetadataRead = { what: "configs", resource: { type: "broker", name: "101" } };
    allow(topicAcl(DESCRIBE_CONFIGS, "101"));
    expect(verdict(alice.read(read))).toBe(OF_CLUSTER);
    allow(clusterAcl(DESCRIBE_CONFIGS));
    expect(alice.read(read).kind).toBe("result");
  });

  it("a read of client metrics configs requires DESCRIBE_CONFIGS on the cluster, of group configs on the group", () => {
    const read = (type: "group" | "client-metrics") =>
      verdict(alice.read({ what: "configs", resource: { type, name: "g" } }));
    allow(acl({ resourceType: 3, operation: DESCRIBE_CONFIGS, resourceName: "other" }));
    expect(read("group")).toBe("GROUP_AUTHORIZATION_FAILED");
    allow(acl({ resourceType: 3, operation: DESCRIBE_CONFIGS, resourceName: "g" }));
    expect([read("group"), read("client-metrics")]).toEqual(["result", OF_CLUSTER]);
    allow(clusterAcl(DESCRIBE_CONFIGS));
    expect(read("client-metrics")).toBe("result");
  });

  it("a read of the reassignments of one topic also requires DESCRIBE on the topic", () => {
    const read = (topic: string): MetadataRead => ({ what: "reassignments", topic, page: ALL });
    allow(clusterAcl(DESCRIBE));
    expect([TOPIC, ABSENT].map((name) => verdict(alice.read(read(name))))).toEqual([
      OF_TOPIC,
      OF_TOPIC,
    ]);
    allow(topicAcl(DESCRIBE, TOPIC));
    expect(alice.read(read(TOPIC)).kind).toBe("result");
  });

  it("a read of the log requires CLUSTER_ACTION, like the Fetch of a broker", () => {
    const log = { form: "records", fromOffset: 0, maxRecords: 1, maxWaitMs: 0 } as const;
    const ask = () => verdict(alice.ask({ kind: "log", sender: alice.sender, ...log }));
    allow(clusterAcl(DESCRIBE), clusterAcl(ALTER));
    expect(ask()).toBe(OF_CLUSTER);
    allow(clusterAcl(CLUSTER_ACTION));
    expect(ask()).toBe("log");
  });

  it("a refused read names the missing permission", () => {
    expect(alice.read({ what: "topic", name: TOPIC })).toEqual({
      kind: "refused",
      error: OF_TOPIC,
      message: "Not authorized: DESCRIBE permission on the topic is required.",
    });
    expect(alice.read({ what: "image", page: ALL })).toMatchObject({
      message: "Not authorized: READ permission on the cluster is required.",
    });
  });
});

const WRITES = [
  "createTopics",
  "deleteTopics",
  "createPartitions",
  "incrementalAlterConfigs",
  "createAcls",
  "deleteAcls",
  "alterPartitionReassignments",
  "electLeaders",
  "updateFeatures",
  "alterClientQuotas",
  "alterUserScramCredentials",
  "brokerRegistration",
  "brokerHeartbeat",
  "alterPartition",
  "allocateProducerIds",
  "assignReplicasToDirs",
  "unregisterBroker",
  "unregisterController",
  "addRaftVoter",
  "removeRaftVoter",
] as const satisfies readonly WriteApi[];

describe("permissions for HTTP changes", () => {
  const write = (api: WriteApi) =>
    alice.written(api, ROWS[api as keyof typeof ROWS].body(topicId) as never);

  it.each(WRITES)(
    "%s over HTTP is refused without its permission, and nothing is written",
    (api) => {
      const { logEndOffset } = cluster.status(admin.target);
      const reply = write(api);
      if (reply.kind === "written") expect(DENIALS).toContain(codesOf(reply.body).find(Boolean));
      else expect(verdict(reply)).toBe(OF_CLUSTER);
      expect(cluster.status(admin.target).logEndOffset).toBe(logEndOffset);
    },
  );

  it.each(WRITES)("%s over HTTP is authorized with exactly the required permission", (api) => {
    allow(ROWS[api as ApiName].acl as Creation);
    // A new leader has its clients repeat a change of the voters that it cannot accept.
    cluster.run(1000);
    const reply = write(api);
    expect(reply.kind).toBe("written");
    if (reply.kind !== "written") return;
    expect(codesOf(reply.body).filter((code) => DENIALS.includes(code))).toEqual([]);
  });

  it("a change over HTTP with too many entries is refused because of its size", () => {
    const topics = Array.from({ length: 30_001 }, (_, index) => ({ name: `t${index}` }));
    expect(admin.written("deleteTopics", { topics, timeoutMs: 1000 })).toEqual({
      kind: "refused",
      error: "INVALID_REQUEST",
      message: "Unable to perform excessively large batch operation.",
    });
  });
});

describe("authorized operations over HTTP (KIP-430)", () => {
  const bits = (...operations: number[]) => operations.reduce((sum, one) => sum | (1 << one), 0);

  it("a topic is returned with the authorized operations of the caller", () => {
    const { READ, WRITE, CREATE } = AclOperation;
    const ask = (client: HttpClient) =>
      client.result({ what: "topic", name: TOPIC }).authorizedOperations;
    allow(topicAcl(READ, TOPIC), topicAcl(ALTER_CONFIGS, TOPIC));
    expect(ask(alice)).toBe(bits(READ, DESCRIBE, ALTER_CONFIGS, DESCRIBE_CONFIGS));
    expect(ask(admin)).toBe(
      bits(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
    );
  });

  it("the cluster is returned with the authorized operations of the caller", () => {
    const { CREATE, IDEMPOTENT_WRITE } = AclOperation;
    const ask = (client: HttpClient) => client.result({ what: "cluster" }).authorizedOperations;
    allow(clusterAcl(ALTER));
    expect(ask(alice)).toBe(bits(ALTER, DESCRIBE));
    const rest = [CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE];
    expect(ask(admin)).toBe(bits(CREATE, ALTER, DESCRIBE, ...rest));
  });
});
