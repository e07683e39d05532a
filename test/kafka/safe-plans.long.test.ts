/**
 * Plans on stock brokers, with controllers under Miniflare: topics with one replica, and the repair
 * of a failed log directory.
 */

import { execFile } from "node:child_process";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";
import { MAIN } from "../support/command.ts";

const BROKER = { version: "4.3.1" };
const POLL = { timeout: 300_000, interval: 250 };
/** About 2 MB, which take minutes at 1 KiB/s. */
const BULK = { count: 2000, prefix: "x".repeat(1000) };
/** The brokers share the disk of this machine, which can be fuller than the default limit. */
const EXECUTE = "--execute --max-disk-percent 100";
const WITHOUT_RETRIES = { retries: "0", "enable.idempotence": "false" };

const cluster = new StockCluster({
  controllers: "miniflare",
  brokers: [BROKER, BROKER, BROKER],
  partitions: 1,
  intervalMs: 500,
  // A throttle acts only between two fetches.
  brokerProperties: { "offsets.topic.num.partitions": "1", "replica.fetch.max.bytes": "32768" },
});
beforeAll(() => cluster.start());
afterAll(() => cluster.close());

/** Resolves with both output streams; rejects unless the exit status is 0. */
async function run(line: string): Promise<string> {
  const { url, token } = cluster.quorum.http ?? {};
  const env = { ...process.env, QUORATE_URL: url, QUORATE_TOKEN: token };
  const args = ["--no-warnings", MAIN, ...line.split(" ")];
  const options = { env, timeout: POLL.timeout };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, options);
  return stdout + stderr;
}

const partitionsOf = (topic: string) => cluster.client.partitions.list(topic).all();
const replicasOf = async (topic: string) =>
  (await partitionsOf(topic)).map((one) => one.replica_ids);

async function create(topic_name: string, replicas: number[][]): Promise<void> {
  const replicas_assignments = Object.fromEntries(replicas.entries());
  await cluster.client.topics.create({ topic_name, replicas_assignments });
  // If a broker that does not lead yet refuses the first batch and accepts the second, the producer
  // retries the first one in vain.
  const client = { "max.in.flight.requests.per.connection": "1" };
  expect((await cluster.session.produce(topic_name, { ...BULK, client })).failures).toBe(0);
}

async function expectAllMessages(topic: string, count: number): Promise<void> {
  const { received } = await cluster.session.consume(topic, { group: topic, count });
  expect(received[BULK.prefix]).toEqual([[0, BULK.count - 1]]);
}

test("no operation stops the producers of a topic with one replica, and it moves unless it has its own min ISR", async () => {
  const { client, session } = cluster;
  const send = () => session.produce("logs", { count: 20, prefix: "a", client: WITHOUT_RETRIES });
  await create("logs", [[11], [11]]);
  await run("config set min.insync.replicas=2 --topic logs");

  const output = await run(`rebalance ${EXECUTE} --rate 1KiB --wait`);
  expect(output).toContain("Skipped partitions    2: logs/0, logs/1");
  expect(output).toContain("The rebalance is completed");
  const drain = { goal: "decommission", broker_ids: [11], topics: ["logs"] } as const;
  expect((await client.operations.plan(drain).first()).value.risks).toMatchObject([
    { risk: "outage", partitions: [0, 1].map((id) => ({ topic_name: "logs", partition_id: id })) },
  ]);
  await expect(client.operations.start(drain)).rejects.toThrow("partitions: logs/0, logs/1.");
  expect(await replicasOf("logs")).toEqual([[11], [11]]);
  expect((await send()).failures).toBe(0);

  await run("config reset min.insync.replicas --topic logs");
  await run(`rebalance --topics logs --to 13 ${EXECUTE} --rate 1KiB`);
  const brokerIds = async () => (await replicasOf("logs")).flat().sort();
  await expect.poll(brokerIds, POLL).toEqual([11, 11, 13]);
  // The leader applies the new replica a moment before the lower min ISR, so this producer retries.
  expect((await session.produce("logs", { count: 20, prefix: "b" })).failures).toBe(0);
  expect(await brokerIds()).toEqual([11, 11, 13]);
  await run("reassignment rate unlimited");
  await run("reassignment list --wait");
  expect(await brokerIds()).toEqual([11, 13]);
  const { value: minIsr } = await client.topicConfigs.get("logs", "min.insync.replicas");
  expect(minIsr).toMatchObject({ value: "2", source: "DYNAMIC_DEFAULT_BROKER_CONFIG" });
  await expectAllMessages("logs", BULK.count + 40);
});

test("a repair copies only the replicas of a failed log directory", async () => {
  const broker = await cluster.createBroker(BROKER);
  const second = `${broker.dataFolder}-2`;
  mkdirSync(second);
  writeFileSync(
    join(second, "meta.properties"),
    `version=1\ncluster.id=${cluster.quorum.clusterId}\nnode.id=14\ndirectory.id=${randomKafkaId()}\n`,
  );
  // The broker notices the failure when it writes this checkpoint.
  broker.configure({
    "log.dirs": `${broker.dataFolder},${second}`,
    "replica.high.watermark.checkpoint.interval.ms": "500",
  });
  await broker.start();
  await broker.waitRunning(POLL.timeout);
  await create("t", Array(4).fill([14, 12]));

  renameSync(second, `${second}-gone`);
  writeFileSync(second, "");
  const lost = async () => (await partitionsOf("t")).filter(({ isr }) => !isr.includes(14));
  await expect.poll(lost, POLL).toHaveLength(2);
  const lostIds = (await lost()).map(({ partition_id }) => partition_id);
  expect(await run("rebalance")).toContain("use `quorate reassignment repair`.");
  const output = await run(`reassignment repair --to 13 ${EXECUTE} --wait`);
  expect(output).toContain("Replicas to copy      2 ");
  expect(output).toContain("is completed: 2 moves finished.");
  expect((await replicasOf("t")).map((ids) => ids.toSorted())).toEqual(
    [0, 1, 2, 3].map((id) => (lostIds.includes(id) ? [12, 13] : [12, 14])),
  );
  await cluster.untilInSync();
  expect(await run("reassignment repair")).toContain("No partition needs to change.");
  await expectAllMessages("t", BULK.count);
  expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
});
