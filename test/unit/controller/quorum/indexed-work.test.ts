/** Searches cost what they find, and can pause where they find nothing. */

import { expect, test } from "vitest";
import { isPause, PAUSE } from "../../../../src/base/steps.ts";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import { CommittedLog } from "../../../../src/controller/requests/reads/queries/read-log.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";

function setConfig(cluster: LargeCluster, topic: string | null, name: string, value: string): void {
  const resource = { resourceType: topic === null ? 4 : 2, resourceName: topic ?? "" };
  const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }];
  expect(cluster.call("incrementalAlterConfigs", { resources }).responses).toMatchObject([
    { errorCode: 0 },
  ]);
}

/** Broker 1 is alive but in no ISR; the other two are dead. */
function leaderlessCluster(topics: number): LargeCluster {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(topics, 1);
  cluster.run(12_000, [2, 3]);
  cluster.run(15_000, [1]);
  expect(markedPartitions(cluster.view(), "leaderless")).toHaveLength(topics);
  return cluster;
}

test.each(["elect-preferred", "elect-unclean"] as const)(
  "%s reads no partition that waits for a dead broker",
  (task) => {
    const cluster = leaderlessCluster(2000);
    const { events, work } = cluster.measure(() => cluster.runTask(task));
    expect(events).toBe(1);
    expect(work).toBeLessThan(20);
  },
);

test("the periodic unclean election reads only the topics that enable it", () => {
  const cluster = leaderlessCluster(2000);
  setConfig(cluster, "topic-01234", "unclean.leader.election.enable", "true");
  const { batches, work } = cluster.measure(() => cluster.runTask("elect-unclean"));
  expect(batches).toEqual([1]);
  expect(work).toBeLessThan(150);
});

test("a search for topics can pause among deleted ones", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(3000, 1);
  const topics = cluster
    .view()
    .topics("", 2999)
    .map(({ name }) => ({ name }));
  cluster.call("deleteTopics", { topics, timeoutMs: 60_000 });
  cluster.finish();
  const found = [...cluster.view().searchTopics("")].map((topic) =>
    isPause(topic) ? topic : topic.name,
  );
  // The last of the three batches of deletions is still buffered, so the table has 5,000 versions.
  expect(found).toEqual([PAUSE, PAUSE, PAUSE, PAUSE, "topic-02999"]);
});

test("a change of the default min.insync.replicas clears the ELRs of many topics in several batches", () => {
  const cluster = new LargeCluster({ brokers: 3, elr: true });
  cluster.create(250, 1);
  setConfig(cluster, null, "min.insync.replicas", "2");
  cluster.run(12_000, [1]);
  expect(markedPartitions(cluster.view(), "elr")).toHaveLength(250);
  const { batches } = cluster.measure(() => setConfig(cluster, null, "min.insync.replicas", "1"));
  expect(batches).toEqual([100, 100, 2]);
  expect(markedPartitions(cluster.view(), "elr")).toEqual([]);
});

test("a read of the log ends early when each record costs the page of its topic", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(600, 40);
  const fromOffset = cluster.parts.log.endOffset;
  const topics = cluster
    .view()
    .topics("", 600)
    .map(({ name }) => ({ name, partitions: [{ partitionIndex: 0, replicas: [1] }] }));
  cluster.call("alterPartitionReassignments", { topics, timeoutMs: 60_000 });
  cluster.finish();
  const { log, budget, replica } = cluster.parts;
  const filter = { types: null, topic: null, brokerId: 9 };
  budget.reset();
  const { nextOffset } = new CommittedLog(log, budget).read(
    { form: "records", fromOffset, maxRecords: 1000, filter },
    { highWatermark: replica.highWatermark, epoch: replica.epoch },
  );
  expect(nextOffset).toBeGreaterThan(fromOffset);
  expect(nextOffset).toBeLessThan(log.endOffset);
  expect(budget.spent).toBeLessThan(3 * DEFAULT_UNITS);
});
