/**
 * The failures of brokers and controllers in a cluster of the largest size that is published
 * for KRaft.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../harness/side/cluster.ts";
import { describeQuorum } from "../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import { msUntilInSync, msUntilReleased } from "../failures/stopped-broker.ts";
import { untilLevel } from "../level.ts";
import { APACHE, MEGABYTES, NUMBER, type PageTable, SECONDS, SELF_HOSTED } from "../page-table.ts";
import { type Plan, sizeName } from "../plan.ts";
import { treeRssMb } from "../processes.ts";
import { stabilityDuring } from "../scenarios/measure.ts";
import type { Case } from "./case.ts";
import { msAfterKill } from "./failover.ts";
import { msAfterRestart } from "./restart.ts";

const FIRST_BROKER_ID = 101;
const PARTITIONS_PER_TOPIC = 1000;
/** The image reads the log after each part, before a snapshot replaces it. */
const PARTITIONS_PER_PART = 50_000;
const TIMEOUT_MS = 900_000;
/**
 * A stock broker sends heartbeats and repeats its registration every 2 s. It exits after a minute
 * without a registration, but its service starts it again.
 */
const STOCK_BROKER = { intervalMs: 2000, retryMs: 2000, timeoutMs: TIMEOUT_MS };

const METRICS = {
  shutdown: "A broker shuts down, until it may stop",
  comeback: "It returns, until it is in all ISRs",
  crash: "A broker fails, until it is in no ISR, including its session of 9 s",
  heartbeat: "Longest wait of another broker's heartbeat meanwhile",
  elections: "Elections in the quorum meanwhile",
  memory: "Memory of the leader",
  failover: "Failover time after `kill -9` of the leader",
  restart: "Restart of all controllers",
};
/** The other metrics are in milliseconds. */
const UNITS = { [METRICS.elections]: NUMBER, [METRICS.memory]: MEGABYTES };

/** A filled cluster, and the place for its results. */
interface Subject {
  readonly cluster: Cluster;
  readonly image: PartitionImage;
  add(metric: string, round: number, value: number): void;
  /** Reports a reason to doubt a measurement. */
  warn(text: string): void;
}

export const MOST_PARTITIONS_TABLE: PageTable = {
  case: "most-partitions",
  heading: "Two million partitions",
  columns: [SELF_HOSTED, APACHE],
  rows: Object.values(METRICS).map((label) => ({
    label,
    unit: UNITS[label] ?? SECONDS,
    isSingle: label === METRICS.failover,
  })),
};

export const mostPartitions: Case = {
  id: "most-partitions",
  title: "failures with two million partitions",
  isOnRequest: true,
  rows: () =>
    Object.values(METRICS).map((metric) => ({
      metric,
      against: "apache",
      better: "less",
      goal:
        metric === METRICS.elections ? { kind: "limit", atMost: 0 } : { kind: "times", atLeast: 1 },
    })),
  // A cluster takes minutes to fill, so each one serves all rounds.
  apart: (withCluster, { samples, recorder, plan }) =>
    withCluster(async (cluster) => {
      const side = cluster.side.name;
      const image = await fill(cluster, plan.largest);
      recorder.progress(`${side} has ${sizeName(cluster.partitions)}`);
      const add: Subject["add"] = (metric, round, value) => {
        const unit = UNITS[metric]?.symbol.trim() ?? "ms";
        samples.add({ case: "most-partitions", metric, side, round, value, unit });
        recorder.progress(`${side}, round ${round + 1}, ${metric}: ${Math.round(value)} ${unit}`);
      };
      const warn = (text: string): void => recorder.progress(`${side}: ${text}`);
      for (let round = 0; round < plan.rounds; round++)
        await failBrokers({ cluster, image, add, warn }, round);
      // Only once, because Apache's controller then needs minutes to load its metadata again.
      add(METRICS.failover, 0, await msAfterKill(cluster));
      for (let round = 0; round < plan.rounds; round++)
        add(METRICS.restart, round, await msAfterRestart(cluster));
    }),
};

