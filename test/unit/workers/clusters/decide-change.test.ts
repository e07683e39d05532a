/** The rules by which the registry keeps a cluster from being deleted early or by mistake. */

import { expect, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import type { ClusterRecord, RegistryChange } from "../../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { decideChange } from "../../../../workers/gateway/registry/decide-change.ts";
import { registered } from "./records.ts";

const NOW_MS = 5000;
const WEEK_MS = 7 * 24 * 3_600_000;
const ACTIVE = registered("a");
const EXPIRING: ClusterRecord = { ...ACTIVE, dueMs: 9000 };
const DELETED: ClusterRecord = { ...EXPIRING, state: "deleted" };
const PURGED: ClusterRecord = { ...ACTIVE, state: "purged" };
const DELETE = { kind: "delete", purges: false } as const;
const REGISTER = { kind: "register", settings: {} } as const;

function decide(record: ClusterRecord | null, change: RegistryChange, env: Env = {}) {
  return decideChange(record, change, { env, name: "a", nowMs: NOW_MS, newKey: "new" });
}

function voterChanges(key: string): RegistryChange[] {
  return [
    { kind: "add-controller", key, id: 4, region: undefined },
    { kind: "remove-controller", key, id: 4 },
    { kind: "set-voters", key, voters: [] },
  ];
}

test("a deleted cluster keeps its storage for seven days, even if it was about to expire", () => {
  for (const record of [ACTIVE, EXPIRING])
    expect(decide(record, DELETE)).toEqual({ ...DELETED, dueMs: NOW_MS + WEEK_MS });
});

test.each([
  ["60", 60_000],
  ["0", 0],
])("DELETION_GRACE_SECONDS=%s keeps the storage for %i ms", (DELETION_GRACE_SECONDS, graceMs) => {
  const deleted = decide(ACTIVE, DELETE, { DELETION_GRACE_SECONDS });
  expect(deleted).toMatchObject({ dueMs: NOW_MS + graceMs });
});

test.each(["", "-1", "30d"])("DELETION_GRACE_SECONDS=%s blocks only deletions", (given) => {
  const env = { DELETION_GRACE_SECONDS: given };
  expect(decide(ACTIVE, DELETE, env)).toEqual({
    status: 500,
    message: "Invalid DELETION_GRACE_SECONDS: expected 0 to 999999999, without a unit.",
  });
  expect(decide(null, REGISTER, env)).toMatchObject({ state: "active" });
  expect(decide(ACTIVE, { ...DELETE, purges: true }, env)).toEqual(PURGED);
});

test("a retried deletion neither purges the cluster nor moves its purge", () => {
  for (const record of [DELETED, PURGED]) expect(decide(record, DELETE)).toBe(record);
});

test.each([
  [false, "deleted"],
  [true, "purged"],
])("a late deletion (purge: %s) spares another cluster of the same name", (purges, state) => {
  for (const record of [ACTIVE, DELETED]) {
    const remove = (createdMs: number) => decide(record, { kind: "delete", purges, createdMs });
    for (const other of [0, 999, 1001]) expect(remove(other)).toMatchObject({ status: 409 });
    expect(remove(1000)).toMatchObject({ state });
  }
});

test("undeleting cancels the purge, but not the expiry of an active cluster", () => {
  expect(decide(DELETED, { kind: "undelete" })).toEqual(ACTIVE);
  expect(decide(EXPIRING, { kind: "undelete" })).toBe(EXPIRING);
});

test("a cluster cannot be undeleted once its purge has begun", () => {
  expect(decide(PURGED, { kind: "undelete" })).toMatchObject({ status: 409 });
});

test.each([DELETED, PURGED])("a $state cluster keeps its name, and cannot be changed", (record) => {
  const update = { kind: "update", settings: { expiresInMs: 1 } } as const;
  for (const change of [REGISTER, update, ...voterChanges(record.key)])
    expect(decide(record, change)).toMatchObject({ status: 409 });
});

test("the administrator of an earlier cluster with the same name cannot change the voters", () => {
  for (const change of voterChanges("earlier"))
    expect(decide(ACTIVE, change)).toMatchObject({ status: 404 });
});

test("a new cluster gets a new key, and expires only on request", () => {
  expect(decide(null, REGISTER)).toMatchObject({ key: "new", createdMs: NOW_MS, dueMs: null });
  const expiring = decide(null, { kind: "register", settings: { expiresInMs: 70 } });
  expect(expiring).toMatchObject({ dueMs: NOW_MS + 70 });
});

test("a retried registration keeps the cluster as it is", () => {
  expect(decide(EXPIRING, { kind: "register", settings: { size: 3 } })).toBe(EXPIRING);
});

test.each([
  { size: 5 },
  { controllerIds: [1, 2, 4] },
  { regions: ["oc"] },
  { jurisdiction: "eu" },
  { properties: { "num.partitions": "2" } },
] as const)("registering an existing cluster with %j is refused", (settings) => {
  expect(decide(ACTIVE, { kind: "register", settings })).toMatchObject({ status: 409 });
});

test.each([
  [undefined, 9000],
  [null, null],
  [70, NOW_MS + 70],
])(
  "an update with the lifetime %s makes the expiry %s, and keeps the rest",
  (expiresInMs, dueMs) => {
    const record = { ...EXPIRING, properties: { "num.partitions": "2" } };
    const updated = decide(record, { kind: "update", settings: { expiresInMs } });
    expect(updated).toEqual({ ...record, dueMs, kept: {} });
  },
);

test.each([
  ["quorate.http.authentication.required", "false", "only be set for the whole deployment"],
  ["quorate.http.client.address.header", "X-Forged", "only be set for the whole deployment"],
  ["delegation.token.secret.key", "secret", "is a secret"],
  ["authorizer.class.name", STANDARD_AUTHORIZER, "super.users"],
  ["authoriser.class.name", "misspelt", "has no effect"],
  ["num.partitions", "many", "num.partitions"],
])("a cluster cannot be created with %s=%s, or get it later", (name, value, reason) => {
  const settings = { properties: { [name]: value } };
  const refusal = { status: 400, message: expect.stringContaining(reason) };
  expect(decide(null, { kind: "register", settings })).toEqual(refusal);
  expect(decide(ACTIVE, { kind: "update", settings })).toEqual(refusal);
});

test("an update cannot lock out the administrator if the authorizer was set elsewhere", () => {
  const rights = { "authorizer.class.name": STANDARD_AUTHORIZER, "super.users": "User:admin" };
  const setUsers = (record: ClusterRecord, users: string | null, env: Env) =>
    decide(record, { kind: "update", settings: { properties: { "super.users": users } } }, env);
  const [own, deployment] = [{ ...ACTIVE, properties: rights }, { CONTROLLER_PROPERTIES: rights }];
  const refusal = { status: 400, message: expect.stringContaining("include the administrator") };
  expect(setUsers(ACTIVE, "User:other", deployment)).toEqual(refusal);
  expect(setUsers(own, null, {})).toEqual(refusal);
  expect(setUsers(own, null, deployment)).toMatchObject({ state: "active" });
});

test("the record remembers each controller that was ever added, so that a purge finds it", () => {
  let record: ClusterRecord = { ...ACTIVE, addedIds: [7] };
  for (const change of voterChanges(record.key)) record = decide(record, change) as ClusterRecord;
  expect(record).toMatchObject({ controllerIds: [1, 2, 3], addedIds: [7, 4] });
});
