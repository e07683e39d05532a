/** The samples of `regions`, and their table on the performance page. */

import {
  median,
  ON_PLATFORM,
  type Sample,
  type SideName,
  WITHOUT_LINGER,
} from "../../harness/sample.ts";
import { FETCH, REGISTRATION } from "../broker-calls/results.ts";
import { MILLISECONDS, type PageTable, SELF_HOSTED } from "../page-table.ts";

/** What one system has shown after the restart of one member. */
export interface Observation {
  /** The index of the member that leads. */
  readonly leader: number;
  readonly registrationMs: number;
  readonly fetchMs: number;
}

const CALLS = [
  [REGISTRATION, "registrationMs"],
  [FETCH, "fetchMs"],
] as const;

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const SUMMARIES: Readonly<Record<string, (values: readonly number[]) => number>> = {
  mean: (values) => sum(values) / values.length,
  "worst case": (values) => Math.max(...values),
  "best case": (values) => Math.min(...values),
};

const NEAREST_LEADS = "Restarts after which the nearest member leads";
const RESTARTS = "Restarts in all";

export const REGIONS_TABLE: PageTable = {
  case: "regions",
  heading: "With controllers in three regions",
  columns: [
    { side: ON_PLATFORM, title: "The Worker on the imitated platform" },
    SELF_HOSTED,
    { side: WITHOUT_LINGER, title: "Apache without its linger" },
    { side: "etcd", title: "etcd" },
  ],
  // A rival's leader is a matter of chance, so each figure sums up all restarts of the run.
  rows: [
    ...CALLS.flatMap(([call]) =>
      Object.keys(SUMMARIES).map((summary) => ({
        label: `${call}, ${summary}`,
        unit: MILLISECONDS,
      })),
    ),
    ...[NEAREST_LEADS, RESTARTS].map((label) => ({ label, unit: { symbol: "", text: String } })),
  ].map((row) => ({ ...row, isSingle: true })),
};

/** One sample for each row of the table. */
export function samplesOf(side: SideName, observations: readonly Observation[]): Sample[] {
  const sample = (metric: string, value: number, unit = ""): Sample => ({
    case: "regions",
    metric,
    side,
    round: 0,
    value,
    unit,
  });
  return [
    ...CALLS.flatMap(([call, field]) =>
      Object.entries(SUMMARIES).map(([summary, of]) =>
        sample(`${call}, ${summary}`, of(observations.map((one) => one[field])), "ms"),
      ),
    ),
    sample(NEAREST_LEADS, observations.filter(({ leader }) => leader === 0).length),
    sample(RESTARTS, observations.length),
  ];
}

/** How many times as fast as Apache each kind of Quorate is in the mean. The goal is 2. */
export function ratioLines(samples: readonly Sample[]): string[] {
  return CALLS.flatMap(([call]) => {
    const meanOf = (side: SideName): number =>
      median(
        samples
          .filter((one) => one.side === side && one.metric === `${call}, mean`)
          .map(({ value }) => value),
      );
    return REGIONS_TABLE.columns.slice(0, 2).flatMap(({ side, title }) => {
      const ratio = meanOf(WITHOUT_LINGER) / meanOf(side);
      return Number.isNaN(ratio)
        ? []
        : `${call}. ${title} is ${ratio.toFixed(2)} times as fast as Apache in the mean.`;
    });
  });
}
