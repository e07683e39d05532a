/** When the Durable Object of a controller lets the gateway erase it, and when it refuses. */

import { expect, onTestFinished, test, vi } from "vitest";
import { Prng } from "../../../src/base/prng.ts";
import { createControllerNode } from "../../../src/controller/controller-node.ts";
import { joiningDocument } from "../../../src/controller/quorum/hosted-quorum.ts";
import { clusterEnv } from "../../../workers/bindings/cluster-env.ts";
import { RECORD_KEY } from "../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import { forgetHostFaults } from "../../../workers/bindings/host-faults.ts";
import { HOLD_MS } from "../../../workers/bindings/lifecycle.ts";
import { ObjectLifecycle } from "../../../workers/controller/object-lifecycle.ts";
import { linkPeers } from "../../../workers/controller/peers/peer-link.ts";
import { sharedDocument } from "../../harness/controller/cluster-options.ts";
import { uuid } from "../state/cluster-state.ts";
import { registered } from "./clusters/records.ts";
import { muteLog, ObjectState } from "./object-state.ts";

const SOURCE = sharedDocument({ seed: 1 }, Prng.fromNumber(1));
const RECORD = registered("lifecycle");
const JOINING = { id: 4, directoryId: uuid(4), host: "127.0.0.1", port: 9096 };

/** The object of controller 4, with a real node whose peers never answer. */
function newObject() {
  muteLog();
  vi.useFakeTimers();
  vi.stubGlobal("scheduler", { wait: async () => {} });
  onTestFinished(() => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
    forgetHostFaults(4, RECORD.key);
  });
  const { ctx, calls, values } = new ObjectState(`${RECORD.key}/controller-4`);
  const CONTROLLER = { getByName: () => ({ addedIds: async () => [] }) };
  const deployment = { [HOST_VARIABLE]: "single-process", CONTROLLER } as unknown as Env;
  // With its own cluster, the voters that the object learns reach no other test.
  const env = clusterEnv(deployment, RECORD);
  const factories = { createNode: createControllerNode, connectPeers: linkPeers };
  const open = () => new ObjectLifecycle(ctx, env, factories);
  const lifecycle = open();
  const create = async (joining = JOINING, region?: string) => {
    const document = joiningDocument(SOURCE, joining, SOURCE.controllers);
    const reply = lifecycle.handle({ kind: "create", document, region });
    await vi.advanceTimersByTimeAsync(10);
    return reply;
  };
  const erase = (directoryId?: string) =>
    lifecycle.handle({ kind: "delete", directoryId, view: undefined });
  const wasErased = () => calls.includes("deleteAll");
  return { lifecycle, calls, values, open, create, erase, wasErased };
}

test("a controller that is being added is not erased by another request until the hold has ended", async () => {
  const { create, erase, wasErased } = newObject();
  expect(await create()).toMatchObject({ kind: "joining", directoryId: JOINING.directoryId });
  expect([await erase(), await erase(uuid(5)), wasErased()]).toEqual([
    { kind: "held" },
    { kind: "held" },
    false,
  ]);
  vi.setSystemTime(Date.now() + HOLD_MS);
  expect([await erase(), wasErased()]).toEqual([{ kind: "deleted", hadStorage: true }, true]);
});

test("a repeated creation keeps the directory ID, and a request that names it overrides the hold", async () => {
  const { create, erase } = newObject();
  await create();
  expect(await create({ ...JOINING, directoryId: uuid(5) })).toMatchObject({
    directoryId: JOINING.directoryId,
  });
  expect(await erase(JOINING.directoryId)).toEqual({ kind: "deleted", hadStorage: true });
});

test("a creation that is repeated after the hold has ended starts a new hold", async () => {
  const { create, erase } = newObject();
  await create();
  vi.setSystemTime(Date.now() + HOLD_MS);
  await create();
  expect(await erase()).toEqual({ kind: "held" });
});

test("an erased controller stays stopped, also in a new instance of its object", async () => {
  const { open, erase } = newObject();
  await erase();
  expect([open().ensureRunning(), await erase()]).toEqual([
    null,
    { kind: "deleted", hadStorage: false },
  ]);
});

test("after a restart, an erased controller still knows its cluster, and refers to the voters", async () => {
  const { lifecycle, values, open } = newObject();
  values.set(RECORD_KEY, RECORD);
  const endpoints = [{ id: 5, host: "127.0.0.1", port: 9097 }];
  const view = { endpoints, logEnd: { epoch: 1, endOffset: 5 } };
  await lifecycle.handle({ kind: "delete", view });
  expect([values.get(RECORD_KEY), open().referral.view]).toEqual([RECORD, view]);
});

test("an erased controller that is created again keeps running after a restart", async () => {
  const { open, create, erase } = newObject();
  await erase();
  expect(await create()).toMatchObject({ kind: "joining" });
  expect(open().ensureRunning()).not.toBeNull();
});

test("an erased controller stays stopped if its creation in another region is refused", async () => {
  const { lifecycle, open, create, erase } = newObject();
  await erase();
  expect(await create(JOINING, "oc")).toMatchObject({ kind: "refused" });
  expect([lifecycle.ensureRunning(), open().ensureRunning()]).toEqual([null, null]);
});

test("the storage of one of the first voters is not offered as a new controller", async () => {
  const { lifecycle, create, wasErased } = newObject();
  const document = { ...SOURCE, controllers: [...SOURCE.controllers, JOINING] };
  void lifecycle.ensureRunning()!.calls.api({ kind: "format", document });
  expect([await create(), wasErased()]).toEqual([{ kind: "occupied" }, false]);
});

test("a client that may not describe the cluster cannot make a controller measure its disk", async () => {
  const { lifecycle, create, calls } = newObject();
  await create();
  const sender = { requestId: "1", host: "127.0.0.1", credentials: null };
  const probe = { locates: false };
  const reply = lifecycle.ensureRunning()!.calls.api({ kind: "member", sender, probe });
  await vi.advanceTimersByTimeAsync(10);
  expect(await reply).toMatchObject({ kind: "member", refusal: { kind: "unauthenticated" } });
  expect(calls).not.toContain("sync");
});

test.each([
  { voterId: 1, isRemoved: true, erases: true },
  { voterId: 1, isRemoved: false, erases: false },
  { voterId: 4, isRemoved: true, erases: false },
])("a controller erases itself only if it was a voter and is none now: %j", async (row) => {
  const { lifecycle, wasErased } = newObject();
  const endpoints = [{ id: row.voterId, host: "127.0.0.1", port: 9093 }];
  const calls = { api: async () => ({ kind: "status", status: { isRemoved: row.isRemoved } }) };
  const view = { endpoints, logEnd: { epoch: 1, endOffset: 5 } };
  await lifecycle.deleteIfRemoved({ voters: { view }, calls } as never);
  expect(wasErased()).toBe(row.erases);
});
