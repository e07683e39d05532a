// The requests that a controller accepts from the gateway of another process. The node trusts the types and the ranges of
// `ApiRequest`, so this schema enforces them.

import * as v from "valibot";
import { isUuid } from "../../src/base/uuid.ts";
import type { ApiRequest, WriteApi } from "../../src/controller/api/api.ts";
import { MAX_RETENTION_MS } from "../../src/controller/api/idempotency.ts";
import type { ImageItem } from "../../src/controller/api/read-result.ts";
import { hasUnknownEnumValue } from "../../src/controller/kafka/unknown-enum-values.ts";
import { hashOfSecret } from "../../src/controller/sasl/plain-server.ts";
import { APIS, type Api } from "../../src/protocol/apis.ts";
import { withDefaults } from "../../src/protocol/codec.ts";
import { MAX_HOLDER_LENGTH } from "../../src/state/brokers/decide-maintenance.ts";
import { ConfigResource } from "../../src/state/model/metadata-view.ts";

/** The longest string of the Kafka protocol. */
const MAX_TEXT_BYTES = 32_767;
/** The largest page of any route. */
const MAX_ITEMS = 10_000;
const MAX_WAIT_MS = 60_000;
/** A lifetime that leaves room for the current time in a safe integer. */
const MAX_DURATION_MS = 2 ** 50;

const integer = (min: number, max = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
const int8 = integer(-128, 127);
const int32 = integer(0, 2 ** 31 - 1);
const offset = integer(0);
const text = v.pipe(v.string(), v.maxBytes(MAX_TEXT_BYTES));
const orNull = v.nullable;
const flag = v.optional(v.boolean());
const sha256 = v.pipe(v.instance(Uint8Array), v.length(32));
const list = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(item), v.maxLength(MAX_ITEMS));
/** One of the keys. A record makes the compiler check that none is missing. */
const keyOf = <Key extends string>(record: Readonly<Record<Key, unknown>>) =>
  v.picklist(Object.keys(record) as Key[]);
const what = <const Name extends string, Entries extends v.ObjectEntries>(
  names: readonly Name[],
  entries: Entries,
) => v.object({ what: v.picklist(names), ...entries });
const kind = <const Name extends string, Entries extends v.ObjectEntries>(
  name: Name,
  entries: Entries,
) => v.object({ kind: v.literal(name), ...entries });

/** Only the secret proves the ownership of a token: brokers read its hash in the log. */
const credentials = v.pipe(
  v.object({ tokenId: text, secret: text }),
  v.transform(({ tokenId, secret }) => ({ tokenId, secretHash: hashOfSecret(secret) })),
);
const identity = v.object({
  requestId: text,
  host: text,
  credentials: orNull(credentials),
});
/** The gateway's own calls have no sender, all permissions and no audit line. They cannot change metadata. */
const sender = orNull(identity);
const page = v.object({ after: orNull(v.string()), limit: integer(1, MAX_ITEMS) });
const resource = v.object({
  type: v.picklist(["topic", "broker", "group", "client-metrics"]),
  name: v.string(),
});

const itemKind = keyOf<ImageItem["kind"]>({
  ...{ feature: 0, controller: 0, broker: 0, topic: 0, partition: 0, config: 0, quota: 0 },
  ...{ "scram-credential": 0, "delegation-token": 0, acl: 0, "producer-ids": 0 },
});
const writeApi = keyOf<WriteApi>({
  ...{ createTopics: 0, deleteTopics: 0, createPartitions: 0, incrementalAlterConfigs: 0 },
  ...{ createAcls: 0, deleteAcls: 0, alterPartitionReassignments: 0, electLeaders: 0 },
  ...{ updateFeatures: 0, alterClientQuotas: 0, alterUserScramCredentials: 0 },
  ...{ brokerRegistration: 0, brokerHeartbeat: 0, unregisterBroker: 0, unregisterController: 0 },
  ...{ addRaftVoter: 0, removeRaftVoter: 0 },
});

const planGoals = [
  kind("decommission", { brokerIds: list(int32) }),
  kind("rebalance", {}),
  kind("replication-factor", { topic: text, replicationFactor: integer(1, 2 ** 15 - 1) }),
];

