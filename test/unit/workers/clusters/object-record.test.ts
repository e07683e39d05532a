/** What a controller's Durable Object does with the records that the registry sends it. */

import { expect, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import {
  type ClusterRecord,
  RECORD_KEY,
  SCOPE,
} from "../../../../workers/bindings/cluster-record.ts";
import { keptByRecord } from "../../../../workers/bindings/kept-values.ts";
import { objectEnv, storeRecord } from "../../../../workers/controller/object-record.ts";
import { ObjectState } from "../object-state.ts";
import { registered } from "./records.ts";

const RECORD = { ...registered("a"), version: 5 };

async function runningController() {
  const { ctx, calls } = new ObjectState(`${RECORD.key}/controller-1`);
  expect(objectEnv(ctx, {})).toBeNull();
  await storeRecord(ctx, RECORD, false);
  calls.length = 0;
  const send = (changes: Partial<ClusterRecord>) =>
    storeRecord(ctx, { ...RECORD, version: 6, ...changes }, true);
  return { calls, send, canRun: () => objectEnv(ctx, {}) !== null };
}

test.each([
  [{ dueMs: Number.MAX_SAFE_INTEGER }, ["put"], true],
  [{ dueMs: 9000 }, ["put"], false],
  [{ properties: { "super.users": "User:new" } }, ["put", "sync", "abort"], true],
  [{ state: "deleted" }, ["put", "sync", "abort"], false],
  [{ state: "purged" }, ["deleteAll", "sync", "abort"], false],
] as const)("a running controller handles %j with %j", async (changes, expected, runs) => {
  const { calls, send, canRun } = await runningController();
  await send(changes);
  expect([calls, canRun()]).toEqual([expected, runs]);
});

test("a running controller restarts when a property is removed, but not for a repeated record", async () => {
  const { calls, send } = await runningController();
  await send({ properties: { "super.users": "User:former" } });
  calls.length = 0;
  for (const _ of ["delivery", "retry"]) await send({ version: 7 });
  expect(calls).toEqual(["put", "sync", "abort"]);
});

test("a late record neither revives a deleted cluster nor stops an undeleted one", async () => {
  const { send, canRun } = await runningController();
  await send({ state: "deleted", version: 7 });
  await send({ state: "active", version: 6 });
  expect(canRun()).toBe(false);
  await send({ state: "active", version: 8 });
  await send({ state: "deleted", version: 7 });
  expect(canRun()).toBe(true);
});

test("the purge of another cluster with the same name removes nothing", async () => {
  const { calls, send } = await runningController();
  await expect(send({ key: "other", state: "purged" })).rejects.toThrow("another cluster");
  expect(calls).toEqual([]);
});

test("a controller imports the authorizer of the first release, also after a delivery without it", async () => {
  const { ctx, values } = new ObjectState(`${RECORD.key}/controller-1`);
  values.set(RECORD_KEY, RECORD).set("had-authorizer", true);
  await storeRecord(ctx, { ...RECORD, version: 6 }, false);
  expect(keptByRecord(objectEnv(ctx, {})![SCOPE]!.record!).imported).toEqual({
    "authorizer.class.name": STANDARD_AUTHORIZER,
  });
});

test("a delivery does not erase a value that an earlier release has noted only here", async () => {
  const { ctx, values } = new ObjectState(`${RECORD.key}/controller-1`);
  const kept = { "delete.topic.enable": { value: "false", namedMs: 7 } };
  values.set(RECORD_KEY, { ...RECORD, kept });
  await storeRecord(ctx, { ...RECORD, version: 6 }, false);
  expect(objectEnv(ctx, {})?.[SCOPE]?.record?.kept).toEqual(kept);
});
