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
import { type Plan, sizeName } from "../plan.ts";
import { treeRssMb } from "../processes.ts";
import { stabilityDuring } from "../scenarios/measure.ts";
import type { Case } from "./case.ts";
import { msAfterKill } from "./failover.ts";
import { msAfterRestart } from "./restart.ts";

const FIRST_BROKER_ID = 101;
const [STOPPED, CRASHED] = [FIRST_BROKER_ID, FIRST_BROKER_ID + 1];
const PARTITIONS_PER_TOPIC = 1000;
/** The image reads the log after each part, before a snapshot replaces it. */
const PARTITIONS_PER_PART = 50_000;
const TIMEOUT_MS = 900_000;
/**
 * A stock broker sends heartbeats and repeats its registration every 2 s. It exits after a minute
 * without a registration, but its service starts it again.
 */
const STOCK_BROKER = { intervalMs: 2000, retryMs: 2000, timeoutMs: TIMEOUT_MS };

/** Reports a reason to doubt a measurement. */
type Warn = (text: string) => void;

/** The measurements, in their order and by their names. */
type Stages = Readonly<
  Record<string, (cluster: Cluster, image: PartitionImage, warn: Warn) => Promise<number>>
>;

const BROKER_STAGES: Stages = {
  "a broker stops, ms until it is released": (cluster) =>
    msUntilReleased(cluster, STOPPED, TIMEOUT_MS),
  "it returns, ms until it is in all ISRs again": msAfterReturn,
  "a broker crashes, ms until it is in no ISR, including its session of 9 s": msAfterCrash,
};

const HEARTBEAT_WAIT = "longest wait of a routine heartbeat meanwhile, ms";
const LEADER_CHANGES = "leader changes of the quorum meanwhile";

const CONTROLLER_STAGES: Stages = {
  "RSS of the active controller in MB": async (cluster) =>
    treeRssMb((await cluster.active()).pid ?? 0),
  "kill -9 of the active controller, ms until the next write": msAfterKill,
  "restart of all controllers, ms until the first write": msAfterRestart,
};

const metricOf = (stage: string, { largest }: Plan): string =>
  `${sizeName(largest.partitions)} on ${largest.brokers} brokers: ${stage}`;

export const mostPartitions: Case = {
  id: "most-partitions",
  title: "failures with two million partitions",
  isOnRequest: true,
  rows: (plan) =>
    [
      ...Object.keys(BROKER_STAGES),
      HEARTBEAT_WAIT,
      LEADER_CHANGES,
      ...Object.keys(CONTROLLER_STAGES),
    ].map((stage) => ({
      metric: metricOf(stage, plan),
      against: "apache",
      better: "less",
      goal: stage === LEADER_CHANGES ? { kind: "limit", atMost: 0 } : { kind: "times", atLeast: 1 },
    })),
  apart: (withCluster, { samples, recorder, plan, round }) =>
    withCluster(async (cluster) => {
      const side = cluster.side.name;
      const image = await fill(cluster, plan.largest);
      recorder.progress(`${side} has ${sizeName(cluster.partitions)}`);
      const add = (stage: string, value: number): void => {
        samples.add({
          case: "most-partitions",
          metric: metricOf(stage, plan),
          side,
          round,
          value,
          unit: "",
        });
        recorder.progress(`${side}, ${stage}: ${Math.round(value)}`);
      };
      const run = async (stages: Stages): Promise<void> => {
        for (const [stage, measure] of Object.entries(stages)) {
          await untilLevel(cluster.side);
          const warn: Warn = (text) => recorder.progress(`${side}, ${stage}: ${text}`);
          add(stage, await measure(cluster, image, warn));
        }
        await untilLevel(cluster.side);
      };
      const stability = await stabilityDuring(cluster.side, () => run(BROKER_STAGES));
      add(HEARTBEAT_WAIT, stability.longestHeartbeatMs);
      add(LEADER_CHANGES, stability.leaderChanges);
      await run(CONTROLLER_STAGES);
    }),
};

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

async function msAfterReturn(cluster: Cluster, image: PartitionImage, warn: Warn): Promise<number> {
  const startMs = performance.now();
  await cluster.addBroker(STOPPED, STOCK_BROKER);
  warn(`not counted are ${Math.round(performance.now() - startMs)} ms until it was unfenced`);
  return await msUntilInSync(cluster, image, STOPPED, { timeoutMs: TIMEOUT_MS });
}

/**
 * Watches the high watermark, because a pass over the image takes longer than the differences
 * between the sides. Periodic elections advance it too, so the image has to confirm the end.
 */
async function msAfterCrash(cluster: Cluster, image: PartitionImage, warn: Warn): Promise<number> {
  const countIsrs = async (): Promise<number> => {
    await image.catchUp();
    let count = 0;
    for (const { partition } of image.partitions()) if (partition.isr.includes(CRASHED)) count += 1;
    return count;
  };
  let changes = await countIsrs();
  const broker = cluster.broker(CRASHED);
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
      if (elapsedMs > 0) warn("the time includes a pass over the image, and may be too high");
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
