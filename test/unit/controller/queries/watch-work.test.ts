/** The work of delivering a change grows with its size, and not with the number of watchers. */

import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { observeCaches } from "../../../../src/base/cache-memory.ts";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import { isBehind } from "../../../../src/controller/call-data/watch.ts";
import { PackedChanges } from "../../../../src/controller/requests/reads/queries/watch/packed-changes.ts";
import { StoredPage } from "../../../../src/state/table/rows/partition-page.ts";
import { cacheLimit } from "../../../../workers/controller/platform/isolate-memory.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";

const BROKER_IDS = Array.from({ length: 30 }, (_, index) => index + 1);
const MS_PER_UNIT = 0.008;

afterEach(() => {
  observeCaches(null);
  vi.restoreAllMocks();
});

function newCluster(properties = {}): LargeCluster {
  const cluster = new LargeCluster({ brokers: BROKER_IDS.length, properties });
  onTestFinished(() => cluster.close());
  return cluster;
}

/** A watcher that begins at the current end of the log, or with an image if `position` is null. */
function watcherOf(
  cluster: LargeCluster,
  brokerId: number | null,
  position: string | null = String(cluster.parts.metadata.committedEndOffset - 1),
) {
  return { cluster, filter: { brokerId, topics: null }, position };
}

type Watcher = ReturnType<typeof watcherOf>;

const brokersOf = (cluster: LargeCluster) => BROKER_IDS.map((id) => watcherOf(cluster, id));

/**
 * Lets the watchers read at the same time until all are up to date, and returns the number of
 * partitions that they have received. Checks that each event keeps to its work budget.
 */
function catchUp(watchers: readonly Watcher[], afterEvent?: (cluster: LargeCluster) => void) {
  const due = [...watchers];
  const behind = new Set(watchers);
  let delivered = 0;
  function read(watcher: Watcher): void {
    const { cluster, filter, position } = watcher;
    const request = { sender: null, filter, position, maxWaitMs: 0 };
    cluster.parts.reads.watches.read(request, cluster.nowMs, (reply) => {
      if (reply.kind !== "watched") throw new Error(reply.kind);
      delivered += Buffer.from(reply.events).toString().split('"PARTITION"').length - 1;
      watcher.position = reply.position;
      if (isBehind(reply.position)) due.push(watcher);
      else behind.delete(watcher);
    });
  }
  while (behind.size > 0) {
    while (due.length > 0) due.splice(0).forEach(read);
    for (const cluster of new Set([...behind].map((watcher) => watcher.cluster))) {
      cluster.tick();
      expect(cluster.parts.budget.spent).toBeLessThan(1.5 * DEFAULT_UNITS);
      afterEvent?.(cluster);
    }
  }
  return delivered;
}

/** The watchers are as far out of step as possible: each begins when the previous has finished. */
function catchUpOneByOne(watchers: readonly Watcher[]): number {
  return watchers.reduce((sum, watcher) => sum + catchUp([watcher]), 0);
}

/** Counts the partitions that are looked up in stored pages while `deliver` runs. */
function countDecoded(deliver: () => number) {
  const { calls } = vi.spyOn(StoredPage.prototype, "partition").mock;
  return { delivered: deliver(), decoded: calls.length };
}

/** Fences a broker, and returns the number of partitions that this changes. */
function fence(cluster: LargeCluster, brokerId: number): number {
  cluster.heartbeat(brokerId, { wantFence: true });
  cluster.finish();
  return [...cluster.view().partitionsOfBroker(brokerId)].length;
}

/** Lets each leader add a broker to its ISRs. This changes about one partition per stored page. */
function rejoin(cluster: LargeCluster, returningId: number): void {
  cluster.heartbeat(returningId);
  const all = [...cluster.view().partitionsOfBroker(returningId)];
  for (const [brokerId, led] of Map.groupBy(all, ({ partition }) => partition.leader)) {
    const topics = [...Map.groupBy(led, (at) => at.topicId)].map(([topicId, ofTopic]) => ({
      topicId,
      partitions: ofTopic.map(({ partitionIndex, partition }) => {
        const { leaderEpoch, partitionEpoch, isr } = partition;
        return { partitionIndex, leaderEpoch, partitionEpoch, newIsr: [...isr, returningId] };
      }),
    }));
    cluster.call("alterPartition", { brokerId, brokerEpoch: cluster.epochOf(brokerId), topics }, 2);
  }
}

