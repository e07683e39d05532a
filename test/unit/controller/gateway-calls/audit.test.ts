/** The audit log: the caller, the resources and the outcome of each change, without secrets. */

import { bytesToHex } from "@noble/hashes/utils.js";
import { beforeEach, describe, expect, it } from "vitest";
import type { Uuid } from "../../../../src/base/uuid.ts";
import type { WriteApi } from "../../../../src/controller/call-data/api.ts";
import { AuditLog } from "../../../../src/controller/engine/reporting/audit-log.ts";
import { SIZE } from "../../../../src/limits/limits.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { principalBytes, TOPIC } from "../authorization/permission-row.ts";
import { ROWS } from "../authorization/required-permissions.ts";
import { creation } from "../kafka/requests.ts";
import { ADMIN, clusterWithTopic, guardedCluster, HttpClient, hashOf } from "./http-client.ts";

let cluster: Cluster;
let admin: HttpClient;
let alice: HttpClient;
let topicId: Uuid;

beforeEach(() => {
  ({ cluster, admin, alice, topicId } = clusterWithTopic());
  cluster.logged.length = 0;
});

function lines(event = "audit") {
  return cluster.logged.filter((line) => line.event === event).map(({ fields }) => fields);
}

function written<N extends WriteApi>(client: HttpClient, api: N, body = bodyOf(api)) {
  return client.written(api, body as never);
}

function bodyOf(api: WriteApi): unknown {
  return ROWS[api as keyof typeof ROWS].body(topicId);
}

const ALICE = { requestId: "request-1", principal: "User:alice", host: "10.0.0.1" };

/** All changes but the routine requests of brokers. */
type Denied = Exclude<
  WriteApi,
  "brokerHeartbeat" | "alterPartition" | "allocateProducerIds" | "assignReplicasToDirs"
>;

/** The resources of each request in the audit log. */
const RESOURCES: { readonly [N in Denied]: readonly string[] } = {
  createTopics: ["Topic:new"],
  deleteTopics: ["Topic:<id>", "Topic:unknown"],
  createPartitions: ["Topic:events"],
  incrementalAlterConfigs: ["TOPIC_CONFIG:events"],
  createAcls: ["Acl:TOPIC:orders for User:alice"],
  deleteAcls: ["Acl:USER:any for any"],
  alterPartitionReassignments: ["Topic:events"],
  electLeaders: ["Topic:events"],
  updateFeatures: [],
  alterClientQuotas: ["ClientQuota:user=alice"],
  alterUserScramCredentials: ["User:alice"],
  brokerRegistration: ["Broker:7"],
  unregisterBroker: ["Broker:101"],
  unregisterController: ["Controller:9"],
  addRaftVoter: ["Controller:9"],
  removeRaftVoter: ["Controller:9"],
};
const AUDITED = Object.keys(RESOURCES) as (keyof typeof RESOURCES)[];

