/**
 * The registry and its routes, with imitated Durable Objects and a clock that the test sets.
 * test/process/clusters runs them in workerd, where a test cannot wait for a week.
 */

import { registerHooks } from "node:module";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type ClusterRecord,
  RECORD_KEY,
  type RegistryRpc,
  SCOPE,
} from "../../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { absentReply } from "../../../../workers/controller/object-record.ts";
import { createFetchHandler } from "../../../../workers/gateway/entry/serve.ts";
import { muteLog, ObjectState } from "../object-state.ts";

const PLATFORM = new URL("../../../sim/http/platform/cloudflare-workers.ts", import.meta.url).href;
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { RegistryObject } = await import("../../../../workers/gateway/registry/registry-object.ts");
hooks.deregister();

const BOOTSTRAP_TOKEN = "a-bootstrap-token-that-nobody-guesses";
const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;
const RETRY_MS = 10_000;
const A = "/registry/clusters/a";
const waitUntil = vi.fn();
const gateway = createFetchHandler(() => null, { hasRegistry: true, waitUntil });

/** A deployment with the clusters "a", which has these settings, and "b". */
async function deploy(settings = {}, variables = {}) {
  muteLog();
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  /** The last state that each object has received, by the object's name. */
  const received = new Map<string, string>();
  const versions = new Map<string, number>();
  const outage = { suffix: "none" };
  const replyOf = (name: string) => {
    const { ctx, values } = new ObjectState(name);
    const state = received.get(name);
    if (state === "active") return { kind: "not-formatted" };
    if (state === "deleted") values.set(RECORD_KEY, { state });
    return absentReply(ctx);
  };
  const controller = (name: string) => ({
    api: async () => replyOf(name),
    reads: async (reads: readonly unknown[]) => reads.map(() => replyOf(name)),
    region: async () => (name.endsWith(outage.suffix) ? Promise.reject(new Error("down")) : "enam"),
    async configure({ state, version }: ClusterRecord) {
      if (name.endsWith(outage.suffix)) throw new Error("the object is down");
      if (version <= (versions.get(name) ?? 0)) return;
      versions.set(name, version);
      received.set(name, state);
    },
  });
  const env = {
    BOOTSTRAP_TOKEN,
    CONTROLLER_IDS: "1,2,3",
    ...variables,
    CONTROLLER: { getByName: controller },
    REGISTRY: { getByName: (name: string): object => (name === "registry" ? registry : copy) },
  } as unknown as Env;
  const object = new ObjectState("registry");
  const registry = new RegistryObject(object.ctx, env);
  const copy = new RegistryObject(new ObjectState("registry-copy").ctx, env);
  async function respond(method: string, path: string, body?: object, token = BOOTSTRAP_TOKEN) {
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const init = { method, headers, body: JSON.stringify(body) };
    const request = new Request(`https://quorate.test${path}`, init);
    return gateway(request, env, {} as ExecutionContext);
  }
  async function send(...request: Parameters<typeof respond>) {
    const response = await respond(...request);
    await response.text();
    return response.status;
  }
  async function advance(ms: number) {
    vi.setSystemTime(Date.now() + ms);
    if (object.alarmMs === null || object.alarmMs > Date.now()) return;
    object.alarmMs = null;
    await registry.alarm();
  }
  expect(await send("PUT", A, settings)).toBe(200);
  await send("PUT", "/registry/clusters/b", {});
  const first = (await registry.find("a"))!;
  const stateAt = (name: string) => received.get(`${first.key}/${name}`);
  /** The state of "a" in the registry, followed by any other state that its controllers have. */
  async function state(): Promise<string> {
    expect(await registry.find("b")).toMatchObject({ state: "active" });
    const own = (await registry.find("a"))?.state ?? "absent";
    return [...new Set([own, ...[1, 2, 3].map((id) => stateAt(`controller-${id}`))])].join(", ");
  }
  return { env, object, registry, copy, first, outage, respond, send, advance, state, stateAt };
}

const ID_OF_A = "/clusters/a/v1/metadata/id";
const LIST_OF_A = "/clusters/a/kafka/v3/clusters";
const TOKEN = `kr_${"a".repeat(12)}_${"b".repeat(43)}`;

test.each([
  [{}, "apac-se"],
  [{ CONTROLLER_LOCATIONS: "enam,wnam,weur" }, "wnam"],
])("with %j, a creation from Oceania puts the registry's copy in %s", async (vars, region) => {
  const { env, registry } = await deploy({}, vars);
  const getByName = vi.spyOn(env.REGISTRY!, "getByName");
  await registry.change("c", { kind: "register", settings: { regions: ["me"] }, origin: "oc" });
  expect(getByName.mock.calls).toMatchObject([["registry-copy", { locationHint: region }]]);
});

