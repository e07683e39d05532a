/** Requests in which a broker sends the changes of all its partitions. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";

const DIRECTORY = "AAAAAAAAAAAAAAAAAAAAAw";

type AlterPartition = RequestInit<"alterPartition">;

/** Removes broker 3 from the ISR of each partition that broker 1 leads. */
function shrunkIsrs(cluster: LargeCluster): AlterPartition {
  const topics = cluster.view().topics("", 1000);
  const epochs = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: cluster.epochOf(brokerId) }));
  return {
    brokerId: 1,
    brokerEpoch: cluster.epochOf(1),
    topics: topics.map(({ topicId }) => ({
      topicId,
      partitions: [...cluster.view().partitions(topicId)]
        .filter(({ partition }) => partition.leader === 1)
        .map(({ partitionIndex, partition: { leaderEpoch, partitionEpoch } }) => {
          return { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs: epochs };
        }),
    })),
  };
}

test("an AlterPartition request for thousands of partitions is written in parts and answered as a whole", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(2, 2000);
  cluster.create(30, 90, "small");
  const request = shrunkIsrs(cluster);
  const cost = cluster.measure(() => {
    const { errorCode, topics } = cluster.call("alterPartition", request);
    expect(errorCode).toBe(0);
    const answered = topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex, isr }) => [partitionIndex, isr]),
    }));
    expect(answered).toEqual(
      request.topics?.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions?.map(({ partitionIndex }) => [partitionIndex, [1, 2]]),
      })),
    );
  });
  expect(cost.batches.length).toBeGreaterThan(4);
  expect(Math.max(...cost.batches)).toBeLessThanOrEqual(500);
  for (const { partition } of cluster.view().partitionsOfBroker(1)) {
    if (partition.leader === 1 && partition.isr.includes(3)) throw new Error("unchanged ISR");
  }
});

test("an AlterPartition request of a broker with a previous epoch is refused as a whole", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(1, 2000);
  const { endOffset } = cluster.parts.log;
  const response = cluster.call("alterPartition", { ...shrunkIsrs(cluster), brokerEpoch: 1n });
  expect(response).toEqual({
    throttleTimeMs: 0,
    errorCode: ErrorCode.STALE_BROKER_EPOCH,
    topics: [],
  });
  expect(cluster.parts.log.endOffset).toBe(endOffset);
});

test("a broker can change 100,000 partitions with one request", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  const newIsrWithEpochs = [1, 2, 3].map((brokerId) => ({ brokerId, brokerEpoch: 1n }));
  const partitions = [{ partitionIndex: 0, leaderEpoch: 0, partitionEpoch: 0, newIsrWithEpochs }];
  const topics = Array.from({ length: 100_000 }, (_, i) => {
    return { topicId: `AAAAAAAAAAAAAAA${String(i).padStart(6, "0")}A`, partitions };
  });
  const brokerEpoch = cluster.epochOf(1);
  const response = cluster.call("alterPartition", { brokerId: 1, brokerEpoch, topics });
  const codes = response.topics.flatMap((topic) => topic.partitions.map((p) => p.errorCode));
  expect(codes).toEqual(topics.map(() => ErrorCode.UNKNOWN_TOPIC_ID));
});

test("an AssignReplicasToDirs request for thousands of partitions is answered as a whole", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(3, 700);
  const assignment = cluster
    .view()
    .topics("", 10)
    .map(({ topicId, partitionCount }) => ({
      topicId,
      partitions: Array.from({ length: partitionCount }, (_, partitionIndex) => ({
        partitionIndex,
      })),
    }));
  const [known = DIRECTORY] = cluster.view().broker(1)?.logDirs ?? [];
  const cost = cluster.measure(() => {
    const { directories } = cluster.call("assignReplicasToDirs", {
      brokerId: 1,
      brokerEpoch: cluster.epochOf(1),
      directories: [{ id: known, topics: assignment }],
    });
    expect(directories).toEqual([
      {
        id: known,
        topics: assignment.map(({ topicId, partitions }) => ({
          topicId,
          partitions: partitions.map((partition) => ({ ...partition, errorCode: 0 })),
        })),
      },
    ]);
  });
  expect(Math.max(0, ...cost.batches)).toBeLessThanOrEqual(500);
});
