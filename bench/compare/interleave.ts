/**
 * Measures two builds that run at the same time. They get the load in short turns, so a change in the speed of the machine
 * affects both alike.
 */

import { mean, median } from "../../harness/sample.ts";

/** A measurement on the running quorum `S` of one build. */
export interface Step<S> {
  /** The benchmark case, such as "P2". */
  readonly case: string;
  /** "more" for rates, "less" for times and sizes. */
  readonly better: "more" | "less";
  readonly turns: number;
  /** Runs once for each build, before the first turn. */
  prepare?(quorum: S): Promise<unknown>;
  /** One turn. Returns a value for each metric. */
  measure(quorum: S): Promise<Readonly<Record<string, number>>>;
}

/** Steps that run one after the other on the same quorum. */
export interface Suite<S extends { close(): Promise<void> }> {
  /** Starts the quorum of the build in a checkout. */
  start(checkoutPath: string): Promise<S>;
  readonly steps: readonly Step<S>[];
}

/** The values of one metric in one round. */
export interface Pair {
  readonly case: string;
  readonly metric: string;
  readonly better: "more" | "less";
  readonly base: number;
  readonly ours: number;
}

export type Build = "base" | "ours";

/** Runs a suite on new quorums of both builds. The build that begins alternates with `round` and with every turn. */
export async function runRound<S extends { close(): Promise<void> }>(
  { start, steps }: Suite<S>,
  checkoutPaths: Readonly<Record<Build, string>>,
  round: number,
): Promise<Pair[]> {
  const quorums: (readonly [Build, S])[] = [];
  try {
    for (const build of alternating<Build>(["base", "ours"], round)) {
      quorums.push([build, await start(checkoutPaths[build])]);
    }
    const pairs: Pair[] = [];
    for (const step of steps) pairs.push(...(await runStep(step, quorums)));
    return pairs;
  } finally {
    await Promise.all(quorums.map(([, quorum]) => quorum.close()));
  }
}

async function runStep<S>(
  step: Step<S>,
  quorums: readonly (readonly [Build, S])[],
): Promise<Pair[]> {
  const values = new Map<string, Record<Build, number[]>>();
  for (const [, quorum] of quorums) await step.prepare?.(quorum);
  for (let turn = 0; turn < step.turns; turn++) {
    for (const [build, quorum] of alternating(quorums, turn)) {
      for (const [metric, value] of Object.entries(await step.measure(quorum))) {
        const ofMetric = values.get(metric) ?? { base: [], ours: [] };
        ofMetric[build].push(value);
        values.set(metric, ofMetric);
      }
    }
  }
  const { better } = step;
  // The median of rates would hide turns with a stall.
  const summary = better === "more" ? mean : median;
  return [...values].map(([metric, { base, ours }]) => {
    return { case: step.case, metric, better, base: summary(base), ours: summary(ours) };
  });
}

function alternating<T>(items: readonly T[], index: number): readonly T[] {
  return index % 2 === 0 ? items : items.toReversed();
}
