/** `BrokerSession` and the watch within the limits of the hosted platform. */

import { setTimeout as sleep } from "node:timers/promises";
import { type TestContext, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { startIdleSession } from "../harness/idle-session.ts";
import { FREE_PER_DAY, monthlyCost } from "../harness/production/prices.ts";
import { platformOf } from "./hosted-cluster.ts";

/** The window in which the idle cluster is metered. */
const IDLE_MS = 40_000;

async function clusterOf(context: TestContext, controllerCount: number) {
  const platform = await platformOf(context, { controllerCount });
  const access = { url: platform.url, token: await platform.createCluster() };
  const stop = new AbortController();
  context.onTestFinished(() => stop.abort());
  const { signal } = stop;
  const client = new QuorateClient(access);
  const start = (brokerId: number, own = client) =>
    startIdleSession(own, { brokerId, signal, onError: () => undefined });
  return { platform, access, client, signal, start };
}

test.concurrent("three sessions and one controller stay within each daily limit of the Free plan", async (context) => {
  const { expect, annotate } = context;
  const { platform, start } = await clusterOf(context, 1);
  const sessions = await Promise.all([101, 102, 103].map((id) => start(id)));
  await expect.poll(() => sessions.map((one) => one.usesSocket)).toEqual([true, true, true]);
  await platform.takeUsage();
  await sleep(IDLE_MS);
  const cost = monthlyCost(await platform.takeUsage(), 1);
  await annotate(`In 30 days: ${JSON.stringify(cost)}`);
  for (const [unit, limit] of Object.entries(FREE_PER_DAY))
    expect(cost[unit as keyof typeof FREE_PER_DAY] / 30, unit).toBeLessThan(limit);
});

test.concurrent("sessions and an event stream get metadata after an outage that has used up the calls of their requests", async (context) => {
  const { expect } = context;
  const { platform, access, client, signal, start } = await clusterOf(context, 3);
  const withSocket = await start(101);
  const plain = await start(102, new QuorateClient({ ...access, fetch }));
  await expect.poll(() => withSocket.usesSocket).toBe(true);
  const url = `${access.url}/kafka/v3/clusters/${await client.cluster.id()}/watch`;
  const headers = { Authorization: `Bearer ${access.token}` };
  const first = readEvents(await fetch(url, { headers, signal }));
  await expect.poll(() => first.text).toContain("COMMIT");

  // The socket stays open and silent. A low limit shortens the outage.
  await platform.setConditions({ isolatesGateways: true, maxCallsPerRequest: 3 });
  await expect.poll(() => withSocket.usesSocket).toBe(false);
  await expect.poll(() => first.hasEnded).toBe(true);
  expect((await platform.takeUsage()).refusedCalls).toBeGreaterThan(0);
  await platform.setConditions({ isolatesGateways: false, maxCallsPerRequest: 20 });

  const lastId = [...first.text.matchAll(/^id: (.+)$/gm)].at(-1)![1]!;
  const resumed = { ...headers, "Last-Event-ID": lastId };
  const topic = { topic_name: "orders", partitions_count: 1, replication_factor: 2 };
  await client.topics.create(topic);
  const second = readEvents(await fetch(url, { headers: resumed, signal }));
  await expect.poll(() => second.text).toContain('"orders"');
  for (const session of [withSocket, plain])
    await expect.poll(() => session.replicas()).toMatchObject([{ topicName: "orders" }]);
  await expect.poll(() => withSocket.usesSocket).toBe(true);
});

function readEvents({ body }: Response) {
  const stream = { text: "", hasEnded: false };
  const read = async (): Promise<void> => {
    for await (const text of body!.pipeThrough(new TextDecoderStream())) stream.text += text;
    stream.hasEnded = true;
  };
  read().catch(() => undefined);
  return stream;
}