test("only a formatted cluster's ID is recorded, and nothing is delivered for it", async () => {
  const { registry, first, object } = await deploy();
  await registry.recordClusterId("a", first.key, "too early");
  expect(await registry.find("a")).toEqual(first);
  const formatted = await registry.change("a", { kind: "mark-formatted", key: first.key });
  await registry.recordClusterId("a", first.key, "right");
  await registry.recordClusterId("a", "of an earlier cluster", "wrong");
  await registry.recordClusterId("unknown", first.key, "wrong");
  expect(await registry.find("a")).toEqual({ ...formatted, clusterId: "right" });
  expect(object.alarmMs).toBe(null);
});

test("empty controllers are lost once their own cluster has been formatted", async () => {
  const { registry, first, send } = await deploy();
  await registry.change("a", { kind: "mark-formatted", key: "of an earlier cluster" });
  expect(await send("GET", ID_OF_A)).toBe(404);
  await registry.change("a", { kind: "mark-formatted", key: first.key });
  expect(await send("GET", ID_OF_A)).toBe(409);
});

test("only a request for the ID looks up a cached cluster again, and the lookup outlasts it", async () => {
  const { registry, first, send } = await deploy();
  const lookUp = vi.spyOn(registry, "lookUp");
  await send("GET", "/clusters/a/metrics", undefined, TOKEN);
  expect(lookUp).toHaveBeenCalledTimes(0);
  waitUntil.mockClear();
  await send("GET", ID_OF_A);
  expect(lookUp).toHaveBeenCalledTimes(1);
  const keptAlive = await Promise.all(waitUntil.mock.calls.map(([work]) => work));
  expect(keptAlive.flatMap((env) => env?.[SCOPE]?.record.key ?? [])).toEqual([first.key]);
});

test("the registry reports a loss only for an active cluster that was formatted, and refuses to register it again", async () => {
  const { registry, first, respond, send } = await deploy();
  const reportsLoss = async () =>
    "storage_error" in (await (await respond("GET", A)).json<object>());
  expect([await reportsLoss(), await send("PUT", A, {})]).toEqual([false, 200]);
  await registry.change("a", { kind: "mark-formatted", key: first.key });
  expect([await reportsLoss(), await send("PUT", A, {})]).toEqual([true, 409]);
  expect([await send("DELETE", A), await reportsLoss()]).toEqual([200, false]);
});

test("only a cluster that exists has metrics, even if it is empty, and the deployment stays alive", async () => {
  const { registry, respond, send } = await deploy();
  const get = (path: string) => send("GET", path, undefined, TOKEN);
  expect(await (await respond("GET", "/metrics", undefined, TOKEN)).json()).toEqual({
    error_code: 404,
    message:
      "No cluster has the name default. To scrape another cluster, use /clusters/<name>/metrics.",
  });
  expect([await get("/readyz"), await get("/livez")]).toEqual([503, 200]);
  expect([await get("/clusters/a/metrics"), await get("/clusters/c/metrics")]).toEqual([200, 404]);
  // The gateway still has the record of the active cluster.
  await registry.change("a", { kind: "delete", purges: false });
  expect(await get("/clusters/a/metrics")).toBe(404);
});

test("a described cluster has its key, and the regions of its current voters", async () => {
  const { registry, first, outage, respond } = await deploy({ regions: ["weur", "eeur", "me"] });
  const { key } = first;
  for (const id of [4, 5])
    await registry.change("a", { kind: "add-controller", key, id, region: "enam" });
  const voters = [2, 4, 5].map((id) => ({ id, host: "127.0.0.1", port: 9090 + id }));
  await registry.change("a", { kind: "set-voters", key, voters });
  outage.suffix = "controller-5";
  expect(await (await respond("GET", A)).json()).toMatchObject({
    key,
    controller_ids: [2, 4, 5],
    regions: ["eeur", "enam", "unknown"],
  });
  const regions = async () => Object(await (await respond("GET", A)).json()).regions;
  // Empty controllers no longer know their regions, and a call would recreate deleted ones.
  await registry.change("a", { kind: "mark-formatted", key });
  expect(await regions()).toEqual(["eeur", "unknown", "unknown"]);
  await registry.change("a", { kind: "delete", purges: false });
  expect(await regions()).toEqual(["eeur", "unknown", "unknown"]);
});

