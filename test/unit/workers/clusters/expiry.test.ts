/** A started controller stops at its cluster's expiry, without a call from the registry. */

import { registerHooks } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Env } from "../../../../workers/bindings/env.ts";
import { ObjectState } from "../object-state.ts";
import { registered } from "./records.ts";

const PLATFORM = new URL("../../../sim/http/platform/cloudflare-workers.ts", import.meta.url).href;
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { ControllerObject } = await import("../../../sim/http/platform/object-host.ts");
hooks.deregister();

test.each([
  [null, 9000, true],
  [9000, 9001, false],
  [9000, null, false],
])("after the expiry changes from %s to %s, it stops at 9000: %s", async (before, after, stops) => {
  vi.setSystemTime(2000);
  onTestFinished(() => void vi.useRealTimers());
  const record = { ...registered("a"), version: 1, dueMs: before };
  const { ctx, calls } = new ObjectState(`${record.key}/controller-1`);
  const object = new ControllerObject({ ...ctx, getWebSockets: () => [] }, {} as Env);
  await object.configure(record);
  await object.region();
  await object.configure({ ...record, version: 2, dueMs: after });
  expect(calls).not.toContain("abort");
  vi.setSystemTime(9000);
  await object.region();
  expect(calls.includes("abort")).toBe(stops);
});
