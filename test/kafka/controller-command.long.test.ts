/**
 * One properties file with Apache's controller and with `quorate controller`, and a stock broker
 * that uses both.
 */

import { once } from "node:events";
import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../harness/controllers.ts";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { runJava, startJava } from "../harness/kafka/jvm.ts";
import { fetchRelease } from "../harness/kafka/releases.ts";
import { toolFlags } from "../harness/kafka/tools.ts";
import { quorate, testFolder } from "../support/command.ts";

const VERSION = "4.3.1";
const TOPIC = { partitions: 1, replicationFactor: 1 };
const LIMIT = { timeoutMs: 180_000 };

test("the same file and options format and start both controllers, and a running broker moves from Apache's to Quorate's", async () => {
  const folder = testFolder();
  const { clusterId, bootstrap, controllers, close } = await formatControllers({
    folder,
    ids: [3000],
  });
  onTestFinished(close);
  const [controller] = controllers;
  const { file, directory } = controller;
  const release = await fetchRelease(VERSION);
  const flags = await toolFlags(release);
  const java = (...command: string[]) => ({ classpath: release.classpath, flags, command });

  const info = await runJava(java("kafka.tools.StorageTool", "info", "-c", file), LIMIT);
  expect(info).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining(`cluster.id=${clusterId}`),
  });
  const refused = await runJava(java("kafka.Kafka", file), LIMIT);
  expect(refused.exitCode).toBe(1);
  expect(refused.stdout + refused.stderr).toContain("__cluster_metadata-0");

  rmSync(directory, { recursive: true });
  const format = ["format", "-c", file, "-t", clusterId, "-s", "-r", "4.0"];
  const formatted = quorate(format);
  rmSync(directory, { recursive: true });
  const byApache = await runJava(java("kafka.tools.StorageTool", ...format), LIMIT);
  expect(byApache.stdout.trim().split("\n").at(-1)).toBe(formatted.stdout);
  const apache = startJava({ ...java("kafka.Kafka", file), stdio: ["ignore", "ignore", "ignore"] });
  const exited = once(apache, "exit");
  onTestFinished(() => void apache.kill("SIGKILL"));
  const broker = await createBroker({
    version: VERSION,
    nodeId: 1,
    controllers: bootstrap,
    clusterId,
    folder,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("by-apache", TOPIC);
  await session.produce("by-apache", { prefix: "before", count: 10 });
  apache.kill();
  await exited;

  expect(quorate(["controller", file])).toMatchObject({
    status: 78,
    stderr: expect.stringContaining("--adopt"),
  });
  const output = join(folder, "imported");
  expect(quorate(["migrate", "import", directory, "--output", output, "--execute"]).status).toBe(0);
  rmSync(directory, { recursive: true });
  renameSync(join(output, "controller-3000"), directory);
  await controller.start();
  await expect.poll(() => session.createTopic("by-quorate", TOPIC).then(() => true)).toBe(true);
  expect(await session.consume("by-apache", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });
  expect(await session.quorum()).toMatchObject({ leader: 3000 });
});

test("a stock broker joins a controller that `quorate format` has prepared, and survives its restart", async () => {
  const folder = testFolder();
  const { clusterId, bootstrap, controllers, close } = await formatControllers({
    folder,
    ids: [0],
  });
  onTestFinished(close);
  const [controller] = controllers;
  const broker = await createBroker({
    version: VERSION,
    nodeId: 1,
    controllers: bootstrap,
    clusterId,
    folder,
  });
  onTestFinished(() => broker.kill());
  await Promise.all([controller.start(), broker.start()]);
  await broker.waitRunning();
  expect(await controller.stop()).toBe(0);
  await controller.start();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("orders", TOPIC);
  await controller.waitFor("audit", { request: "CreateTopics", outcome: "changed" });
});