test("empty controllers are lost if an earlier build has registered their cluster", async () => {
  const { registry, first, send } = await deploy();
  const { isUnformatted: _, ...earlier } = first;
  await registry.copy({ ...earlier, version: first.version + 100 });
  expect(await send("GET", ID_OF_A)).toBe(409);
});

test.each([
  { purges: false, isRegistryDown: true },
  { purges: true, isRegistryDown: false },
])(
  "a gateway that has missed a deletion reports no loss: %j",
  async ({ purges, isRegistryDown }) => {
    const { registry, first, send } = await deploy();
    await registry.change("a", { kind: "mark-formatted", key: first.key });
    expect(await send("GET", ID_OF_A)).toBe(409);
    await registry.change("a", { kind: "delete", purges });
    if (isRegistryDown) vi.spyOn(registry, "lookUp").mockRejectedValue(new Error("it is down"));
    expect(await send("GET", `${LIST_OF_A}/id/topics`, undefined, TOKEN)).toBe(404);
  },
);

test("a gateway that has missed the reuse of a name passes its request on to the new cluster", async () => {
  const { registry, send, advance } = await deploy();
  await registry.change("a", { kind: "delete", purges: true });
  await advance(1);
  await registry.change("a", { kind: "register", settings: {} });
  expect(await send("GET", "/clusters/a/metrics", undefined, TOKEN)).toBe(200);
});

test("an address that has sent wrong tokens to one cluster is not locked out of the others", async () => {
  const { env } = await deploy();
  async function statusAt(path: string, token: string) {
    const headers = { Authorization: `Bearer ${token}`, "CF-Connecting-IP": "192.0.2.1" };
    const request = new Request(`https://quorate.test${path}`, { headers });
    return (await gateway(request, env, {} as ExecutionContext)).status;
  }
  for (let i = 0; i < 20; i++) await statusAt(LIST_OF_A, "wrong");
  expect([
    await statusAt(LIST_OF_A, "wrong"),
    await statusAt("/clusters/b/kafka/v3/clusters", "wrong"),
    await statusAt(A, BOOTSTRAP_TOKEN),
  ]).toEqual([429, 401, 200]);
});

test("a second instance of the registry aborts its object", async () => {
  const { env, object } = await deploy();
  expect(object.calls).not.toContain("abort");
  new RegistryObject(object.ctx, env);
  expect(object.calls.at(-1)).toBe("abort");
});

test("a deleted cluster stops at once, and is purged after exactly seven days", async () => {
  const { send, advance, state } = await deploy();
  await advance(HOUR_MS);
  await send("DELETE", A);
  expect(await state()).toBe("deleted");
  await advance(WEEK_MS - 1);
  expect(await state()).toBe("deleted");
  await advance(1);
  expect(await state()).toBe("absent, purged");
});

test.each(["created", "updated"])(
  "a cluster that was %s with a lifetime expires on time, and then gets the whole grace period",
  async (how) => {
    const lifetime = { expires_in_seconds: 3600 };
    const { send, advance, state } = await deploy(how === "created" ? lifetime : {});
    await send(
      "PATCH",
      A,
      how === "created" ? { properties: { "num.partitions": "2" } } : lifetime,
    );
    const states = [];
    for (const ms of [HOUR_MS - 1, 1, WEEK_MS - 1, 1]) states.push(await advance(ms).then(state));
    expect(states).toEqual(["active", "deleted", "deleted", "absent, purged"]);
  },
);

test.each([
  ["lookUp", (registry) => registry.lookUp("b", -1)],
  ["find", (registry) => registry.find("b")],
  ["list", (registry) => registry.list("", 10)],
] satisfies [string, (registry: RegistryRpc) => unknown][])(
  "if no alarm ever fires, %s deletes an expired cluster, and later purges it",
  async (_, read) => {
    const { registry, stateAt } = await deploy({ expires_in_seconds: 3600 });
    const states = [];
    for (const ms of [HOUR_MS - 1, 1, WEEK_MS - 1, 1]) {
      vi.setSystemTime(Date.now() + ms);
      await read(registry);
      await setImmediate();
      states.push(stateAt("controller-1"));
    }
    expect(states).toEqual(["active", "deleted", "deleted", "purged"]);
  },
);

test("a cluster that has expired, but is not deleted yet, can be undeleted", async () => {
  const { registry } = await deploy({ expires_in_seconds: 3600 });
  vi.setSystemTime(Date.now() + HOUR_MS);
  const record = await registry.change("a", { kind: "undelete" });
  expect(record).toMatchObject({ state: "active", dueMs: null });
});

