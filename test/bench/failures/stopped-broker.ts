/** The controlled shutdown of a simulated broker, and its return. */

import { setTimeout as sleep } from "node:timers/promises";
import type { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { errorName } from "../../../src/base/error-code.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { NO_LEADER, type PartitionAt } from "../../../src/state/model/metadata-view.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import type { PartitionImage } from "../../harness/side/partition-image.ts";
import { withTimeout } from "../../harness/wait.ts";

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
    for (; performance.now() - startMs < timeoutMs; await sleep(RETRY_MS)) {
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
 * The leaders add a broker that has returned to the ISRs of all their partitions, each with one
 * request, as brokers do. `maxPartitions` limits each request. Returns the ms until all requests
 * are accepted.
 */
export async function msUntilInSync(
  cluster: Cluster,
  image: PartitionImage,
  brokerId: number,
  { timeoutMs, maxPartitions }: { readonly timeoutMs: number; readonly maxPartitions?: number },
): Promise<number> {
  await image.catchUp();
  // Brokers know their own partitions, so the search of the image is not measured.
  let requests = isrRequests(cluster, image, brokerId, maxPartitions);
  // Each broker has an open connection to the active controller, so only a retry has to find that
  // controller.
  const clients: KafkaClient[] = [];
  while (clients.length < requests.length) clients.push(await cluster.connect());
  let startMs = performance.now();
  for (;;) {
    const errors = await Promise.all(
      requests.map(async (request) =>
        alterPartition(clients.pop() ?? (await cluster.connect()), request),
      ),
    );
    const refused = errors.find((error) => error !== null);
    const elapsedMs = performance.now() - startMs;
    if (refused === undefined) return elapsedMs;
    if (elapsedMs > timeoutMs) throw new Error(`AlterPartition: ${refused}`);
    await sleep(RETRY_MS);
    await image.catchUp();
    const searchStartMs = performance.now();
    requests = isrRequests(cluster, image, brokerId, maxPartitions);
    // The search before a retry is not measured either.
    startMs += performance.now() - searchStartMs;
  }
}

/** Returns the first error, or null, and closes the client. */
async function alterPartition(
  client: KafkaClient,
  request: RequestInit<"alterPartition">,
): Promise<string | null> {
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

/** One request for each leader of a partition whose ISR lacks `addedId`. */
function isrRequests(
  cluster: Cluster,
  image: PartitionImage,
  addedId: number,
  maxPartitions: number | undefined,
): RequestInit<"alterPartition">[] {
  const lacking = [...image.partitions()].filter(
    ({ partition: { leader, replicas, isr } }) =>
      leader !== NO_LEADER && replicas.includes(addedId) && !isr.includes(addedId),
  );
  const withEpoch = (brokerId: number) => ({
    brokerId,
    brokerEpoch: cluster.broker(brokerId).epoch,
  });
  const changeOf = ({ partitionIndex, partition }: PartitionAt) => ({
    partitionIndex,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    newIsrWithEpochs: [...partition.isr, addedId].map(withEpoch),
  });
  return [...Map.groupBy(lacking, (at) => at.partition.leader)].map(([leader, led]) => {
    const byTopic = Map.groupBy(led.slice(0, maxPartitions), (at) => at.topicId);
    const topics = [...byTopic].map(([topicId, all]) => ({
      topicId,
      partitions: all.map(changeOf),
    }));
    return { ...withEpoch(leader), topics };
  });
}
