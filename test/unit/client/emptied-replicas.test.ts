/**
 * HTTP brokers whose replicas change their disks: which leaders the controller elects without an
 * operator.
 */

import { describe, expect, test } from "vitest";
import { logLines } from "../../../cli/inspection/log.ts";
import { RestartCluster, withElr } from "./restart-cluster.ts";

const newDiskOf = (id: number) => `NewDisk${id}`.padEnd(22, "A");

async function start(elr: boolean) {
  const cluster = await RestartCluster.start(withElr(elr));
  const { client } = cluster;
  await client.topics.delete("orders");
  const partitions = (topic: string) => client.partitions.list(topic).all();
  return {
    cluster,
    client,
    partition: async () => (await client.partitions.get("t", 0)).value,
    leaders: async (topic: string) => (await partitions(topic)).map((one) => one.leader_id),
    async stop(...ids: number[]) {
      for (const id of ids) {
        const request = { current_metadata_offset: 0, want_fence: true, want_shut_down: true };
        await client.brokers.heartbeat(id, { broker_epoch: cluster.running.get(id)!, ...request });
        cluster.running.delete(id);
      }
    },
    async startOnNewDisk(id: number) {
      const directory_id = newDiskOf(id);
      await cluster.register(id, [directory_id]);
      for (const { topic_name, topic_id } of await client.topics.list().all()) {
        const own = (await partitions(topic_name)).filter((one) => one.replica_ids.includes(id));
        if (own.length === 0) continue;
        await client.brokers.assignDirectories(id, {
          broker_epoch: cluster.running.get(id)!,
          partitions: own.map(({ partition_id }) => ({
            topic_id: topic_id!,
            partition_id,
            directory_id,
          })),
        });
      }
    },
  };
}

describe.each([false, true])("with ELR %s", (elr) => {
  test.each(["lags", "is down"])(
    "the destination of a move leads after it has caught up on a new disk, while the other follower %s",
    async (follower) => {
      const { cluster, client, partition, stop, startOnNewDisk } = await start(elr);
      await cluster.createTopic("t", 1, [11, 12]);
      await client.reassignments.start("t", 0, [13, 12]);
      await stop(13);
      await startOnNewDisk(13);
      if (follower === "lags") cluster.setIsr("t", 0, [11]);
      else await stop(12);
      cluster.setIsr("t", 0, [11, 13]);
      expect(await partition()).toMatchObject({ leader_id: 13, isr: [13], replica_ids: [13, 12] });
    },
  );

  test("the log reports lost messages when the last replica gets a new disk, and not before", async () => {
    const { cluster, client, stop, startOnNewDisk } = await start(elr);
    const losses = async () => {
      const lines: string[] = [];
      for await (const line of logLines(client, { from: 0, follow: false })) lines.push(line);
      return lines
        .join()
        .match(/\S+(?= lost the disk of its last replica \(its messages are gone)/g);
    };
    await cluster.createTopic("one", 1, [11]);
    await cluster.createTopic("two", 1, [11, 12]);
    await stop(12, 11);
    await startOnNewDisk(11);
    expect(await losses()).toEqual(["one/0"]);
    await startOnNewDisk(12);
    expect(await losses()).toEqual(["one/0", "two/0"]);
  });

  test("a stale follower is not elected after the leader's replica has moved to another disk", async () => {
    const { cluster, leaders, stop, startOnNewDisk } = await start(elr);
    await cluster.createTopic("t", 1, [11, 12]);
    await stop(12, 11);
    await cluster.register(12);
    await startOnNewDisk(11);
    await cluster.runSeconds(4);
    expect(await leaders("t")).toEqual([-1]);
  });

  test.each(["before", "after"])(
    "emptied replicas do not wait for a broker that is unregistered %s their return",
    async (order) => {
      const { cluster, client, leaders, stop, startOnNewDisk } = await start(elr);
      await cluster.createTopic("t", 1, ...Array(50).fill([11, 12, 13]));
      await stop(13, 12, 11);
      if (order === "before") await client.brokers.unregister(13);
      await startOnNewDisk(11);
      await startOnNewDisk(12);
      if (order === "after") {
        expect(await leaders("t")).toEqual(Array(50).fill(-1));
        await client.brokers.unregister(13);
        await cluster.runSeconds(0);
      }
      expect(await leaders("t")).toEqual(Array(50).fill(11));
    },
  );
});
