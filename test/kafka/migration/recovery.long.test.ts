/** Two stock brokers keep running while their controllers are restored, recovered and exported. */

import { readdirSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { ClientSession } from "../../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { MovingCluster, runQuorate, SOON } from "./moving-cluster.ts";

const cluster = new MovingCluster(await freeTriple());
const data = cluster.path("quorate");
const backup = cluster.path("backup");
let session: ClientSession;

const brokerFolders = () => cluster.brokers.map(({ dataFolder }) => dataFolder);

async function fillTopic(topic: string): Promise<void> {
  await vi.waitFor(async () => expect(await cluster.followingIds()).toEqual([11, 12]), SOON);
  await session.createTopic(topic, { partitions: 1, replicationFactor: 2 });
  expect(await session.produce(topic, { count: 10, prefix: "m" })).toMatchObject({ failures: 0 });
}

async function expectAllMessages(group: string): Promise<void> {
  for (const topic of ["before", "after"]) {
    expect((await session.consume(topic, { group, count: 10 })).received).toEqual({ m: [[0, 9]] });
  }
  expect(cluster.brokers.map(({ isAlive }) => isAlive)).toEqual([true, true]);
  const names = brokerFolders().flatMap((folder) => readdirSync(folder));
  expect(names.filter((name) => /-(delete|stray)$/.test(name))).toEqual([]);
}

beforeAll(async () => {
  const { clusterId, baseUrl } = await cluster.startQuorate(data);
  // Only the newer one sends its high watermark.
  session = await cluster.startBrokers(clusterId, ["3.9.2", NEWEST_VERSION]);
  await fillTopic("before");
  await runQuorate("backup", backup, "--url", baseUrl);
  await fillTopic("after");
  await expectAllMessages("first");
});

afterAll(() => cluster.close());

test("running brokers survive the restore of an old backup with all their messages, and are reported as ahead", async () => {
  await cluster.stopControllers();
  const brokers = brokerFolders().flatMap((folder) => ["--broker", folder]);
  const args = ["restore", backup, "--data", data, "--replace", "--execute", ...brokers];
  await expect(runQuorate(...args)).rejects.toThrow("after-0 on broker 11");
  await runQuorate(...args, "--accept", "brokers-ahead,data-loss");
  const { client } = await cluster.startQuorate(data);
  expect((await client.topics.list().all()).map((topic) => topic.topic_name)).toEqual(["before"]);
  const reports = () => cluster.events.filter((line) => line.includes('"broker-ahead"'));
  await expect
    .poll(() => reports().map((line) => JSON.parse(line).detail), SOON)
    .toContain("brokers 11, 12");
  await expectAllMessages("restored");
});

test("a cluster that has lost all controllers recovers from the directory of a running broker", async () => {
  await cluster.stopControllers();
  rmSync(data, { recursive: true });
  const [first, second = ""] = brokerFolders();
  await runQuorate(
    "migrate",
    "import",
    `${first}/__cluster_metadata-0`,
    "--broker",
    second,
    "--data",
    data,
    "--execute",
  );
  await cluster.startQuorate(data);
  await fillTopic("recovered");
  await expectAllMessages("recovered");
});

test.each(["3.9.2", "4.0.2", NEWEST_VERSION])(
  "an Apache %s controller continues from an export, and Quorate from its directory",
  async (version) => {
    const exported = cluster.path(version);
    await cluster.stopControllers();
    await runQuorate(
      "migrate",
      "export",
      data,
      "--output",
      exported,
      "--controllers",
      `1@${cluster.addresses[0]}`,
      "--accept=unprotected",
      "--execute",
    );
    const [controller] = await cluster.startApache(exported, [version]);
    await expect(
      session.createTopic("after", { partitions: 1, replicationFactor: 1 }),
    ).rejects.toThrow("TopicExists");
    await fillTopic(`at-${version}`);
    await cluster.stopControllers();
    await runQuorate(
      "migrate",
      "import",
      controller?.dataFolder ?? "",
      "--data",
      data,
      "--replace",
      "--execute",
    );
    await cluster.startQuorate(data);
    await fillTopic(`after-${version}`);
    await expectAllMessages(version);
  },
);