describe("audited requests", () => {
  it.each(AUDITED)("A denied %s request is audited", (api) => {
    written(alice, api);
    const { highWatermark, epoch } = cluster.status(admin.target);
    expect(lines()).toEqual([
      {
        ...ALICE,
        tokenId: alice.sender.credentials?.tokenId,
        request: APIS[api].name,
        resources: RESOURCES[api].map((text) => text.replace("<id>", topicId)),
        resourceCount: RESOURCES[api].length,
        outcome: "denied",
        offset: highWatermark - 1,
        epoch,
      },
    ]);
  });

  it.each(AUDITED)("A successful %s request is audited", (api) => {
    const { logEndOffset } = cluster.status(admin.target);
    const reply = written(admin, api);
    const grown = cluster.status(admin.target).logEndOffset > logEndOffset;
    const found = lines();
    expect(found).toMatchObject([{ principal: "User:admin", request: APIS[api].name }]);
    expect(found[0]?.outcome === "changed").toBe(grown);
    if (reply.kind === "written") expect(found).toMatchObject([{ offset: reply.offset }]);
  });

  it.each(AUDITED)("A %s request on a Kafka connection is audited", (api) => {
    cluster.connect(1, "10.0.0.2", alice.sender.credentials).call(api, bodyOf(api) as never);
    const resources = RESOURCES[api].map((text) => text.replace("<id>", topicId));
    expect(lines()).toMatchObject([
      {
        principal: "User:alice",
        host: "10.0.0.2",
        tokenId: alice.sender.credentials?.tokenId,
        request: APIS[api].name,
        resources,
        outcome: "denied",
      },
    ]);
  });

  it("A forwarded change is audited with the broker and its client", () => {
    const body = { topicNames: [TOPIC], timeoutMs: 1000 };
    const requestData = encodeRequest({
      api: "deleteTopics",
      version: 5,
      correlationId: 1,
      clientId: "tool",
      body,
    });
    const broker = cluster.connect(1, "10.0.0.2", admin.sender.credentials);
    for (const name of ["carol", "admin"]) {
      broker.call("envelope", {
        requestData,
        requestPrincipal: principalBytes(name),
        clientHostAddress: Uint8Array.of(10, 0, 0, 3),
      });
    }
    const client = {
      host: "10.0.0.3",
      clientId: "tool",
      brokerPrincipal: "User:admin",
      brokerHost: "10.0.0.2",
      brokerTokenId: ADMIN.tokenId,
      resources: [`Topic:${TOPIC}`],
    };
    expect(lines()).toMatchObject([
      { ...client, principal: "User:carol", outcome: "denied" },
      {
        ...client,
        principal: "User:admin",
        outcome: "changed",
        offset: cluster.status(1).highWatermark - 1,
      },
    ]);
  });

  it("Each change of an access token is audited", () => {
    const token = { tokenId: "carol-token-", secretHash: hashOf("c") };
    const facts = { principal: "User:carol", description: "", lifetimeMs: null };
    admin.change({ what: "create", ...token, ...facts });
    admin.change({ what: "create", ...token, ...facts });
    admin.change({ what: "rotate", ...token, secretHash: hashOf("d"), overlapMs: 0 });
    alice.change({ what: "revoke", tokenId: token.tokenId });
    admin.change({ what: "revoke", tokenId: token.tokenId });
    admin.change({ what: "revoke", tokenId: token.tokenId });
    const about = { resources: ["AccessToken:carol-token-"], resourceCount: 1 };
    expect(lines()).toMatchObject([
      { ...about, request: "CreateAccessToken", outcome: "changed" },
      { ...about, request: "CreateAccessToken", outcome: "unchanged" },
      { ...about, request: "RotateAccessToken", outcome: "changed" },
      { ...about, request: "RevokeAccessToken", outcome: "denied", principal: "User:alice" },
      { ...about, request: "RevokeAccessToken", outcome: "changed", owner: "User:carol" },
      { ...about, request: "RevokeAccessToken", outcome: "RESOURCE_NOT_FOUND" },
    ]);
  });

  it("An audit line has the offset and the epoch of the change", () => {
    const reply = admin.written("createTopics", creation("orders"));
    if (reply.kind !== "written") throw new Error(reply.kind);
    const { offset, epoch } = reply;
    expect(lines()).toMatchObject([{ outcome: "changed", offset, epoch }]);
  });

  it("A change is audited with its response, after it is committed", () => {
    const three = guardedCluster({ controllers: 3 });
    const root = new HttpClient(three).addAdministratorToken();
    three.logged.length = 0;
    const change = { what: "revoke", tokenId: ADMIN.tokenId } as const;
    const request = { kind: "change-token", sender: root.sender, change } as const;
    const answer = three.post(root.target, request);
    const audits = () => three.logged.filter(({ event }) => event === "audit");
    expect(audits()).toEqual([]);
    expect(answer().kind).toBe("token-changed");
    expect(audits()).toMatchObject([{ fields: { outcome: "changed" } }]);
  });

  it("A refused change is audited with the reason", () => {
    admin.written("createTopics", creation(TOPIC));
    admin.written("createTopics", { ...creation("new"), validateOnly: true });
    admin.written(
      "deleteTopics",
      { topics: [{ name: TOPIC }], timeoutMs: 1000 },
      { resource: { kind: "topic", name: TOPIC }, etags: ["other"] },
    );
    const topics = Array.from({ length: SIZE.arrayElements + 1 }, (_, index) => ({
      name: `t${index}`,
    }));
    admin.written("deleteTopics", { topics, timeoutMs: 1000 });
    expect(lines().map(({ outcome }) => outcome)).toEqual([
      "TOPIC_ALREADY_EXISTS",
      "unchanged",
      "precondition-failed",
      "INVALID_REQUEST",
    ]);
    expect(lines()[3]).toMatchObject({ resourceCount: SIZE.arrayElements + 1 });
    expect(lines()[3]?.resources).toHaveLength(10);
  });

  it("Replays and reused idempotency keys are audited", () => {
    const send = (fingerprint: number) => {
      const retentionMs = 60_000;
      const idempotency = {
        key: "k",
        fingerprint: new Uint8Array(32).fill(fingerprint),
        retentionMs,
      };
      return cluster.api(admin.target, {
        kind: "write",
        sender: admin.sender,
        api: "createTopics",
        body: creation("orders"),
        idempotency,
      });
    };
    const first = send(1);
    cluster.run(1000);
    admin.written("createTopics", creation("payments"));
    send(1);
    send(2);
    if (first.kind !== "written") throw new Error(first.kind);
    const { offset } = first;
    expect(lines()).toMatchObject([
      { outcome: "changed", offset },
      { outcome: "changed" },
      { outcome: "replayed" },
      { outcome: "key-reused" },
    ]);
  });

  it("An unauthenticated change is audited without a principal", () => {
    written(new HttpClient(cluster, { ...ADMIN, secret: "guess" }), "createTopics");
    new HttpClient(cluster, null).change({ what: "revoke", tokenId: ADMIN.tokenId });
    const anonymous = { requestId: "request-1", principal: "", host: "10.0.0.1" };
    expect(lines()).toMatchObject([
      {
        ...anonymous,
        tokenId: ADMIN.tokenId,
        request: "CreateTopics",
        resources: [],
        outcome: "unauthenticated",
      },
      {
        ...anonymous,
        request: "RevokeAccessToken",
        resources: [`AccessToken:${ADMIN.tokenId}`],
        outcome: "unauthenticated",
      },
    ]);
  });

  it("A throttled change is audited", () => {
    const limited = guardedCluster({ properties: { "quorate.http.requests.per.second": "1" } });
    const root = new HttpClient(limited);
    for (let i = 0; i < 3; i++) root.change({ what: "revoke", tokenId: "x" });
    const audited = limited.logged.filter(({ event }) => event === "audit");
    const outcomes = audited.map(({ fields }) => fields.outcome);
    expect(outcomes).toEqual(["RESOURCE_NOT_FOUND", "RESOURCE_NOT_FOUND", "throttled"]);
  });
});