test("a cluster that expires while another is purged still gets its grace period", async () => {
  const { registry, send, advance, state } = await deploy({ expires_in_seconds: WEEK_MS / 1000 });
  for (const method of ["PUT", "DELETE"]) await send(method, "/registry/clusters/c", {});
  expect([await advance(WEEK_MS).then(state), await registry.find("c")]).toEqual(["deleted", null]);
});

test("a change that misses a controller does not postpone the expiry", async () => {
  const { send, advance, state, outage } = await deploy({ expires_in_seconds: 3600 });
  await advance(HOUR_MS - 1);
  outage.suffix = "controller-3";
  expect(await send("PATCH", A, { properties: { "num.partitions": "2" } })).toBe(503);
  expect(await advance(1).then(state)).toBe("deleted, active");
});

test("an expired cluster waits for a valid grace period, without a busy alarm", async () => {
  const invalid = { DELETION_GRACE_SECONDS: "30d" };
  const { env, object, advance, state } = await deploy({ expires_in_seconds: 3600 }, invalid);
  expect(await advance(2 * WEEK_MS).then(state)).toBe("active");
  expect(object.alarmMs).toBe(Date.now() + 60_000);
  env.DELETION_GRACE_SECONDS = "60";
  expect(await advance(60_000).then(state)).toBe("deleted");
});

test("a cluster stays if its expiry is removed, or if it is undeleted", async () => {
  const { send, advance, state } = await deploy({ expires_in_seconds: 3600 });
  await send("PATCH", A, { expires_in_seconds: null });
  expect(await advance(2 * WEEK_MS).then(state)).toBe("active");
  await send("DELETE", A);
  await send("POST", `${A}/undelete`);
  expect(await advance(2 * WEEK_MS).then(state)).toBe("active");
});

test.each([
  ["DELETE", `${A}?purge=true`, "absent, purged"],
  ["POST", `${A}/undelete`, "active"],
])("after a rollback of the registry, %s %s reaches the controllers", async (method, path, end) => {
  const { object, registry, first, send, advance, state } = await deploy();
  for (const seconds of [60, null]) await send("PATCH", A, { expires_in_seconds: seconds });
  await send("DELETE", A);
  await registry.copy(first);
  object.values.set("version", first.version);
  await advance(HOUR_MS);
  expect([await send(method, path), await state()]).toEqual([200, end]);
});

test.each([
  ["undeleted", "POST", `${A}/undelete`, undefined],
  ["freed of its expiry", "PATCH", A, { expires_in_seconds: null }],
])(
  "a rolled-back registry does not erase a cluster that was %s",
  async (how, method, path, body) => {
    const { object, registry, send, advance, stateAt } = await deploy({ expires_in_seconds: 7200 });
    if (how === "undeleted") await send("DELETE", A);
    const [record, version] = [(await registry.find("a"))!, object.values.get("version")];
    await advance(HOUR_MS);
    expect(await send(method, path, body)).toBe(200);
    const { sql } = object.ctx.storage;
    const row = [JSON.stringify(record), record.dueMs];
    sql.exec("UPDATE clusters SET record = ?, alarm_ms = ? WHERE name = 'a'", ...row);
    object.values.set("version", version);
    await advance(1000);
    await send("PATCH", "/registry/clusters/b", { expires_in_seconds: null });
    for (const _ of ["deletion", "purge"]) await advance(WEEK_MS);
    expect([await registry.find("a"), stateAt("controller-1")]).toEqual([null, "active"]);
  },
);

test("a deletion reaches the controllers after the registry has forgotten an undelete", async () => {
  const { object, registry, send, advance, state } = await deploy();
  await send("DELETE", A);
  const deleted = (await registry.find("a"))!;
  await send("POST", `${A}/undelete`);
  await advance(HOUR_MS);
  const rollBack = "UPDATE clusters SET record = ? WHERE name = 'a'";
  object.ctx.storage.sql.exec(rollBack, JSON.stringify(deleted));
  object.values.set("version", deleted.version);
  expect([await send("DELETE", A), await state()]).toEqual([200, "deleted"]);
});

test("a deletion that misses a controller is retried, and the retries do not purge", async () => {
  const { send, advance, state, outage } = await deploy();
  outage.suffix = "controller-3";
  expect(await send("DELETE", A)).toBe(503);
  expect(await advance(RETRY_MS).then(state)).toBe("deleted, active");
  outage.suffix = "none";
  expect(await advance(RETRY_MS).then(state)).toBe("deleted");
});

