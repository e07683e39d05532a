/** What `status`, `doctor` and `ok-to-stop` say about min.insync.replicas, and their remedies. */

import { expect, test } from "vitest";
import { type StalledPartition, underMinIsrText } from "../../../client/sentences/min-isr.ts";
import { RestartCluster } from "./restart-cluster.ts";

const EFFECT = "under min ISR, so acks=all fails, and consumers cannot read new acks=1 messages.";
const LOWER =
  "To continue with fewer copies of each message, run `quorate config set min.insync.replicas=1 --topic <topic>`.";
const LIST = "For a list, run `quorate partition list --state under-min-isr`.";

/** The finding about partitions under min ISR, which both commands must word alike. */
async function findingOf(cluster: RestartCluster): Promise<string | undefined> {
  const find = async (command: string) =>
    (await cluster.command(command)).map(String).find((line) => line.includes(EFFECT));
  const finding = await find("status");
  expect((await find("doctor"))?.replace(/^ +- /, "")).toBe(finding);
  return finding;
}

test("if one stopped broker stops the consumer groups, the finding says so, and its command ends that", async () => {
  const cluster = await RestartCluster.start();
  const topic = { topic_name: "__consumer_offsets", replicas_assignments: { 0: [11, 12] } };
  await cluster.client.topics.create(topic);
  await cluster.command("broker ok-to-stop 12");
  expect(cluster.notes[0]).toBe(
    "Below min ISR, acks=all fails, and consumers cannot read new acks=1 messages. If __consumer_offsets is affected, consumer groups stop too.",
  );
  await cluster.stop(12);
  expect(await findingOf(cluster)).toBe(
    `1 partition is ${EFFECT} Consumer groups stop too, because __consumer_offsets is affected. It waits for broker 12, which is down or cut off from the controllers. min.insync.replicas requires every replica of __consumer_offsets. Run \`quorate broker describe <id>\` to see why a broker is missing. ${LOWER} ${LIST}`,
  );
  await cluster.command("config set min.insync.replicas=1 --topic __consumer_offsets");
  expect(await findingOf(cluster)).toBeUndefined();
});

test("brokers that lag are not blamed for being down, and neither is an unrelated stopped broker", async () => {
  const cluster = await RestartCluster.start();
  await cluster.register(14);
  await cluster.stop(14);
  expect(cluster.setIsr("orders", 0, [11])).toBe(0);
  expect(await findingOf(cluster)).toBe(
    `1 partition is ${EFFECT} It waits for brokers 12, 13, which are running but not in sync. If a running broker does not catch up, its log says why. ${LIST}`,
  );
});

test("a copy that stops a topic with its own minimum is named as the cause", async () => {
  const cluster = await RestartCluster.start();
  await cluster.createTopic("single", 2, [11]);
  const { cluster: quorum } = cluster.gateway;
  const topics = [{ name: "single", partitions: [{ partitionIndex: 0, replicas: [12] }] }];
  quorum.connect(quorum.leader()).call("alterPartitionReassignments", { topics });
  expect(await findingOf(cluster)).toBe(
    `1 partition is ${EFFECT} It waits for broker 12, which is still copying new replicas. min.insync.replicas requires every replica of single. Follow the copy with \`quorate reassignment list\`. ${LOWER} ${LIST}`,
  );
});

test("each cause is named with its brokers, and an incomplete list does not rule out the consumer groups", () => {
  const running = { is_fenced: false, is_in_controlled_shutdown: false };
  const brokers = [
    { ...running, broker_id: 2, is_silent: true },
    { ...running, broker_id: 3, is_in_controlled_shutdown: true },
    { ...running, broker_id: 4 },
  ];
  const partition: StalledPartition = {
    topic_name: "__transaction_state",
    replica_ids: [1, 2, 3, 4, 5, 6, 7, 8, 9],
    isr: [1],
    adding_replicas: [2],
    disk_problems: [{ broker_id: 4, problem: "failed" }],
  };
  expect(underMinIsrText(300, [partition], brokers).summary).toBe(
    `300 partitions are ${EFFECT} Consumer groups stop too if __consumer_offsets is affected. Transactions stop too, because __transaction_state is affected. They wait for brokers 5, 6, 7, 8 and 1 more, which are not registered, and for broker 2, which is down or cut off from the controllers, and for broker 3, which is shutting down, and for broker 4, which is affected by a disk problem.`,
  );
});

