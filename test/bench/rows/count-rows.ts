/** Counts the rows that one controller reads and writes when a broker leaves and joins the ISRs of its partitions. */

import { assert } from "../../../src/base/assert.ts";
import { LargeCluster } from "../../harness/controller/large-cluster.ts";

export interface Shape {
  readonly brokers: number;
  readonly partitions: number;
  readonly partitionsPerTopic: number;
}

/** For each partition of the broker. Written rows include those of the log. */
export interface RowCost {
  readonly read: number;
  readonly written: number;
  readonly cpuMs: number;
}

const BROKER_ID = 1;
/** A leader reports the partitions of a returning follower in several requests. */
const PARTITIONS_PER_REQUEST = 1000;

export function countRows(shape: Shape): Record<"fenced" | "returns" | "shuts down", RowCost> {
  const { brokers, partitions, partitionsPerTopic } = shape;
  const cluster = new LargeCluster({ brokers });
  cluster.create(partitions / partitionsPerTopic, partitionsPerTopic);
  const own = () => [...cluster.view().partitionsOfBroker(BROKER_ID)];
  const count = own().length;
  const measure = (run: () => void, isInSync: boolean): RowCost => {
    const before = { ...cluster.rowCounts(), cpu: process.cpuUsage() };
    run();
    const { read, written } = cluster.rowCounts();
    const { user, system } = process.cpuUsage(before.cpu);
    const isDone = own().every(({ partition }) => partition.isr.includes(BROKER_ID) === isInSync);
    assert(isDone, "all partitions of the broker have changed");
    return {
      read: (read - before.read) / count,
      written: (written - before.written) / count,
      cpuMs: (user + system) / 1000 / count,
    };
  };
  const fenced = measure(() => cluster.heartbeat(BROKER_ID, { wantFence: true }), false);
  const requests = isrExpansions(cluster);
  const returns = measure(() => {
    cluster.heartbeat(BROKER_ID);
    for (const request of requests) cluster.call("alterPartition", request, 2);
  }, true);
  const shutsDown = measure(() => cluster.heartbeat(BROKER_ID, { wantShutDown: true }), false);
  cluster.close();
  return { fenced, returns, "shuts down": shutsDown };
}

function isrExpansions(cluster: LargeCluster) {
  const own = cluster.view().partitionsOfBroker(BROKER_ID);
  const byLeader = Map.groupBy(own, ({ partition }) => partition.leader);
  return [...byLeader].flatMap(([brokerId, led]) => {
    const requests = Map.groupBy(led, (_, index) => Math.floor(index / PARTITIONS_PER_REQUEST));
    return Array.from(requests.values(), (part) => ({
      brokerId,
      brokerEpoch: cluster.epochOf(brokerId),
      topics: Array.from(
        Map.groupBy(part, ({ topicId }) => topicId),
        ([topicId, ofTopic]) => ({
          topicId,
          partitions: ofTopic.map(({ partitionIndex, partition }) => ({
            partitionIndex,
            leaderEpoch: partition.leaderEpoch,
            partitionEpoch: partition.partitionEpoch,
            newIsr: [...partition.isr, BROKER_ID],
          })),
        }),
      ),
    }));
  });
}