/** Each round takes two other brokers, because a broker that has returned leads no partitions. */
async function failBrokers(subject: Subject, round: number): Promise<void> {
  const { cluster, image, add } = subject;
  const idAt = (index: number): number => FIRST_BROKER_ID + (index % cluster.brokerIds.length);
  const [stoppedId, crashedId] = [idAt(2 * round), idAt(2 * round + 1)];
  const stages = {
    [METRICS.shutdown]: () => msUntilReleased(cluster, stoppedId, TIMEOUT_MS),
    [METRICS.comeback]: () => msAfterReturn(subject, stoppedId),
    [METRICS.crash]: () => msAfterCrash(subject, crashedId),
  };
  await untilLevel(cluster.side);
  const stability = await stabilityDuring(cluster.side, async () => {
    for (const [metric, measure] of Object.entries(stages)) {
      add(metric, round, await measure());
      await untilLevel(cluster.side);
    }
  });
  add(METRICS.heartbeat, round, stability.longestHeartbeatMs);
  add(METRICS.elections, round, stability.leaderChanges);
  add(METRICS.memory, round, treeRssMb((await cluster.active()).pid ?? 0));
  await msAfterReturn(subject, crashedId);
  await image.catchUp();
  await untilLevel(cluster.side);
}

async function fill(
  cluster: Cluster,
  { partitions, brokers }: Plan["largest"],
): Promise<PartitionImage> {
  for (let index = cluster.brokerIds.length; index < brokers; index++)
    await cluster.addBroker(FIRST_BROKER_ID + index, STOCK_BROKER);
  const image = new PartitionImage(cluster.side);
  while (cluster.partitions < partitions) {
    await image.catchUp();
    const next = Math.min(partitions, cluster.partitions + PARTITIONS_PER_PART);
    await cluster.fill(next, PARTITIONS_PER_TOPIC);
  }
  await image.catchUp();
  return image;
}

async function msAfterReturn({ cluster, image, warn }: Subject, brokerId: number): Promise<number> {
  const startMs = performance.now();
  await cluster.addBroker(brokerId, STOCK_BROKER);
  warn(
    `not counted are ${Math.round(performance.now() - startMs)} ms until broker ${brokerId} was unfenced`,
  );
  return await msUntilInSync(cluster, image, brokerId, { timeoutMs: TIMEOUT_MS });
}

/**
 * Watches the high watermark, because a pass over the image takes longer than the differences
 * between the sides. Periodic elections advance it too, so the image has to confirm the end.
 */
async function msAfterCrash({ cluster, image, warn }: Subject, brokerId: number): Promise<number> {
  const countIsrs = async (): Promise<number> => {
    await image.catchUp();
    let count = 0;
    for (const { partition } of image.partitions())
      if (partition.isr.includes(brokerId)) count += 1;
    return count;
  };
  let changes = await countIsrs();
  const broker = cluster.broker(brokerId);
  await broker.stop();
  await broker.sendHeartbeat();
  const startMs = performance.now();
  let client = await cluster.connect();
  const highWatermark = async (): Promise<number> => {
    const quorum = await describeQuorum(client).catch(() => undefined);
    if (quorum?.errorCode === 0) return Number(quorum.highWatermark);
    client.close();
    client = await cluster.connect();
    return -1;
  };
  try {
    let elapsedMs = 0;
    for (; changes > 0; changes = await countIsrs()) {
      if (elapsedMs > 0)
        warn("the time of the failure includes a pass over the image, and may be too high");
      const endOffset = image.endOffset + changes;
      while ((await highWatermark()) < endOffset) {
        if (performance.now() - startMs > TIMEOUT_MS) throw new Error("The broker is not fenced");
        await sleep(10);
      }
      elapsedMs = performance.now() - startMs;
    }
    return elapsedMs;
  } finally {
    client.close();
  }
}
