/** Named clusters under Miniflare while the registry or a voter is down. */

import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import type { Outage } from "./faulty-worker.ts";
import { connectAsBridge } from "./kafka-websocket.ts";

const script = await bundleWorker(fileURLToPath(new URL("./faulty-worker.ts", import.meta.url)));
const properties = { "quorate.park.idle.ms": "1500" };
const KINDS = ["fails", "hangs"] as const;

async function setOutage(url: string, outage: Outage | null): Promise<void> {
  await (await fetch(`${url}/outage`, { method: "POST", body: JSON.stringify(outage) })).text();
}

/** Makes a change, and each request only once. */
async function changeOnce(url: string, cluster: string, token: string): Promise<string> {
  const { accessTokens } = new QuorateClient({ url, cluster, token, maxTries: 1 });
  return (await accessTokens.create({ principal: "User:bob" })).value.principal;
}

test.each(KINDS)(
  "clusters run, park and wake while the registry %s, also behind a new gateway",
  async (kind) => {
    const outage = { name: "registry", kind };
    const first = await deploy({ script });
    const clusters = [
      { name: "default", size: 3 as const, token: "" },
      { name: "sole", size: 1 as const, token: "" },
    ];
    for (const one of clusters)
      one.token = (await first.create(one.name, { size: one.size, properties })).token;
    const changeAll = (url: string) =>
      Promise.all(clusters.map(({ name, token }) => changeOnce(url, name, token)));
    const untilParked = async () => {
      for (const { name, size } of clusters) await first.untilParked(name, size);
    };
    await setOutage(first.url, outage);
    expect(await changeAll(first.url)).toEqual(["User:bob", "User:bob"]);
    await untilParked();
    expect(await changeAll(first.url)).toEqual(["User:bob", "User:bob"]);
    await untilParked();
    await first.close();

    const { url, owner } = await deploy({
      script,
      folder: first.folder,
      vars: { OUTAGE: outage },
    });
    expect(await changeAll(url)).toEqual(["User:bob", "User:bob"]);
    for (const { name, token } of clusters) await connectAsBridge(url, name, token);
    expect((await fetch(`${url}/clusters/unknown/readyz`)).status).toBe(503);
    const { registry } = new QuorateClient({
      url,
      token: DEPLOYMENT_TOKEN,
      maxTries: 1,
      timeoutMs: 30_000,
    });
    await expect(registry.delete("sole")).rejects.toMatchObject({ status: 503 });
    await setOutage(url, null);
    expect((await owner.registry.get("sole")).value.state).toBe("active");
  },
);

test.each(KINDS.flatMap((kind) => [1, 3].map((id) => [id, kind] as const)))(
  "the first change in a parked cluster needs no retry while controller %i %s",
  async (id, kind) => {
    const first = await deploy({ script });
    const { token, client } = await first.create("a", { properties });
    await client.quorum.transferLeadership(1);
    await first.untilParked("a");
    await first.close();
    const OUTAGE = { name: `controller-${id}`, kind };
    const { url } = await deploy({ script, folder: first.folder, vars: { OUTAGE } });
    expect(await changeOnce(url, "a", token)).toBe("User:bob");
  },
);

test("a cluster expires although it keeps getting changes whose delivery fails", async () => {
  const { url, create, owner } = await deploy({ script });
  await create("a");
  await setOutage(url, { name: "controller-3", kind: "fails" });
  const { registry } = new QuorateClient({ url, token: DEPLOYMENT_TOKEN, maxTries: 1 });
  await expect(registry.update("a", { expires_in_seconds: 2 })).rejects.toMatchObject({
    status: 503,
  });
  const change = () => registry.update("a", { properties }).catch(({ status }) => status);
  await expect.poll(change, { timeout: 60_000 }).toBe(409);
  expect((await owner.registry.get("a")).value.state).toBe("deleted");
});

test("changes that arrive during a delivery share the next one", async () => {
  const { url, create, countOf } = await deploy({ script });
  await create("a");
  await setOutage(url, { name: "controller-3", kind: "hangs" });
  const options = { url, token: DEPLOYMENT_TOKEN, maxTries: 1, timeoutMs: 60_000 };
  const { registry } = new QuorateClient(options);
  const update = (i: number) =>
    registry.update("a", { expires_in_seconds: 1000 + i }).catch(({ message }) => message);
  await Promise.all(Array.from({ length: 20 }, (_, i) => update(i)));
  await setOutage(url, { name: "controller-3", kind: "fails" });
  await update(20);
  expect(countOf("cluster-delivery-failed", "a")).toBeLessThan(10);
});