const read = v.variant("what", [
  what(["cluster", "features", "brokers", "controllers", "heartbeats", "quorum"], {}),
  what(["all-broker-configs"], { page }),
  what(["all-topic-configs", "quotas", "scram-credentials", "access-tokens"], { page }),
  what(["image", "elections", "voter-sets"], { page }),
  what(["access-token"], { tokenId: text }),
  what(["counts"], { after: orNull(v.string()) }),
  what(["absent-brokers"], {}),
  what(["min-isr-counts"], { from: orNull(text) }),
  what(["replica-counts"], { brokerId: orNull(int32), from: orNull(text) }),
  what(["stop-risks"], { brokerIds: list(int32), absentIds: list(int32), from: orNull(text) }),
  what(["marked-partitions"], {
    mark: v.picklist([
      "reassigning",
      "leaderless",
      "imbalanced",
      "elr",
      "under-replicated",
      "at-min-isr",
      "under-min-isr",
    ]),
    page,
  }),
  what(["broker"], { brokerId: int32 }),
  what(["replicas-of-broker"], { brokerId: int32, page }),
  what(["topics"], { page, prefix: v.optional(text), includesFactors: flag }),
  what(["topic"], {
    name: text,
    partitions: v.optional(v.object({ from: offset, limit: integer(0, MAX_ITEMS) })),
  }),
  what(["configs"], { resource }),
  what(["config-resources"], { type: v.picklist(["group", "client-metrics"]), page }),
  what(["reassignments"], { topic: orNull(text), page }),
  what(["plan"], { goal: v.variant("kind", planGoals), page }),
  what(["operation"], {}),
  what(["acls"], {
    filter: v.object({
      ...{ resourceType: int8, patternType: int8, operation: int8, permissionType: int8 },
      ...{ resourceName: orNull(text), principal: orNull(text), host: orNull(text) },
    }),
    page,
  }),
  what(["history"], {
    resource: v.object({
      type: keyOf(ConfigResource),
      name: text,
      partitionIndex: orNull(offset),
      configName: orNull(text),
    }),
    page,
  }),
  what(["diff"], {
    fromOffset: integer(-1),
    toOffset: integer(-1),
    kinds: orNull(list(itemKind)),
    omitsImplied: flag,
    page,
  }),
  what(["log-batch"], { offset: orNull(offset), timestampMs: orNull(offset) }),
  what(["timeline"], { fromOffset: offset, toOffset: orNull(offset), samples: integer(2, 1000) }),
]);

const write = kind("write", {
  sender: identity,
  api: writeApi,
  body: v.unknown(),
  precondition: v.optional(
    v.object({
      resource: v.variant("kind", [kind("topic", { name: text }), kind("configs", { resource })]),
      etags: list(text),
    }),
  ),
  idempotency: v.optional(
    v.object({
      key: text,
      fingerprint: sha256,
      retentionMs: integer(0, MAX_RETENTION_MS),
      isOnlyAttempt: flag,
    }),
  ),
});

const holder = v.pipe(
  v.string(),
  v.maxLength(MAX_HOLDER_LENGTH),
  v.check((name) => name.isWellFormed()),
);
const maintenanceChange = v.variant("what", [
  what(["enable"], {
    brokerId: int32,
    holder,
    allowsUnavoidable: v.boolean(),
    isForced: v.boolean(),
  }),
  what(["disable"], { brokerId: int32, holder: orNull(holder), isForced: v.boolean() }),
]);

const tokenChange = v.variant("what", [
  what(["create"], {
    ...{ tokenId: text, principal: text, secretHash: sha256, description: text },
    lifetimeMs: orNull(integer(0, MAX_DURATION_MS)),
  }),
  what(["rotate"], { tokenId: text, secretHash: sha256, overlapMs: integer(0, MAX_DURATION_MS) }),
  what(["revoke"], { tokenId: text }),
]);