describe("requests that are not audited", () => {
  it("Heartbeats and reads are not audited", () => {
    written(admin, "brokerHeartbeat");
    written(alice, "brokerHeartbeat");
    new HttpClient(cluster, null).written("brokerHeartbeat", bodyOf("brokerHeartbeat") as never);
    admin.read({ what: "cluster" });
    alice.read({ what: "cluster" });
    expect(lines()).toEqual([]);
  });

  it("Changes of the gateway itself are not audited", () => {
    cluster.api(admin.target, {
      kind: "write",
      sender: null,
      api: "createTopics",
      body: creation("own"),
    });
    expect(lines()).toEqual([]);
  });
});

describe("content of audit lines", () => {
  it("Audit lines contain no config values, keys, secrets or hashes", () => {
    const value = "a-very-private-value";
    const secretHash = hashOf(value);
    const bytes = new Uint8Array(32).fill(0x5a);
    const change = { name: "sasl.jaas.config", configOperation: 0, value };
    admin.written("incrementalAlterConfigs", {
      resources: [{ resourceType: 4, resourceName: "", configs: [change] }],
      validateOnly: false,
    });
    admin.written("alterUserScramCredentials", {
      deletions: [],
      upsertions: [
        { name: "bob", mechanism: 1, iterations: 4096, salt: bytes, saltedPassword: bytes },
      ],
    });
    admin.change({
      what: "create",
      tokenId: "carol-token-",
      principal: "User:carol",
      secretHash,
      description: value,
      lifetimeMs: null,
    });
    new HttpClient(cluster, { ...ADMIN, secret: value }).change({ what: "revoke", tokenId: "x" });
    alice.change({ what: "rotate", tokenId: "carol-token-", secretHash, overlapMs: 0 });
    expect(lines()).toHaveLength(5);
    const text = JSON.stringify(cluster.logged);
    const hidden = [
      value,
      ...[secretHash, bytes, hashOf(ADMIN.secret)].flatMap((hash) => [
        bytesToHex(hash),
        [...hash].join(","),
        Buffer.from(hash).toString("base64"),
        Buffer.from(hash).toString("base64url"),
      ]),
    ];
    expect(hidden.filter((one) => text.includes(one))).toEqual([]);
  });

  it("Further lines name all resources of a change", () => {
    const names = [...Array.from({ length: 30 }, (_, i) => `${i}`.padEnd(200, "x")), TOPIC];
    for (const name of names.slice(0, -1)) admin.written("createTopics", creation(name));
    cluster.logged.length = 0;
    admin.written("deleteTopics", { topics: names.map((name) => ({ name })), timeoutMs: 1000 });
    expect(lines().flatMap(({ resources }) => resources)).toEqual(
      names.map((name) => `Topic:${name}`),
    );
    expect(lines().map(({ resourceIndex }) => resourceIndex)).toEqual([undefined, 10, 24]);
  });

  it("The audit log counts a control character as its escape sequence", () => {
    admin.written("deleteTopics", { topics: [{ name: "\x7f".repeat(249) }], timeoutMs: 1000 });
    expect(lines()[0]?.resources).toEqual([`Topic:${"\x7f".repeat(49)}...`]);
  });

  it("Long resource names are truncated in the audit log", () => {
    admin.written("deleteTopics", { topics: [{ name: "n".repeat(1000) }], timeoutMs: 1000 });
    expect(lines()[0]?.resources).toEqual([`Topic:${"n".repeat(294)}...`]);
  });

  it("The audit log omits refusals, but no changes, beyond 1,000 per event and reports their number", () => {
    const log = new AuditLog();
    const request = { principal: "p", host: "h", request: "q", resources: [] };
    const at = { offset: 1, epoch: 1 };
    for (let i = 0; i < 1003; i++) log.add({ request, outcome: "denied", at });
    log.add({ request, outcome: "changed", at });
    const taken = log.take();
    expect(taken).toHaveLength(1002);
    expect(taken.at(-2)).toMatchObject({ outcome: "changed" });
    expect(taken.at(-1)).toEqual({ omitted: 3 });
    expect(log.take()).toEqual([]);
  });
});

it("The log line of a denied authorization names its request", () => {
  written(alice, "createPartitions");
  alice.read({ what: "topic", name: TOPIC });
  const denied = { requestId: "request-1", principal: "User:alice", host: "10.0.0.1" };
  expect(lines("authorization-denied")).toMatchObject([
    {
      ...denied,
      operation: "ALTER",
      resource: "Topic:LITERAL:events",
      request: "CreatePartitions",
    },
    { ...denied, operation: "DESCRIBE", resource: "Topic:LITERAL:events", request: "Read topic" },
  ]);
});
