/** Clusters expire under Miniflare, although no alarm ever fires. */

import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { connectAsBridge } from "./kafka-websocket.ts";

const script = await bundleWorker(fileURLToPath(new URL("./alarmless-worker.ts", import.meta.url)));

test("an expired cluster closes its connections, refuses its token, and can be undeleted", async () => {
  const { url, owner, create } = await deploy({ script });
  const { client, token } = await create("trial");
  await client.topics.list().all();
  const closed = once(await connectAsBridge(url, "trial", token), "close");
  await owner.registry.update("trial", { expires_in_seconds: 1 });
  // Nothing calls the registry meanwhile.
  await closed;
  await expect(client.topics.list().all()).rejects.toMatchObject({ status: 404 });
  expect((await owner.registry.get("trial")).value.state).toBe("deleted");

  await owner.registry.undelete("trial");
  expect(await client.topics.list().all()).toEqual([]);
});

test("a parked cluster does not answer after its expiry", async () => {
  const { url, owner, create, untilParked } = await deploy({ script });
  const { token } = await create("trial", { properties: { "quorate.park.idle.ms": "1500" } });
  await untilParked("trial");
  const headers = { Authorization: `Bearer ${token}` };
  const scrape = async () => (await fetch(`${url}/clusters/trial/metrics`, { headers })).status;
  expect(await scrape()).toBe(200);
  await owner.registry.update("trial", { expires_in_seconds: 1 });
  await expect.poll(scrape, { timeout: 20_000 }).toBe(404);
});