test("the remedy for an unregistered broker replaces its replicas", async () => {
  const cluster = await RestartCluster.start();
  await cluster.register(14);
  await cluster.createTopic("pair", 2, [11, 14]);
  await cluster.stop(14);
  await cluster.command("broker unregister 14 --yes");
  const [, line = ""] = /replace it with `quorate (.*?)`/.exec((await findingOf(cluster))!) ?? [];
  const plan = await cluster.command(line.replace("<id>", "14"));
  expect(plan.join("\n")).toMatch(/^Replicas to copy +1 /m);
});

test("doctor does not take the hold of an internal topic for its own value", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("config set min.insync.replicas=2 --broker-defaults");
  const name = "__consumer_offsets";
  await cluster.client.topics.create({ topic_name: name, replicas_assignments: { 0: [11] } });
  await cluster.client.reassignments.start(name, 0, [11, 12, 13]);
  const { value: held } = await cluster.client.topicConfigs.get(name, "min.insync.replicas");
  expect(held).toMatchObject({ value: "1", source: "DYNAMIC_TOPIC_CONFIG" });
  const text = (await cluster.command("doctor")).join("\n");
  expect(text.match(/__consumer_offsets has \w+/g)).toEqual(["__consumer_offsets has 1"]);
});

test("doctor counts the replicas of an internal topic's least replicated partition", async () => {
  const cluster = await RestartCluster.start();
  const name = "__consumer_offsets";
  await cluster.createTopic(name, 2, [11], [11]);
  await cluster.client.reassignments.start(name, 0, [11, 12, 13]);
  expect(cluster.setIsr(name, 0, [11, 12, 13])).toBe(0);
  const text = (await cluster.command("doctor")).join("\n");
  expect(text.match(/__consumer_offsets has \w+/g)).toEqual(["__consumer_offsets has 1"]);
});

test("doctor's commands, in their order, make a cluster safe that has grown from one broker", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("config set min.insync.replicas=1 --broker-defaults");
  const topic = { topic_name: "__consumer_offsets", replicas_assignments: { 0: [11] } };
  await cluster.client.topics.create(topic);
  await cluster.createTopic("__transaction_state", 1, [11], [11]);
  const check = async () => {
    const text = (await cluster.command("doctor")).join("\n");
    return /^\w+ +power-failure.*(\n +- .*)*/m.exec(text)?.[0] ?? "";
  };
  const commands = [...(await check()).matchAll(/`quorate (.*?)`/g)].map(([, line = ""]) => line);
  expect(commands).toEqual([
    "topic alter __consumer_offsets --replication-factor 3 --execute --wait",
    "topic alter __transaction_state --replication-factor 3 --execute --wait",
    "config set min.insync.replicas=2 --topic __transaction_state",
    "config set min.insync.replicas=2 --broker-defaults",
  ]);
  for (const line of commands) {
    expect(await check()).toMatch(/^warning/);
    // These brokers have no disks, and copy a replica only when the test says so.
    await cluster.command(line.replace("--wait", "--accept unknown-sizes"));
    // An operation copies the new replicas in several steps.
    for (let step = 0; step < 6; step++) {
      await cluster.runSeconds(2);
      for (const one of await cluster.client.partitions.listByState("reassigning").all())
        expect(cluster.setIsr(one.topic_name, one.partition_id, one.replica_ids)).toBe(0);
    }
  }
  expect(await check()).toBe(
    "ok        power-failure eligible leader replicas are on, min.insync.replicas=2",
  );
});
