/**
 * An import from a static quorum (kraft.version 0), whose voter has another id than the new ones.
 */

import { expect, onTestFinished, test } from "vitest";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import { KafkaNode } from "../../harness/kafka/kafka-node.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { MovingCluster, runQuorate, SOON } from "./moving-cluster.ts";

test("a broker with controller.quorum.voters follows the imported quorum, also after its restart", async () => {
  const cluster = new MovingCluster(await freeTriple());
  const [address] = cluster.addresses;
  const clusterId = randomKafkaId();
  const voters = {
    "controller.quorum.voters": `100@${address}`,
    "controller.quorum.bootstrap.servers": "",
  };
  const properties = {
    ...voters,
    "process.roles": "controller",
    "node.id": "100",
    "controller.listener.names": "CONTROLLER",
    listeners: `CONTROLLER://${address}`,
  };
  const controller = new KafkaNode({
    name: "static",
    version: "3.9.2",
    folder: cluster.path("static"),
    clusterId,
    properties,
  });
  onTestFinished(() => controller.kill().then(() => cluster.close()));
  await controller.start();
  const session = await cluster.startBrokers(clusterId, ["3.9.2"], voters);
  const size = { partitions: 1, replicationFactor: 1 };
  await session.createTopic("before", size);
  await session.produce("before", { count: 10, prefix: "m" });

  await controller.stop();
  await runQuorate(
    "migrate",
    "import",
    controller.dataFolder,
    "--data",
    cluster.path("quorate"),
    "--execute",
  );
  await cluster.startQuorate(cluster.path("quorate"));
  await expect.poll(() => cluster.followingIds(), SOON).toEqual([11]);
  await session.createTopic("after", size);
  for (const broker of cluster.brokers) {
    await broker.stop();
    await broker.start();
    await broker.waitRunning();
  }
  await expect.poll(() => session.listTopics()).toEqual(["after", "before"]);
  expect((await session.consume("before", { group: "g", count: 10 })).received).toEqual({
    m: [[0, 9]],
  });
});
