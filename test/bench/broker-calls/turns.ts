/**
 * The order of `broker-calls`. All systems run throughout and take turns, so that a machine whose
 * speed drifts affects them alike.
 */

import type { Recorder } from "../recorder.ts";

export interface Contender {
  readonly name: string;
  warmUp(stage: number): Promise<void>;
  /** Rounds start at 0. */
  measure(stage: number, round: number): Promise<void>;
}

const STEP_TIMEOUT_MS = 900_000;

/** Reverses the order in each round. A system that has failed gets no further turn. */
export async function takeTurns(
  contenders: readonly Contender[],
  { stages, rounds }: { readonly stages: number; readonly rounds: number },
  recorder: Pick<Recorder, "attempt">,
): Promise<void> {
  let order = contenders;
  const each = async (work: (one: Contender) => Promise<void>): Promise<void> => {
    for (const one of order) {
      const step = () => work(one).then(() => true);
      if (!(await recorder.attempt(`broker-calls, ${one.name}`, step, STEP_TIMEOUT_MS)))
        order = order.filter((other) => other !== one);
    }
  };
  for (let stage = 0; stage < stages; stage++) {
    await each((one) => one.warmUp(stage));
    for (let round = 0; round < rounds; round++) {
      await each((one) => one.measure(stage, round));
      order = order.toReversed();
    }
  }
}
