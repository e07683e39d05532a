/** `quorate controller` with one voter. */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { identityOf, runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

function workerdOf(directory: string): number {
  const [pid, ...others] = runningProcesses()
    .filter(({ command }) => command.includes("workerd serve") && command.includes(directory))
    .map((process) => process.pid);
  if (pid === undefined || others.length > 0) throw new Error("Expected one workerd process");
  return pid;
}

test("a standalone controller serves both listeners, restarts workerd, takes it with it when it is killed, and does not start empty after a loss", async () => {
  const addScram = ["SCRAM-SHA-256=[name=alice,password=secret]"];
  const quorum = await startControllers({ folder: testFolder(), format: { addScram } });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  const client = new QuorateClient({ url: controller.baseUrl });
  expect(await client.cluster.id()).toBe(quorum.clusterId);
  expect(await client.scramUsers.list().all()).toMatchObject([{ user_name: "alice" }]);
  const kafka = await KafkaClient.open(controller.port);
  expect(await kafka.call("describeCluster", { endpointType: 2 })).toMatchObject({
    clusterId: quorum.clusterId,
    controllerId: 1,
    brokers: [{ brokerId: 1, host: "127.0.0.1", port: controller.port }],
  });

  kafka.close();

  const readiness = async () => (await fetch(`${controller.baseUrl}/readyz`)).status;
  const workerd = workerdOf(controller.directory);
  process.kill(workerd, "SIGKILL");
  await expect.poll(() => identityOf(workerd)).toBeNull();
  await expect.poll(readiness, { timeout: 20_000 }).toBe(200);

  const restarted = workerdOf(controller.directory);
  await controller.stop("SIGKILL");
  await expect.poll(() => identityOf(restarted)).toBeNull();

  rmSync(join(controller.directory, "quorate"), { recursive: true });
  // The loss can end the controller before it has reported its start.
  await controller.start().catch(() => undefined);
  expect(await controller.exited).toBe(78);
  expect(controller.events("storage-lost")).toHaveLength(1);
  expect(controller.events("role-changed")).toEqual([]);
  expect(controller.lines.at(-1)).toContain("there is no other voter to recover from");
});
