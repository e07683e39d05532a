/** The samples of `applications`, and their tables on the performance page. */

import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { median, type SideName, WITH_BRIDGES } from "../../harness/sample.ts";
import type { Run } from "../json.ts";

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
export type ApplicationRun = Pick<Run, "startedAt" | "build" | "machine" | "samples">;

export const COLUMNS = [
  { side: "quorate", controllers: "machines", title: "Self-hosted Quorate" },
  {
    side: WITH_BRIDGES,
    controllers: "miniflare",
    title: "Quorate under Miniflare, behind bridges",
  },
  { side: "apache", controllers: "apache", title: `Apache Kafka ${NEWEST_VERSION}` },
] as const;
const HEADING = "Longest producer wait, in seconds";
const TABLES: readonly (readonly [readonly Measure[], heading: string])[] = [
  [["producer, ms"], HEADING],
  [["consumer, ms"], "Longest consumer wait, in seconds"],
  [["offset commit, ms", "transaction, ms"], "Longest offset commit / transaction, in seconds"],
  [["wrong fencings"], "Brokers fenced by mistake"],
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
  const tables = TABLES.map(([measures, heading]) => tableLines(run, measures, heading).join("\n"));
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

function tableLines(run: ApplicationRun, measures: readonly Measure[], heading: string): string[] {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const figure = (side: SideName, fault: FaultName, measure: Measure): string => {
    const values = valuesOf(run, side, faultMetric(fault, measure));
    if (values.length === 0) return "–";
    return measure === "wrong fencings" ? String(sumOf(values)) : seconds(median(values));
  };
  const cell = (side: SideName, fault: FaultName): string =>
    measures.map((measure) => figure(side, fault, measure)).join(" / ");
  return [
    line([heading, ...COLUMNS.map(({ title }) => title)]),
    `|${"---|".repeat(COLUMNS.length + 1)}`,
    ...FAULT_NAMES.map((fault) =>
      line([FAULT_LABELS[fault], ...COLUMNS.map(({ side }) => cell(side, fault))]),
    ),
  ];
}

function noteLines(run: ApplicationRun): string[] {
  const { cpu, cores, memoryGib } = run.machine;
  const crashWaits = COLUMNS.map(({ side }) =>
    valuesOf(run, side, faultMetric("crash", "producer, ms")).map(seconds).join(", "),
  );
  const totals = (metric: string): string =>
    COLUMNS.map(({ side }) => sumOf(valuesOf(run, side, metric)))
      .map((total) => (Number.isNaN(total) ? "–" : total))
      .join(", ");
  return [
    `- The producers' waits after each single broker crash, by column: ${crashWaits.map((waits) => waits || "–").join("; ")}.`,
    `- Failed sends, offset commits and transactions: ${totals(FAILURES)}. Rebalances: ${totals(REBALANCES)}. Acknowledged messages that were lost: ${totals(LOST_MESSAGES)}.`,
    `- Measured on ${run.startedAt.slice(0, 10)} with build ${run.build} on ${cores} cores (${cpu}), ${memoryGib} GiB.`,
  ];
}
