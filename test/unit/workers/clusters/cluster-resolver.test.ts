/** How an isolate of the gateway finds a cluster by its name. */

import { expect, test } from "vitest";
import { type ClusterRecord, SCOPE } from "../../../../workers/bindings/cluster-record.ts";
import { clusterKeyOf, type Env } from "../../../../workers/bindings/env.ts";
import { wait } from "../../../../workers/bindings/timers.ts";
import { ClusterResolver } from "../../../../workers/gateway/registry/cluster-resolver.ts";
import { VirtualTimers } from "../../gateway/http/virtual-timers.ts";
import { registered } from "./records.ts";

function isolate() {
  const timers = new VirtualTimers();
  const records = new Map<string, ClusterRecord>();
  const registry = { isDown: false, lookups: 0, delayMs: 30 };
  const find = async (name: string) => records.get(name) ?? null;
  const lookUp = async (name: string, knownVersion: number) => {
    registry.lookups += 1;
    if (registry.isDown) throw new Error("Network connection lost.");
    const version = records.size;
    const names = version === knownVersion ? null : [...records.keys()];
    const record = await find(name);
    await wait(timers, registry.delayMs);
    return { record, version, names };
  };
  const readCopy = async (name: string) => ({
    record: await find(name),
    names: [...records.keys()],
  });
  const getByName = (name: string) => ({ lookUp: name === "registry" ? lookUp : readCopy });
  const env = { REGISTRY: { getByName } } as unknown as Env;
  const keptAlive: Promise<unknown>[] = [];
  const resolver = new ClusterResolver(env, (work) => keptAlive.push(work), timers);
  return {
    timers,
    registry,
    records,
    resolver,
    keptAlive,
    create: (name: string) => void records.set(name, registered(name)),
    /** The name in the record that was found; null for none, and the status of an error. */
    resolve: (name: string) =>
      resolver.resolve(name).then(
        (cluster) => cluster[SCOPE]?.record?.name ?? null,
        ({ status }) => status,
      ),
  };
}

test("a name that was vacant is found with the first request after its creation, and then cached", async () => {
  const { create, resolve, registry } = isolate();
  expect(await resolve("a")).toBe(null);
  create("a");
  expect([await resolve("a"), await resolve("a"), registry.lookups]).toEqual(["a", "a", 2]);
});

test("10,000 invented names in two seconds cause few lookups, and hide no cluster that is created meanwhile", async () => {
  const { create, resolve, registry, timers } = isolate();
  const invented: Promise<unknown>[] = [];
  const real: Promise<unknown>[] = [];
  for (let round = 0; round < 20; round++) {
    for (let index = 0; index < 500; index++) invented.push(resolve(`x-${round}-${index}`));
    create(`real-${round}`);
    real.push(resolve(`real-${round}`));
    await wait(timers, 100);
  }
  expect(await Promise.all(real)).toEqual(real.map((_, round) => `real-${round}`));
  expect(new Set(await Promise.all(invented))).toEqual(new Set([null]));
  // The burst, five a second, and one for each real name.
  expect(registry.lookups).toBeLessThanOrEqual(10 + 11 + 20);
});

test("a flood of requests for one cluster shares a few lookups", async () => {
  const { create, resolve, registry } = isolate();
  create("a");
  const found = await Promise.all(Array.from({ length: 1000 }, () => resolve("a")));
  expect([new Set(found), registry.lookups]).toEqual([new Set(["a"]), 10]);
});

test("while the registry is down, its copy serves a cluster, and no name counts as vacant", async () => {
  const { create, resolve, registry, timers } = isolate();
  create("a");
  registry.isDown = true;
  expect([await resolve("a"), await resolve("b")]).toEqual(["a", 503]);
  await wait(timers, 120_000);
  expect(await resolve("a")).toBe("a");
});

test("while the registry is down, invented names do not hide a cluster of its copy", async () => {
  const { create, resolve, registry } = isolate();
  create("a");
  registry.isDown = true;
  const flood = () => Array.from({ length: 500 }, (_, index) => resolve(`x-${index}`));
  const [before, real, after] = [flood(), resolve("a"), flood()];
  expect(await real).toBe("a");
  expect(new Set(await Promise.all([...before, ...after]))).toEqual(new Set([503]));
});

test("the copy also serves a cluster if the registry hangs instead of failing", async () => {
  const { create, resolve, registry, timers } = isolate();
  create("a");
  registry.delayMs = 60_000;
  expect([await resolve("a"), timers.nowMs()]).toEqual(["a", 2000]);
});

test("while the registry is down, a cached cluster is served even if the copy lacks it", async () => {
  const { resolve, resolver, registry, timers } = isolate();
  resolver.learn(registered("a"));
  registry.isDown = true;
  await wait(timers, 120_000);
  expect([await resolve("a"), registry.lookups]).toEqual(["a", 1]);
});

test.each(["deleted", "purged"])("a %s cluster leaves the cache within a minute", async (state) => {
  const { create, resolve, records, timers } = isolate();
  create("a");
  await resolve("a");
  if (state === "deleted") records.set("a", { ...registered("a"), state, version: 1 });
  else records.delete("a");
  await wait(timers, 30_000);
  expect(await resolve("a")).toBe("a");
  await wait(timers, 30_000);
  expect([await resolve("a"), await resolve("a")]).toEqual([null, null]);
});

test("a name is looked up again if its cluster is reported gone, or the caller insists", async () => {
  const { create, resolver, records } = isolate();
  create("a");
  (await resolver.resolve("a"))[SCOPE]!.isStale = true;
  records.set("a", { ...registered("a"), key: "second", version: 1 });
  expect(clusterKeyOf(await resolver.resolve("a"))).toBe("second");
  records.set("a", { ...registered("a"), key: "third", version: 2 });
  expect(clusterKeyOf(await resolver.resolve("a", true))).toBe("third");
});

test("each lookup outlasts its request, and an answer from the cache needs none", async () => {
  const { create, resolve, resolver, keptAlive } = isolate();
  create("a");
  expect([await resolve("a"), await resolve("a"), keptAlive.length]).toEqual(["a", "a", 1]);
  await resolver.resolve("a", true);
  expect(keptAlive).toHaveLength(2);
});

test("the cache takes a newer record of a cluster, and ignores a late one", async () => {
  const { resolver } = isolate();
  const newest = { ...registered("a"), version: 4, properties: { "super.users": "User:new" } };
  resolver.learn(registered("a"));
  resolver.learn(newest);
  resolver.learn({ ...registered("a"), version: 3, state: "deleted" });
  resolver.learn({ ...registered("a"), version: 2, key: "earlier" });
  expect((await resolver.resolve("a"))[SCOPE]?.record).toEqual(newest);
});

test("a late answer that a name is vacant does not evict a cluster that was created meanwhile", async () => {
  const { resolve, resolver, registry } = isolate();
  const early = resolve("a");
  resolver.learn(registered("a"));
  expect(await early).toBe(null);
  registry.isDown = true;
  expect(await resolve("a")).toBe("a");
});
