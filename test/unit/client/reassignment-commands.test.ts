/** The arguments, files and warnings of the commands that move replicas. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { listTopics } from "../../../cli/metadata/topic-commands.ts";
import { readAssignmentFile } from "../../../cli/operations/assignment-file.ts";
import { rateOf } from "../../../cli/operations/operation-options.ts";
import { startReassignment } from "../../../cli/operations/reassignment-commands.ts";
import { HOLD_WARNING } from "../../../src/state/planning/plan-warnings.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";
import { RestartCluster, withElr } from "./restart-cluster.ts";

function saved(content: string) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "plan.json"), content);
  return join(folder, "plan.json");
}

const read = (content: string) => readAssignmentFile(saved(content)).assignments;

test("a rate needs a unit, and only the word unlimited removes the throttle", () => {
  expect(["1.5KiB", "10MB/s", "1gib", "unlimited"].map(rateOf)).toEqual([1536, 1e7, 2 ** 30, 0]);
  for (const text of ["50", "0MiB", "-1MiB", "5Mbit", ""])
    expect(() => rateOf(text)).toThrow("with a unit");
});

test("Apache's file is read unless it is malformed", () => {
  const file =
    '{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any"]}]}';
  expect(read(file)).toEqual([{ topic_name: "t", partition_id: 0, replicas: [1] }]);
  expect(() => read(file.replace("[1]", "1"))).toThrow("The field partitions.0.replicas");
  expect(() => read(`Proposed partition reassignment ${file}`)).toThrow("Invalid JSON");
});

test("Kafka's rollback file is applied, with a warning that its log directories are ignored", async () => {
  const cluster = await RestartCluster.start();
  const fileWith = (directory: string) => {
    const log_dirs = ["any", directory, "any"];
    const partitions = [{ topic: "orders", partition: 0, replicas: [13, 12, 11], log_dirs }];
    return saved(JSON.stringify({ version: 1, partitions }));
  };
  const preview = await cluster.command(`reassignment apply ${fileWith("any")}`);
  expect(cluster.notes).toEqual([]);
  const path = fileWith("/var/lib/kafka/data");
  const warning = expect.stringMatching(/^Warning: .* for 1 partition.* The brokers will choose/);
  expect(await cluster.command(`reassignment apply ${path}`)).toEqual(preview);
  expect(cluster.notes).toEqual([warning]);
  expect((await cluster.command(`reassignment apply ${path} --execute`))[0]).toBe(0);
  expect(cluster.notes).toContainEqual(warning);
  expect((await cluster.client.operations.current()).value?.goal).toBe("assignments");
});

test("a topic shows the range of its replication factors, without replicas that are being added", async () => {
  const gateway = LiveGateway.formatted();
  const { client } = liveClient(gateway);
  await gateway.join(11, 12, 13);
  await client.topics.create({
    topic_name: "t",
    replicas_assignments: { 0: [11, 12], 1: [11, 12] },
  });
  await client.reassignments.start("t", 0, [11, 13]);
  expect((await listTopics(client)).value).toMatchObject([{ replication_factors: [2] }]);
  await client.reassignments.start("t", 1, [11]);
  expect((await listTopics(client)).lines[1]).toMatch(/^t +2 +1 to 2 /);
});

test("the reassignment of a partition without a leader prints a warning", async () => {
  const gateway = LiveGateway.formatted();
  const { client } = liveClient(gateway);
  await gateway.join(11, 12);
  await client.topics.create({ topic_name: "t", replicas_assignments: { 0: [11] } });
  await client.brokers.unregister(11);
  const printed = vi.spyOn(console, "error").mockImplementation(() => undefined);
  onTestFinished(() => printed.mockRestore());
  await startReassignment(client, "t", 0, { replicas: [12] });
  expect(printed.mock.calls).toEqual([[expect.stringMatching(/^Warning: t\/0 has no leader/)]]);
});

test("the copy of a sole replica is explained, and warns only if it stops producers", async () => {
  const cluster = await RestartCluster.start(withElr(true));
  await cluster.client.topics.create({ topic_name: "plain", replicas_assignments: { 0: [11] } });
  await cluster.createTopic("strict", 2, [11]);
  const previewOf = async (topic: string, replicas: number[]) => {
    const path = saved(JSON.stringify({ partitions: [{ topic, partition: 0, replicas }] }));
    return cluster.command(`reassignment apply ${path}`);
  };
  expect(await previewOf("plain", [12])).toContain(HOLD_WARNING);
  expect(await previewOf("orders", [13, 12, 11])).not.toContain(HOLD_WARNING);

  await cluster.command("reassignment start plain 0 --replicas 12");
  expect(cluster.notes.join()).not.toContain("Warning");
  await cluster.command("reassignment start strict 0 --replicas 12");
  expect(cluster.notes.join()).toContain("Warning: strict/0 is below min.insync.replicas until");
});
