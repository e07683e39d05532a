/**
 * Policies bind Kafka's tools, the Java client and Kafka Streams behind a stock broker. The tests
 * share one cluster, in order.
 */

import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { runJava } from "../harness/kafka/jvm.ts";
import { fetchLibrary, fetchRelease, TOOL_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runTool, runToolOk, type ToolName, toolFlags } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";

const PROGRAMS = join(import.meta.dirname, "../harness/kafka/java");
const TIMEOUT_MS = 300_000;
const BROKER_ID = 21;
/**
 * A registered broker without a process. It gets the replicas of thousands of topics, so that the
 * real one need not.
 */
const ABSENT_BROKER_ID = 99;
const UNKNOWN = "the unknown value in the brokers' files";

const folder = makeTestFolder("policies");
let quorate: Quorate;
let broker: Broker;
let client: QuorateClient;

const refusal = (problem: string) =>
  `PolicyViolationException: Policy protect-orders protects topic orders: ${problem}. To allow this for an hour, run \`quorate topic unprotect orders\`.`;
const DELETION = refusal("deleting it discards all its messages");
const LOWER_DEFAULT = refusal(`changing retention.bytes from ${UNKNOWN} to 1 can discard messages`);

const argumentsOf = (line: string) => ["--bootstrap-server", broker.bootstrap, ...line.split(" ")];
const tool = (name: ToolName, line: string, input = "") =>
  runToolOk(name, argumentsOf(line), { input, timeoutMs: TIMEOUT_MS });
const topicNames = async (prefix: string) =>
  (await client.topics.list({ prefix }).all()).map((topic) => topic.topic_name);

async function failureOf(name: ToolName, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await runTool(name, argumentsOf(line), {
    timeoutMs: TIMEOUT_MS,
  });
  expect(exitCode, stdout).toBe(1);
  return stdout + stderr;
}

async function runProgram(version: string, command: string[], moreJars = ""): Promise<string[]> {
  const release = await fetchRelease(version);
  const classpath = release.classpath + moreJars;
  const program = { classpath, flags: await toolFlags(release), command };
  const { exitCode, stdout, stderr } = await runJava(program, { timeoutMs: TIMEOUT_MS });
  expect(exitCode, stderr).toBe(0);
  return stdout.trim().split("\n");
}

beforeAll(async () => {
  const properties = { "broker.session.timeout.ms": "3000000" };
  quorate = await Quorate.start({ release: "4.0", properties });
  client = quorate.client();
  broker = await createBroker({
    version: TOOL_VERSION,
    nodeId: BROKER_ID,
    folder: folder.path,
    clusterId: quorate.clusterId,
    controllers: quorate.bootstrapControllers,
  });
  await broker.start();
  await broker.waitRunning();
}, TIMEOUT_MS);

afterAll(async () => {
  await broker?.kill();
  await quorate?.close();
  folder.remove();
});

test(
  "Kafka Streams and the internal topics work under a typical policy",
  async () => {
    await client.policies.set("standard", {
      pattern_type: "PREFIXED",
      pattern: "",
      deletion_protection: true,
      // The internal topics have five partitions here, and none of the prefixes.
      partitions: { max: 4 },
      replication_factor: { min: 1 },
      configs: [
        { name: "cleanup.policy", allowed: ["compact", "delete"] },
        { name: "max.message.bytes", max: "2000000" },
      ],
      max_partitions: 6,
      name_prefixes: ["app-"],
    });
    await tool("TopicCommand", "--create --topic app-words --partitions 2");
    await tool("ConsoleProducer", "--topic app-words", "a\nb\na\n");
    const streams = await fetchLibrary(folder.path, "kafka-streams");
    const command = [
      join(PROGRAMS, "WordCount.java"),
      broker.bootstrap,
      join(folder.path, "state"),
    ];
    expect(await runProgram(TOOL_VERSION, command, streams)).toEqual(["{a=2, b=1}"]);
    expect(await topicNames("")).toEqual([
      "__consumer_offsets",
      "__transaction_state",
      "app-count-counts-changelog",
      "app-count-counts-repartition",
      "app-words",
    ]);
    expect((await client.policies.check()).value.violations).toEqual([]);
    await client.policies.delete("standard");
  },
  TIMEOUT_MS,
);

