/**
 * `quorate follow` beside a combined node of Kafka 3.9.2 with a static quorum. The tests continue
 * one another.
 */

import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { readOnlyMessage } from "../../../src/controller/call-data/read-replica.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { ROUTES } from "../../../workers/gateway/route-table.ts";
import { HostedController } from "../../harness/controllers.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { KafkaNode } from "../../harness/kafka/kafka-node.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { quorate } from "../../support/command.ts";
import { Follower } from "../../support/follower.ts";
import {
  appendBatches,
  cleanLogs,
  copyOf,
  expectSameSnapshot,
  logFilesOf,
  QUIET,
  SHORTEST_LOG,
} from "./apache-files.ts";

const CLUSTER_ID = "my-cluster";
/** Seven hours of an idle cluster, and more than any page or search of the log examines. */
const FLOOD = Array.from(
  { length: 50_000 },
  () => [{ type: "noOp", version: 0, data: {} }] as const,
);
const BEGIN = { type: "beginTransaction", version: 0, data: {} } as const;
const END = { type: "endTransaction", version: 0, data: {} } as const;

const folder = makeTestFolder("follow");
let ports: readonly number[];
let node: KafkaNode;
let follower: Follower;

async function startNode(properties: Readonly<Record<string, string>> = {}): Promise<void> {
  const [controllerPort, brokerPort, closedPort] = ports;
  node = new KafkaNode({
    name: "combined",
    version: "3.9.2",
    folder: join(folder.path, "node"),
    clusterId: CLUSTER_ID,
    properties: {
      "process.roles": "broker,controller",
      "node.id": "1",
      "controller.quorum.voters": `1@127.0.0.1:${controllerPort}`,
      "controller.listener.names": "QUORUM",
      "listener.security.protocol.map": "QUORUM:PLAINTEXT,PLAINTEXT:PLAINTEXT",
      listeners: `QUORUM://127.0.0.1:${controllerPort},PLAINTEXT://127.0.0.1:${brokerPort}`,
      // As in a container, whose own address is of no use outside.
      "advertised.listeners": `QUORUM://127.0.0.1:${closedPort},PLAINTEXT://127.0.0.1:${brokerPort}`,
      "metadata.max.idle.interval.ms": "0",
      "broker.session.timeout.ms": "20000",
      "log.cleaner.enable": "false",
      ...properties,
    },
  });
  await node.start();
  await node.waitRunning();
}

async function createTopic(name: string): Promise<void> {
  const client = await KafkaClient.open(ports[0]!);
  const topics = [{ name, numPartitions: 2, replicationFactor: 1 }];
  const response = await client.call("createTopics", { topics, timeoutMs: 60_000 }, 7);
  await client.close();
  expect(response.topics[0]?.errorCode).toBe(0);
}

function setting(name: string, value: string): NewRecord {
  return {
    type: "config",
    version: 0,
    data: { resourceType: 2, resourceName: "orders", name, value },
  };
}

