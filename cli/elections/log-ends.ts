// Asks brokers for the log end offsets of their replicas.

import type { KafkaBroker, KafkaPartition } from "../../client/quorate-client.ts";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import { listed } from "../../src/base/name-list.ts";
import {
  array,
  type Decoded,
  int8,
  int16,
  int32,
  int64,
  schema,
  string,
} from "../../src/protocol/schema/schema.ts";
import { askBrokers } from "../command/ask-brokers.ts";
import { partitionName } from "../sizes/log-dirs.ts";

/** By broker id, and then by `partitionName`. */
export type LogEnds = ReadonlyMap<number, ReadonlyMap<string, number>>;

/**
 * With this replica ID, a broker reports the end of its own log even if the partition has no
 * leader.
 */
const DEBUGGING_REPLICA_ID = -2;
const LATEST = { currentLeaderEpoch: -1, timestamp: -1n };

/**
 * Kafka's ListOffsets API in its first flexible version. It is defined here since only brokers
 * serve it.
 */
export const LIST_OFFSETS = {
  key: 2,
  name: "ListOffsets",
  forwardable: false,
  request: schema("ListOffsetsRequest", "6", "6+", {
    replicaId: int32("6+"),
    isolationLevel: int8("6+"),
    topics: array("6+", {
      name: string("6+"),
      partitions: array("6+", {
        partitionIndex: int32("6+"),
        currentLeaderEpoch: int32("6+"),
        timestamp: int64("6+"),
      }),
    }),
  }),
  response: schema("ListOffsetsResponse", "6", "6+", {
    throttleTimeMs: int32("6+"),
    topics: array("6+", {
      name: string("6+"),
      partitions: array("6+", {
        partitionIndex: int32("6+"),
        errorCode: int16("6+"),
        timestamp: int64("6+"),
        offset: int64("6+"),
        leaderEpoch: int32("6+"),
      }),
    }),
  }),
};

/** Asks the running brokers of `partitions`. `gaps` says why offsets are missing. */
export async function readLogEnds(
  brokers: readonly KafkaBroker[],
  partitions: readonly KafkaPartition[],
  commandConfig: string | undefined,
): Promise<{ logEnds: LogEnds; gaps: string[] }> {
  const question = {
    subject: "the log end offsets",
    api: LIST_OFFSETS,
    requestFor: (id: number) => requestOf(partitions.filter((one) => one.replica_ids.includes(id))),
    answerOf: rowsOf,
  };
  const ids = new Set(partitions.flatMap(({ replica_ids }) => replica_ids));
  const { answers, gaps } = await askBrokers(brokers, question, commandConfig, ids);
  const logEnds = new Map<number, Map<string, number>>();
  for (const [id, all] of [...answers].sort(([a], [b]) => a - b)) {
    for (const [errorCode, rows] of Map.groupBy(all, (row) => row.errorCode)) {
      if (errorCode === ErrorCode.NONE) {
        const known = rows.filter(({ offset }) => offset >= 0);
        logEnds.set(id, new Map(known.map((row) => [partitionName(row), row.offset])));
      } else {
        const names = listed(rows.map((row) => `${row.topic_name}/${row.partition_id}`));
        gaps.push(`Broker ${id} reports no log end offset of ${names} (${reasonOf(errorCode)}).`);
      }
    }
  }
  return { logEnds, gaps };
}

function requestOf(partitions: readonly KafkaPartition[]) {
  const topics = [...Map.groupBy(partitions, (one) => one.topic_name)].map(([name, all]) => ({
    name,
    partitions: all.map((one) => ({ partitionIndex: one.partition_id, ...LATEST })),
  }));
  return { replicaId: DEBUGGING_REPLICA_ID, topics };
}

function rowsOf({ topics }: Decoded<typeof LIST_OFFSETS.response.fields>) {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, errorCode, offset }) => ({
      topic_name: name,
      partition_id: partitionIndex,
      errorCode,
      offset: Number(offset),
    })),
  );
}

function reasonOf(errorCode: number): string {
  return errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    ? "the principal lacks DESCRIBE permission on the topic"
    : errorName(errorCode);
}
