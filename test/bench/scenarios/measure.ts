/**
 * Measures the leader changes of three controller processes, and the longest wait of a heartbeat,
 * in each state that causes much work.
 */

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { type KafkaSide, leaderOf } from "../../harness/side/kafka-side.ts";
import { BROKER_STATES } from "./broker-states.ts";
import { CONTROLLER_STATES } from "./controller-states.ts";
import { LargeQuorum, type QuorumState } from "./large-quorum.ts";
import type { ProbeTarget } from "./probe-thread.ts";
import { REQUEST_STATES } from "./request-states.ts";

/** By name. */
export const QUORUM_STATES: Readonly<Record<string, QuorumState>> = {
  ...BROKER_STATES,
  ...REQUEST_STATES,
  ...CONTROLLER_STATES,
};

export const STATE_NAMES = Object.keys(QUORUM_STATES);

interface Stability {
  /** By how much the epoch increases. */
  readonly leaderChanges: number;
  readonly longestHeartbeatMs: number;
}

/** Brings a new quorum into a state, and measures until the log stops growing. */
export async function stabilityIn(state: QuorumState, topics: number): Promise<Stability> {
  const quorum = await LargeQuorum.start(topics, state);
  try {
    if (state.isEmpty !== true) await quorum.createTopics();
    await state.prepare?.(quorum);
    return await stabilityDuring(quorum.side, async () => {
      await state.happens(quorum);
      await quorum.untilQuiet();
    });
  } finally {
    await quorum.cluster.close();
  }
}

/** Measures a quorum of either kind until `work` has ended. */
export async function stabilityDuring(
  side: KafkaSide,
  work: () => Promise<void>,
): Promise<Stability> {
  const ports = side.members.map(({ port }) => port);
  const workerData: ProbeTarget = { clusterId: side.clusterId, ports };
  const probe = new Worker(new URL("probe-thread.ts", import.meta.url), { workerData });
  try {
    await once(probe, "message");
    const { epoch } = await leaderOf(side);
    await work();
    const leaderChanges = (await leaderOf(side)).epoch - epoch;
    probe.postMessage(null);
    const [longestHeartbeatMs] = (await once(probe, "message")) as [number];
    return { leaderChanges, longestHeartbeatMs };
  } finally {
    await probe.terminate();
  }
}