/** The lines of a command without offsets and times. Only `log` adds a note. */
function sentences(...args: readonly string[]): string[] {
  const { stdout, stderr } = follower.run(...args);
  if (args[0] === "log")
    expect(stderr).toMatch(/^Some changes have no author\. Apache's controllers never .*$/);
  else expect(stderr).toBe("");
  return stdout.split("\n").map((line) => line.replace(/^\d+ +\d{4}-\S+( \d\d:\S+)? +/, ""));
}

beforeAll(async () => {
  ports = await freePorts(3);
  await startNode();
  await createTopic("orders");
  follower = await Follower.create(join(folder.path, "follower"), `127.0.0.1:${ports[0]}`);
});

afterAll(async () => {
  await Promise.all([node?.kill(), follower?.stop("SIGKILL")]);
  folder.remove();
});

test("following, reading, a backup and refused changes leave the log and the vote of the cluster unchanged", async () => {
  const before = logFilesOf(node);
  await follower.start();
  await follower.untilCurrent(copyOf(node).end.endOffset);

  const status = follower.run("status");
  expect(status.stdout).toMatch(
    /^Cluster +my-cluster\nRead replica +is at most \d+ m?s old\nLeader +controller 1,/,
  );
  expect(status.status).toBe(0);
  expect(follower.run("topic", "list").stdout).toMatch(/^orders +2 +1 /m);
  expect(follower.run("backup", join(folder.path, "first.backup")).stdout).toContain(
    "Saved cluster my-cluster",
  );
  const changes = ROUTES.filter(
    ({ method, worksOnReadReplica }) => method !== "GET" && !worksOnReadReplica,
  );
  for (const { method, path, readReplicaAdvice } of changes) {
    const url =
      follower.baseUrl + path.replace("{cluster_id}", CLUSTER_ID).replaceAll(/\{\w+\}/g, "1");
    const response = await fetch(url, { method });
    expect([path, response.status, await response.json()]).toEqual([
      path,
      405,
      { error_code: 405, message: readOnlyMessage(readReplicaAdvice) },
    ]);
  }

  const { value: quorum } = await follower.client.quorum.get();
  expect([quorum.voters.map(({ replica_id: id }) => id), quorum.observers]).toEqual([[1], []]);
  expect(await follower.stop()).toBe(0);
  expect(logFilesOf(node)).toEqual(before);
});

test("each read of the cluster succeeds or names what is missing, and states the age of the copy", async () => {
  await follower.start();
  await follower.untilCurrent();
  const failed: Record<string, number> = {};
  const withoutAge: string[] = [];
  const reads = ROUTES.filter(
    ({ method, path }) => method === "GET" && path.includes("{cluster_id}"),
  );
  for (const { path, operationId } of reads) {
    const filled = path
      .replace("{cluster_id}", CLUSTER_ID)
      .replace("{topic_name}", "orders")
      .replace(/\{(broker|partition|controller)_id\}/g, "1");
    if (filled.includes("{")) continue;
    const response = await fetch(follower.baseUrl + filled);
    await response.body?.cancel();
    if (!response.ok) failed[operationId] = response.status;
    else if (!response.headers.has("Quorate-Staleness-Ms")) withoutAge.push(operationId);
  }
  expect(withoutAge).toEqual([]);
  expect(failed).toMatchInlineSnapshot(`
    {
      "checkStop": 400,
      "downloadControllerCopy": 404,
      "getDiff": 400,
      "getQuorumDiagnostics": 501,
      "getReassignment": 404,
      "getVerification": 501,
      "listHistory": 400,
      "listPartitionsByState": 400,
    }
  `);
  const { value: metrics } = await follower.client.gateway.metrics();
  expect(metrics).toMatch(/^quorate_follower_staleness_seconds\{.*\} [\d.]+$/m);
  expect(metrics).toMatch(/^kafka_controller_kafkacontroller_globaltopiccount\{.*\} 1$/m);
});

test("a feed gets the records of a new topic", async () => {
  const from = copyOf(node).end.endOffset;
  const feed = follower.client.log.feed({ from, types: ["TOPIC_RECORD"] });
  const next = feed.next();
  await createTopic("payments");
  expect((await next).value).toMatchObject({ offset: from, data: { name: "payments" } });
  await feed.return();
});

test("the port of the broker is refused with the remedy", () => {
  const args = [
    "--bootstrap-controller",
    `127.0.0.1:${ports[1]}`,
    "--data",
    join(folder.path, "other"),
  ];
  expect(quorate(["follow", ...args])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(
      "it is not a controller. Use the port of the listener in controller.listener.names.",
    ),
  });
});

test("while the cluster is down, a restarted follower serves its copy and is not ready", async () => {
  await node.kill();
  await follower.stop("SIGKILL");
  await follower.start();
  expect((await follower.client.topics.list().all()).map(({ topic_name: name }) => name)).toEqual([
    "orders",
    "payments",
  ]);
  const status = follower.run("status");
  expect(status.stdout).toContain(
    "The read replica is not current: it has not caught up with an active controller since its start.",
  );
  expect(status.status).toBe(3);
});

test("transactions over several batches and floods of NoOpRecords hide no change and show no aborted one", async () => {
  const from = copyOf(node).end.endOffset - 1;
  appendBatches(node, [
    [setting("retention.ms", "1000")],
    ...FLOOD,
    [BEGIN, setting("segment.ms", "2000")],
    [setting("flush.ms", "3000")],
    [END],
    ...FLOOD,
    // Apache aborts this one when it becomes active.
    [BEGIN, setting("retention.bytes", "4000")],
    [setting("retention.ms", "5000")],
  ]);
  await startNode(QUIET);
  await expectSameSnapshot({ node, ports: ports.slice(0, 1) }, follower);

  expect(
    sentences("diff", String(from), "now", "--type", "config").slice(1, -1),
  ).toMatchInlineSnapshot(`
    [
      "+ config of topic orders: retention.ms 1000 (1 s)",
      "+ config of topic orders: segment.ms 2000 (2 s)",
      "+ config of topic orders: flush.ms 3000 (3 s)",
    ]
  `);
  const { value: changes } = await follower.client.history
    .diff(from, copyOf(node).end.endOffset - 1)
    .first();
  expect(changes.metadata.next).toBeNull();
  const updates: string[][] = [];
  for await (const { offset, events } of follower.client.log.watch({
    after: from,
    topics: ["orders"],
  })) {
    const names = events.flatMap((event) => (event.type === "CONFIG" ? event.name : []));
    if (names.length > 0) updates.push(names);
    if (offset >= copyOf(node).end.endOffset - 1) break;
  }
  expect(updates).toEqual([["retention.ms"], ["segment.ms", "flush.ms"]]);
  const { value: page } = await follower.client.log.read({ before: Number.MAX_SAFE_INTEGER });
  expect(page.next_offset).toBe(0);
  expect(
    page.data.filter((record) => record.type === "CONFIG_RECORD").map(({ data }) => data.value),
  ).toEqual(["5000", "4000", "3000", "2000", "1000"]);
  expect(sentences("log", "--from", String(from + 1), "--topic", "orders")).toMatchInlineSnapshot(`
    [
      "retention.ms of topic orders was set to 1000 (1 s)",
      "segment.ms of topic orders was set to 2000 (2 s)",
      "flush.ms of topic orders was set to 3000 (3 s)",
      "retention.bytes of topic orders was set to 4000 (about 3.9 KiB)",
      "retention.ms of topic orders was set to 5000 (5 s)",
      "a metadata transaction was aborted, so its records have no effect",
    ]
  `);
});

