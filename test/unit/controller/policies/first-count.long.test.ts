/**
 * Other changes run while the active controller counts the total of a policy for the first time.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { LargeCluster, topicName } from "../../../harness/controller/large-cluster.ts";

const TOPICS = 8000;

function uncountedCluster(maxTopics: number): LargeCluster {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(TOPICS, 1);
  cluster.register(4);
  cluster.heartbeat(4);
  const bounds = [{ name: "max_topics", min: null, max: `${maxTopics}`, allowed: [] }];
  const all = { patternType: "PREFIXED", pattern: "", action: "block" } as const;
  const policy = { name: "total", ...all, deletionProtection: false, bounds, namePrefixes: [] };
  cluster.api({ kind: "change-policy", sender: null, change: { what: "set", policy } });
  cluster.run(8000, [1, 2, 3]);
  return cluster;
}

test("the requests of a connection keep their order during the count", () => {
  const cluster = uncountedCluster(2 * TOPICS);
  const request = {
    topics: [{ name: "a", numPartitions: 1, replicationFactor: 3 }],
    timeoutMs: 60_000,
  };
  const creation = cluster.send("createTopics", request);
  cluster.send("deleteTopics", { topics: [{ name: "a" }], timeoutMs: 60_000 });
  expect(creation().topics).toMatchObject([{ errorCode: 0 }]);
  cluster.run(100, []);
  expect(cluster.view().topicByName("a")).toBeNull();
}, 120_000);

test("a broker is fenced and topics are deleted during the count, and the total is exact", () => {
  const cluster = uncountedCluster(TOPICS);
  const topics = ["a", "b", "c"].map((name) => ({ name, numPartitions: 1, replicationFactor: 3 }));
  const creation = cluster.send("createTopics", { topics, timeoutMs: 60_000 });
  cluster.nowMs += 1500;
  while (!cluster.view().broker(4)!.fenced) cluster.tick();
  // The count has passed the first of them, but not the second.
  const deleted = [0, TOPICS - 1].map((index) => ({ name: topicName(index) }));
  cluster.api({
    kind: "write",
    sender: null,
    api: "deleteTopics",
    body: { topics: deleted, timeoutMs: 5000 },
  });

  expect(creation().topics.map(({ errorCode }) => errorCode)).toEqual([
    0,
    0,
    ErrorCode.POLICY_VIOLATION,
  ]);
}, 120_000);
