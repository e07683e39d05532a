/** The stop check, the states at and under min ISR, and the commands that show them. */

import { expect, test } from "vitest";
import { liveClient } from "./live-client.ts";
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

test("an unavoidable effect ends the wait, and accepting it does not accept a worse one", async () => {
  const cluster = await RestartCluster.start();
  expect((await cluster.command("broker ok-to-stop --rack a --wait"))[0]).toBe(3);
  expect((await cluster.command("broker ok-to-stop 11 12 --allow-unavoidable"))[0]).toBe(0);
  cluster.setIsr("orders", 1, [12, 11]);
  expect(
    (await cluster.command("broker ok-to-stop --rack a --allow-unavoidable")).slice(0, 2),
  ).toEqual([
    2,
    "Brokers 11, 12 must not stop: 1 partition would go offline, and 1 below min ISR. Broker 13 is catching up.",
  ]);
  await cluster.createTopic("single", 1, [13]);
  expect((await cluster.command("broker maintenance enable 13 --wait"))[0]).toBe(3);
  expect((await cluster.command("broker maintenance enable 13 --allow-unavoidable"))[0]).toBe(0);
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

test("ok-to-stop waits for new heartbeats, and does not rely on a killed broker that is still in the ISRs", async () => {
  const cluster = await RestartCluster.start();
  const { gateway, client } = cluster;
  cluster.running.delete(13);
  await cluster.run(4);
  expect((await client.brokers.checkStop({ brokers: [11] })).value.is_ok).toBe(true);
  gateway.intercept = (call, request) => {
    const reply = call();
    if (request.kind === "read" && request.read.what === "stop-risks") gateway.cluster.run(1500);
    return reply;
  };
  expect((await cluster.command("broker ok-to-stop 11")).slice(0, 2)).toEqual([
    2,
    "Broker 11 must not stop: 0 partitions would go offline, and 2 below min ISR. Broker 13 has missed its heartbeats.",
  ]);
  await expect(client.brokers.enableMaintenance(11, { holder: "h" })).rejects.toMatchObject({
    errorCode: 40905,
  });
  expect((await client.partitions.get("orders", 0)).value.isr).toEqual([11, 12, 13]);
});

test("the session that a new active controller grants does not count as a heartbeat", async () => {
  const cluster = await RestartCluster.start();
  const ageMs = async () =>
    (await cluster.client.brokers.checkStop({ brokers: [11] })).value.age_ms;
  cluster.gateway.kill(cluster.gateway.cluster.leader());
  expect(await ageMs()).toBeGreaterThanOrEqual(9000);
  await cluster.run(0);
  expect(await ageMs()).toBeLessThan(2000);
});

test("a replica outside the ISR must not stop while its partition is below min ISR", async () => {
  const cluster = await RestartCluster.start();
  cluster.setIsr("orders", 0, [11]);
  expect((await cluster.client.brokers.checkStop({ brokers: [13] })).value).toMatchObject({
    is_ok: false,
    partitions: [{ partition_id: 0, effect: "under_min_isr" }],
  });
});

test("the stop check counts hidden topics without naming them, and shows min ISR only with DESCRIBE_CONFIGS", async () => {
  const cluster = await RestartCluster.start();
  await cluster.createTopic("secret", 1, [11]);
  const acl = {
    principal: "User:bob",
    host: "*",
    operation: "DESCRIBE",
    permission: "ALLOW",
    pattern_type: "LITERAL",
  };
  const data = [
    { ...acl, resource_type: "CLUSTER", resource_name: "kafka-cluster" },
    { ...acl, resource_type: "TOPIC", resource_name: "orders" },
  ];
  for (const entry of data) await cluster.gateway.ask("POST", "/acls", entry);
  const { brokers } = liveClient(cluster.gateway, {
    token: await cluster.gateway.makeToken("User:bob"),
  }).client;
  expect((await brokers.checkStop({ rack: "a" })).value).toMatchObject({
    offline_partitions: 1,
    partitions: Array(2).fill({ topic_name: "orders", min_isr: null }),
  });
  await expect(brokers.enableMaintenance(13, { holder: "h" })).rejects.toMatchObject({
    status: 403,
  });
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
    await cluster.run(0);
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
    "pair    0          11      11,13,12  11     -    under",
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
  await cluster.run(12);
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

test("broker unregister names the partitions that it takes offline, before and after the change", async () => {
  const cluster = await RestartCluster.start();
  await cluster.createTopic("single", 1, [11], [12]);
  await expect(cluster.command("broker unregister 12")).rejects.toThrow(
    "Replicas are not moved to other brokers: `quorate broker decommission 12` does that. A running broker registers again only after a restart. Partitions that go offline, because no other replica is in sync: single/1.",
  );
  expect(await cluster.command("broker unregister 12 --yes")).toEqual([
    0,
    "Unregistered broker 12. Its partitions that are offline now: single/1.",
  ]);
  expect((await cluster.command("doctor"))[0]).toBe(3);
});

test("the log tells each state of a maintenance, and --force ends that of a broker that is down", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("broker maintenance enable 11");
  cluster.running.delete(11);
  await cluster.run(12);
  expect((await cluster.command("broker maintenance disable 11 --wait --timeout 0"))[0]).toBe(2);
  await cluster.command("broker maintenance disable 11 --force");
  await cluster.run(0);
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
