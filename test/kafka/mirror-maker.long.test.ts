/**
 * MirrorMaker 2 and Kafka Connect with a stock broker. One cluster is both the source and the
 * target, so the copy of the topic `app-0` is `A.app-0`.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../client/quorate-client.ts";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { freePorts } from "../../host/ports.ts";
import { ErrorCode } from "../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { startJava } from "../harness/kafka/jvm.ts";
import {
  fetchLibrary,
  NEWEST_VERSION,
  SERVER_VERSIONS,
  TOOL_VERSION,
  toolRelease,
} from "../harness/kafka/releases.ts";
import { SessionProcess } from "../harness/kafka/session-process.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk, toolFlags } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";
import { activeMember } from "../harness/side/kafka-side.ts";
import { startUnderMiniflare } from "../harness/stock/deployed-quorum.ts";
import { createAbsentTopics, joinAbsentBroker } from "../support/absent-broker.ts";
import { MIRRORED, mirroredAcls, mirroredConfigs } from "../support/mirror-requests.ts";
import { untilPreferredLeads } from "../support/preferred-leader.ts";
import { altering, describing, errorCounts, many } from "../unit/controller/tenant-cluster.ts";
import { acl, aclFilter } from "../unit/state/acls/acls.ts";

const TIMEOUT_MS = 600_000;
const POLL_MS = 1000;
const PROPERTIES = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS;User:admin",
  "broker.session.timeout.ms": "3600000",
  // A busy machine must not get the leader replaced.
  "controller.quorum.fetch.timeout.ms": "60000",
};

const HOSTS = {
  async "self-hosted"(_: string, release: string) {
    const lines: string[] = [];
    const onLine = (_: number, line: string) => void lines.push(line);
    const quorate = await Quorate.start({ release, properties: PROPERTIES, onLine });
    onTestFinished(() => quorate.close());
    const { clusterId, bootstrapControllers: controllers } = quorate;
    return { clusterId, controllers, port: (await quorate.active()).kafkaPort, lines };
  },
  async "in the Worker"(folder: string, release: string) {
    const quorum = await startUnderMiniflare({ folder, release, properties: PROPERTIES });
    onTestFinished(() => quorum.close());
    await untilPreferredLeads(new QuorateClient(quorum.http!));
    const { clusterId, lines, ports } = quorum;
    const controllers = ports.map((port) => `127.0.0.1:${port}`).join();
    return { clusterId, controllers, port: (await activeMember(quorum)).port, lines };
  },
};

/** Starts three controllers and a broker. `controller` is a connection to the active one. */
async function startCluster(host: keyof typeof HOSTS, version = TOOL_VERSION) {
  const { path: folder, remove } = makeTestFolder("mirror-maker");
  onTestFinished(remove);
  const { port, ...quorum } = await HOSTS[host](folder, version.replace(/\.\d+$/, ""));
  const broker = await createBroker({
    ...quorum,
    version,
    nodeId: 21,
    folder,
    properties: { ...PROPERTIES, "controller.quorum.fetch.timeout.ms": "10000" },
    jvmFlags: ["-Xmx1500m"],
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning(TIMEOUT_MS);
  const controller = await KafkaClient.open(port);
  onTestFinished(() => controller.close());
  return { ...quorum, folder, broker, controller };
}

async function mirrorRelease(folder: string) {
  const tools = await toolRelease();
  return { ...tools, classpath: tools.classpath + (await fetchLibrary(folder, "connect-mirror")) };
}

function connectorOf(bootstrap: string) {
  return {
    name: "mirror",
    "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
    "source.cluster.alias": "A",
    "target.cluster.alias": "B",
    "source.cluster.bootstrap.servers": bootstrap,
    "target.cluster.bootstrap.servers": bootstrap,
    topics: "app-.*",
    "replication.factor": "1",
    "emit.offset-syncs.enabled": "false",
  };
}

test.each(["self-hosted", "in the Worker"] as const)(
  "%s, MirrorMaker copies a changed config among 20,000 topics, and a new ACL among 60,000",
  async (host) => {
    const { clusterId, folder, broker, controller, lines } = await startCluster(host);
    await joinAbsentBroker(controller, clusterId, { name: "PLAINTEXT", port: broker.port });
    const sources = many(MIRRORED.topics, (index) => `app-${index}`);
    const copies = sources.map((name) => `A.${name}`);
    await createAbsentTopics(controller, [...sources, ...copies]);
    // As at Apache, one request can create only 10,000 ACLs, so the others must exist already.
    const acls = [sources, copies].flatMap((names) => mirroredAcls(names).slice(1));
    for (let start = 0; start < acls.length; start += 10_000) {
      const creations = acls.slice(start, start + 10_000);
      const response = await controller.call("createAcls", { creations });
      expect(errorCounts(response)).toEqual({ NONE: creations.length });
    }

    const properties = Object.entries({
      ...connectorOf(broker.bootstrap),
      "admin.timeout.ms": TIMEOUT_MS,
      "sync.topic.configs.interval.seconds": 10,
      "sync.topic.acls.interval.seconds": 10,
    }).map((entry) => entry.join("="));
    const connector = await SessionProcess.start("MirrorConnector.java", properties, TIMEOUT_MS, {
      release: await mirrorRelease(folder),
      jvmFlags: ["-Xmx1500m"],
    });
    onTestFinished(() => connector.close());

    const retention = { name: "retention.ms", value: "2592000000" };
    await controller.call("incrementalAlterConfigs", altering(sources.slice(-1), [retention]));
    const principal = "User:newcomer";
    await controller.call("createAcls", { creations: [acl({ resourceName: "app-7", principal })] });
    async function describeCopies() {
      const request = describing(copies.slice(-1), [retention.name]);
      const { results } = await controller.call("describeConfigs", request);
      const filter = aclFilter({ resourceNameFilter: "A.app-7", principalFilter: principal });
      const { resources } = await controller.call("describeAcls", filter);
      const refusals = lines.filter((line) => JSON.stringify(line).includes("too-large"));
      return { retention: results[0]?.configs[0]?.value, acls: resources.length, refusals };
    }
    await expect
      .poll(describeCopies, { timeout: TIMEOUT_MS, interval: POLL_MS })
      .toEqual({ retention: retention.value, acls: 1, refusals: [] });
  },
  3 * TIMEOUT_MS,
);

test(
  "a Kafka Connect worker creates its own topics, and runs MirrorMaker to copy a topic's messages",
  async () => {
    const { folder, broker } = await startCluster("self-hosted");
    const server = ["--bootstrap-server", broker.bootstrap];
    await runToolOk("TopicCommand", [...server, "--create", "--topic", "app-0"]);
    await runToolOk("ConsoleProducer", [...server, "--topic", "app-0"], { input: "first\n" });
    const url = await startConnectWorker(folder, broker.bootstrap);

    const request = {
      method: "PUT",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(connectorOf(broker.bootstrap)),
    };
    const isCreated = async () =>
      (await fetch(`${url}/connectors/mirror/config`, request).catch(() => null))?.ok;
    await waitUntil("the worker accepts the connector", TIMEOUT_MS, isCreated, POLL_MS);

    const consume = [...server, "--topic", "A.app-0", "--from-beginning", "--max-messages", "1"];
    const copied = await runToolOk("ConsoleConsumer", consume, { timeoutMs: TIMEOUT_MS });
    expect(copied.trim().split("\n").at(-1)).toBe("first");
  },
  3 * TIMEOUT_MS,
);

/** Starts a worker in distributed mode, and returns the URL on which it will listen. */
async function startConnectWorker(folder: string, bootstrap: string): Promise<string> {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const converter = "org.apache.kafka.connect.converters.ByteArrayConverter";
  const properties = new Map([
    ["bootstrap.servers", bootstrap],
    ["group.id", "connect"],
    ["listeners", url],
    ["plugin.discovery", "service_load"],
    ["key.converter", converter],
    ["value.converter", converter],
  ]);
  for (const kind of ["config", "offset", "status"]) {
    properties.set(`${kind}.storage.topic`, `connect-${kind}`);
    properties.set(`${kind}.storage.replication.factor`, "1");
  }
  const file = join(folder, "worker.properties");
  writeFileSync(file, propertiesText(properties));
  const release = await mirrorRelease(folder);
  const worker = startJava({
    classpath: release.classpath,
    flags: await toolFlags(release),
    command: ["org.apache.kafka.connect.cli.ConnectDistributed", file],
    stdio: "ignore",
  });
  onTestFinished(() => void worker.kill("SIGKILL"));
  return url;
}

test.each([SERVER_VERSIONS[0], NEWEST_VERSION])(
  "a broker of release %s answers oversized requests itself, instead of disconnecting its client",
  async (version) => {
    const { broker, lines } = await startCluster("in the Worker", version);
    const client = await KafkaClient.open(broker.port);
    onTestFinished(() => client.close());
    const names = many(30_001, (index) => `app-${index}`);

    const deleted = await client.call("deleteTopics", { topicNames: names, timeoutMs: 60_000 }, 5);
    expect(errorCounts(deleted)).toEqual({ UNKNOWN_SERVER_ERROR: 30_001 });
    const synced = await client.call("incrementalAlterConfigs", mirroredConfigs(names.slice(1)));
    expect(errorCounts(synced)).toEqual({ UNKNOWN_SERVER_ERROR: 30_000 });
    const topics = [{ name: "app-0", numPartitions: 1, replicationFactor: 1 }];
    const created = await client.call("createTopics", { topics, timeoutMs: 60_000 });
    expect(created.topics).toMatchObject([{ errorCode: ErrorCode.NONE }]);

    const principal = "User:ANONYMOUS";
    await expect
      .poll(() => lines.filter((line) => JSON.stringify(line).includes("too-large")))
      .toMatchObject([
        { request: "DeleteTopics", principal, reason: expect.stringContaining("30000 elements") },
        {
          request: "IncrementalAlterConfigs",
          principal,
          reason: expect.stringContaining("quorate.client.buffer.max.bytes"),
        },
      ]);
  },
  3 * TIMEOUT_MS,
);
