/** The console and a restore, while HTTP brokers have lost and failed disks. */

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { show, texts } from "../harness/browser/browser.ts";
import { startQuorum } from "../harness/browser/started-quorum.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runQuorate } from "../support/recovery.ts";
import { checkedBrowser, expectAccessible, PHONE } from "./checks.ts";

const browser = checkedBrowser();
const LONG_SESSIONS = { "broker.session.timeout.ms": 600_000 };
const directory = (name: string) => `${name}Disk`.padEnd(22, "A");

test("the pages name missing, failed and emptied replicas, also after a restore", async () => {
  const quorum = await startQuorum([], LONG_SESSIONS);
  onTestFinished(quorum.close);
  const { brokers, topics, partitions } = quorum.client;
  const epochs = new Map<number, number>();
  const heartbeat = (id: number, more = {}) =>
    brokers.heartbeat(id, { broker_epoch: epochs.get(id)!, current_metadata_offset: 1e6, ...more });
  const start = async (broker_id: number, ...names: string[]) => {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
    const { value } = await brokers.register({
      broker_id,
      listeners,
      log_dirs: names.map(directory),
    });
    epochs.set(broker_id, value.broker_epoch);
    await heartbeat(broker_id);
  };
  await start(11, "First");
  await start(12, "Second");
  const { value: topic } = await topics.create({
    topic_name: "orders",
    replicas_assignments: { 0: [11, 12] },
  });
  for (const id of [12, 11]) await heartbeat(id, { want_fence: true, want_shut_down: true });
  await start(11, "New", "Spare");

  const page = await browser.open(quorum.url);
  const text = async () => (await texts(page, "main")).join(" ");
  await expect.poll(text).toContain("11 is in a log directory that the broker no longer has.");
  await brokers.assignDirectories(11, {
    broker_epoch: epochs.get(11)!,
    partitions: [{ topic_id: topic.topic_id!, partition_id: 0, directory_id: directory("New") }],
  });
  await heartbeat(11, { offline_log_dirs: [directory("Spare")] });
  await expect
    .poll(text)
    .toContain(`Broker 11 has a failed log directory (${directory("Spare")}).`);
  await show(page, "/brokers/11");
  await expect.poll(text).toContain("Broker 11 has 1 replica in a new log directory, and probably");
  await page.setViewportSize(PHONE);
  await expectAccessible(page, "disks-phone");
  await show(page, "/topics/orders/0");
  await expect.poll(text).toContain("The partition gets a leader when broker 12 returns.");
  expect(await text()).not.toContain("kafka-leader-election");

  const folder = makeTestFolder("disks");
  onTestFinished(folder.remove);
  const [backup, data] = [join(folder.path, "backup"), join(folder.path, "data")];
  expect(await runQuorate("backup", backup, "--url", quorum.url)).toMatchObject({ status: 0 });
  const before = (await partitions.get("orders", 0)).value.candidates;
  await quorum.close();
  const risks = "--accept=unverified";
  const { status, output } = await runQuorate(
    "restore",
    backup,
    "--data",
    data,
    risks,
    "--execute",
  );
  expect(status, output).toBe(0);
  const port = Number(new URL(quorum.url).port);
  const restored = await startQuorum([`--data=${data}`], LONG_SESSIONS, port);
  onTestFinished(restored.close);
  const { candidates, disk_problems } = (await restored.client.partitions.get("orders", 0)).value;
  expect(disk_problems).toEqual([{ broker_id: 11, problem: "emptied" }]);
  expect(candidates?.map((one) => one.left_isr_epoch)).toEqual(
    before?.map((one) => one.left_isr_epoch),
  );
});
