/** The samples of `applications`, and their table on the performance page. */

import { median } from "../../harness/sample.ts";
import {
  APACHE,
  BRIDGES,
  NUMBER,
  type PageRow,
  type PageTable,
  SECONDS,
  SELF_HOSTED,
  type ValuesOf,
} from "../page-table.ts";

export const FAULT_LABELS = {
  crash: "A broker crashes (`kill -9`)",
  quickRestart: "A broker crashes, and is restarted at once",
  shortFreeze: "A broker is frozen for 5 s",
  longFreeze: "A broker is frozen for 15 s",
  rollingRestart: "Rolling restart of the brokers",
  controller: "The active controller crashes",
  controllerAndBroker: "The active controller and a broker crash",
  lostLinks: "All links to the controllers are down for 15 s",
  none: "No fault",
};
export type FaultName = keyof typeof FAULT_LABELS;
export const FAULT_NAMES = Object.keys(FAULT_LABELS) as FaultName[];

export const WAIT_NAMES = ["producer", "consumer", "offset commit", "transaction"] as const;
export type WaitName = (typeof WAIT_NAMES)[number];

export const FAILURES = "failed sends, offset commits and transactions";
export const REBALANCES = "rebalances";
export const LOST_MESSAGES = "lost messages";

type Measure = `${WaitName}, ms` | "wrong fencings";

export const COLUMNS = [
  { ...SELF_HOSTED, controllers: "machines" },
  { ...BRIDGES, controllers: "miniflare" },
  { ...APACHE, controllers: "apache" },
] as const;

/** The name of a metric in the samples. */
export function faultMetric(fault: FaultName, measure: Measure): string {
  return `${FAULT_LABELS[fault]}: ${measure}`;
}

/** By how much any other client has waited longer than the producers, in the worst fault. */
function longestExtraWait(valuesOf: ValuesOf): number[] {
  const waitMs = (fault: FaultName, name: WaitName): number =>
    median(valuesOf(faultMetric(fault, `${name}, ms`)));
  const extrasMs = FAULT_NAMES.flatMap((fault) =>
    WAIT_NAMES.map((name) => waitMs(fault, name) - waitMs(fault, "producer")),
  );
  return [Math.max(...extrasMs)];
}

function totalRow(label: string, metrics: readonly string[]): PageRow {
  const metric = (valuesOf: ValuesOf): number[] => {
    const values = metrics.flatMap((name) => valuesOf(name));
    return values.length === 0 ? [] : [values.reduce((sum, value) => sum + value)];
  };
  return { label, metric, unit: NUMBER, isSingle: true };
}

const wrongFencings = (fault: FaultName): string => faultMetric(fault, "wrong fencings");

export const APPLICATIONS_TABLE: PageTable = {
  case: "applications",
  heading: "Longest producer wait",
  columns: COLUMNS,
  rows: [
    ...FAULT_NAMES.map((fault) => ({
      label: FAULT_LABELS[fault],
      metric: faultMetric(fault, "producer, ms"),
      unit: SECONDS,
    })),
    {
      label: "Longest extra wait of a consumer, offset commit or transaction",
      metric: longestExtraWait,
      unit: SECONDS,
      isSingle: true,
    },
    totalRow("Brokers fenced by mistake while all links are down", [wrongFencings("lostLinks")]),
    totalRow(
      "Brokers fenced by mistake in all other faults",
      FAULT_NAMES.filter((fault) => fault !== "lostLinks").map(wrongFencings),
    ),
    totalRow("Failed sends, offset commits and transactions", [FAILURES]),
    totalRow("Rebalances", [REBALANCES]),
    totalRow("Acknowledged messages that were lost", [LOST_MESSAGES]),
  ],
};
