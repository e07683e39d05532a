/** The calls that a gateway on Cloudflare makes for a request, with imitated Durable Objects. */

import { registerHooks } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { controllerIdOfName } from "../../../../workers/bindings/controller-stub.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { distanceKm } from "../../../../workers/bindings/region-distance.ts";
import { createFetchHandler } from "../../../../workers/gateway/entry/serve.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { muteLog, ObjectState } from "../object-state.ts";

const PLATFORM = new URL("../../../sim/http/platform/cloudflare-workers.ts", import.meta.url).href;
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { RegistryObject } = await import("../../../../workers/gateway/registry/registry-object.ts");
hooks.deregister();

const BOOTSTRAP_TOKEN = "a-bootstrap-token-that-nobody-guesses";
const BROKERS = "/kafka/v3/clusters/demo/brokers";
const WARSAW = { continent: "EU", latitude: "52.23", longitude: "21.01" };
const SEATTLE = { continent: "NA", latitude: "47.61", longitude: "-122.33" };

type Reply = ReturnType<Cluster["api"]>;

/** A cluster with the controllers 1, 2 and 3, in the regions weur, eeur and enam. */
async function deploy(controller_ids = [1, 2, 3]) {
  muteLog();
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = new Cluster({ seed: 11, controllers: [1, 2, 3] });
  const background: Promise<unknown>[] = [];
  const calls: (number | string)[] = [];
  /** Replaces the replies of some controllers. */
  const faults = new Map<number, () => Reply>();
  const controller = (name: string) => {
    const id = controllerIdOfName(name);
    const api = async (request: ApiRequest): Promise<Reply> => {
      calls.push(id);
      cluster.run(1000);
      return faults.get(id)?.() ?? cluster.api(id, request);
    };
    const reads = (requests: ApiRequest[]) => Promise.all(requests.map(api));
    return { api, reads, configure: async () => undefined };
  };
  /** Other binding objects make the gateway forget all that it has cached. */
  const newEnv = () =>
    ({
      BOOTSTRAP_TOKEN,
      CONTROLLER: { getByName: controller },
      REGISTRY: {
        getByName(name: string): object {
          calls.push(name);
          return name === "registry" ? registry : { copy: async () => undefined };
        },
      },
    }) as unknown as Env;
  const registry = new RegistryObject(new ObjectState("registry").ctx, newEnv());
  const gateway = createFetchHandler(() => null, {
    hasRegistry: true,
    waitUntil: (work) => void background.push(work),
  });
  let token = BOOTSTRAP_TOKEN;
  function newIsolate(cf?: object) {
    const env = newEnv();
    return async (path: string, body?: object, method = body ? "POST" : "GET") => {
      const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
      const init = { method, headers, body: JSON.stringify(body) };
      const request = Object.assign(new Request(`https://quorate.test${path}`, init), { cf });
      calls.length = 0;
      const response = await gateway(request, env, {} as ExecutionContext);
      const json = (await response.json()) as { access_token: string };
      await Promise.all(background);
      return { status: response.status, calls: [...calls], json };
    };
  }
  const admin = newIsolate();
  const created = await admin("/kafka/v3/clusters", { cluster_id: "demo", controller_ids });
  token = created.json.access_token;
  cluster.run(10_000);
  const controller_id = controller_ids[0];
  const led = await admin("/kafka/v3/clusters/demo/quorum/leader", { controller_id }, "PUT");
  expect([led.status, cluster.leader()]).toEqual([200, controller_id]);
  return { newIsolate, faults, registry };
}

test.each([
  [[1, 2, 3], 1],
  [[3, 1, 2], 3],
])("with the IDs %j, a new isolate calls the registry, and then only %i", async (ids, leader) => {
  const { newIsolate } = await deploy(ids);
  expect(await newIsolate()(BROKERS)).toMatchObject({ status: 200, calls: ["registry", leader] });
});

