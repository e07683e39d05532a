/** The Worker while the platform hangs or pauses. */

import { setTimeout as sleep } from "node:timers/promises";
import { test } from "vitest";
import { hostedCluster } from "./hosted-cluster.ts";

test("two controllers keep serving after many handshakes with a third one that hangs", async (context) => {
  const { expect } = context;
  const cluster = await hostedCluster(context, { controllerCount: 3 });
  const leaderId = async () => (await cluster.client.quorum.get()).value.leader_id;
  const first = await leaderId();
  const [hungId = 0, healthyId = 0] = [1, 2, 3].filter((id) => id !== first);
  await cluster.setConditions({ hungId });
  await cluster.abortObject(hungId);
  // The leader gives up more than six handshakes in this time.
  await sleep(30_000);
  await cluster.abortObject(healthyId);
  await expect.poll(leaderId).toBeOneOf([first, healthyId]);
});

test("reads that wait for memory are not ended as hung when their isolate pauses", async (context) => {
  const { url, token, client, suspend } = await hostedCluster(context, { controllerCount: 3 });
  const target = `${url}/kafka/v3/clusters/${await client.cluster.id()}/updates`;
  const statuses = new Set<number>();
  let pauses = 0;
  const readers = Array.from({ length: 120 }, async () => {
    while (pauses < 12) {
      const response = await fetch(target, { headers: { Authorization: `Bearer ${token}` } });
      await response.arrayBuffer();
      statuses.add(response.status);
    }
  });
  for (; pauses < 12; pauses++) {
    await sleep(1200);
    await suspend(1000);
  }
  await Promise.all(readers);
  context.expect([...statuses].filter((status) => status !== 429 && status !== 503)).toEqual([200]);
});
