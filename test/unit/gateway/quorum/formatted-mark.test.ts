/**
 * The registry marks a cluster once all its controllers are formatted. Without the mark, a loss of
 * their storage goes unnoticed. With an early mark, an interrupted creation looks like such a loss.
 */

import { registerHooks } from "node:module";
import { expect, test, vi } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { storeBackups } from "../../../../workers/gateway/entry/scheduled-backup.ts";
import { createFetchHandler } from "../../../../workers/gateway/entry/serve.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { muteLog, ObjectState } from "../../workers/object-state.ts";

const PLATFORM = new URL("../../../sim/http/platform/cloudflare-workers.ts", import.meta.url).href;
const hooks = registerHooks({
  resolve: (name, context, next) => next(name === "cloudflare:workers" ? PLATFORM : name, context),
});
const { RegistryObject } = await import("../../../../workers/gateway/registry/registry-object.ts");
hooks.deregister();

const BOOTSTRAP_TOKEN = "a-bootstrap-token-that-nobody-guesses";

/** Three empty controllers. Those in `unformattableIds` fail the call that formats them. */
function deploy() {
  muteLog();
  const cluster = new Cluster({ seed: 3, controllers: 3 });
  const unformattableIds = new Set<number>();
  const controller = (name: string) => {
    const id = Number(name.at(-1));
    const api = async (request: ApiRequest) => {
      if (request.kind === "format" && unformattableIds.has(id)) throw new Error("it is down");
      const reply = cluster.api(id, request);
      if (reply.kind === "not-controller") cluster.leader();
      return reply;
    };
    const reads = (requests: readonly ApiRequest[]) => Promise.all(requests.map(api));
    return { api, reads, configure: async () => undefined };
  };
  const env = {
    BOOTSTRAP_TOKEN,
    CONTROLLER_IDS: "1,2,3",
    BACKUPS: { head: () => null, list: () => Promise.reject(new Error("The backup has begun.")) },
    CONTROLLER: { getByName: controller },
    REGISTRY: { getByName: (name: string): object => (name === "registry" ? registry : copy) },
  } as unknown as Env;
  const registry = new RegistryObject(new ObjectState("registry").ctx, env);
  const copy = new RegistryObject(new ObjectState("registry-copy").ctx, env);
  const gateway = createFetchHandler(() => null, { hasRegistry: true, waitUntil: () => {} });
  async function create(fields = {}): Promise<number> {
    const request = new Request("https://quorate.test/kafka/v3/clusters", {
      method: "POST",
      headers: { Authorization: `Bearer ${BOOTSTRAP_TOKEN}`, "Content-Type": "application/json" },
      body: JSON.stringify({ name: "a", ...fields }),
    });
    return (await gateway(request, env, {} as ExecutionContext)).status;
  }
  async function backUp(): Promise<void> {
    const run = storeBackups({ scheduledTime: 0 } as ScheduledController, env, () => {});
    await expect(run).rejects.toThrow("The backup has begun.");
  }
  const isMarked = async () => (await registry.find("a"))!.isUnformatted !== true;
  return { registry, unformattableIds, create, backUp, isMarked };
}

/** The creation has formatted all controllers, but could not tell the registry. */
async function unmarked() {
  const deployment = deploy();
  const { registry, create, isMarked } = deployment;
  const change = registry.change.bind(registry);
  const spy = vi.spyOn(registry, "change").mockImplementation(async (name, given) => {
    if (given.kind === "mark-formatted") throw new Error("it is down");
    return change(name, given);
  });
  expect([await create(), await isMarked()]).toEqual([503, false]);
  spy.mockRestore();
  return deployment;
}

test("an interrupted creation is marked only by the retry that completes it", async () => {
  const { unformattableIds, create, backUp, isMarked } = deploy();
  unformattableIds.add(3);
  expect([await create(), await isMarked()]).toEqual([503, false]);
  await backUp();
  expect(await isMarked()).toBe(false);
  unformattableIds.clear();
  expect([await create(), await isMarked()]).toEqual([201, true]);
});

test("a creation that finds a complete cluster adds the missing mark", async () => {
  const { create, isMarked } = await unmarked();
  expect([await create({ first_port: 7000 }), await isMarked()]).toEqual([409, true]);
});

test("a scheduled backup adds the missing mark", async () => {
  const { backUp, isMarked } = await unmarked();
  await backUp();
  expect(await isMarked()).toBe(true);
});
