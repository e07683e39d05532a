/** What the defaults for min.insync.replicas mean for the messages of stock brokers. */

import { truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { Quorate, type QuorateOptions } from "../harness/quorate.ts";

const POLL = { timeout: 120_000, interval: 100 };
const ONCE = { retries: "0", "enable.idempotence": "false" };

/** Starts a broker of each version, and creates `orders` with one partition on all of them. */
async function start(versions: readonly string[], options: Pick<QuorateOptions, "release"> = {}) {
  const folder = makeTestFolder("min-isr");
  onTestFinished(() => folder.remove());
  const quorate = await Quorate.startInOneProcess(options);
  onTestFinished(() => quorate.close());
  const brokers: Broker[] = [];
  for (const [index, version] of versions.entries()) {
    const broker = await createBroker({
      version,
      nodeId: 11 + index,
      controllers: quorate.bootstrapControllers,
      clusterId: quorate.clusterId,
      folder: folder.path,
      properties: { "min.insync.replicas": "2" },
    });
    onTestFinished(() => broker.kill());
    await broker.start();
    brokers.push(broker);
  }
  for (const broker of brokers) await broker.waitRunning();
  const session = await ClientSession.start({
    brokers: brokers.map((one) => one.bootstrap).join(),
  });
  onTestFinished(() => session.close());
  const client = quorate.client();
  const replicas_assignments = { 0: brokers.map(({ nodeId }) => nodeId) };
  await client.topics.create({ topic_name: "orders", replicas_assignments });
  const partition = async () => (await client.partitions.get("orders", 0)).value;
  const untilIsr = (ids: number[]) =>
    expect.poll(async () => (await partition()).isr.toSorted(), POLL).toEqual(ids);
  return {
    brokers: brokers as [Broker, Broker, ...Broker[]],
    session,
    client,
    partition,
    untilIsr,
  };
}

test("in a new cluster, a power failure of the last in-sync broker loses no acknowledged message", async () => {
  const { brokers, session, partition, untilIsr } = await start(["4.0.2", NEWEST_VERSION]);
  const [first, second] = brokers;
  const { acknowledged } = await session.produce("orders", { count: 100, prefix: "m" });
  expect(acknowledged).toEqual([[0, 99]]);

  await second.stop();
  await untilIsr([11]);
  await first.kill();
  // Kafka leaves flushing to the operating system, so the messages may have been only in memory.
  truncateSync(join(first.dataFolder, "orders-0", "00000000000000000000.log"));
  await expect.poll(partition, POLL).toMatchObject({ leader_id: -1 });
  for (const broker of [second, first]) {
    await broker.start();
    await broker.waitRunning();
  }
  await untilIsr([11, 12]);

  expect(await partition()).toMatchObject({ leader_id: 12 });
  const { received } = await session.consume("orders", { group: "g", count: 100 });
  expect(received).toEqual({ m: [[0, 99]] });
});

test("in a new cluster, a single broker accepts acks=all, also after a crash", async () => {
  const { brokers, session } = await start([NEWEST_VERSION]);
  const [broker] = brokers;
  expect((await session.produce("orders", { count: 10, prefix: "a" })).failures).toBe(0);
  await broker.kill();
  await broker.start();
  await broker.waitRunning();
  expect((await session.produce("orders", { count: 10, prefix: "b" })).failures).toBe(0);
  const { received } = await session.consume("orders", { group: "g", count: 20 });
  expect(received).toEqual({ a: [[0, 9]], b: [[0, 9]] });
});

test("a stop is refused if it ends writes under the value in the brokers' properties files", async () => {
  // A cluster for Kafka 3.9 has no cluster-wide value.
  const versions = ["3.9.2", "3.9.2", "3.9.2"];
  const { brokers, session, client, untilIsr } = await start(versions, { release: "3.9" });
  const isOk = async () => (await client.brokers.checkStop({ brokers: [12] })).value.is_ok;
  await expect.poll(isOk, POLL).toBe(true);
  await brokers[2]!.stop();
  await untilIsr([11, 12]);
  expect((await session.produce("orders", { count: 1, prefix: "a" })).failures).toBe(0);

  expect(await isOk()).toBe(false);
  await expect(client.brokers.enableMaintenance(12, { holder: "roll" })).rejects.toThrow(
    "below min ISR (1)",
  );

  await brokers[1].stop();
  await untilIsr([11]);
  const send = () => session.produce("orders", { count: 1, prefix: "b", client: ONCE });
  await expect.poll(async () => (await send()).lastError, POLL).toContain("NotEnoughReplicas");
});
