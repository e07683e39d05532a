/**
 * A principal with rights only on its topics changes thousands of them through a real broker, with
 * the same results as at Apache.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { freePorts } from "../../host/ports.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { AclOperation, PatternType } from "../../src/protocol/acl-vocabulary.ts";
import { createApacheQuorum } from "../harness/kafka/apache-quorum.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { runJava } from "../harness/kafka/jvm.ts";
import { toolRelease } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk, toolFlags } from "../harness/kafka/tools.ts";
import { Quorate } from "../harness/quorate.ts";
import { ABSENT_BROKER, joinAbsentBroker } from "../support/absent-broker.ts";
import { acl } from "../unit/state/acls/acls.ts";

const PROGRAM = join(import.meta.dirname, "../harness/kafka/java/BulkChanges.java");
const VERSION = "4.3.1";
const TIMEOUT_MS = 300_000;
const PLAIN_LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const PROPERTIES = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
  "broker.session.timeout.ms": "600000",
};

interface Quorum {
  readonly clusterId: string;
  readonly controllers: string;
  readonly activePort: number;
}

async function startApache(folder: string): Promise<Quorum> {
  const quorum = await createApacheQuorum({
    folder,
    size: 1,
    version: VERSION,
    releaseVersion: "4.0-IV3",
    properties: PROPERTIES,
  });
  onTestFinished(() => quorum.kill());
  await quorum.start();
  const { clusterId, bootstrap } = quorum;
  return { clusterId, controllers: bootstrap, activePort: Number(bootstrap.split(":")[1]) };
}

async function startQuorate(): Promise<Quorum> {
  const quorate = await Quorate.start({
    release: "4.0",
    isLikeApache: true,
    properties: PROPERTIES,
  });
  onTestFinished(() => quorate.close());
  const { clusterId, bootstrapControllers: controllers } = quorate;
  return { clusterId, controllers, activePort: (await quorate.active()).kafkaPort };
}

/** Adds the ACL of alice and the absent broker, which advertises the address of the real one. */
async function prepare({ clusterId, activePort }: Quorum, saslPort: number): Promise<void> {
  const client = await KafkaClient.open(activePort);
  const creations = [
    acl({
      resourceName: "app-",
      resourcePatternType: PatternType.PREFIXED,
      operation: AclOperation.ALL,
    }),
  ];
  await client.call("createAcls", { creations });
  await joinAbsentBroker(client, clusterId, { name: "SASL_PLAINTEXT", port: saslPort });
  client.close();
}

/** Starts a broker, and returns its address and the file with the client properties of alice. */
async function startBroker(quorum: Quorum, folder: string) {
  const [port = 0, saslPort = 0] = await freePorts(2);
  await prepare(quorum, saslPort);
  const server = `127.0.0.1:${saslPort}`;
  const properties = {
    ...PROPERTIES,
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://${server}`,
    "listener.security.protocol.map":
      "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN_LOGIN} user_alice="secret";`,
  };
  const broker = await createBroker({
    ...quorum,
    version: VERSION,
    nodeId: 21,
    folder,
    port,
    properties,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const file = join(folder, "alice.properties");
  const lines = [
    `bootstrap.servers=${server}`,
    "retries=0",
    "security.protocol=SASL_PLAINTEXT",
    "sasl.mechanism=PLAIN",
    `sasl.jaas.config=${PLAIN_LOGIN} username="alice" password="secret";`,
  ];
  writeFileSync(file, lines.join("\n"));
  return { server, file };
}

test.each([
  ["Apache", startApache],
  ["Quorate", startQuorate],
])(
  "%s completes changes of 3,000 topics in one request each, and kafka-topics deletes 1,100",
  async (_, start) => {
    const folder = makeTestFolder("bulk-changes");
    onTestFinished(() => folder.remove());
    const { server, file } = await startBroker(await start(folder.path), folder.path);
    const release = await toolRelease();
    const command = [PROGRAM, file, `${ABSENT_BROKER}`];
    const program = { classpath: release.classpath, flags: await toolFlags(release), command };
    const { stdout, stderr } = await runJava(program, { timeoutMs: TIMEOUT_MS });
    expect(stdout.trim().split("\n"), stderr).toEqual([
      "create without permission: {TopicAuthorizationException=3000}",
      "create with 21,000 records: {PolicyViolationException=3000}",
      "create: {ok=3000}",
      "alter: {ok=3000}",
      "grow: {ok=3000}",
      "throttle: {ok=3000}",
      "delete: {ok=3000}",
      "create with five configs: {ok=1100}",
    ]);

    const kafkaTopics = (...args: string[]) =>
      runToolOk("TopicCommand", ["--bootstrap-server", server, "--command-config", file, ...args]);
    const waitForTopics = (count: number) =>
      waitUntil(
        `the broker lists ${count} topics`,
        TIMEOUT_MS,
        async () => ((await kafkaTopics("--list")).match(/^app-/gm) ?? []).length === count,
      );
    await waitForTopics(1100);
    await kafkaTopics("--delete", "--topic", "app-.*");
    await waitForTopics(0);
  },
  2 * TIMEOUT_MS,
);
