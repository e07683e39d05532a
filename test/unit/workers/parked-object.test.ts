/** When the object of a parked controller trusts its summary, although its disk may be a copy. */

import { expect, test, vi } from "vitest";
import { UNFORMATTED_MEMBER } from "../../../src/controller/call-data/controller-facts.ts";
import { WAKE } from "../../../src/controller/call-data/parked.ts";
import { parkedStateOf } from "../../../src/controller/parking/idleness.ts";
import { updateAddedIds } from "../../../workers/bindings/added-controllers.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import type { LifecycleRequest } from "../../../workers/bindings/lifecycle.ts";
import type { ControllerFactories } from "../../../workers/controller/controller-wiring.ts";
import { ObjectLifecycle } from "../../../workers/controller/object-lifecycle.ts";
import { ParkedObject } from "../../../workers/controller/parking/parked-object.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { muteLog, ObjectState } from "./object-state.ts";

const HEALTH_CHECK = { kind: "read", sender: null, read: { what: "cluster" } } as const;

/** Controller 1 is parked. `api` is the call to any other controller. */
function parked({ controllers = 1, ids = [] as number[], variables = {} } = {}) {
  muteLog();
  const cluster = new Cluster({ seed: 7, controllers });
  cluster.format();
  const state = parkedStateOf(cluster.parts(1));
  const addedIds = vi.fn(async () => ids);
  const api = vi.fn<() => Promise<unknown>>(async () => ({ kind: "status", status: state.status }));
  const env = { ...variables, CONTROLLER: { getByName: () => ({ addedIds, api }) } };
  const { ctx, values } = new ObjectState("controller-1");
  const object = new ParkedObject(ctx, env as unknown as Env);
  object.park(state, undefined);
  const isAnswered = async () => (await object.replies([HEALTH_CHECK])) !== null;
  return { object, ctx, env: env as unknown as Env, values, state, addedIds, api, isAnswered };
}

test("a batch with one call that needs the controller gets no replies", async () => {
  const { object, addedIds } = parked({ controllers: 3 });
  expect(await object.replies([HEALTH_CHECK, HEALTH_CHECK])).toHaveLength(2);
  expect(await object.replies([HEALTH_CHECK, WAKE])).toBeNull();
  expect(addedIds).not.toHaveBeenCalled();
});

test("a sole voter checks the list once each time it parks, and not for its status", async () => {
  const { object, state, addedIds, isAnswered } = parked({ ids: [1] });
  const checks = () => addedIds.mock.calls.length;
  expect([await object.replies([{ kind: "status" }]), checks()]).toMatchObject([[{}], 0]);
  expect([await isAnswered(), await isAnswered(), checks()]).toEqual([true, true, 1]);
  expect([object.wake(), object.isParked, object.wake()]).toEqual([true, false, false]);
  expect(await isAnswered()).toBe(false);
  object.park(state, undefined);
  expect([await isAnswered(), checks()]).toEqual([true, 2]);
});

test("a sole voter wakes if another controller was added, also for a batch with a status call", async () => {
  const { object, isAnswered } = parked({ ids: [2] });
  await object.replies([{ kind: "status" }]);
  expect([await isAnswered(), await isAnswered()]).toEqual([false, false]);
  expect(await object.replies([{ kind: "status" }, HEALTH_CHECK])).toBeNull();
});

test.each<[string, () => Promise<unknown>, boolean]>([
  ["is unformatted", async () => ({ kind: "status", status: UNFORMATTED_MEMBER }), true],
  ["was deleted", async () => ({ kind: "not-controller" }), true],
  ["does not respond", () => Promise.reject(new Error("lost")), false],
])("whether a sole voter stays parked if an added controller %s", async (_, reply, expected) => {
  const { api, isAnswered } = parked({ ids: [2] });
  api.mockImplementation(reply);
  expect(await isAnswered()).toBe(expected);
});

test("a sole voter wakes for an added controller, although others on the list were deleted", async () => {
  const { api, state, isAnswered } = parked({ ids: [2, 3, 4] });
  const deleted = { kind: "not-controller" };
  const voter = { kind: "status", status: state.status };
  for (const reply of [deleted, voter, deleted]) api.mockResolvedValueOnce(reply);
  expect(await isAnswered()).toBe(false);
});

test("a sole voter wakes if the list cannot be read", async () => {
  const { addedIds, isAnswered } = parked();
  addedIds.mockRejectedValueOnce(new Error("lost"));
  expect([await isAnswered(), await isAnswered()]).toEqual([false, true]);
});

test.each([false, true])(
  "the summary is not used if the controller wakes during the check (and parks again: %s)",
  async (parksAgain) => {
    const { object, state } = parked();
    const replies = object.replies([HEALTH_CHECK]);
    object.wake();
    if (parksAgain) object.park({ ...state, status: { ...state.status, epoch: 99 } }, undefined);
    expect(await replies).toEqual(parksAgain ? [expect.objectContaining({ epoch: 99 })] : null);
  },
);

test("the summary is read from the storage for each call", async () => {
  const { values, isAnswered } = parked();
  await isAnswered();
  values.clear();
  expect(await isAnswered()).toBe(false);
});

test("a summary is ignored outside Cloudflare", () => {
  expect(parked({ variables: { [HOST_VARIABLE]: "single-process" } }).object.isParked).toBe(false);
});

test("the list keeps each controller that was ever added", () => {
  const { storage } = new ObjectState("added-controllers").ctx;
  for (const id of [0, 5, 0]) updateAddedIds(storage, id);
  expect(updateAddedIds(storage)).toEqual([0, 5]);
});

test("a controller is not created unless it could be added to the list", async () => {
  const { ctx, env, values, addedIds } = parked({
    variables: { [HOST_VARIABLE]: "single-process" },
  });
  values.clear();
  addedIds.mockRejectedValueOnce(new Error("lost"));
  const lifecycle = new ObjectLifecycle(ctx, env, {} as ControllerFactories);
  await expect(lifecycle.handle({ kind: "create" } as LifecycleRequest)).rejects.toThrow("lost");
  expect([addedIds.mock.calls, values.size]).toEqual([[[1]], 0]);
});
