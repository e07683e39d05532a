/** Kafka allows a topic named "-", which in some paths of the API means all topics. */

import { beforeEach, expect, test } from "vitest";
import { RestartCluster } from "./restart-cluster.ts";

let cluster: RestartCluster;

beforeEach(async () => {
  cluster = await RestartCluster.start();
  await cluster.createTopic("-", 1, [11, 12]);
});

test("the commands read and change the configs of that topic alone", async () => {
  await cluster.command("config set --topic - retention.ms=5");
  expect(await cluster.command("config list --topic -")).toEqual([
    0,
    "CONFIG               VALUE  SOURCE",
    "min.insync.replicas  1      DYNAMIC_TOPIC_CONFIG",
    "retention.ms         5      DYNAMIC_TOPIC_CONFIG",
  ]);
});

test("its reassignments do not include those of other topics", async () => {
  const { client } = cluster;
  await cluster.createTopic("other", 1, [11]);
  for (const topic of ["-", "other"]) await client.reassignments.start(topic, 0, [13]);
  const listed = await client.reassignments.listOfTopic("-").all();
  expect(listed.map(({ topic_name }) => topic_name)).toEqual(["-"]);
});

test("its link to its configs leads to its own", async () => {
  const { value: topic } = await cluster.client.topics.get("-");
  const response = await cluster.gateway.raw(topic.configs.related);
  const { data } = (await response.json()) as { data: { topic_name: string }[] };
  expect([...new Set(data.map(({ topic_name }) => topic_name))]).toEqual(["-"]);
});

test("the client does not take the name ~ for it", async () => {
  await expect(cluster.client.topics.delete("~")).rejects.toThrow(
    'Cannot send the request: topic_name is "~".',
  );
});
