/** The samples of `applications`, and their tables on the performance page. */

import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { median, SHORT_SESSION, type SideName, WITH_BRIDGES } from "../../harness/sample.ts";
import type { Run } from "../json.ts";

export const FAULT_LABELS = {
  crash: "A broker crashes (`kill -9`)",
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

export const FAILED_SENDS = "failed sends";
export const LOST_MESSAGES = "lost messages";

type Measure = "producer, ms" | "consumer, ms" | "wrong fencings";
export type ApplicationRun = Pick<Run, "startedAt" | "build" | "machine" | "samples">;

const COLUMNS: readonly (readonly [SideName, string])[] = [
  ["quorate", "Self-hosted Quorate"],
  [WITH_BRIDGES, "Quorate under Miniflare, behind bridges"],
  ["apache", `Apache Kafka ${NEWEST_VERSION}`],
  [SHORT_SESSION, "Apache, session of 2 s"],
];
const HEADING = "Longest producer wait, in seconds";
const TABLES: readonly (readonly [Measure, heading: string])[] = [
  ["producer, ms", HEADING],
  ["consumer, ms", "Longest consumer wait, in seconds"],
  ["wrong fencings", "Brokers fenced by mistake"],
];

/** The name of a metric in the samples. */
export function faultMetric(fault: FaultName, measure: Measure): string {
  return `${FAULT_LABELS[fault]}: ${measure}`;
}

/** Writes the tables and their notes into the performance page, if the run has this case. */
export function withApplicationRun(page: string, run: ApplicationRun): string {
  if (!run.samples.some((sample) => sample.case === "applications")) return page;
  const blocks = page.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADING} |`));
  if (index === -1) throw new Error(`The performance page has no table "${HEADING}"`);
  const tables = TABLES.map(([measure, heading]) => tableLines(run, measure, heading).join("\n"));
  blocks.splice(index, tables.length + 1, ...tables, noteLines(run).join("\n"));
  return blocks.join("\n\n");
}

function valuesOf({ samples }: ApplicationRun, side: SideName, metric: string): number[] {
  return samples
    .filter((one) => one.side === side && one.metric === metric)
    .map(({ value }) => value);
}

/** NaN without samples. */
function sumOf(values: readonly number[]): number {
  return values.length === 0 ? Number.NaN : values.reduce((sum, value) => sum + value);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(ms < 2000 ? 2 : 1);
}

function tableLines(run: ApplicationRun, measure: Measure, heading: string): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const cell = (side: SideName, fault: FaultName): string => {
    const values = valuesOf(run, side, faultMetric(fault, measure));
    if (values.length === 0) return "–";
    return measure === "wrong fencings" ? String(sumOf(values)) : seconds(median(values));
  };
  return [
    line([heading, ...COLUMNS.map(([, title]) => title)]),
    `|${"---|".repeat(COLUMNS.length + 1)}`,
    ...FAULT_NAMES.map((fault) =>
      line([FAULT_LABELS[fault], ...COLUMNS.map(([side]) => cell(side, fault))]),
    ),
  ];
}

function noteLines(run: ApplicationRun): string[] {
  const { cpu, cores, memoryGib } = run.machine;
  const rounds = valuesOf(run, "quorate", faultMetric("crash", "producer, ms")).length;
  const totals = (metric: string): string =>
    COLUMNS.map(([side]) => sumOf(valuesOf(run, side, metric)))
      .map((total) => (Number.isNaN(total) ? "–" : total))
      .join(", ");
  return [
    `- Failed sends, by column: ${totals(FAILED_SENDS)}. Acknowledged messages that were lost: ${totals(LOST_MESSAGES)}.`,
    `- Measured on ${run.startedAt.slice(0, 10)} with build ${run.build}: ${rounds === 1 ? "one round" : `${rounds} rounds`} on ${cores} cores (${cpu}), ${memoryGib} GiB.`,
  ];
}
