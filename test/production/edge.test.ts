/**
 * What lies between a client and the controllers: several isolates of the gateway, and compression.
 */

import { get } from "node:http";
import { test } from "vitest";
import { hostedCluster, platformOf } from "./hosted-cluster.ts";

/** Each request has its own connection, and so reaches the next isolate. */
function statusOf(url: string, token = "", signal?: AbortSignal): Promise<number | undefined> {
  return new Promise((resolve) => {
    const headers = token === "" ? {} : { authorization: `Bearer ${token}` };
    get(url, { headers, agent: false, signal }, (response) =>
      resolve(response.resume().statusCode),
    ).on("error", () => resolve(undefined));
  });
}

function statusesOfAllIsolates(url: string, token?: string) {
  return Promise.all([1, 2, 3].map(() => statusOf(url, token)));
}

test.concurrent("every isolate finds a new cluster at once, although each has just looked for it", async (context) => {
  const { url, createCluster } = await platformOf(context, { controllerCount: 1 });
  context.expect(await statusesOfAllIsolates(`${url}/readyz`)).toEqual([503, 503, 503]);
  const token = await createCluster();
  const statuses = await statusesOfAllIsolates(`${url}/v1/metadata/id`, token);
  context.expect(statuses).toEqual([200, 200, 200]);
});

test.concurrent("If-Match accepts the weak ETag of a compressed response, until the topic changes", async (context) => {
  const { expect } = context;
  const { client, runHttpBroker } = await hostedCluster(context);
  await runHttpBroker(101);
  await client.topics.create({ topic_name: "orders" });
  const ifMatch = (await client.topics.get("orders")).etag ?? "";
  expect(ifMatch).toMatch(/^W\/"/);
  await client.topics.addPartitions("orders", { partitions_count: 2 }, { ifMatch });
  await expect(client.topics.delete("orders", { ifMatch })).rejects.toMatchObject({ status: 412 });
  await client.topics.delete("orders", { ifMatch: (await client.topics.get("orders")).etag ?? "" });
  expect(await client.topics.list().all()).toEqual([]);
});

test.concurrent("metadata updates are compressed, unlike under npm start", async (context) => {
  const { url, token, client } = await hostedCluster(context, { controllerCount: 1 });
  const response = await fetch(`${url}/kafka/v3/clusters/${await client.cluster.id()}/updates`, {
    headers: { authorization: `Bearer ${token}` },
  });
  context.expect(await response.json()).toMatchObject({ has_more: false });
  context.expect(response.headers.get("Content-Encoding")).toBe("gzip");
});

test.concurrent("a flood of invented cluster names does not hide a cluster from the isolates that do not know it yet", async (context) => {
  const { url, owner } = await platformOf(context);
  let isFlooding = true;
  let count = 0;
  const flood = async (givesUp: boolean): Promise<void> => {
    while (isFlooding) {
      const signal = givesUp ? AbortSignal.timeout(20) : undefined;
      await statusOf(`${url}/clusters/invented-${count++}/v1/metadata/id`, "", signal);
    }
  };
  const floods = Array.from({ length: 20 }, (_, index) => flood(index < 2));
  try {
    // Far more than the rates of all isolates allow.
    await context.expect.poll(() => count).toBeGreaterThan(300);
    const token = (await owner.cluster.create({ name: "real", size: 1 })).value.access_token;
    const statuses = await Promise.all(
      Array.from({ length: 12 }, () => statusOf(`${url}/clusters/real/v1/metadata/id`, token)),
    );
    context.expect([...new Set(statuses)]).toEqual([200]);
  } finally {
    isFlooding = false;
    await Promise.all(floods);
  }
});

test.concurrent("every isolate finds a cluster at once that has taken the name of a purged one", async (context) => {
  const { expect } = context;
  const { url, owner, createCluster } = await platformOf(context, { controllerCount: 1 });
  const clusters = `${url}/kafka/v3/clusters`;
  let token = await createCluster();
  /** Sends a request to each isolate, which knows only the previous cluster. */
  const afterReplacement = async (
    send: (id: string, headers: Record<string, string>) => Promise<boolean>,
  ) => {
    expect(await statusesOfAllIsolates(clusters, token)).toEqual([200, 200, 200]);
    await owner.registry.delete("default", { purge: true });
    const { value } = await owner.cluster.create({});
    token = value.access_token ?? "";
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    return Promise.all(
      [1, 2, 3, 4, 5, 6].map(() => send(value.cluster_id, { ...headers, connection: "close" })),
    );
  };
  const body = '{"principal":"User:bob"}';
  const names = (path: string) => async (id: string, headers: Record<string, string>) =>
    (await (await fetch(url + path, { headers })).text()).includes(id);
  const changes = async (id: string, headers: Record<string, string>) =>
    (await fetch(`${clusters}/${id}/access-tokens`, { method: "POST", headers, body })).ok;
  for (const send of [changes, names("/v1/metadata/id"), names("/kafka/v3/clusters")])
    expect(await afterReplacement(send)).not.toContain(false);
});