test("a new isolate registers a new broker with one call to the leader, and a known one with three", async () => {
  const { newIsolate } = await deploy();
  const broker = { broker_id: 101, listeners: [{ name: "HTTP", host: "broker", port: 9092 }] };
  expect(await newIsolate()(BROKERS, broker)).toMatchObject({
    status: 201,
    calls: ["registry", 1],
  });
  // Without `observed_offset`, it must first learn that the ID's last registration is not newer.
  const again = await newIsolate()(BROKERS, broker);
  expect(again).toMatchObject({ status: 201, calls: ["registry", 1, 1, 1] });
});

test("a registration that waits for the registry does not evict a successor", async () => {
  const { newIsolate, registry } = await deploy();
  const broker = { broker_id: 101, listeners: [{ name: "HTTP", host: "broker", port: 9092 }] };
  // For all that the next isolate knows, this happens during its lookup.
  await newIsolate()(BROKERS, { ...broker, rack: "successor" });
  vi.spyOn(registry, "lookUp").mockImplementationOnce(async (name, version) => {
    vi.setSystemTime(Date.now() + 1001);
    return registry.lookUp(name, version);
  });
  expect((await newIsolate()(BROKERS, { ...broker, rack: "late" })).status).toBe(409);
  expect((await newIsolate()(`${BROKERS}/101`)).json).toMatchObject({ rack: "successor" });
});

test("a new isolate refuses another cluster ID than the recorded one", async () => {
  const { newIsolate } = await deploy();
  expect((await newIsolate()("/kafka/v3/clusters/other/brokers")).status).toBe(404);
});

test.each([
  ["an unknown place", 1, undefined],
  ["Warsaw", 2, WARSAW],
  ["Seattle", 3, SEATTLE],
])("from %s, every read with min_offset goes to controller %i", async (_, nearest, cf) => {
  const send = (await deploy()).newIsolate(cf);
  await send(BROKERS);
  for (let ms = 0; ms < 3; ms++) {
    vi.setSystemTime(Date.now() + 1);
    expect(await send(`${BROKERS}?min_offset=1`)).toMatchObject({ status: 200, calls: [nearest] });
  }
});

const down = (): Reply => {
  throw new Error("Network connection lost.");
};
const behind = (): Reply => ({ kind: "behind", endOffset: 2, epoch: 1 });

test.each([
  ["is down", down],
  ["lags", behind],
])("a nearest controller that %s is avoided for 10 s", async (_, fault) => {
  const { newIsolate, faults } = await deploy();
  const send = newIsolate(WARSAW);
  await send(BROKERS);
  faults.set(2, fault);
  const read = () => send(`${BROKERS}?min_offset=1`);
  expect(await read()).toMatchObject({ status: 200, calls: [2, 1] });
  faults.clear();
  vi.setSystemTime(Date.now() + 9999);
  expect(await read()).toMatchObject({ status: 200, calls: [1] });
  vi.setSystemTime(Date.now() + 1);
  expect(await read()).toMatchObject({ status: 200, calls: [2] });
});

test("while the nearest controller is a leader that is down, the next nearest serves the read", async () => {
  const { newIsolate, faults } = await deploy();
  const send = newIsolate();
  await send(BROKERS);
  faults.set(1, down);
  expect(await send(`${BROKERS}?min_offset=1`)).toMatchObject({ status: 200, calls: [1, 2] });
});

test("an offset that no controller has does not turn later reads away from the nearest", async () => {
  const send = (await deploy()).newIsolate(WARSAW);
  expect((await send(`${BROKERS}?min_offset=9999`)).status).toBe(410);
  expect((await send(`${BROKERS}?min_offset=1`)).calls).toEqual([2]);
});

test("an added controller is as far as the region in which it was first created", async () => {
  const { registry } = await deploy();
  const { key } = (await registry.find("default"))!;
  for (const region of ["weur", "oc"])
    await registry.change("default", { kind: "add-controller", key, id: 4, region });
  const record = (await registry.find("default"))!;
  const distances = [1, 2, 3, 4, 5].map((id) => Math.round(distanceKm(record, id) / 1000));
  expect(distances).toEqual([0, 1, 6, 0, 30]);
});
