/**
 * The remedies under "Messages at risk" in docs/operating/recovery.md. The drill in
 * test/docs/disaster covers "Replica behind".
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { startControllers } from "../../harness/controllers.ts";
import { createBroker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { TOOL_VERSION } from "../../harness/kafka/releases.ts";
import { testFolder } from "../../support/command.ts";
import { shellIn } from "../guide-shell.ts";
import { addKafkaScripts } from "../kafka-scripts.ts";
import { PATIENCE, procedureOf } from "./procedure.ts";

test("copied folders keep the messages of a moved replica, and of a topic that the backup lacks", async () => {
  const folder = testFolder();
  const { clusterId, bootstrap, controllers, close } = await startControllers({ folder });
  onTestFinished(close);
  const [controller] = controllers;
  const client = new QuorateClient({ url: controller.baseUrl });
  const options = { version: TOOL_VERSION, clusterId, folder, controllers: bootstrap };
  const brokers = await Promise.all([11, 12].map((nodeId) => createBroker({ ...options, nodeId })));
  for (const broker of brokers) onTestFinished(() => broker.kill());
  const startBrokers = () =>
    Promise.all(brokers.map((one) => one.start().then(() => one.waitRunning(PATIENCE.timeout))));
  await startBrokers();
  const session = await ClientSession.start({ brokers: brokers[0]!.bootstrap });
  onTestFinished(() => session.close());
  const shell = await shellIn(folder);
  await addKafkaScripts(shell);

  await client.topics.create({ topic_name: "moved", replicas_assignments: { 0: [11] } });
  await shell.run(`quorate backup metadata.backup --url ${controller.baseUrl}`);
  await client.topics.create({ topic_name: "newer", replicas_assignments: { 0: [12] } });
  const assignments = [{ topic_name: "moved", partition_id: 0, replicas: [12] }];
  await session.produce("moved", { prefix: "before", count: 10 });
  await client.operations.start({ goal: "assignments", assignments });
  await expect.poll(() => existsSync(join(folder, "broker-11/data/moved-0")), PATIENCE).toBe(false);
  for (const topic of ["moved", "newer"])
    await session.produce(topic, { prefix: "after", count: 10 });
  for (const broker of brokers) await broker.stop();
  await close();
  await shell.run(`rm -r ${controller.directory} broker-*/data/__cluster_metadata-0`);

  const { code } = procedureOf(shell, "recovery", "Messages at risk");
  const recover = "quorate recover metadata.backup broker-*/data --output recovered";
  const plan = await shell.run(`! ${recover}`);
  expect(plan).toContain(`${code("Moved replica")}: moved-0 on broker 12`);
  expect(plan).toContain(`${code("Unknown topic")}: newer.`);
  await shell.run("cp -r broker-12/data/newer-0 . && cp -r broker-12/data/moved-0 broker-11/data");
  await shell.run(`${recover} --accept unverified,${code("data-loss")} --execute`);
  await shell.run(`mv recovered/controller-1 ${controller.directory}`);
  await controller.start();
  await startBrokers();

  const { received } = await session.consume("moved", { group: "readers", count: 20 });
  expect(received).toEqual({ before: [[0, 9]], after: [[0, 9]] });
  const dump = await shell.run(`${code("dump-log")} --print-data-log --files newer-0/*.log`);
  expect(dump.match(/payload: after/g)).toHaveLength(10);
}, 900_000);
