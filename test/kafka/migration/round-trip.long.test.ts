/**
 * A running Apache Kafka cluster moves to Quorate and back, while a producer and a consumer work.
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import type { ApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import type { ClientSession } from "../../harness/kafka/client-session.ts";
import { countOf, missingFrom } from "../../harness/kafka/ranges.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { ToolSession } from "../../harness/kafka/tool-session.ts";
import type { ToolName } from "../../harness/kafka/tools.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { MovingCluster, runQuorate, SOON } from "./moving-cluster.ts";

const BROKER_IDS = [11, 12, 13];
const SIZE = { partitions: 3, replicationFactor: 3 };
const cluster = new MovingCluster(await freeTriple());
const data = cluster.path("quorate");
let apache: ApacheQuorum;
let session: ClientSession;
let tools: ToolSession;

async function tool(name: ToolName, args: string): Promise<string> {
  const result = await tools.run(
    name,
    `--bootstrap-server ${cluster.brokers[2]?.bootstrap} ${args}`.split(" "),
  );
  expect(result.exitCode, result.stderr).toBe(0);
  return result.stdout;
}

async function addUser(name: string): Promise<void> {
  await tool("AclCommand", `--add --allow-principal User:${name} --operation Read --topic orders`);
  await tool("ConfigCommand", `--alter --user ${name} --add-config producer_byte_rate=1024`);
  await tool(
    "ConfigCommand",
    `--alter --user ${name} --add-config SCRAM-SHA-256=[password=secret]`,
  );
}

/**
 * Replaces the controllers while a producer and a consumer run. Expects that each message arrives
 * exactly once.
 */
async function moveUnderLoad(
  name: string,
  startControllers: () => Promise<unknown>,
): Promise<void> {
  const producing = session.produceLoad("orders", { prefix: name, intervalMs: 50 });
  const consume = (count: number) =>
    session.consume("orders", { group: "readers", count, timeoutMs: 120_000 });
  const polls = [await consume(20)];
  let isMoving = true;
  const consuming = (async () => {
    while (isMoving) polls.push(await consume(200));
  })();
  const startMs = performance.now();
  await cluster.stopControllers();
  await startControllers();
  process.stdout.write(
    `To ${name}: ${((performance.now() - startMs) / 1000).toFixed(1)} s without an active controller\n`,
  );
  await expect.poll(() => cluster.followingIds(), SOON).toEqual(BROKER_IDS);
  await session.createTopic(`at-${name}`, SIZE);
  isMoving = false;
  await consuming;
  const { acknowledged, failures } = await producing.stop();
  const sent = countOf(acknowledged);
  polls.push(await consume(sent - polls.reduce((sum, { consumed }) => sum + consumed, 0)));
  const received = polls.flatMap((poll) => poll.received[name] ?? []);
  expect({
    failures,
    lost: missingFrom(received, acknowledged),
    count: countOf(received),
  }).toEqual({ failures: 0, lost: [], count: sent });
  expect(await session.produce(`at-${name}`, { count: 10, prefix: "new" })).toMatchObject({
    acknowledged: [[0, 9]],
  });
  expect((await session.cluster()).nodes).toEqual(BROKER_IDS);
  expect(cluster.brokers.map(({ isAlive }) => isAlive)).toEqual([true, true, true]);
}

beforeAll(async () => {
  apache = await cluster.createApache();
  session = await cluster.startBrokers(apache.clusterId, ["3.9.2", "4.0.2", NEWEST_VERSION]);
  tools = await ToolSession.start();
  await session.createTopic("orders", { ...SIZE, configs: { "retention.ms": "86400000" } });
  await addUser("alice");
});

afterAll(() => Promise.all([tools?.close(), cluster.close()]));

test("brokers of 3.9.2, 4.0.2 and the newest release move from Apache 4.3.1 controllers to Quorate without a restart or a lost message", async () => {
  const args = [
    "migrate",
    "import",
    ...apache.controllers.map(({ dataFolder }) => dataFolder),
    "--data",
    data,
    "--execute",
  ];
  await expect(runQuorate(...args)).rejects.toThrow("--accept source-running");
  await moveUnderLoad("quorate", async () => {
    const brokers = cluster.brokers.flatMap(({ dataFolder }) => ["--broker", dataFolder]);
    expect(await runQuorate(...args, ...brokers)).toContain(
      "brokers 3, topics 2, partitions 8, ACLs 1, quotas 1, SCRAM credentials 1",
    );
    await cluster.startQuorate(data);
  });
  await addUser("bob");
  expect(cluster.events.filter((line) => line.includes("broker-ahead"))).toEqual([]);
});

test("the brokers move back to Apache 4.3.1 controllers with all topics, configs, ACLs, quotas and SCRAM users", async () => {
  const exported = cluster.path("export");
  await moveUnderLoad("apache", async () => {
    const args = ["migrate", "export", data, "--output", exported, "--execute"];
    await runQuorate(...args, "--accept=unprotected");
    await cluster.startApache(exported, ["4.3.1", "4.3.1", "4.3.1"]);
  });
  await expect.poll(() => session.listTopics()).toEqual(["at-apache", "at-quorate", "orders"]);
  expect(await tool("ConfigCommand", "--describe --topic orders")).toContain(
    "retention.ms=86400000",
  );
  // Brokers describe from their own copy. Only a controller that has a resource can delete it.
  for (const name of ["alice", "bob"]) {
    await tool("ConfigCommand", `--alter --user ${name} --delete-config SCRAM-SHA-256`);
    await tool("ConfigCommand", `--alter --user ${name} --delete-config producer_byte_rate`);
  }
  await tool("AclCommand", "--remove --force --topic orders");
  await expect.poll(() => tool("AclCommand", "--list"), SOON).not.toContain("User:");
  await expect.poll(() => tool("ConfigCommand", "--describe --entity-type users"), SOON).toBe("");
});
