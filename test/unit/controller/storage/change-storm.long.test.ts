/**
 * During a storm of changes, a controller postpones writes and deletions, within limits on memory,
 * space and time.
 */

import { expect, test } from "vitest";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import {
  LargeCluster,
  type LargeClusterOptions,
} from "../../../harness/controller/large-cluster.ts";

const PARTITIONS = 600;
const SHORT_HISTORY = { "quorate.history.records": "100", "quorate.cleaning.interval.ms": "500" };

function calmCluster({ properties, ...options }: Partial<LargeClusterOptions> = {}): LargeCluster {
  const lasting = { "broker.session.timeout.ms": "100000000", ...properties };
  const cluster = new LargeCluster({ brokers: 3, properties: lasting, ...options });
  cluster.create(1, PARTITIONS);
  cluster.run(5000, []);
  cluster.rowCounts();
  return cluster;
}

/** Each round changes all partitions, and takes 900 ms. */
function storm(cluster: LargeCluster, rounds: number): void {
  const { topicId } = cluster.view().topics("", 1)[0]!;
  const records = Array.from({ length: PARTITIONS }, (_, partitionId): NewRecord => {
    return { type: "partitionChange", version: 2, data: { topicId, partitionId, isr: [1, 2, 3] } };
  });
  for (let round = 0; round < rounds; round++) {
    cluster.append(records);
    cluster.run(900, []);
  }
}

const unwrittenRecords = ({ parts }: LargeCluster) => parts.log.endOffset - parts.state.replayFrom!;

test("the rows of a storm are written a second after its end", () => {
  const cluster = calmCluster();
  storm(cluster, 10);
  expect(unwrittenRecords(cluster)).toBe(10 * PARTITIONS);
  cluster.run(100, []);
  expect(unwrittenRecords(cluster)).toBe(0);
});

test("the rows of new topics do not wait for the end of a storm", () => {
  const cluster = calmCluster();
  cluster.create(10, 1000, "new");
  cluster.finish();
  expect(unwrittenRecords(cluster)).toBeLessThanOrEqual(4096);
});

test("a long storm leaves a limited replay, which stays within the work budget", () => {
  const cluster = calmCluster();
  storm(cluster, 130);
  expect(unwrittenRecords(cluster)).toBe(20 * PARTITIONS);
  expect(cluster.measure(() => cluster.restart()).work).toBeLessThan(2 * DEFAULT_UNITS);
  const [first] = cluster.view().partitionsOfBroker(1);
  expect(first?.partition.partitionEpoch).toBe(130);
});

test("the buffer stays within the memory that the other controllers of its isolate leave", () => {
  let mostBytes = 0;
  const cluster = calmCluster({
    isolateMemory(name, usedBytes, maxBytes) {
      if (name !== "stateBufferBytes") return maxBytes;
      mostBytes = Math.max(mostBytes, usedBytes);
      return 60_000;
    },
  });
  storm(cluster, 20);
  expect(mostBytes).toBeGreaterThan(0);
  expect(mostBytes).toBeLessThan(60_000);
});

test("pruning waits for the end of a storm", () => {
  const cluster = calmCluster({ properties: SHORT_HISTORY });
  storm(cluster, 5);
  expect(cluster.parts.storageTasks.hasWork).toBe(true);
  cluster.run(100, []);
  expect(cluster.parts.storageTasks.hasWork).toBe(false);
});

test("pruning waits for 30 s at most", () => {
  const cluster = calmCluster({ properties: SHORT_HISTORY });
  storm(cluster, 2);
  const { oldestOffset } = cluster.parts.state;
  storm(cluster, 30);
  expect(cluster.parts.state.oldestOffset).toBe(oldestOffset);
  storm(cluster, 5);
  expect(cluster.parts.state.oldestOffset).toBeGreaterThan(oldestOffset);
});

test("pruning does not wait in a database with little room", () => {
  const cluster = calmCluster({ properties: SHORT_HISTORY });
  cluster.sql.exec("PRAGMA max_page_count = 10000");
  storm(cluster, 5);
  expect(cluster.parts.storageTasks.hasWork).toBe(false);
});
