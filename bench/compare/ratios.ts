/** The result of a comparison of two builds: for each metric, the ratio of all rounds and its uncertainty. */

import { mean } from "../../harness/sample.ts";
import { short } from "../table.ts";
import type { Pair } from "./interleave.ts";

/** A build may be this much worse than the base. */
const TOLERANCE = 0.15;

export interface Ratio {
  readonly case: string;
  readonly metric: string;
  /** The geometric mean of the rounds, as is `ours`. */
  readonly base: number;
  readonly ours: number;
  /** Above 1 when this build is better, also where a smaller value is better. */
  readonly timesBetter: number;
  /** The standard error of `timesBetter`; null after a single round. */
  readonly standardError: number | null;
  /** Whether `ours` is at most 15 % worse than `base`. */
  readonly isWithinTolerance: boolean;
}

/** One ratio for each metric, in the order of the cases. */
export function ratiosOf(pairs: readonly Pair[]): Ratio[] {
  const byMetric = Map.groupBy(pairs, (pair) => `${pair.case} ${pair.metric}`);
  const ratios = [...byMetric.values()].flatMap((rounds) => ratioOf(rounds) ?? []);
  return ratios.sort((a, b) => a.case.localeCompare(b.case));
}

function ratioOf(rounds: readonly Pair[]): Ratio | null {
  const [first] = rounds;
  if (first === undefined) return null;
  const base = Math.exp(mean(rounds.map((pair) => Math.log(pair.base))));
  const ours = Math.exp(mean(rounds.map((pair) => Math.log(pair.ours))));
  const isRate = first.better === "more";
  const timesBetter = isRate ? ours / base : base / ours;
  const squares = rounds.map((pair) => Math.log(pair.ours / pair.base / (ours / base)) ** 2);
  const standardError =
    rounds.length < 2 ? null : timesBetter * Math.sqrt(mean(squares) / (rounds.length - 1));
  const isWithinTolerance = isRate
    ? ours >= base * (1 - TOLERANCE)
    : ours <= base * (1 + TOLERANCE);
  return {
    case: first.case,
    metric: first.metric,
    base,
    ours,
    timesBetter,
    standardError,
    isWithinTolerance,
  };
}

/** The ratios as Markdown. */
export function ratiosText(ratios: readonly Ratio[]): string {
  const rows = ratios.map((ratio) => {
    const cells = [
      ratio.case,
      ratio.metric,
      short(ratio.base),
      short(ratio.ours),
      ratio.timesBetter.toFixed(3),
      ratio.standardError?.toFixed(3) ?? "",
      ratio.isWithinTolerance ? "yes" : "**no**",
    ];
    return `| ${cells.join(" | ")} |`;
  });
  return [
    "| case | measurement | base | this build | times better | standard error | at most 15 % worse |",
    "|---|---|---|---|---|---|---|",
    ...rows,
  ].join("\n");
}
