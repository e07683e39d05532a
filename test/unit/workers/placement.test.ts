/**
 * The location hints and the creation gate. Miniflare ignores hints and retries, so the bindings
 * are recorded here.
 */

import { expect, test } from "vitest";
import { controllerStub } from "../../../workers/bindings/controller-stub.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { decideChange } from "../../../workers/gateway/registry/decide-change.ts";
import { transportOf } from "../../../workers/gateway/transport/durable-object-transport.ts";

const retry = { maxRetries: 0 };

test("every stub has the location of its controller and no retries of the platform", async () => {
  const CONTROLLER = { getByName: (...args: unknown[]) => ({ api: async () => args }) };
  const env = { CONTROLLER, CONTROLLER_LOCATIONS: "weur, enam,mars" };
  const stubs = [3000, 3001, 3002].map((id) => controllerStub(env as unknown as Env, id));
  expect(await Promise.all(stubs.map((stub) => stub?.api({ kind: "status" })))).toEqual([
    ["controller-3000", { locationHint: "weur", retry }],
    ["controller-3001", { locationHint: "enam", retry }],
    ["controller-3002", { retry }],
  ]);
});

test("a first voter has the location at its position, and later ids take those locations in turn", async () => {
  const CONTROLLER = { getByName: (...args: unknown[]) => ({ api: async () => args }) };
  const env = { CONTROLLER, CONTROLLER_IDS: "2147483647, 0", CONTROLLER_LOCATIONS: "weur,enam" };
  const stubs = [0, 1, 2, 2_147_483_647].map((id) => controllerStub(env as unknown as Env, id));
  expect(await Promise.all(stubs.map((stub) => stub?.api({ kind: "status" })))).toEqual([
    ["controller-0", { locationHint: "enam", retry }],
    ["controller-1", { locationHint: "weur", retry }],
    ["controller-2", { locationHint: "enam", retry }],
    ["controller-2147483647", { locationHint: "weur", retry }],
  ]);
});

test("the gateway calls no id besides the voters, because a call would create its object", async () => {
  const names: string[] = [];
  const env = { CONTROLLER: { getByName: (name: string) => names.push(name) } };
  const reply = await transportOf(env as unknown as Env, () => {}).call(4, { kind: "status" });
  expect([reply.kind, names]).toEqual(["not-controller", []]);
});

test.each([
  [{}, {}, [3000, 3001, 3002]],
  [{ CONTROLLER_COUNT: "1" }, {}, [3000]],
  [{ CONTROLLER_COUNT: "3" }, { size: 1 }, [3000]],
  [{ CONTROLLER_COUNT: "3" }, { size: 5 }, [3000, 3001, 3002, 3003, 3004]],
  [{ CONTROLLER_COUNT: "1", CONTROLLER_IDS: "1,2,3" }, {}, [1, 2, 3]],
])("the variables %j and the settings %j give a new cluster the IDs %j", (vars, settings, ids) => {
  const scope = { env: vars as Env, name: "default", nowMs: 0, newKey: "key" };
  expect(decideChange(null, { kind: "register", settings }, scope)).toMatchObject({
    controllerIds: ids,
  });
});

test.each([
  [{ CONTROLLER_IDS: "1,1,2" }, "expected 1 to 9 distinct integers"],
  [{ CONTROLLER_IDS: "2147483648" }, "expected 1 to 9 distinct integers"],
  [{ CONTROLLER_LOCATIONS: "weur,eeur" }, "expected a region for each controller"],
  [{ CONTROLLER_LOCATIONS: "weur,eeur,mars" }, "expected a region for each controller"],
  [{ CONTROLLER_COUNT: "three" }, "expected 1 to 9"],
  [{ CONTROLLER_PROPERTIES: { num: { partitions: 3 } } }, "both in quotes"],
  [{ CONTROLLER_PROPERTIES: { "num.partitions": "0" } }, "num.partitions: expected an integer"],
])("no cluster is created with the variables %j", (vars, message) => {
  const scope = { env: vars as Env, name: "default", nowMs: 0, newKey: "key" };
  expect(decideChange(null, { kind: "register", settings: {} }, scope)).toEqual({
    status: 500,
    message: expect.stringContaining(message),
  });
});
