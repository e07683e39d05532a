/** Breaks a cluster with stock brokers in several ways, and repairs it as the guides say. */

import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";
import { startDev } from "../support/dev-project.ts";
import { type Example, examplesOf, shellIn } from "./guide-shell.ts";

const OTHER_CLUSTER = "p3z61Dc6QW6p1vdmV1reLQ";
const PATIENCE = { timeout: 120_000, interval: 500 };

test("the guides repair a wrong cluster ID, a frozen broker, a lost disk and a lost broker", async () => {
  const { cwd, kafkaPort, client, output } = await startDev();
  const shell = await shellIn(cwd);
  const examples = ["troubleshooting", "broker-failures", "faults"].flatMap((page) =>
    examplesOf(`docs/operating/${page}.md`),
  );
  expect(examples).toHaveLength(9);
  const [joined, fenced, active, offline, online, election, forced, status, verify] = examples;
  const see = (example?: Example) => shell.checkLines(example!, true);
  const runWith = (suffix: string, example?: Example) =>
    shell.checkLines({ ...example!, command: `${example!.command} ${suffix}` }, false);
  const { cluster_id: ownId } = (await client.quorum.get()).value;
  const startBroker = async (nodeId: number, clusterId = ownId) => {
    const controllers = `127.0.0.1:${kafkaPort}`;
    const broker = await createBroker({
      version: "4.3.1",
      nodeId,
      controllers,
      clusterId,
      folder: cwd,
    });
    onTestFinished(() => broker.kill());
    await broker.start();
    return broker;
  };

  const [survivor, stranger] = [await startBroker(11), await startBroker(12, OTHER_CLUSTER)];
  await expect
    .poll(output, PATIENCE)
    .toContain(`it was formatted for cluster ${OTHER_CLUSTER}, but this is cluster ${ownId}`);
  await expect.poll(() => stranger.logText()).toContain("INCONSISTENT_CLUSTER_ID");
  await stranger.kill();
  rmSync(stranger.dataFolder, { recursive: true });
  const broker = await startBroker(12);
  await Promise.all([survivor.waitRunning(), broker.waitRunning()]);
  await see(joined);

  await client.topics.create({ topic_name: "orders", replicas_assignments: { 0: [12, 11] } });
  // In the guides, broker 12 writes alone. Otherwise broker 11 would stay eligible to lead.
  await client.topicConfigs.set("orders", "min.insync.replicas", "1");
  const session = await ClientSession.start({ brokers: survivor.bootstrap });
  onTestFinished(() => session.close());
  await session.produce("orders", { prefix: "before", count: 10 });
  const orders = async () => (await client.partitions.get("orders", 0)).value;
  await survivor.stop();
  broker.suspend();
  await see(fenced);
  await see(offline);
  await shell.run("quorate acl allow User:monitor --monitor");
  const asMonitor = "QUORATE_TOKEN=$(quorate token create --principal User:monitor)";
  expect(await shell.run(`${asMonitor} quorate broker describe 12`)).toMatch(
    /^Reason +The history could not be read\. .*READ/m,
  );
  broker.resume();
  await see(active);
  await see(online);

  await broker.kill();
  rmSync(broker.dataFolder, { recursive: true });
  await Promise.all([survivor.start(), broker.start()]);
  await Promise.all([survivor.waitRunning(), broker.waitRunning()]);
  await expect.poll(orders, PATIENCE).toMatchObject({ disk_problems: [{ problem: "emptied" }] });
  await runWith("--yes", election);
  await expect.poll(orders, PATIENCE).toMatchObject({ leader_id: 11, isr: [11, 12] });

  await client.topics.create({ topic_name: "payments", replicas_assignments: { 0: [12] } });
  await broker.kill();
  const countOffline = async () => (await client.cluster.counts()).value.offline_partitions;
  await expect.poll(countOffline, PATIENCE).toBe(1);
  // The controller refuses until the session of the crashed broker would have expired.
  let outcome = "";
  const force = async () => {
    outcome = await runWith("--yes", forced).then(() => "elected", String);
    return outcome;
  };
  await expect.poll(force, PATIENCE).not.toContain("until its session has expired");
  expect(outcome).toBe("elected");
  // The lost broker is still fenced, which is a warning.
  await runWith("|| test $? = 2", status);
  expect(await countOffline()).toBe(0);
  await see(verify);
});