test.each([null, 3600])(
  "retrying an update to the lifetime %s deletes nothing",
  async (seconds) => {
    const { send, advance, state, outage } = await deploy();
    outage.suffix = "controller-3";
    expect(await send("PATCH", A, { expires_in_seconds: seconds })).toBe(503);
    expect(await advance(RETRY_MS).then(state)).toBe("active");
  },
);

test("a controller can be added while a voter is down, but not while it is down itself", async () => {
  const { registry, first, outage } = await deploy();
  const add = (id: number) =>
    registry.change("a", { kind: "add-controller", key: first.key, id, region: undefined });
  outage.suffix = "controller-3";
  expect(await add(4)).toMatchObject({ addedIds: [4] });
  outage.suffix = "controller-5";
  expect(await add(5)).toMatchObject({ status: 503 });
});

test("a name stays taken until the purge has reached every controller, also an added one", async () => {
  const { registry, first, send, advance, stateAt, outage } = await deploy();
  await registry.change("a", { kind: "add-controller", key: first.key, id: 4, region: undefined });
  outage.suffix = "controller-4";
  expect([await send("DELETE", `${A}?purge=true`), await send("PUT", A, {})]).toEqual([503, 409]);
  expect(stateAt("added-controllers")).toBeUndefined();
  outage.suffix = "none";
  await advance(RETRY_MS);
  expect(["controller-4", "added-controllers"].map(stateAt)).toEqual(["purged", "purged"]);
  expect(await send("PUT", A, {})).toBe(200);
});

test("a cluster that reuses a name has new objects, and a late purge spares it", async () => {
  const { registry, first, send, advance, state } = await deploy();
  const purge = () => send("DELETE", `${A}?purge=true&created_timestamp_ms=${first.createdMs}`);
  await purge();
  await advance(1);
  await send("PUT", A, {});
  expect([await purge(), await state()]).toEqual([409, "active, purged"]);
  expect((await registry.find("a"))?.version).toBeGreaterThan(first.version);
});

test("the end of an earlier delivery does not cancel the retries of a newer change", async () => {
  const { registry, copy, advance, state, outage } = await deploy();
  const [started, slow] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  vi.spyOn(copy, "copy").mockImplementationOnce(() => {
    started.resolve();
    return slow.promise;
  });
  const update = registry.change("a", { kind: "update", settings: { expiresInMs: WEEK_MS } });
  await started.promise;
  outage.suffix = "controller-3";
  const deletion = registry.change("a", { kind: "delete", purges: false });
  slow.resolve();
  expect([await update, await deletion]).toMatchObject([{ state: "active" }, { status: 503 }]);
  outage.suffix = "none";
  expect(await advance(RETRY_MS).then(state)).toBe("deleted");
});

test("the registry's copy drops a deleted cluster, even if it was down at that time", async () => {
  const { copy, send, advance } = await deploy();
  vi.spyOn(copy, "copy").mockRejectedValueOnce(new Error("the object is down"));
  expect(await send("DELETE", A)).toBe(200);
  await advance(RETRY_MS);
  expect(await copy.lookUp("a", -1)).toMatchObject({ record: null, names: ["b"] });
});

test.each([
  ["GET", "/registry/clusters", undefined],
  ["GET", A, undefined],
  ["PUT", "/registry/clusters/c", {}],
  ["PATCH", A, { expires_in_seconds: 1 }],
  ["DELETE", A, undefined],
  ["POST", `${A}/undelete`, undefined],
  ["POST", "/kafka/v3/clusters", { name: "c" }],
  ["POST", "/clusters/c/kafka/v3/clusters", { first_port: 9093 }],
  ["PUT", "/clusters/c/kafka/v3/restores/r/parts/0", { end_offset: 1, epoch: 1, data: "" }],
])("%s %s with an access token is refused, and changes nothing", async (method, path, body) => {
  const { registry, send } = await deploy();
  const before = await registry.list("", 10);
  expect(await send(method, path, body, `kr_${"i".repeat(12)}_${"A".repeat(43)}`)).toBe(401);
  expect(await registry.list("", 10)).toEqual(before);
});

test("a slow delivery cannot put a deleted cluster back into the registry's copy", async () => {
  const { registry, copy } = await deploy();
  const deletion = Promise.withResolvers<unknown>();
  vi.spyOn(copy, "copy").mockImplementationOnce(async (record) => {
    deletion.resolve(registry.change("a", { kind: "delete", purges: false }));
    await setImmediate();
    await copy.copy(record);
  });
  await registry.change("a", { kind: "update", settings: { expiresInMs: WEEK_MS } });
  await deletion.promise;
  expect(await copy.find("a")).toBeNull();
});
