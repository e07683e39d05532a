/** The min.insync.replicas that `ok-to-stop` and `maintenance enable` apply. */

import { expect, test } from "vitest";
import type { LiveOptions } from "../gateway/live-gateway.ts";
import { RestartCluster, withElr } from "./restart-cluster.ts";

const MIN_ISR = "min.insync.replicas";
const ASSUMED = "Topics without min.insync.replicas were checked against 2";

/** A cluster without a cluster-wide value, whose only topic has no value either. */
async function start(replicas: number[], options: LiveOptions = {}) {
  const cluster = await RestartCluster.start({ ...withElr(false), ...options });
  await cluster.client.topics.delete("orders");
  await cluster.client.topics.create({ topic_name: "t", replicas_assignments: { 0: replicas } });
  await cluster.runSeconds(0);
  const isOk = async () => (await cluster.client.brokers.checkStop({ brokers: [12] })).value.is_ok;
  return { cluster, client: cluster.client, isOk };
}

test("without a known value, the second of three brokers must not stop", async () => {
  const { cluster, client, isOk } = await start([11, 12, 13]);
  expect(await isOk()).toBe(true);
  await cluster.stop(13);
  for (const line of ["broker ok-to-stop 12", "broker maintenance enable 12"]) {
    const [status, verdict] = await cluster.command(line);
    expect([status, verdict]).toEqual([2, expect.stringContaining("and 1 below min ISR")]);
    expect(cluster.notes).toEqual([
      expect.stringMatching(/^Below min ISR, /),
      expect.stringContaining(ASSUMED),
    ]);
  }
  await expect(client.brokers.enableMaintenance(12, { holder: "h" })).rejects.toThrow(ASSUMED);
});

test("a value of 1 for the topic, the cluster or the controllers lets one of two brokers stop", async () => {
  const { client, isOk } = await start([11, 12]);
  expect(await isOk()).toBe(false);
  await client.topicConfigs.set("t", MIN_ISR, "1");
  expect(await isOk()).toBe(true);
  await client.topicConfigs.reset("t", MIN_ISR);
  await client.clusterConfigs.set(MIN_ISR, "1");
  expect(await isOk()).toBe(true);
  const other = await start([11, 12], { properties: { [MIN_ISR]: "1" } });
  expect(await other.isOk()).toBe(true);
});

test("the dynamic value of a broker that could lead counts, unless the topic has its own", async () => {
  const { client, isOk } = await start([11, 12, 13]);
  await client.clusterConfigs.set(MIN_ISR, "2");
  await client.brokerConfigs.set(13, MIN_ISR, "3");
  expect(await isOk()).toBe(false);
  await client.topicConfigs.set("t", MIN_ISR, "2");
  expect(await isOk()).toBe(true);
});

test("a partition with one replica is checked against 1", async () => {
  const { client, isOk } = await start([11]);
  expect(await isOk()).toBe(true);
  const { value } = await client.brokers.checkStop({ brokers: [11] });
  expect(value.partitions).toMatchObject([{ effect: "offline", min_isr: 1, is_unavoidable: true }]);
});
