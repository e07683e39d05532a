/** `quorate controller` with one voter. */

import { rmSync } from "node:fs";
import { getPriority } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { identityOf, runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { startControllers } from "../../harness/controllers.ts";
import { testFolder } from "../../support/command.ts";

function workerdOf(directory: string, config: "workerd" | "gateway"): number {
  const [pid, ...others] = runningProcesses()
    .filter(({ command }) => command.includes("workerd serve") && command.includes(directory))
    .filter(({ command }) => command.includes(`${config}.capnp`))
    .map((process) => process.pid);
  if (pid === undefined || others.length > 0) throw new Error("Expected one workerd process");
  return pid;
}

test("a standalone controller serves both listeners, survives its gateway, takes both processes with it when it is killed, and does not start empty after a loss", async () => {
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

  const workerd = workerdOf(controller.directory, "workerd");
  const stalled = workerdOf(controller.directory, "gateway");
  expect(getPriority(stalled)).toBe(Math.min(getPriority(workerd) + 5, 19));
  process.kill(stalled, "SIGSTOP");
  const entity = [{ entityType: "user", entityName: "alice" }];
  const entries = [{ entity, ops: [{ key: "request_percentage", value: 1, remove: false }] }];
  expect(await kafka.call("alterClientQuotas", { entries })).toMatchObject({
    entries: [{ errorCode: 0 }],
  });
  process.kill(stalled, "SIGKILL");
  const readiness = async () => (await fetch(`${controller.baseUrl}/readyz`)).status;
  await expect.poll(readiness, { timeout: 20_000 }).toBe(200);
  expect(workerdOf(controller.directory, "workerd")).toBe(workerd);
  kafka.close();

  process.kill(workerd, "SIGKILL");
  await expect.poll(() => identityOf(workerd)).toBeNull();
  await expect.poll(readiness, { timeout: 20_000 }).toBe(200);

  const pids = [
    workerdOf(controller.directory, "workerd"),
    workerdOf(controller.directory, "gateway"),
  ];
  await controller.stop("SIGKILL");
  await expect.poll(() => pids.map(identityOf)).toEqual([null, null]);

  rmSync(join(controller.directory, "quorate"), { recursive: true });
  // The loss can end the controller before it has reported its start.
  await controller.start().catch(() => undefined);
  expect(await controller.exited).toBe(78);
  expect(controller.events("storage-lost")).toHaveLength(1);
  expect(controller.events("role-changed")).toEqual([]);
  expect(controller.lines.at(-1)).toContain("there is no other voter to recover from");
});
