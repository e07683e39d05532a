/** The stop check, the states at and under min ISR, and the commands that show them. */

import { expect, test } from "vitest";
import { RestartCluster } from "./restart-cluster.ts";

test("ok-to-stop names the partitions that need a broker, and refuses unknown brokers and racks", async () => {
  const cluster = await RestartCluster.start();
  cluster.setIsr("orders", 1, [12, 11]);
  expect(await cluster.command("broker ok-to-stop 13")).toEqual([0, "Broker 13 can stop."]);
  const refusal = [
    2,
    "Broker 11 must not stop: 0 partitions would go offline, and 1 below min ISR. Broker 13 is catching up.",
    "",
    "TOPIC   PARTITION  REPLICAS  ISR    REMAINING  MIN ISR  EFFECT",
    "orders  1          12,11,13  12,11  12         2        under min ISR",
  ];
  expect(await cluster.command("broker ok-to-stop 11 --wait --timeout 0")).toEqual(refusal);
  expect(await cluster.command("broker maintenance enable 11")).toEqual(refusal);
  await expect(cluster.command("broker ok-to-stop 11 99")).rejects.toThrow(
    "Broker 99 cannot be found.",
  );
  await expect(cluster.command("broker ok-to-stop --rack c")).rejects.toThrow('in rack "c"');
});

test("a command that waits for the maintenance of another holder prints the reason once", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("broker maintenance enable 11 --holder a");
  const line = "broker maintenance enable 11 --holder b --force --wait --timeout 3";
  expect((await cluster.command(line))[0]).toBe(2);
  expect(cluster.notes).toEqual([
    expect.stringMatching(/^Waiting\. Broker 11 is in maintenance for "a"/),
  ]);
});

test("lists, counts and metrics agree on min ISR, also during reassignments and after a change of the config", async () => {
  const cluster = await RestartCluster.start();
  const { client } = cluster;
  await cluster.createTopic("single", 2, [11], [12]);
  await cluster.createTopic("pair", 2, [11, 12]);
  for (const topic of ["single", "pair"]) await client.reassignments.start(topic, 0, [11, 13]);
  cluster.setIsr("pair", 0, [11]);
  cluster.setIsr("orders", 1, [12, 11]);
  async function expectState(state: "at_min_isr" | "under_min_isr", names: readonly string[]) {
    await cluster.runSeconds(0);
    const listed = await client.partitions.listByState(state, { pageSize: 1 }).all();
    expect(listed.map((one) => `${one.topic_name}/${one.partition_id}`)).toEqual(names);
    expect((await client.cluster.counts()).value[`${state}_partitions`]).toBe(names.length);
    expect((await client.gateway.metrics()).value).toContain(
      `quorate_${state}_partitions{controller_id="1"} ${names.length}\n`,
    );
  }
  await expectState("at_min_isr", ["orders/1"]);
  await expectState("under_min_isr", ["single/0", "pair/0"]);
  await cluster.command("config set min.insync.replicas=3 --topic orders");
  await expectState("at_min_isr", []);
  await expectState("under_min_isr", ["orders/1", "single/0", "pair/0"]);
  expect(await cluster.command("partition list --state under-min-isr --broker 12")).toEqual([
    0,
    "TOPIC   PARTITION  LEADER  REPLICAS  ISR    ELR  MIN ISR",
    "orders  1          12      12,11,13  12,11  -    under",
    "pair    0          11      11,13,12  11     12   under",
  ]);
});

test("the parts of a survey count each partition once", async () => {
  const cluster = await RestartCluster.start();
  const { brokers } = cluster.client;
  await cluster.createTopic("large", 1, ...Array(1500).fill([11, 12]));
  expect((await brokers.countReplicas()).value).toMatchObject({
    brokers: [
      { replicas: 1502, leaders: 1501 },
      { replicas: 1502, leaders: 1 },
      { replicas: 2, leaders: 0 },
    ],
    rack_violations: 1500,
  });
  expect(await cluster.command("doctor")).toContainEqual(
    expect.stringContaining("1,500 partitions have more replicas in one rack"),
  );
  cluster.running.delete(12);
  await cluster.runSeconds(12);
  expect((await brokers.checkStop({ brokers: [11] })).value).toMatchObject({
    offline_partitions: 1500,
    under_min_isr_partitions: 2,
    partitions: { length: 500 },
  });
  const atMinIsr = async (allowPartial: boolean) =>
    (await cluster.client.cluster.counts({ allowPartial })).value.at_min_isr_partitions;
  expect([await atMinIsr(true), await atMinIsr(false)]).toEqual([null, 1502]);
  expect(await cluster.command("broker describe 12")).toEqual(
    expect.arrayContaining([
      "Replicas        1502, 1502 out of sync",
      "Leaderships     0; preferred leader of 1",
    ]),
  );
});

test("the log tells each state of a maintenance, and --force ends that of a broker that is down", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("broker maintenance enable 11");
  cluster.running.delete(11);
  await cluster.runSeconds(12);
  expect((await cluster.command("broker maintenance disable 11 --wait --timeout 0"))[0]).toBe(2);
  await cluster.command("broker maintenance disable 11 --force");
  await cluster.runSeconds(0);
  const lines = (await cluster.command("log")).flatMap(
    (line) => /broker 11.*maintenance.*/.exec(String(line)) ?? [],
  );
  expect(lines).toEqual([
    "broker 11 entered maintenance: broker 12 now leads orders/0, by User:admin",
    "broker 11 is drained for its maintenance",
    "broker 11 leaves maintenance once it is in sync, by User:admin",
    "broker 11 returned from maintenance, by User:admin",
    "broker 11 completed its maintenance",
  ]);
});
