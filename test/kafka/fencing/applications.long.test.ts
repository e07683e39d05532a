/**
 * Real applications while a stock broker with many replicas crashes and restarts. Stock brokers
 * make hidden assumptions about their controller, which only such applications have shown us.
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { fetchLibrary, NEWEST_VERSION, toolRelease } from "../../harness/kafka/releases.ts";
import { SessionProcess } from "../../harness/kafka/session-process.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { StockCluster } from "../../harness/stock/stock-cluster.ts";

const FAILING = 13;
/** Enough for a removal that takes several events. */
const SINGLE_REPLICAS = 1500;
const TIMEOUT_MS = 300_000;
const PATIENTLY = { timeout: TIMEOUT_MS / 2, interval: 250 };
const configs = { "min.insync.replicas": "2" };

const folder = makeTestFolder("applications");
const cluster = new StockCluster({
  controllers: "machines",
  brokers: Array(3).fill({ version: NEWEST_VERSION }),
  partitions: 1,
  intervalMs: 1000,
  // The live brokers must not be fenced on a busy machine.
  controllerProperties: { "broker.session.timeout.ms": "60000" },
});
let applications: SessionProcess;

beforeAll(async () => {
  const tools = await toolRelease();
  const release = {
    ...tools,
    classpath: tools.classpath + (await fetchLibrary(folder.path, "kafka-streams")),
  };
  await cluster.start();
  const { session, client, brokers } = cluster;
  await session.createTopic("jobs", { assignments: [[11, 12, FAILING]], configs });
  await session.createTopic("events", { partitions: 3, replicationFactor: 3, configs });
  await session.createTopic("counts", { assignments: [[FAILING, 11, 12]], configs });
  const replicas = Array.from({ length: SINGLE_REPLICAS }, (_, index) => [index, [FAILING]]);
  await client.topics.create(
    { topic_name: "single", replicas_assignments: Object.fromEntries(replicas) },
    { timeoutMs: TIMEOUT_MS, tryTimeoutMs: TIMEOUT_MS },
  );
  const args = [brokers.map(({ bootstrap }) => bootstrap).join(), folder.path];
  applications = await SessionProcess.start("Applications.java", args, TIMEOUT_MS, { release });
}, 3 * TIMEOUT_MS);

afterAll(async () => {
  await applications?.close();
  await cluster.close();
  folder.remove();
});

async function crashAndRestart(): Promise<void> {
  await cluster.untilInSync();
  await cluster.untilMonitored();
  const { length } = cluster.image.fencings;
  await cluster.broker(FAILING).kill();
  await cluster.until("the broker is fenced", ({ fencings }) => fencings.length > length);
  await cluster.recover();
}

/** The number of different messages with this prefix that the topic's share group has received. */
async function received(topic: string, prefix: string): Promise<number> {
  const { values } = (await applications.ask("received", { topic })) as { values: string[] };
  return values.filter((value) => value.startsWith(prefix)).length;
}

test("a share group continues after the crash of a follower and a purge of its backlog", async () => {
  const topic = "jobs";
  // A worker takes whole batches, so each message gets its own.
  const client = { "batch.size": "0" };
  await cluster.session.produce(topic, { prefix: "old", count: 500, client });
  await applications.ask("join-share-group", { topic });
  const work = () => applications.ask("work-once", { topic }).then(() => received(topic, "old"));
  await expect.poll(work, PATIENTLY).toBeGreaterThan(0);

  await crashAndRestart();
  expect(await work()).toBeLessThan(500);
  await applications.ask("purge", { topic });
  await cluster.session.produce(topic, { prefix: "new", count: 100 });
  await applications.ask("keep-working", { topic });
  await expect.poll(() => received(topic, "new"), PATIENTLY).toBe(100);
});

test("Kafka Streams counts every message exactly once, and a share group receives them all", async () => {
  const topic = "events";
  const readCounts = (count: number) =>
    applications.ask("read-counts", { topic: "counts", count }, TIMEOUT_MS);
  await applications.ask("join-share-group", { topic });
  await applications.ask("keep-working", { topic });
  await applications.ask("start-streams", { topic, output: "counts" });
  const client = { "partitioner.class": "org.apache.kafka.clients.producer.RoundRobinPartitioner" };
  const load = cluster.session.produceLoad(topic, { prefix: "m", intervalMs: 100, client });
  await readCounts(20);
  await expect.poll(() => received(topic, "m"), PATIENTLY).toBeGreaterThan(0);

  await crashAndRestart();
  const { sent, failures } = await load.stop(TIMEOUT_MS);
  expect(failures).toBe(0);
  const byLastDigit = Array.from({ length: 10 }, (_, digit) => [
    digit,
    Array.from({ length: Math.ceil((sent - digit) / 10) }, (_, index) => index + 1),
  ]);
  expect(await readCounts(sent)).toMatchObject({ counts: Object.fromEntries(byLastDigit) });
  await expect.poll(() => received(topic, "m"), PATIENTLY).toBe(sent);
  expect(await applications.ask("errors")).toMatchObject({ errors: [] });
  expect(new Set(cluster.image.fencings)).toEqual(new Set([FAILING]));
});
