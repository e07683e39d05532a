/** Measures the longest turn in each state. */

import { BROKER_STATES } from "./broker-states.ts";
import { FOLLOWER_STATES } from "./follower-states.ts";
import { REQUEST_STATES } from "./request-states.ts";
import { Clusters, type Scenario, type Shape, type Turns } from "./state.ts";
import { STORAGE_STATES } from "./storage-states.ts";

const SCENARIOS: readonly Scenario[] = [
  ...BROKER_STATES,
  ...REQUEST_STATES,
  ...FOLLOWER_STATES,
  ...STORAGE_STATES,
];

export const STATE_NAMES = SCENARIOS.flatMap(({ states }) => states);

export interface Measured {
  readonly state: string;
  /** Null when the state failed. */
  readonly turns: Turns | null;
  readonly failure: string;
}

/** Measures the states whose name contains one of the words, or all states without words. */
export function measureTurns(
  shape: Shape,
  words: readonly string[],
  onMeasured: (measured: Measured) => void,
): void {
  const isWanted = (state: string): boolean =>
    words.length === 0 || words.some((word) => state.includes(word));
  const clusters = new Clusters(shape);
  for (const scenario of SCENARIOS) {
    if (!scenario.states.some(isWanted)) continue;
    const left = new Set(scenario.states);
    try {
      scenario.run(clusters, (state, turns) => {
        left.delete(state);
        onMeasured({ state, turns, failure: "" });
      });
    } catch (error) {
      const failure = (error as Error).message;
      for (const state of left) onMeasured({ state, turns: null, failure });
    }
  }
}
