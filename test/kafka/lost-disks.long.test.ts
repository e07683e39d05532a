/** Stock brokers that return with an empty disk. Apache's controllers lose all messages in the first scenario. */

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { type StockBroker, StockCluster } from "../harness/stock/stock-cluster.ts";

const MESSAGES = 100;
const POLL = { timeout: 300_000, interval: 250 };

/** Each order has the leader and the followers, of which `stale` leaves the ISR before `best`. */
const CASES = [
  { version: "3.9.2", elr: false, orders: ["leader stale best", "stale best leader"] },
  { version: "4.4.0", elr: true, orders: ["leader stale best", "best leader stale"] },
  { version: "4.4.0", elr: false, orders: ["stale leader best"] },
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
    const produce = async (prefix: string) => {
      const { acknowledged } = await cluster.session.produce(topic, { count: MESSAGES, prefix });
      expect(acknowledged).toEqual([[0, MESSAGES - 1]]);
    };
    /** Expects that the topic accepts messages, and has exactly those of these prefixes before them. */
    const expectOnly = async (...prefixes: string[]) => {
      await produce("last");
      const count = MESSAGES * (prefixes.length + 1);
      const { received } = await cluster.session.consume(topic, { group: topic, count });
      const all = [...prefixes, "last"].map((prefix) => [prefix, [[0, MESSAGES - 1]]]);
      expect(received).toEqual(Object.fromEntries(all));
    };
    const brokers = (await partition()).replica_ids.map((id) => cluster.broker(id));
    return { topic, partition, produce, expectOnly, brokers };
  }

  async function replaceDisk(broker: StockBroker): Promise<void> {
    await broker.kill();
    rmSync(broker.dataFolder, { recursive: true });
    mkdirSync(broker.dataFolder);
    writeFileSync(
      join(broker.dataFolder, "meta.properties"),
      `version=1\ncluster.id=${cluster.quorum.clusterId}\nnode.id=${broker.nodeId}\ndirectory.id=${randomKafkaId()}\n`,
    );
  }

  test.for(orders)(
    "the messages of the followers survive the loss of the leader's disk, if the brokers start in the order %s",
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
        if (leader.isAlive && best.isAlive) continue;
        const emptied = [{ broker_id: leader.nodeId, problem: "emptied" }];
        await expect
          .poll(partition, POLL)
          .toMatchObject({ leader_id: -1, ...(leader.isAlive && { disk_problems: emptied }) });
      }
      await expect.poll(async () => (await partition()).isr.length, POLL).toBe(3);
      // The preferred leader can take over again at any time, so only the history shows the election.
      const history = await cluster.client.history.ofPartition(topic, 0).all();
      const election = history
        .flatMap(({ changes }) => changes)
        .find(({ before }) => before?.type === "PARTITION" && before.leader_id < 0);
      expect(election?.after).toMatchObject({
        leader_id: best.nodeId,
        emptied_replicas: [leader.nodeId],
      });
      await cluster.recover();
      await expect.poll(partition, POLL).toMatchObject({ leader_id: leader.nodeId });
      await expectOnly("all", "two");
    },
  );

  test("a healthy partition refills a new disk, and one without another replica restarts empty on command", async () => {
    const only = await createTopic(1);
    const healthy = await createTopic(3);
    const [broker] = only.brokers as [StockBroker];
    const other = cluster.brokers.find((one) => one !== broker)!;
    await only.produce("old");
    await healthy.produce("old");
    await replaceDisk(broker);
    await expect.poll(only.partition, POLL).toMatchObject({ leader_id: -1 });

    const { value } = await cluster.client.elections.elect({
      election_type: "UNCLEAN",
      partitions: [{ topic_name: only.topic, partition_id: 0 }],
      leader_id: other.nodeId,
      accept_data_loss: true,
    });
    expect(value.data).toMatchObject([{ error: null }]);
    await cluster.recover();
    await only.expectOnly();
    await healthy.expectOnly("old");
    expect((await healthy.partition()).disk_problems).toBeUndefined();
  });
});