const snapshotId = v.object({ endOffset: offset, epoch: int32 });
const uuid = v.pipe(v.string(), v.check(isUuid));
/** The document that all controllers of `quorate start` share. */
const document = v.object({
  clusterId: text,
  controllers: list(
    v.object({ id: int32, host: text, port: integer(0, 65_535), directoryId: uuid }),
  ),
  metadataVersion: integer(0, 2 ** 15 - 1),
  features: v.record(text, integer(0, 2 ** 15 - 1)),
  accessToken: orNull(
    v.object({
      tokenId: text,
      principal: text,
      secretHash: v.pipe(text, v.regex(/^[0-9a-f]{64}$/)),
    }),
  ),
  restore: v.optional(
    v.object({
      restoreId: text,
      snapshotId,
      epoch: int32,
      timestampMs: offset,
      isComplete: v.exactOptional(v.literal(true)),
    }),
  ),
});

const assignment = v.object({ topic: text, partitionIndex: int32, replicas: list(int32) });
const operationChange = v.variant("what", [
  what(["start"], {
    operationId: uuid,
    goal: v.variant("kind", [...planGoals, kind("assignments", { partitions: list(assignment) })]),
    rateBytesPerSecond: v.optional(integer(0)),
    maxMovesPerBroker: v.optional(int32),
    validateOnly: flag,
  }),
  what(["pause", "resume", "cancel"], {}),
  what(["rate"], { rateBytesPerSecond: integer(0) }),
  what(["recommission"], { brokerIds: list(int32) }),
]);

const request = v.variant("kind", [
  write,
  kind("read", {
    sender,
    read,
    consistency: v.optional(
      v.variant("kind", [
        kind("committed", {}),
        kind("min-offset", { offset: integer(-1), anywhere: v.boolean() }),
        kind("at-offset", { offset: integer(-1), anywhere: v.boolean() }),
      ]),
    ),
    waits: flag,
    requiresProgress: flag,
  }),
  kind("log", {
    sender,
    form: v.picklist(["records", "raw"]),
    fromOffset: integer(-1),
    backwards: flag,
    maxRecords: integer(1, MAX_ITEMS),
    maxWaitMs: integer(0, MAX_WAIT_MS),
    filter: v.optional(
      v.object({ types: orNull(list(text)), topic: orNull(text), brokerId: orNull(int32) }),
    ),
    together: flag,
  }),
  kind("status", {}),
  kind("metrics", { sender }),
  kind("member", { sender: identity, probe: v.optional(v.object({ locates: v.boolean() })) }),
  kind("copy", { sender: identity, range: what(["facts", "snapshot", "log"], { start: offset }) }),
  kind("resolve-format", { release: orNull(text), features: v.record(text, v.number()) }),
  kind("format", { document, usesUpload: flag }),
  kind("upload-snapshot", {
    part: v.object({
      restoreId: text,
      snapshotId,
      position: offset,
      bytes: v.instance(Uint8Array),
    }),
  }),
  kind("change-operation", { sender: identity, change: operationChange }),
  kind("change-token", { sender: identity, change: tokenChange }),
  kind("transfer-leadership", { sender: identity, controllerId: int32 }),
  kind("change-maintenance", { sender: identity, change: maintenanceChange }),
  kind("snapshot", {
    sender,
    action: v.variant("what", [
      what(["list"], {}),
      what(["create"], { endOffset: offset }),
      what(["read"], { id: snapshotId, position: offset }),
    ]),
  }),
  kind("verify", { sender: identity, starts: v.boolean() }),
  kind("authenticate", {
    sender: identity,
    right: orNull(v.object({ operation: int8, resourceType: int8, resourceName: text })),
  }),
]);

/** Throws unless the body is a request of the API. Returns it without unknown fields. */
function checkedBody(name: WriteApi, body: unknown): object {
  const { request: schema }: Api = APIS[name];
  const checked = withDefaults(schema, schema.maxVersion, body as never);
  if (hasUnknownEnumValue(name, checked)) throw new Error(`${name} has an UNKNOWN enum value`);
  return checked;
}

/** Its parser can throw errors other than a ValiError. */
export const API_REQUEST = v.pipe(
  request,
  v.transform(
    (one) =>
      (one.kind === "write" ? { ...one, body: checkedBody(one.api, one.body) } : one) as ApiRequest,
  ),
);