test(
  "kafka-topics and kafka-configs can neither delete nor shorten a protected topic",
  async () => {
    await tool("TopicCommand", "--create --topic orders --config retention.ms=-1");
    await tool("ConsoleProducer", "--topic orders", "kept\n");
    await client.topics.create({ topic_name: "orders-copy" });
    await client.topics.protect("orders");
    expect(await failureOf("TopicCommand", "--delete --topic orders")).toContain(DELETION);
    expect(await failureOf("TopicCommand", "--delete --topic orders.*")).toContain(DELETION);
    expect(await topicNames("orders")).toEqual(["orders"]);
    const lower =
      "--alter --entity-type brokers --entity-default --add-config log.retention.bytes=1";
    expect(await failureOf("ConfigCommand", lower)).toContain(LOWER_DEFAULT);
  },
  TIMEOUT_MS,
);

test(
  "a protected topic keeps its messages on a broker that drops its dynamic defaults",
  async () => {
    await client.clusterConfigs.set("log.retention.ms", "-1");
    for (const topic of ["ledger", "unprotected"]) {
      await tool("TopicCommand", `--create --topic ${topic}`);
      await tool("ConsoleProducer", `--topic ${topic}`, "kept\n");
    }
    await client.topics.protect("ledger");
    await expect(client.clusterConfigs.set("num.replica.fetchers", "4")).rejects.toThrow(
      "kafka-configs.sh --bootstrap-server",
    );
    // This path has no check, as with Apache's controllers.
    const change = `--bootstrap-controller ${quorate.bootstrapControllers} --alter --entity-type brokers --entity-default --add-config num.replica.fetchers=4`;
    await runToolOk("ConfigCommand", change.split(" "), { timeoutMs: TIMEOUT_MS });

    await broker.stop();
    broker.configure({
      "log.retention.ms": "1",
      "log.retention.check.interval.ms": "100",
      "log.initial.task.delay.ms": "0",
    });
    await broker.start();
    await broker.waitRunning();
    await expect
      .poll(() => tool("GetOffsetShell", "--topic unprotected --time earliest").catch(String), {
        timeout: 120_000,
      })
      .toContain("unprotected:0:1");
    const read =
      "--topic ledger --partition 0 --offset earliest --max-messages 1 --timeout-ms 60000";
    expect((await tool("ConsoleConsumer", read)).split("\n")).toContain("kept");

    await client.clusterConfigs.reset("num.replica.fetchers");
    await client.policies.delete("protect-ledger");
  },
  TIMEOUT_MS,
);

test(
  "after a restart the Java client cannot either, and a request with 3,000 topics stops at the total",
  async () => {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: broker.port }];
    const registered = await client.brokers.register({ broker_id: ABSENT_BROKER_ID, listeners });
    const { broker_epoch } = registered.value;
    const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
    await client.brokers.heartbeat(ABSENT_BROKER_ID, heartbeat);
    const total = { pattern_type: "PREFIXED", pattern: "bulk-", max_topics: 2500 } as const;
    await client.policies.set("bulk", total);
    for (const controller of quorate.controllers) await controller.kill();
    await Promise.all(quorate.controllers.map((controller) => controller.restart()));
    await quorate.activeId();
    const program = [join(PROGRAMS, "PolicyChanges.java"), broker.bootstrap];
    const ids = [BROKER_ID, ABSENT_BROKER_ID].map(String);
    expect(await runProgram("3.9.2", [...program, ...ids])).toEqual([
      `by name: ${DELETION}`,
      `by id: ${DELETION}`,
      `old AlterConfigs: ${refusal("without its own retention.ms, the defaults of the brokers can discard messages")}`,
      `default: ${LOWER_DEFAULT}`,
      `default: ${LOWER_DEFAULT}`,
      "3,000 topics: {PolicyViolationException=500, ok=2500}",
    ]);
    expect(await topicNames("bulk-")).toHaveLength(2500);
  },
  TIMEOUT_MS,
);

test(
  "the topic still has its message, and kafka-topics deletes it after an exemption",
  async () => {
    const read = "--topic orders --partition 0 --offset earliest --max-messages 1";
    expect((await tool("ConsoleConsumer", read)).split("\n")).toContain("kept");
    await client.topics.unprotect("orders");
    await tool("TopicCommand", "--delete --topic orders");
    expect(await topicNames("orders")).toEqual([]);
  },
  TIMEOUT_MS,
);
