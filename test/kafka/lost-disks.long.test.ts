/**
 * Stock brokers that return with a new disk. Apache's controllers lose all messages if it is empty.
 */

import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { type StockBroker, StockCluster } from "../harness/stock/stock-cluster.ts";
import { runQuorate } from "../support/recovery.ts";

const MESSAGES = 100;
const POLL = { timeout: 300_000, interval: 250 };

/** Each order has the leader and the followers, of which `stale` leaves the ISR before `best`. */
const CASES = [
  { version: "3.9.2", elr: false, orders: ["leader stale best", "stale best leader"] },
  { version: NEWEST_VERSION, elr: true, orders: ["leader stale best", "best leader stale"] },
  { version: NEWEST_VERSION, elr: false, orders: ["stale leader best"] },
];

describe.each(CASES)("brokers $version, ELR $elr", ({ version, elr, orders }) => {
  let cluster: StockCluster;
  let topics = 0;
  beforeAll(async () => {
    cluster = new StockCluster({
      controllers: "machines",
      brokers: [{ version }, { version }, { version }],
      partitions: 1,
      intervalMs: 1000,
      brokerProperties: { "offsets.topic.num.partitions": "1" },
    });
    await cluster.start();
    if (version === "3.9.2") return;
    const update = { feature_name: "eligible.leader.replicas.version", level: Number(elr) };
    await cluster.client.features.update({
      data: [{ ...update, upgrade_type: elr ? "UPGRADE" : "SAFE_DOWNGRADE" }],
    });
  });
  afterAll(() => cluster.close());

  async function createTopic(replicationFactor: number) {
    const topic = `disks-${topics++}`;
    const configs = { "min.insync.replicas": "1" };
    await cluster.session.createTopic(topic, { partitions: 1, replicationFactor, configs });
    const partition = async () => (await cluster.client.partitions.get(topic, 0)).value;
    const counts = new Map<string, number>();
    const produce = async (prefix: string, count = MESSAGES) => {
      const { acknowledged } = await cluster.session.produce(topic, { count, prefix });
      expect(acknowledged).toEqual([[0, count - 1]]);
      counts.set(prefix, count);
    };
    /**
     * Expects that the topic accepts messages, and has exactly those of these prefixes before them.
     */
    const expectOnly = async (...prefixes: string[]) => {
      await produce("last");
      const kept = [...prefixes, "last"].map((prefix) => [prefix, counts.get(prefix)!] as const);
      const count = kept.reduce((sum, [, one]) => sum + one, 0);
      const { received } = await cluster.session.consume(topic, { group: topic, count });
      const all = kept.map(([prefix, one]) => [prefix, [[0, one - 1]]]);
      expect(received).toEqual(Object.fromEntries(all));
    };
    const brokers = (await partition()).replica_ids.map((id) => cluster.broker(id));
    return { topic, partition, produce, expectOnly, brokers };
  }

  function formatDisk(broker: StockBroker): void {
    mkdirSync(broker.dataFolder);
    writeFileSync(
      join(broker.dataFolder, "meta.properties"),
      `version=1\ncluster.id=${cluster.quorum.clusterId}\nnode.id=${broker.nodeId}\ndirectory.id=${randomKafkaId()}\n`,
    );
  }

  async function replaceDisk(broker: StockBroker): Promise<void> {
    await broker.kill();
    rmSync(broker.dataFolder, { recursive: true });
    formatDisk(broker);
  }

  /** The output has single spaces. */
  async function quorate(line: string): Promise<string> {
    const { output } = await runQuorate(...line.split(" "), "--url", cluster.quorum.http!.url);
    return output.replace(/\s+/g, " ");
  }

  /** Runs the command that `quorate status` prints with the fault. */
  async function followRemedy(): Promise<string> {
    const printed = async () => /replica-emptied\..*?`quorate (.*?)`/.exec(await quorate("status"));
    await expect.poll(printed, POLL).not.toBeNull();
    return quorate(`${(await printed())![1]} --yes`);
  }

  test.for(orders)(
    "the messages of the followers survive the loss of the leader's disk and the printed remedy, if the brokers start in the order %s",
    async (order) => {
      const { topic, partition, produce, expectOnly, brokers } = await createTopic(3);
      const [leader, stale, best] = brokers as [StockBroker, StockBroker, StockBroker];
      await produce("all");
      await stale.stop();
      await produce("two");
      await best.stop();
      await produce("one");
      await replaceDisk(leader);
      await expect
        .poll(partition, POLL)
        .toMatchObject({ leader_id: -1, elr: elr ? [leader.nodeId] : [] });
      // The new disk gets this snapshot, which has the history of the replicas.
      await cluster.client.snapshots.create();

      for (const name of order.split(" ")) {
        const broker = { leader, stale, best }[name]!;
        await broker.start();
        await broker.waitRunning(POLL.timeout);
        const emptied = [{ broker_id: leader.nodeId, problem: "emptied" }];
        await expect
          .poll(partition, POLL)
          .toMatchObject({ leader_id: -1, ...(leader.isAlive && { disk_problems: emptied }) });
        if (leader.isAlive && stale.isAlive && !best.isAlive)
          expect(await followRemedy()).toContain(
            `${topic} 0 still offline: broker ${best.nodeId} may have newer messages`,
          );
      }
      expect(await followRemedy()).toContain(
        `${topic} 0 elected broker ${best.nodeId} by the log end offsets`,
      );
      await cluster.recover();
      await expect.poll(partition, POLL).toMatchObject({ leader_id: leader.nodeId });
      await expectOnly("all", "two");
    },
  );

  test("the printed remedy keeps all messages of a protected topic whose last in-sync replica was moved to a new disk", async () => {
    const { topic, partition, produce, expectOnly, brokers } = await createTopic(2);
    const [leader, stale] = brokers as [StockBroker, StockBroker];
    await cluster.client.topics.protect(topic);
    await produce("both");
    await stale.stop();
    await produce("one", 900);
    await leader.stop();
    const oldDisk = `${leader.dataFolder}-old`;
    renameSync(leader.dataFolder, oldDisk);
    formatDisk(leader);
    for (const name of readdirSync(oldDisk).filter((one) => /-\d+$/.test(one)))
      renameSync(join(oldDisk, name), join(leader.dataFolder, name));
    for (const broker of [stale, leader]) {
      await broker.start();
      await broker.waitRunning(POLL.timeout);
    }
    const emptied = [{ broker_id: leader.nodeId, problem: "emptied" }];
    await expect.poll(partition, POLL).toMatchObject({ leader_id: -1, disk_problems: emptied });

    expect(await followRemedy()).toContain(
      `${topic} 0 elected broker ${leader.nodeId} by the log end offsets`,
    );
    await cluster.recover();
    await expectOnly("both", "one");
  });

  test("a healthy partition refills a new disk, and one without another replica restarts empty on command", async () => {
    const only = await createTopic(1);
    const healthy = await createTopic(3);
    const [broker] = only.brokers as [StockBroker];
    const other = cluster.brokers.find((one) => one !== broker)!;
    await only.produce("old");
    await healthy.produce("old");
    await replaceDisk(broker);
    await expect.poll(only.partition, POLL).toMatchObject({ leader_id: -1 });

    const elect = () =>
      cluster.client.elections.elect({
        election_type: "UNCLEAN",
        partitions: [{ topic_name: only.topic, partition_id: 0 }],
        leader_id: other.nodeId,
        accept_data_loss: true,
      });
    // The controller refuses until the session of the crashed broker would have expired.
    await expect.poll(elect, POLL).toMatchObject({ value: { data: [{ error: null }] } });
    await cluster.recover();
    await only.expectOnly();
    await healthy.expectOnly("old");
    expect((await healthy.partition()).disk_problems).toBeUndefined();
  });
});
