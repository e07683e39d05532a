/** Measures the leader changes of three controller processes, and the longest wait of a heartbeat, in each state of `bench/turns`. */

import { leaderOf } from "../../harness/side/kafka-side.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { BROKER_STATES } from "./broker-states.ts";
import { CONTROLLER_STATES } from "./controller-states.ts";
import { LargeQuorum, type QuorumState } from "./large-quorum.ts";
import { REQUEST_STATES } from "./request-states.ts";

/** By name. */
export const QUORUM_STATES: Readonly<Record<string, QuorumState>> = {
  ...BROKER_STATES,
  ...REQUEST_STATES,
  ...CONTROLLER_STATES,
};

/** A further broker, which sends heartbeats often. It stays fenced, so it gets no replicas and goes on while all others are dead. */
const PROBE_ID = 999;
const PROBE = { staysFenced: true, intervalMs: 50 };

interface Stability {
  /** By how much the epoch increases. */
  readonly leaderChanges: number;
  readonly longestHeartbeatMs: number;
}

/** Brings a new quorum into a state, and measures until the log stops growing. */
export async function stabilityIn(state: QuorumState, topics: number): Promise<Stability> {
  const quorum = await LargeQuorum.start(topics, state);
  const { side, cluster } = quorum;
  let probe: SimulatedBroker | undefined;
  try {
    if (state.isEmpty !== true) await quorum.createTopics();
    await state.prepare?.(quorum);
    const home = { clusterId: side.clusterId, connect: () => cluster.connect() };
    probe = await SimulatedBroker.start(home, PROBE_ID, PROBE);
    const { epoch } = await leaderOf(side);
    await state.happens(quorum);
    await quorum.untilQuiet();
    const leaderChanges = (await leaderOf(side)).epoch - epoch;
    return { leaderChanges, longestHeartbeatMs: probe.longestWaitMs };
  } finally {
    await Promise.all([probe?.stop(), cluster.close()]);
  }
}
