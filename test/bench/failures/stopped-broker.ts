/** The controlled shutdown of a simulated broker, and its return. */

import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { errorName } from "../../../src/base/error-code.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import type { PartitionImage } from "../../harness/side/partition-image.ts";
import { waitMs, withTimeout } from "../../harness/wait.ts";

const RETRY_MS = 100;
/** The time after which a broker repeats a heartbeat (broker.session.timeout.ms / 2). */
const ANSWER_TIMEOUT_MS = 4500;

/** Stops a broker; returns the ms until the controllers let it stop. */
export async function msUntilReleased(
  cluster: Cluster,
  brokerId: number,
  timeoutMs: number,
): Promise<number> {
  const broker = cluster.broker(brokerId);
  await broker.stop();
  const request = {
    brokerId,
    brokerEpoch: broker.epoch,
    currentMetadataOffset: BigInt(Number.MAX_SAFE_INTEGER),
    wantShutDown: true,
  };
  const startMs = performance.now();
  let client: KafkaClient | null = null;
  try {
    for (; performance.now() - startMs < timeoutMs; await waitMs(RETRY_MS)) {
      client ??= await cluster.connect();
      const answered = client.call("brokerHeartbeat", request);
      const answer = await withTimeout<Awaited<typeof answered> | null>(
        ANSWER_TIMEOUT_MS,
        answered,
        null,
      );
      if (answer?.errorCode === 0 && answer.shouldShutDown) return performance.now() - startMs;
      if (answer?.errorCode === 0) continue;
      client.close();
      client = null;
    }
  } finally {
    client?.close();
  }
  throw new Error(`broker ${brokerId} could not stop within ${timeoutMs} ms`);
}

/**
 * The leaders add a broker that has returned to the ISRs of all their partitions, each with one request, as brokers do.
 * `maxPartitions` limits each request. Returns the ms until all requests are accepted.
 */
export async function msUntilInSync(
  cluster: Cluster,
  image: PartitionImage,
  brokerId: number,
  { timeoutMs, maxPartitions }: { readonly timeoutMs: number; readonly maxPartitions?: number },
): Promise<number> {
  await image.catchUp();
  const leaders = cluster.brokerIds.filter((id) => id !== brokerId);
  const startMs = performance.now();
  await Promise.all(
    leaders.map(async (leader) => {
      for (;;) {
        const all = isrRequest(cluster, image, leader, brokerId);
        const request = { ...all, topics: all.topics.slice(0, maxPartitions) };
        if (request.topics.length === 0) return;
        const refused = await alterPartition(cluster, request);
        if (refused === null) return;
        if (performance.now() - startMs > timeoutMs) throw new Error(`AlterPartition: ${refused}`);
        await waitMs(RETRY_MS);
        await image.catchUp();
      }
    }),
  );
  return performance.now() - startMs;
}

/** Returns the first error, or null. */
async function alterPartition(
  cluster: Cluster,
  request: ReturnType<typeof isrRequest>,
): Promise<string | null> {
  const client = await cluster.connect();
  try {
    const { errorCode, topics } = await client.call("alterPartition", request);
    const codes = topics.flatMap(({ partitions }) => partitions.map((one) => one.errorCode));
    const refused = [errorCode, ...codes].find((code) => code !== 0);
    return refused === undefined ? null : errorName(refused);
  } catch (error) {
    return (error as Error).message;
  } finally {
    client.close();
  }
}

function isrRequest(cluster: Cluster, image: PartitionImage, leader: number, added: number) {
  const topics = [...image.partitions()]
    .filter(({ partition }) => partition.leader === leader && partition.replicas.includes(added))
    .filter(({ partition }) => !partition.isr.includes(added))
    .map(({ topicId, partitionIndex, partition: { isr, leaderEpoch, partitionEpoch } }) => {
      const newIsrWithEpochs = [...isr, added].map((brokerId) => {
        return { brokerId, brokerEpoch: cluster.broker(brokerId).epoch };
      });
      const partitions = [{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs }];
      return { topicId, partitions };
    });
  return { brokerId: leader, brokerEpoch: cluster.broker(leader).epoch, topics };
}
