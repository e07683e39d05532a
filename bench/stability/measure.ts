/** Counts the leader changes of three controller processes in each state of `bench/turns`. */

import { leaderOf } from "../../harness/side/kafka-side.ts";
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

/** Brings a new quorum into a state; returns by how much its epoch increases until the log stops growing. */
export async function leaderChangesIn(state: QuorumState, topics: number): Promise<number> {
  const quorum = await LargeQuorum.start(topics, state);
  try {
    if (state.isEmpty !== true) await quorum.createTopics();
    await state.prepare?.(quorum);
    const { epoch } = await leaderOf(quorum.side);
    await state.happens(quorum);
    await quorum.untilQuiet();
    return (await leaderOf(quorum.side)).epoch - epoch;
  } finally {
    await quorum.cluster.close();
  }
}
