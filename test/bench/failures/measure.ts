/** Brokers stop, fail and return in a cluster of any controllers with many topics. */

import type { Cluster } from "../../harness/side/cluster.ts";
import { leaderOf } from "../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import { withTimeout } from "../../harness/wait.ts";
import { Load } from "../load/load.ts";
import { msUntilInSync, msUntilReleased } from "./stopped-broker.ts";

const STOPPED = 101;
const FAILED = [101, 102, 103];
/** They join before the others fail, so that topics can still be created. */
const REPLACEMENTS = [104, 105, 106];
const CLIENTS = 128;
const JOB_MS = 1000;
const JOB_TIMEOUT_MS = 10_000;

/** The stages, in their order, with the unit of the measured value. */
export const STAGES = {
  stops: "one of three brokers stops, ms until it is released",
  inSync: "it returns, ms until it is in all ISRs again",
  fail: "all three brokers fail, topics/s of 128 clients",
  return: "they return, ms until all partitions have a leader",
} as const;

export type Stage = keyof typeof STAGES;

export interface FailuresPlan {
  readonly topics: number;
  /** Duration of the load while all brokers fail; their sessions expire after 9 s. */
  readonly loadMs: number;
  /** How long a broker may take to stop, and partitions to lose or get their leaders. */
  readonly timeoutMs: number;
}

export interface StageResult {
  readonly stage: Stage;
  /** Null when the stage failed. */
  readonly value: number | null;
  readonly failure: string;
  /** By how much the epoch of the quorum has increased. */
  readonly leaderChanges: number;
}

/** Stops after a failed stage, because the next ones depend on it. */
export async function measureFailures(
  cluster: Cluster,
  { topics, loadMs, timeoutMs }: FailuresPlan,
  onStage: (result: StageResult) => void,
): Promise<void> {
  const image = new PartitionImage(cluster.side);
  // Once a controller has a snapshot, it refers a fetch from offset 0 to that.
  await image.catchUp();
  await cluster.createTopics(topics);
  const stages: Record<Stage, () => Promise<number>> = {
    stops: () => msUntilReleased(cluster, STOPPED, timeoutMs),
    inSync: async () => {
      await cluster.addBroker(STOPPED);
      return await msUntilInSync(cluster, image, STOPPED, { timeoutMs });
    },
    fail: async () => {
      for (const id of REPLACEMENTS) await cluster.addBroker(id);
      await Promise.all(FAILED.map((id) => cluster.broker(id).stop()));
      return await topicsPerSecond(cluster, loadMs);
    },
    return: async () => {
      await image.untilLeaderless((count) => count >= topics, timeoutMs);
      const startMs = performance.now();
      for (const id of FAILED) cluster.broker(id).resume();
      await image.untilLeaderless((count) => count === 0, timeoutMs);
      return performance.now() - startMs;
    },
  };
  for (const stage of Object.keys(STAGES) as Stage[]) {
    const { epoch } = await leaderOf(cluster.side);
    const result = await stages[stage]().then(
      (value) => ({ value, failure: "" }),
      (error: Error) => ({ value: null, failure: error.message }),
    );
    const leaderChanges = (await leaderOf(cluster.side)).epoch - epoch;
    onStage({ stage, ...result, leaderChanges });
    if (result.value === null) return;
  }
}

/** In short jobs, because a leader change ends the job that it interrupts. */
async function topicsPerSecond(cluster: Cluster, durationMs: number): Promise<number> {
  const startMs = performance.now();
  let created = 0;
  while (performance.now() - startMs < durationMs) {
    const { member } = await leaderOf(cluster.side);
    const load = new Load();
    const job = load.run({
      wire: "create-topics",
      port: member.port,
      clients: CLIENTS,
      durationMs: JOB_MS,
      prefix: cluster.newPrefix("failing"),
      replicationFactor: 3,
    });
    const result = await withTimeout<Awaited<typeof job> | null>(JOB_TIMEOUT_MS, job, null);
    created += result?.latenciesMs.length ?? 0;
    await load.close();
  }
  return (created / (performance.now() - startMs)) * 1000;
}
