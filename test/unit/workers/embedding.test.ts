/** How Quorate recognizes a second instance of an object, and a copy of its `env`. */

import { expect, test, vi } from "vitest";
import type { Env } from "../../../workers/bindings/env.ts";
import { ensureSingleInstance } from "../../../workers/bindings/single-instance.ts";
import { resolverOf } from "../../../workers/gateway/registry/cluster-resolver.ts";

function isAborted(id: object, ensure = ensureSingleInstance): boolean {
  const abort = vi.fn();
  ensure({ id: id as DurableObjectId, abort });
  return abort.mock.calls.length > 0;
}

test("an object is never aborted twice in a row, even if the platform reuses or freezes its ID", () => {
  expect(
    Array(4)
      .fill({})
      .map((id) => isAborted(id)),
  ).toEqual([false, true, false, true]);
  expect(
    Array(2)
      .fill(Object.freeze({}))
      .map((id) => isAborted(id)),
  ).toEqual([false, false]);
});

test("a second instance is recognized although a reload has replaced the module", async () => {
  const url = new URL("../../../workers/bindings/single-instance.ts?reloaded", import.meta.url);
  const { ensureSingleInstance: reloaded } = await import(url.href);
  expect(reloaded).not.toBe(ensureSingleInstance);
  const [id, otherId] = [{}, {}];
  expect(isAborted(id)).toBe(false);
  expect([isAborted(otherId, reloaded), isAborted(id, reloaded)]).toEqual([false, true]);
});

const env = {
  CONTROLLER: {},
  REGISTRY: {},
  BOOTSTRAP_TOKEN: "1".repeat(32),
  CONTROLLER_PROPERTIES: { "super.users": "User:a" } as object,
} as Env;

test.each<object>([
  { CONTROLLER: {} },
  { REGISTRY: {} },
  { BACKUPS: { head() {} } },
  { BOOTSTRAP_TOKEN: "2".repeat(32) },
  { BOOTSTRAP_TOKEN: undefined },
  { DELEGATION_TOKEN_SECRET_KEY: "key" },
  { CONTROLLER_PROPERTIES: { "super.users": "User:b" } },
])("an env with %o is another deployment, even if it was changed in place", (change) => {
  const waitUntil = () => {};
  const copy = { ...env, CONTROLLER_PROPERTIES: { "super.users": "User:a" } };
  const resolver = resolverOf(copy, waitUntil);
  expect(resolverOf(Object.assign(copy, change), waitUntil)).not.toBe(resolver);
  expect(resolverOf(env, waitUntil)).toBe(resolver);
});
