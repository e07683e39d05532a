/** The defaults that depend on the host of a controller. */

import { expect, onTestFinished, test, vi } from "vitest";
import { controllerProperties } from "../../../workers/bindings/cluster-properties.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { DEV_GLOBAL, HOST_VARIABLE, listenerCheckerOf } from "../../../workers/bindings/host.ts";

const HOLD = "quorate.broker.silence.hold.ms";

const MACHINE = { [HOST_VARIABLE]: "machine", CONTROLLER_ID: "1", DIALER: {} };

test.each([
  ["on Cloudflare", {}, "900000"],
  ["on Cloudflare with a configured value", { CONTROLLER_PROPERTIES: { [HOLD]: "0" } }, "0"],
  ["under quorate start", { [HOST_VARIABLE]: "single-process" }, undefined],
  ["under quorate controller", MACHINE, undefined],
])("only Cloudflare holds the fencing of silent brokers by default (%s)", (_, env, holdMs) => {
  expect(controllerProperties(env as Env)[HOLD]).toBe(holdMs);
});

test("npm start holds the fencing of silent brokers only if it is configured to", () => {
  vi.stubGlobal(Symbol.for(DEV_GLOBAL), true);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(controllerProperties({})[HOLD]).toBe(undefined);
  expect(controllerProperties({ CONTROLLER_PROPERTIES: { [HOLD]: "5" } })[HOLD]).toBe("5");
});

test.each([
  { DIALER: {}, CONTROLLER_ID: "1", IS_QUORATE_DEV: "true", IS_SINGLE_PROCESS: "true" },
  { ...MACHINE, REGISTRY: {} },
])("the variables %j neither make Cloudflare another host nor add properties", (variables) => {
  const env = { ...variables, SECRET_PROPERTIES: '{"super.users":"User:a"}', LISTENER_CHECKER: {} };
  expect(controllerProperties(env as Env)).toEqual({ [HOLD]: "900000" });
  expect(listenerCheckerOf(env)).toBe(undefined);
});

test("a self-hosted controller gets the properties of its host", () => {
  const properties = { "super.users": "User:a", "delegation.token.secret.key": "secret" };
  const env = { ...MACHINE, SECRET_PROPERTIES: JSON.stringify(properties) };
  expect(controllerProperties(env as Env)).toEqual(properties);
});
