/**
 * Brokers without data behind a real bridge. They send heartbeats and fetch the metadata as often
 * as Kafka's do.
 */

import type { KafkaQuorum } from "../../../client/generated/types.ts";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { endpointsOf } from "../../../host/bridge/endpoints.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import type { Platform } from "../../harness/production/platform.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

const FIRST_BROKER_ID = 100;
const HEARTBEAT_INTERVAL_MS = 2000;
const FETCH_MAX_WAIT_MS = 500;

/** Returns the function that stops them. It rejects if a fetch has failed, as after an election. */
export async function startBrokers(
  deployment: Platform,
  token: string,
  count: number,
): Promise<() => Promise<void>> {
  const readQuorum = async () => (await deployment.clientOf(token).quorum.get()).value;
  const quorum = await readQuorum();
  const ports = new Map(endpointsOf(quorum).map(({ id, port }) => [id, port]));
  const bridge = await startBridge({ url: deployment.url, token, ports, print: console.error });
  const connect = async () => KafkaClient.open(ports.get((await readQuorum()).leader_id) ?? 0);
  const cluster = { clusterId: quorum.cluster_id, connect };
  const brokers: SimulatedBroker[] = [];
  for (let id = FIRST_BROKER_ID; brokers.length < count; id++)
    brokers.push(await SimulatedBroker.start(cluster, id, { intervalMs: HEARTBEAT_INTERVAL_MS }));
  const registered = await readQuorum();
  let isRunning = true;
  const fetching: Promise<void>[] = [];
  for (const { brokerId } of brokers) {
    const fetches = fetchWhile(await connect(), brokerId, registered, () => isRunning);
    fetches.catch(() => undefined);
    fetching.push(fetches);
  }
  return async () => {
    isRunning = false;
    await Promise.allSettled([...fetching, ...brokers.map((broker) => broker.stop())]);
    await bridge.close();
    await Promise.all(fetching);
  };
}

async function fetchWhile(
  client: KafkaClient,
  brokerId: number,
  { cluster_id: clusterId, leader_epoch: epoch, high_watermark: endOffset }: KafkaQuorum,
  isRunning: () => boolean,
): Promise<void> {
  let offset = BigInt(endOffset);
  while (isRunning()) {
    const position = { fetchOffset: offset, highWatermark: offset };
    const epochs = { currentLeaderEpoch: epoch, lastFetchedEpoch: epoch };
    const { responses } = await client.call("fetch", {
      clusterId,
      replicaState: { replicaId: brokerId, replicaEpoch: -1n },
      maxWaitMs: FETCH_MAX_WAIT_MS,
      maxBytes: 1_048_576,
      topics: [
        { topicId: METADATA_TOPIC_ID, partitions: [{ partition: 0, ...position, ...epochs }] },
      ],
    });
    const partition = responses[0]?.partitions[0];
    if (partition?.errorCode !== 0)
      throw new Error(`A fetch has failed: ${errorName(partition?.errorCode ?? -1)}`);
    offset = partition.highWatermark;
  }
  client.close();
}
