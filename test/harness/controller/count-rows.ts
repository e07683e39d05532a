/** Counts what one controller reads and writes for the restart of a broker. */

import { assert } from "../../../src/base/assert.ts";
import { Prng } from "../../../src/base/prng.ts";
import { orderedUuid, randomUuid } from "../../../src/base/uuid.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { LargeCluster, topicName } from "./large-cluster.ts";

/**
 * The ids of topics that were created together, with thousands of records between them, or by
 * Apache's controllers.
 */
const TOPIC_IDS = {
  together: orderedUuid,
  apart: (offset: number, prng: Prng) => orderedUuid(4096 * offset, prng),
  imported: (_offset: number, prng: Prng) => randomUuid(prng),
};

export interface Shape {
  readonly brokers: number;
  readonly partitions: number;
  /** The numbers of partitions that the topics have in turn. */
  readonly sizes: readonly number[];
  readonly ids: keyof typeof TOPIC_IDS;
}

const MIXED = { brokers: 30, partitions: 20_000, sizes: [1, 12, 3, 1, 24, 6, 64, 1, 3, 32, 6, 12] };

export const SHAPES: readonly Shape[] = [
  { brokers: 3, partitions: 5000, sizes: [1], ids: "together" },
  { brokers: 3, partitions: 5000, sizes: [100], ids: "together" },
  { brokers: 100, partitions: 100_000, sizes: [1000], ids: "together" },
  { ...MIXED, ids: "together" },
  { ...MIXED, ids: "apart" },
  { ...MIXED, ids: "imported" },
];

/** For each record, including the log and the write of all buffered rows. */
export interface RowCost {
  readonly read: number;
  readonly written: number;
  readonly growthBytes: number;
  readonly cpuMs: number;
}

const BROKER_ID = 1;
/** A leader reports the partitions of a returning follower in several requests. */
const PARTITIONS_PER_REQUEST = 1000;
const RECORDS_PER_APPEND = 2000;

/** The cost of each stage of a restart, and of all together. */
export function countRows(shape: Shape) {
  const properties = { "quorate.verify.interval.ms": "0" };
  const cluster = new LargeCluster({ brokers: shape.brokers, elr: true, properties });
  createTopics(cluster, shape);
  const start = totalsOf(cluster);
  cluster.heartbeat(BROKER_ID, { wantFence: true });
  const left = totalsOf(cluster);
  cluster.heartbeat(BROKER_ID);
  for (const request of isrExpansions(cluster)) cluster.call("alterPartition", request, 2);
  const returned = totalsOf(cluster);
  cluster.runTask("elect-preferred");
  const end = totalsOf(cluster);
  assert(!Object.values(cluster.view().markedCounts()).some(Boolean), "all partitions are healthy");
  cluster.close();
  return {
    leaves: costBetween(start, left),
    returns: costBetween(left, returned),
    "leads again": costBetween(returned, end),
    restarts: costBetween(start, end),
  };
}

type Totals = RowCost & { readonly records: number };

function totalsOf(cluster: LargeCluster): Totals {
  // The last step of a periodic task is committed in the next event.
  cluster.heartbeat(BROKER_ID + 1);
  const rows = cluster.rowCounts();
  const { user, system } = process.cpuUsage();
  const growthBytes = cluster.sql.space().usedBytes;
  return {
    ...rows,
    growthBytes,
    cpuMs: (user + system) / 1000,
    records: cluster.parts.log.endOffset,
  };
}

function costBetween(before: Totals, after: Totals): RowCost {
  const of = (name: keyof RowCost) =>
    (after[name] - before[name]) / (after.records - before.records);
  return {
    read: of("read"),
    written: of("written"),
    growthBytes: of("growthBytes"),
    cpuMs: of("cpuMs"),
  };
}

/**
 * Appends the records itself, because no request can choose an id. Like Kafka's placer, it shuffles
 * the brokers after each round.
 */
function createTopics(cluster: LargeCluster, { partitions, sizes, ids }: Shape): void {
  const prng = Prng.fromNumber(1);
  const brokers = [...cluster.view().brokers()];
  const records: NewRecord[] = [];
  for (let created = 0, index = 0; created < partitions; index++) {
    const topicId = TOPIC_IDS[ids](created + index, prng);
    const size = sizes[index % sizes.length]!;
    records.push({ type: "topic", version: 0, data: { topicId, name: topicName(index) } });
    for (let partitionId = 0; partitionId < size; partitionId++) {
      if (partitionId % brokers.length === 0) prng.shuffle(brokers);
      const placed = [0, 1, 2].map((i) => brokers[(partitionId + i) % brokers.length]!);
      const replicas = placed.map(({ brokerId }) => brokerId);
      const directories = placed.map(({ logDirs }) => logDirs[0]!);
      const state = { isr: replicas, leader: replicas[0]!, leaderEpoch: 0, partitionEpoch: 0 };
      const data = { topicId, partitionId, replicas, directories, ...state };
      records.push({ type: "partition", version: 2, data });
    }
    created += size;
    if (records.length >= RECORDS_PER_APPEND || created >= partitions)
      cluster.append(records.splice(0));
  }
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
