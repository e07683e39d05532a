/** The calls of a broker to Apache's controllers, in Kafka's protocol. */

import { BROKER_FEATURES } from "../../../host/local/demo/broker-features.ts";
import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { LOOPBACK } from "../../../host/ports.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { decodeRecord } from "../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import { Cluster } from "../../harness/side/cluster.ts";
import { leaderOf } from "../../harness/side/kafka-side.ts";
import { type ApacheName, SMALL_HEAP_MB, startApache } from "../side/apache-side.ts";
import {
  Arrivals,
  BROKER_IDS,
  type Caller,
  LONG_SESSIONS,
  WAITING_ID,
  type WithControllers,
} from "./calls.ts";

/** With this version, the leader answers a waiting fetch as soon as its high watermark moves. */
const FETCH_VERSION = 18;
/** As a stock broker. */
const FETCH_WAIT_MS = 500;
const MAX_BYTES = 8 * 1024 * 1024;
const TIMEOUT_MS = 60_000;

export function withApache(name: ApacheName): WithControllers {
  return async (use) => {
    const side = await startApache(name, SMALL_HEAP_MB, LONG_SESSIONS);
    const cluster = await Cluster.on(side, BROKER_IDS);
    try {
      await Promise.all(BROKER_IDS.map((id) => cluster.broker(id).stop()));
      const arrivals = new Arrivals();
      const { epoch } = await leaderOf(side);
      follow(await cluster.connect(), epoch, arrivals).catch((error) => arrivals.fail(error));
      await use({
        connect: async () => callerOf(await cluster.connect(), side.clusterId),
        untilFetched: (topicName) => arrivals.until(topicName),
      });
    } finally {
      await cluster.close();
    }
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
    async createTopic(name) {
      const assignments = [{ partitionIndex: 0, brokerIds: BROKER_IDS }];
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

/**
 * Fetches the log until the connection closes. Apache also sends records that are not committed
 * yet, and a broker may only apply those when a later response has a high watermark beyond them.
 */
export async function follow(
  client: Pick<KafkaClient, "call">,
  currentLeaderEpoch: number,
  arrivals: Arrivals,
) {
  const position = { fetchOffset: 0n, lastFetchedEpoch: 0, highWatermark: -1n };
  const uncommitted = new Map<string, number>();
  for (;;) {
    const partitions = [{ ...position, currentLeaderEpoch, partitionMaxBytes: MAX_BYTES }];
    const request = {
      replicaState: { replicaId: WAITING_ID },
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