test("brokers that are out of step share a large change, and examine only their own part", () => {
  const cluster = newCluster();
  const brokers = brokersOf(cluster);
  cluster.create(1, 4800);
  const examined = vi.spyOn(PackedChanges.prototype, "effectOn").mock.calls;
  const scanned = vi.spyOn(StoredPage.prototype, "partitions", "get").mock.calls;
  const work = countDecoded(() => catchUpOneByOne(brokers));
  expect(work).toEqual({ delivered: 3 * 4800, decoded: 4800 });
  // Each broker also receives the topic. One scan of its 150 pages finds out which brokers do.
  expect([examined.length, scanned.length]).toEqual([3 * 4800 + brokers.length, 150]);
});

test("in a rolling restart, only the two versions of each changed partition are decoded", () => {
  const cluster = newCluster();
  cluster.create(30, 100);
  const rejoined = fence(cluster, 2);
  const brokers = brokersOf(cluster);
  rejoin(cluster, 2);
  const changed = rejoined + fence(cluster, 3);
  const work = countDecoded(() => catchUpOneByOne(brokers));
  expect(work).toEqual({ delivered: 3 * changed, decoded: 2 * changed });
});

test("watchers without a filter share the JSON of each change", () => {
  const cluster = newCluster();
  const watchers = Array.from({ length: 5 }, () => watcherOf(cluster, null));
  cluster.create(1, 1000);
  const encoded = vi.spyOn(PackedChanges.prototype, "json").mock.calls;
  expect([catchUp(watchers), encoded.length]).toEqual([5 * 1000, 1 + 1000]);
});

test("a broker's image is computed once, even if no page stays cached between its reads", () => {
  const cluster = newCluster();
  for (const brokerId of BROKER_IDS.slice(3)) cluster.call("unregisterBroker", { brokerId });
  cluster.create(20, 100);
  observeCaches((cache) => cache.clear());
  const { delivered, decoded } = countDecoded(() => catchUp([watcherOf(cluster, 1, null)]));
  expect(delivered).toBe(2000);
  // The search reads a little beyond the end of each page.
  expect(decoded).toBeLessThan(1.1 * delivered);
});

test("brokers pass a change that does not concern them, even after its pages are evicted", () => {
  const cluster = newCluster();
  const brokers = brokersOf(cluster);
  const assignments = Array.from({ length: 4800 }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1],
  }));
  const topic = { name: "large", numPartitions: -1, replicationFactor: -1, assignments };
  cluster.call("createTopics", { topics: [topic], timeoutMs: 5000 });
  observeCaches((cache) => cache.clear());
  const work = countDecoded(() => catchUpOneByOne(brokers.slice(1)));
  expect(work).toEqual({ delivered: 0, decoded: 4800 });
  observeCaches(null);
  expect(catchUp(brokers)).toBe(4800);
});

test("two clusters whose changes exceed the isolate's caches serve all brokers, and fence none", () => {
  observeCaches(cacheLimit(512 * 1024));
  // The delivery takes about 350 ms of simulated time, so it outlasts a session.
  const clusters = [1, 2].map(() => newCluster({ "broker.session.timeout.ms": "200" }));
  const brokers = clusters.flatMap(brokersOf);
  for (const cluster of clusters)
    for (let index = 0; index < 25; index++) cluster.create(1, 320, `topic-${index}`);
  const work = countDecoded(() =>
    catchUp(brokers, (cluster) => {
      cluster.nowMs += Math.ceil(MS_PER_UNIT * cluster.parts.budget.spent);
      expect(
        cluster
          .view()
          .brokers()
          .filter(({ fenced }) => fenced),
      ).toEqual([]);
      const { events } = cluster.measure(() => {
        for (const brokerId of BROKER_IDS) cluster.heartbeat(brokerId);
      });
      // Each heartbeat is answered in the event in which it arrives.
      expect(events).toBe(BROKER_IDS.length);
    }),
  );
  expect(work.delivered).toBe(3 * 16_000);
  expect(work.decoded).toBeLessThan(1.5 * 16_000);
});
