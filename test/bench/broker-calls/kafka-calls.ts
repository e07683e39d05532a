/** The calls of a broker in Kafka's protocol, to Apache's controllers or to Quorate's. */

import { BROKER_FEATURES } from "../../../host/local/demo/broker-features.ts";
import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { LOOPBACK } from "../../../host/ports.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { decodeRecord } from "../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import { Cluster } from "../../harness/side/cluster.ts";
import { describeQuorum, type KafkaSide } from "../../harness/side/kafka-side.ts";
import { startQuorate } from "../../harness/side/quorate-side.ts";
import {
  APACHE_RELEASE,
  type ApacheName,
  SMALL_HEAP_MB,
  startApache,
} from "../side/apache-side.ts";
import {
  type Arrivals,
  type Caller,
  type Controllers,
  LONG_SESSIONS,
  type WithControllers,
} from "./calls.ts";

/** With this version, the leader answers a waiting fetch as soon as its high watermark moves. */
const FETCH_VERSION = 18;
/** As a stock broker. */
const FETCH_WAIT_MS = 500;
const MAX_BYTES = 8 * 1024 * 1024;
const TIMEOUT_MS = 60_000;

export function withApache(name: ApacheName): WithControllers {
  return async (use) => withSide(await startApache(name, SMALL_HEAP_MB, LONG_SESSIONS), use);
}

/** The simulated brokers have no listeners, so a closed connection must not count as a crash. */
export const QUORATE_PROPERTIES = { ...LONG_SESSIONS, "quorate.broker.disconnect.grace.ms": "0" };

export const withKafkaListener: WithControllers = async (use) =>
  withSide(await startQuorate({ release: APACHE_RELEASE, properties: QUORATE_PROPERTIES }), use);

async function withSide(side: KafkaSide, use: Parameters<WithControllers>[0]): Promise<void> {
  const cluster = await Cluster.on(side, []);
  try {
    await use(kafkaControllers(cluster));
  } finally {
    await cluster.close();
  }
}

/** `connect` opens a connection to the leader. By default, it searches for the leader each time. */
export function kafkaControllers(cluster: Cluster, connect = () => cluster.connect()): Controllers {
  return {
    connect: async () => callerOf(await connect(), cluster.side.clusterId),
    join: async (brokerId) => (await cluster.addBroker(brokerId)).stop(),
    async follow(brokerId, arrivals) {
      // The broker begins at the end of the log, because from 0 it could be sent a snapshot.
      const client = await connect();
      arrivals.onClose(() => client.close());
      const { leaderEpoch, highWatermark } = requireSuccess(await describeQuorum(client));
      const start = { brokerId, leaderEpoch, highWatermark };
      follow(client, start, arrivals).catch((error) => arrivals.fail(error));
    },
  };
}

function requireSuccess<R extends { readonly errorCode: number }>(response: R | undefined): R {
  if (response?.errorCode === ErrorCode.NONE) return response;
  throw new Error(response === undefined ? "The response is empty" : errorName(response.errorCode));
}

function callerOf(client: KafkaClient, clusterId: string): Caller {
  return {
    async register(brokerId) {
      const request = {
        brokerId,
        clusterId,
        incarnationId: randomKafkaId(),
        listeners: [{ name: "PLAINTEXT", host: LOOPBACK, port: 9092, securityProtocol: 0 }],
        features: BROKER_FEATURES,
        rack: null,
        logDirs: [randomKafkaId()],
      };
      requireSuccess(await client.call("brokerRegistration", request));
    },
    async unregister(brokerId) {
      requireSuccess(await client.call("unregisterBroker", { brokerId }));
    },
    async createTopic(name, replicas) {
      const assignments = replicas.map((brokerIds, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      }));
      const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments }];
      const response = await client.call("createTopics", { topics, timeoutMs: TIMEOUT_MS });
      requireSuccess(response.topics[0]);
    },
    async deleteTopic(name) {
      const request = { topics: [{ name }], timeoutMs: TIMEOUT_MS };
      requireSuccess((await client.call("deleteTopics", request)).responses[0]);
    },
    close: () => client.close(),
  };
}

/** A broker that has the committed log, whose last record is from the leader's epoch. */
interface FetchStart {
  readonly brokerId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: bigint;
}

/**
 * Fetches the log until the connection closes. Apache also sends records that are not committed
 * yet, and a broker may only apply those when a later response has a high watermark beyond them.
 */
export async function follow(
  client: Pick<KafkaClient, "call">,
  start: FetchStart,
  arrivals: Arrivals,
) {
  const { brokerId, leaderEpoch: currentLeaderEpoch, highWatermark: fetchOffset } = start;
  const position = {
    fetchOffset,
    lastFetchedEpoch: currentLeaderEpoch,
    highWatermark: fetchOffset,
  };
  const uncommitted = new Map<string, number>();
  for (;;) {
    const partitions = [{ ...position, currentLeaderEpoch, partitionMaxBytes: MAX_BYTES }];
    const request = {
      replicaState: { replicaId: brokerId },
      maxWaitMs: FETCH_WAIT_MS,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions }],
    };
    const { responses } = requireSuccess(await client.call("fetch", request, FETCH_VERSION));
    const { records, highWatermark, snapshotId } = requireSuccess(responses[0]?.partitions[0]);
    if (snapshotId.epoch >= 0) throw new Error("The broker's offset is in a snapshot");
    for (const batch of readBatches(records ?? new Uint8Array())) {
      for (const { value } of batch.control ? [] : readRecords(batch)) {
        const record = decodeRecord(value);
        if (record.type === "topic") uncommitted.set(record.data.name, batch.lastOffset);
      }
      position.fetchOffset = BigInt(batch.lastOffset + 1);
      position.lastFetchedEpoch = batch.leaderEpoch;
    }
    position.highWatermark = highWatermark;
    for (const [name, offset] of uncommitted) {
      if (offset >= highWatermark) break;
      uncommitted.delete(name);
      arrivals.add(name);
    }
  }
}
