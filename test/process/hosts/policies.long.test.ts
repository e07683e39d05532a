/** Policies over HTTP under Miniflare: after a restart, and after the restore of a backup. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { testFolder } from "../../support/command.ts";
import { execute } from "../transfer/kafka-files.ts";

const properties = { "broker.session.timeout.ms": "600000" };

async function start(folder: string) {
  const deployment = await deploy({ controllerCount: 3, properties, folder });
  let closing: Promise<void> | undefined;
  const close = () => {
    closing ??= deployment.close();
    return closing;
  };
  onTestFinished(close);
  return { ...deployment, close };
}

async function fill(client: QuorateClient): Promise<void> {
  const listeners = [{ name: "PLAINTEXT", host: "localhost", port: 9092 }];
  const { broker_epoch } = (await client.brokers.register({ broker_id: 11, listeners })).value;
  await client.brokers.heartbeat(11, { broker_epoch, current_metadata_offset: broker_epoch });
  await client.clusterConfigs.set("log.retention.ms", "5000");
  for (const topic_name of ["orders", "exempt"]) {
    await client.topics.create({ topic_name });
    await client.topics.protect(topic_name);
  }
  await client.topics.unprotect("exempt");
  await client.policies.set("total", { pattern_type: "PREFIXED", pattern: "", max_topics: 2 });
}

async function expectEnforced(client: QuorateClient): Promise<void> {
  const refused = (change: Promise<unknown>, problem: string) =>
    expect(change).rejects.toMatchObject({
      status: 400,
      errorCode: 40002,
      message: expect.stringContaining(problem),
    });
  const shortened = "protects topic orders: changing retention.ms from 5000 to 1 can";
  await refused(client.topics.delete("orders"), "run `quorate topic unprotect orders`");
  await refused(client.topicConfigs.set("orders", "retention.ms", "1"), shortened);
  await refused(
    client.topicConfigs.reset("orders", "retention.ms"),
    "without its own retention.ms",
  );
  const inherited = "protects topic orders: changing retention.bytes from the unknown value";
  await refused(client.clusterConfigs.set("log.retention.bytes", "1"), inherited);
  await refused(client.brokerConfigs.set(11, "log.retention.bytes", "1"), inherited);
  expect((await client.topics.getProtection("exempt")).value.is_protected).toBe(false);
  expect((await client.policies.list().all()).map((one) => one.policy_name)).toEqual([
    "protect-exempt",
    "protect-orders",
    "total",
  ]);
}

test("policies and exemptions apply over HTTP, after a restart, and after a restore", async () => {
  const folder = testFolder();
  const first = await start(folder);
  const token = await first.createCluster();
  await fill(first.clientOf(token));
  await expectEnforced(first.clientOf(token));
  await expect(first.clientOf(token).topics.create({ topic_name: "third" })).rejects.toThrow(
    "a total of 3 topics is above the maximum of 2",
  );
  await expect
    .poll(() => first.lines.filter(({ event }) => event === "policy-violated")[0])
    .toMatchObject({ policy: "protect-orders", action: "block", principal: "User:admin" });
  await first.close();

  const second = await start(folder);
  const admin = second.clientOf(token);
  await expect.poll(() => admin.gateway.isReady().then(Boolean, () => false)).toBe(true);
  await expectEnforced(admin);
  const file = join(testFolder(), "backup");
  const path = `/kafka/v3/clusters/${await admin.cluster.id()}/backup`;
  const response = await fetch(second.url + path, {
    headers: { Authorization: `Bearer ${token}` },
  });
  writeFileSync(file, Buffer.from(await response.arrayBuffer()));
  await second.close();

  const restored = await start(testFolder());
  await execute(file, { client: restored.owner });
  const client = restored.clientOf(token);
  await expectEnforced(client);
  await client.topics.delete("exempt");
  await client.topics.unprotect("orders");
  await client.topics.delete("orders");
  expect(await client.topics.list().all()).toEqual([]);
});
