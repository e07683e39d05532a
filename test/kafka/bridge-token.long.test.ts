/** The restricted token of a bridge permits everything that a stock broker needs. */

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../host/ports.ts";
import { newSecret } from "../../host/storage/secrets/secret-sources.ts";
import { startSingleProcess } from "../../host/workerd/single-process.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { runToolOk } from "../harness/kafka/tools.ts";
import { MAIN, quorate, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";

test("Kafka's tools read, and a stock broker serves producers, groups and transactions, through a bridge with a token of Broker:bridge", async () => {
  const folder = testFolder();
  const [httpPort = 0, ...unusedPorts] = await freePorts(4);
  const bootstrapToken = newSecret();
  const properties = { "quorate.http.authentication.required": "true" };
  const host = await startSingleProcess({
    dataPath: folder,
    httpPort,
    kafkaPorts: new Map(unusedPorts.map((port, index) => [index + 1, port])),
    properties,
    bootstrapToken,
  });
  onTestFinished(() => host.kill());
  const kafkaPort = await freeTriple();
  const target = ["--url", host.baseUrl, "--kafka-port", `${kafkaPort}`];
  const created = quorate(["cluster", "create", ...target], {
    env: { BOOTSTRAP_TOKEN: bootstrapToken },
  });
  expect(created.status, created.stderr).toBe(0);
  const token = quorate(
    ["token", "create", "--url", host.baseUrl, "--principal", "Broker:bridge"],
    { env: { QUORATE_TOKEN: created.stdout } },
  );
  const bridge = await runUntil([MAIN, "bridge", "--url", host.baseUrl], "Press Ctrl-C", {
    env: { QUORATE_TOKEN: token.stdout },
  });
  const describe = ["--bootstrap-controller", `127.0.0.1:${kafkaPort}`, "describe"];
  expect(await runToolOk("MetadataQuorumCommand", [...describe, "--status"])).toMatch(
    /^LeaderId:\s+[123]$/m,
  );
  expect(await runToolOk("FeatureCommand", describe)).toContain("metadata.version");
  const broker = await createBroker({
    version: "4.3.1",
    nodeId: 21,
    controllers: [0, 1, 2].map((i) => `127.0.0.1:${kafkaPort + i}`).join(),
    clusterId: /has the ID (\S+)/.exec(created.stderr)?.[1] ?? "",
    folder: join(folder, "broker"),
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("t", { partitions: 1, replicationFactor: 1 });
  const transactions = {
    transactionalId: "tx",
    prefix: "m",
    transactions: 1,
    messagesPerTransaction: 10,
  };
  expect(await session.transact("t", transactions)).toMatchObject({ committed: [[0, 9]] });
  expect(await session.consume("t", { group: "g", count: 10 })).toMatchObject({ consumed: 10 });
  expect(bridge.output()).not.toContain("Warning");
});
