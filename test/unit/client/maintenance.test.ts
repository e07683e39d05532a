/** The reservation of a broker, and the leaderships during its maintenance. */

import { expect, test } from "vitest";
import { explainLeader } from "../../../client/sentences/history.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { RestartCluster } from "./restart-cluster.ts";

const conflict = (text: string) => ({ errorCode: 40905, message: expect.stringContaining(text) });

test("a reservation excludes other holders and the brokers that its partitions need, and its holder can repeat it", async () => {
  const { brokers } = (await RestartCluster.start()).client;
  await brokers.enableMaintenance(11, { holder: "first" });
  await expect(brokers.enableMaintenance(12, { holder: "second" })).rejects.toMatchObject(
    conflict("offline (0) or below min ISR (2)"),
  );
  const other = { holder: "second", force: true };
  await expect(brokers.enableMaintenance(11, other)).rejects.toMatchObject(conflict('for "first"'));
  expect((await brokers.disableMaintenance(11, other)).value.maintenance).toEqual({
    state: "draining",
    holder: "first",
  });
  await brokers.enableMaintenance(11, { holder: "first" });
  expect((await brokers.list().all()).map((one) => one.maintenance?.holder)).toEqual([
    "first",
    undefined,
    undefined,
  ]);
});

test("a killed broker stays reserved through a failover and its registration, and leads again once it is in every ISR", async () => {
  const cluster = await RestartCluster.start();
  const { client, gateway } = cluster;
  const why = async () => explainLeader(await client.history.ofPartition("orders", 0).all()).text;
  await client.brokers.enableMaintenance(11, { holder: "h" });
  gateway.cluster.run(500);
  expect([await cluster.stateOf(11), await cluster.leaders()]).toEqual(["draining", [12, 12]]);
  expect(await why()).toBe(
    "Broker 12 took over from broker 11, because broker 11 entered maintenance.",
  );
  await cluster.runSeconds(0);
  expect(await cluster.stateOf(11)).toBe("drained");

  cluster.running.delete(11);
  await client.brokers.disableMaintenance(11);
  gateway.kill(gateway.cluster.leader());
  await cluster.runSeconds(2);
  expect((await client.partitions.get("orders", 0)).value.isr).toEqual([11, 12, 13]);
  expect(await cluster.stateOf(11)).toBe("recovering");

  await cluster.runSeconds(10);
  await cluster.register(11);
  cluster.setIsr("orders", 0, [11, 12, 13]);
  await cluster.runSeconds(2);
  expect([await cluster.stateOf(11), await cluster.leaders()]).toEqual(["recovering", [12, 12]]);
  cluster.setIsr("orders", 1, [11, 12, 13]);
  await cluster.runSeconds(0);
  expect([await cluster.stateOf(11), await cluster.leaders()]).toEqual([undefined, [11, 12]]);
  expect(await why()).toBe(
    "Broker 11 took over from broker 12, because broker 11 returned from maintenance.",
  );
});

test("a broker in maintenance leads only while no other replica is in sync", async () => {
  const cluster = await RestartCluster.start();
  cluster.setIsr("orders", 0, [11]);
  await cluster.client.brokers.enableMaintenance(11, { holder: "h", force: true });
  await cluster.createTopic("new", 1, [11, 13]);
  await expect(
    cluster.client.elections.elect({ election_type: "PREFERRED" }),
  ).rejects.toMatchObject({
    failures: [{ topic_name: "new", error: "PREFERRED_LEADER_NOT_AVAILABLE" }],
  });
  expect([await cluster.leaders(), await cluster.leaders("new")]).toEqual([[11, 12], [13]]);
  expect(cluster.setIsr("orders", 0, [11, 13])).toBe(ErrorCode.NEW_LEADER_ELECTED);
  expect(await cluster.leaders()).toEqual([13, 12]);
});

test("a broker whose maintenance ends takes the leaderships that another broker in maintenance had to keep", async () => {
  const cluster = await RestartCluster.start();
  const { brokers } = cluster.client;
  await cluster.createTopic("pair", 1, [11, 12]);
  await brokers.enableMaintenance(12, { holder: "first", force: true });
  await brokers.enableMaintenance(11, { holder: "second", force: true });
  await cluster.runSeconds(2);
  expect([await cluster.stateOf(11), await cluster.leaders("pair")]).toEqual(["drained", [11]]);
  await brokers.disableMaintenance(12);
  await cluster.runSeconds(2);
  expect([await cluster.stateOf(12), await cluster.leaders("pair")]).toEqual([undefined, [12]]);
});

test("two brokers are not both reserved if a running reassignment is about to make a partition depend on them", async () => {
  const cluster = await RestartCluster.start();
  const { brokers, reassignments } = cluster.client;
  await cluster.register(14);
  await reassignments.start("orders", 0, [11, 12, 14]);
  await brokers.enableMaintenance(14, { holder: "first" });
  await expect(brokers.enableMaintenance(12, { holder: "second" })).rejects.toMatchObject(
    conflict("offline (0) or below min ISR (1)"),
  );
});

test("a broker must not stop while it is about to get the only replica of a partition", async () => {
  const cluster = await RestartCluster.start();
  const { brokers, reassignments } = cluster.client;
  await cluster.createTopic("single", 1, [11]);
  await reassignments.start("single", 0, [12]);
  expect((await brokers.checkStop({ brokers: [12] })).value.partitions).toMatchObject([
    { topic_name: "single", effect: "offline", is_unavoidable: true },
  ]);
});