test("why concludes the reason for a leader, and says that the log has no causes", () => {
  expect(sentences("why", "orders", "0")).toMatchInlineSnapshot(`
    [
      "orders/0: leader 1; replicas 1; ISR 1; leader epoch 0",
      "Broker 1 has led this partition since it was created.",
      "Broker 1 was chosen as the only replica.",
      "Apache Kafka records no causes, so each reason is inferred from the changes.",
      "",
      "OFFSET  TIME                      CHANGE",
      "orders/0 was created: leader 1; replicas 1; ISR 1",
    ]
  `);
});

test("a read replica that has fallen behind the start of the log continues with Apache's snapshot", async () => {
  await follower.stop();
  await node.kill();
  await startNode(SHORTEST_LOG);
  const missed = copyOf(node).end.endOffset;
  for (const name of ["first", "second", "third"]) await createTopic(name);
  await cleanLogs([node], ports.slice(0, 1), missed);
  await follower.start();
  await follower.waitFor("snapshot-created", { reason: "fetched" });
  await createTopic("fourth");
  await waitUntil(
    "the read replica has the topic",
    60_000,
    () => follower.client.topics.get("fourth").catch(() => null),
    200,
  );
  expect(await expectSameSnapshot({ node, ports: ports.slice(0, 1) }, follower)).toContain(
    "partition",
  );
  expect(await follower.client.topics.list().all()).toHaveLength(6);
});

test("the backup of a read replica can be restored, and Apache continues from its export", async () => {
  const backup = join(folder.path, "last.backup");
  await follower.untilCurrent(copyOf(node).end.endOffset);
  expect(follower.run("backup", backup).status).toBe(0);
  await Promise.all([follower.stop(), node.kill()]);
  expect(quorate(["migrate", "import", follower.directory]).stderr).toContain(
    "pass its URL instead",
  );
  const address = `127.0.0.1:${ports[0]}`;
  const options = ["--controllers", `3000@${address}`, "--broker", node.dataFolder, "--execute"];
  const [restored, exported] = [join(folder.path, "restored"), join(folder.path, "exported")];
  expect(quorate(["restore", backup, "--output", restored, ...options])).toMatchObject({
    status: 0,
  });
  expect(quorate(["migrate", "export", backup, "--output", exported, ...options])).toMatchObject({
    status: 0,
  });
  const properties = {
    "process.roles": "controller",
    "node.id": "3000",
    "controller.quorum.bootstrap.servers": address,
    "controller.listener.names": "QUORUM",
    "listener.security.protocol.map": "QUORUM:PLAINTEXT",
    listeners: `QUORUM://${address}`,
  };

  const controller = new HostedController(3000, join(folder.path, "quorate"), [
    0,
    follower.httpPort,
  ]);
  onTestFinished(async () => void (await controller.stop("SIGKILL")));
  const own = {
    "log.dirs": join(restored, "controller-3000"),
    "quorate.http.listener": controller.baseUrl,
  };
  writeFileSync(controller.file, propertiesText(Object.entries({ ...properties, ...own })));
  await controller.start();
  await expect.poll(() => follower.client.topics.list().all()).toHaveLength(6);
  await controller.stop();

  const place = { name: "exported", version: "3.9.2", folder: join(folder.path, "apache") };
  node = new KafkaNode({ ...place, clusterId: CLUSTER_ID, properties });
  cpSync(join(exported, "controller-3000"), node.dataFolder, { recursive: true });
  await node.start();
  await node.waitRunning();
  const client = await KafkaClient.open(ports[0]!);
  const { responses } = await client.call(
    "deleteTopics",
    { topics: [{ name: "fourth" }], timeoutMs: 60_000 },
    6,
  );
  await client.close();
  expect(responses).toMatchObject([{ name: "fourth", errorCode: 0 }]);
});
