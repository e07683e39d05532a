/**
 * Kafka's own tool copies a topic with one replica, while a producer with acks=all writes to it.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runTool } from "../harness/kafka/tools.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";
import { testFolder } from "../support/command.ts";

const BROKER = { version: "4.3.1" };
const POLL = { timeout: 300_000, interval: 250 };
const TOPIC = "clicks";
const PARTITIONS = [0, 1];

const cluster = new StockCluster({
  controllers: "miniflare",
  brokers: [BROKER, BROKER, BROKER],
  partitions: 1,
  intervalMs: 500,
  // A throttle acts only between two fetches.
  brokerProperties: { "offsets.topic.num.partitions": "1", "replica.fetch.max.bytes": "1024" },
});
beforeAll(() => cluster.start());
afterAll(() => cluster.close());

const partitions = () => cluster.client.partitions.list(TOPIC).all();
const minIsr = async () =>
  (await cluster.client.topicConfigs.get(TOPIC, "min.insync.replicas")).value.value;

async function reassign(replicas: number[], ...options: string[]): Promise<void> {
  const file = join(testFolder(), "reassignment.json");
  const moves = PARTITIONS.map((partition) => ({ topic: TOPIC, partition, replicas }));
  writeFileSync(file, JSON.stringify({ version: 1, partitions: moves }));
  const args = [
    `--bootstrap-server=${cluster.broker(11).bootstrap}`,
    `--reassignment-json-file=${file}`,
    ...options,
  ];
  const result = await runTool("ReassignPartitionsCommand", args, { timeoutMs: POLL.timeout });
  expect(result).toMatchObject({ exitCode: 0 });
}

test("a topic with one replica moves, and then gets three, without a failed write", async () => {
  const { session } = cluster;
  await session.createTopic(TOPIC, { assignments: PARTITIONS.map(() => [11]) });
  const traffic = await session.startTraffic(TOPIC, { partitions: 2, intervalMs: 20 });
  await traffic.takeWaits();

  for (const replicas of [[12], [12, 11, 13]]) {
    // At this rate, a copy never catches up with the producer.
    await reassign(replicas, "--execute", "--throttle=10");
    // These messages are acknowledged and consumed while the copies are still running.
    for (const _ of PARTITIONS) expect((await traffic.takeWaits()).failedSends).toEqual([]);
    const isCopying = (await partitions()).map((one) => one.adding_replicas.length > 0);
    expect([isCopying, await minIsr()]).toEqual([[true, true], "1"]);

    await reassign(replicas, "--execute", "--additional", "--throttle=1000000000");
    await expect
      .poll(async () => (await partitions()).flatMap((one) => one.adding_replicas), POLL)
      .toEqual([]);
    await expect.poll(minIsr, POLL).toBe("2");
    await reassign(replicas, "--verify");
    expect((await partitions()).map(({ replica_ids, elr }) => ({ replica_ids, elr }))).toEqual(
      PARTITIONS.map(() => ({ replica_ids: replicas, elr: [] })),
    );
    expect((await traffic.takeWaits()).failedSends).toEqual([]);
  }
  expect(await traffic.countLost()).toBe(0);
});
