/**
 * What becomes of the positions that clients have kept, when their cluster is restored or created
 * again under Miniflare.
 */

import { expect, onTestFinished, test } from "vitest";
import { MetadataCache, QuorateClient, type QuorateError } from "../../../client/quorate-client.ts";
import { AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { replaceableCluster } from "../../support/replaceable-cluster.ts";

const LOST = { status: 410, errorCode: 41001 };
const PATIENCE = { timeout: 60_000 };

async function join(client: QuorateClient): Promise<void> {
  const listeners = [{ name: "HTTP", host: "broker", port: 1 }];
  const { broker_epoch } = (await client.brokers.register({ broker_id: 101, listeners })).value;
  await client.brokers.heartbeat(101, { broker_epoch, current_metadata_offset: broker_epoch });
}

async function firstOf<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new Error("The stream has ended.");
}

async function start() {
  const cluster = await replaceableCluster({
    "broker.session.timeout.ms": "600000",
    [AUTHENTICATION_REQUIRED]: "false",
  });
  const { client, url } = cluster;
  await join(client);
  const clusterId = await client.cluster.id();
  const create = async (topic_name: string) => (await client.topics.create({ topic_name })).offset!;
  async function get(path: string, headers: Record<string, string> = {}) {
    const response = await fetch(new URL(path, `${url}/kafka/v3/clusters/${clusterId}/`), {
      headers,
    });
    const body = JSON.parse((await response.text()) || "null");
    return { status: response.status, etag: response.headers.get("ETag")!, body };
  }
  return { ...cluster, clusterId, create, get };
}

test("each offset after a backup is refused when that is restored, also a second time", async () => {
  const { client, create, get, backUp, restore } = await start();
  const kept = await create("kept");
  const file = await backUp();
  const offsets: number[] = [];
  const paths: string[] = [];
  for (const name of ["first", "second"]) {
    const offset = await create(name);
    await client.topicConfigs.set(name, "retention.ms", "5");
    const history = await get(`history?resource_type=TOPIC&resource_name=${name}&page_size=1`);
    const prefixes = [
      "log?offset",
      "log?before",
      "log/raw?offset",
      "log/feed?offset",
      "log/batch?offset",
      "topics?min_offset",
      "topics?at_offset",
      "image?at_offset",
      `diff?from=${offset}&to`,
    ];
    paths.push(history.body.metadata.next, ...prefixes.map((prefix) => `${prefix}=${offset}`));
    offsets.push(offset);
    const { id } = await firstOf(client.log.watch());
    await restore(file);
    await client.topics.create({ topic_name: "longer", partitions_count: 100 });
    for (const path of paths) expect((await get(path)).body.error_code, path).toBe(41001);
    for (const after of [id, ...offsets])
      await expect(firstOf(client.log.watch({ after }))).rejects.toMatchObject(LOST);
    expect((await firstOf(client.log.watch({ after: kept }))).isImage).toBe(true);
    expect((await get(`topics/kept?min_offset=${kept}`)).status).toBe(200);
    expect((await get(`log/feed?offset=${kept + 1}`)).body.message).toContain(
      "no longer in the log",
    );
  }
});

test("after a restore, ETags, cached responses and pages of lists follow the content", async () => {
  const { client, create, get, backUp, restore } = await start();
  await create("a");
  await create("b");
  const file = await backUp();
  const paths = ["topics/a", "topics/a/configs", "topics/c", "brokers/101/configs"];
  async function change(value: string): Promise<void> {
    await create("c");
    await client.topicConfigs.set("a", "retention.ms", value);
    await client.brokerConfigs.set(101, "plugin.password", value);
  }
  await change("1");
  for (const value of ["2", "3"]) {
    const etags = await Promise.all(paths.map(async (path) => (await get(path)).etag));
    const { next } = (await get("topics?page_size=1")).body.metadata;
    expect((await get("topics")).body.data).toHaveLength(3);
    await restore(file);
    expect((await get("topics")).body.data).toHaveLength(2);
    expect((await get(next)).body.data).toMatchObject([{ topic_name: "b" }]);
    await change(value);
    const statuses = paths.map(
      async (path, i) => (await get(path, { "If-None-Match": etags[i]! })).status,
    );
    expect(await Promise.all(statuses)).toEqual([304, 200, 200, 200]);
    await expect(client.topics.delete("c", { ifMatch: etags[2]! })).rejects.toMatchObject({
      status: 412,
    });
  }
});

test.each(["restored", "created again"])(
  "a cache and a writer report once that their cluster was %s, and continue",
  async (how) => {
    const { url, client, clusterId, backUp, restore, createAgain } = await start();
    const file = await backUp();
    const writer = new QuorateClient({ url, readYourWrites: true });
    await writer.topics.create({ topic_name: "lost" });
    const cache = new MetadataCache(client);
    onTestFinished(() => cache.close());
    const errors: QuorateError[] = [];
    cache.onError((error) => errors.push(error as QuorateError));
    await cache.start();
    await (how === "restored" ? restore(file) : createAgain(clusterId));
    await expect(writer.topics.list().all()).rejects.toMatchObject(LOST);
    expect(await writer.topics.list().all()).toEqual([]);
    await expect.poll(() => cache.topics(), PATIENCE).toEqual([]);
    expect(errors.filter(({ status }) => status === 410)).toMatchObject([LOST]);
  },
);

test("no watch or feed continues in the longer log of another cluster, whatever its id", async () => {
  const { url, client, clusterId, create, createAgain } = await start();
  const feed = client.log.feed({ from: await create("old") });
  const record = (await feed.next()).value!;
  const { id } = await firstOf(client.log.watch());
  for (const [newId, error] of [
    [clusterId, LOST],
    ["AnotherClusterAAAAAAAA", { status: 404 }],
  ] as const) {
    await createAgain(newId);
    const other = new QuorateClient({ url });
    await join(other);
    for (const topic_name of ["a", "b"]) await other.topics.create({ topic_name });
    if (newId === clusterId) await expect(feed.next()).rejects.toMatchObject(LOST);
    await expect(firstOf(client.log.feed({ after: record }))).rejects.toMatchObject(error);
    await expect(firstOf(client.log.watch({ after: id }))).rejects.toMatchObject(error);
  }
});

test("heartbeats alone show that a broker is ahead, and a lost registration is stale only after the next one", async () => {
  const { client, get, backUp, restore } = await start();
  const file = await backUp();
  const registration = { broker_id: 102, listeners: [{ name: "HTTP", host: "broker", port: 2 }] };
  const lostEpoch = (await client.brokers.register(registration)).value.broker_epoch;
  const heartbeat = (id: number, broker_epoch: number) =>
    client.brokers.heartbeat(id, { broker_epoch, current_metadata_offset: lostEpoch });
  await restore(file);
  await heartbeat(101, (await client.brokers.get(101)).value.broker_epoch);
  await expect(heartbeat(102, lostEpoch)).rejects.toMatchObject(LOST);
  await client.brokers.register(registration);
  await expect(heartbeat(102, lostEpoch)).rejects.toMatchObject({ errorCode: 40903 });
  expect((await get("stop-check?broker_ids=102")).body.absent_brokers).toEqual([
    { broker_id: 101, reason: "ahead", holder: null },
  ]);
});
