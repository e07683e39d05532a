/** Pages end early when their items have long values. */

import { expect, test } from "vitest";
import { guardedCluster, HttpClient, joinBroker } from "../gateway-calls/http-client.ts";

const THROTTLED = "leader.replication.throttled.replicas";
/** 31,999 characters. */
const LONG = Array(8000).fill("1:1").join();

function withLongTopics(count: number) {
  const cluster = guardedCluster();
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  const shape = {
    numPartitions: 1,
    replicationFactor: 1,
    configs: [{ name: THROTTLED, value: LONG }],
  };
  for (let i = 0; i < count; i++)
    admin.written("createTopics", { topics: [{ name: `a${100 + i}`, ...shape }] });
  return { cluster, admin };
}

test("pages of topic configs with long values end at 1 MiB, and contain every topic", () => {
  const { admin } = withLongTopics(20);
  const read = (after: string | null) =>
    admin.result({ what: "all-topic-configs", page: { after, limit: 100 } });
  const first = read(null);
  const second = read(first.next);
  expect([first.topics.length, first.shown, second.topics.length, second.next]).toEqual([
    17,
    first.next,
    3,
    null,
  ]);
});

test("pages of the history and of a difference with long values end at 1 MiB", () => {
  const { cluster, admin } = withLongTopics(40);
  const toOffset = cluster.status(admin.target).highWatermark - 1;
  const page = { after: null, limit: 100 };
  for (let i = 0; i < 20; i++) {
    const configs = [{ name: THROTTLED, configOperation: 0, value: `${LONG}${i}` }];
    admin.written("incrementalAlterConfigs", {
      resources: [{ resourceType: 2, resourceName: "a100", configs }],
    });
  }
  const resource = { type: "TOPIC", name: "a100", partitionIndex: null, configName: null } as const;
  const { entries } = admin.result({ what: "history", resource, page });
  expect(entries.length).toBe(17);
  const fromOffset =
    admin.result({ what: "history", resource: { ...resource, name: "a101" }, page }).entries[0]
      ?.offset ?? 0;
  expect(
    admin.result({ what: "diff", fromOffset, toOffset, kinds: ["config"], page }).changes.length,
  ).toBe(34);
});
