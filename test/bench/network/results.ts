/** The samples of the benchmark with a network, and their tables on the performance page. */

import { median } from "../../harness/sample.ts";
import type { Run } from "../json.ts";
import { short } from "../table.ts";

export const ROUND_TRIPS_MS = [1, 20, 80];
export const CLIENTS = [1, 32, 384] as const;
const HEADING = "Round trip of";
const SYSTEMS = ["quorate", "apache", "etcd"] as const;

export type SystemName = (typeof SYSTEMS)[number];
/**
 * The client that waits for a new leader: one of the members, or one of a stock broker with short
 * or default timeouts.
 */
export type LossMetric = "direct" | "impatient broker" | "default broker";
export type Metric =
  | "round trip"
  | "latency"
  | `${(typeof CLIENTS)[number]} clients`
  | "memory"
  | LossMetric
  | "elections";

export type NetworkRun = Pick<Run, "startedAt" | "build" | "machine" | "samples">;

export const FLUSH = "flush of 4 KB, p50 ms";

export const ROWS: readonly (readonly [Metric, label: string, better: "more" | "less"])[] = [
  ["latency", "Commit latency, 1 client, ms", "less"],
  ["1 clients", "Throughput, 1 client, writes/s", "more"],
  ["32 clients", "Throughput, 32 clients, writes/s", "more"],
  ["384 clients", "Throughput, 384 clients, writes/s", "more"],
  [
    "memory",
    "Memory of all processes of the leader after load (Apache's heap up to 1 GB), MB",
    "less",
  ],
  ["direct", "Failover time after the leader's machine fails, ms", "less"],
  ["impatient broker", "Failover time seen by a broker with timeouts of 1 s, ms", "less"],
  ["default broker", "Failover time seen by a broker with default timeouts, ms", "less"],
];

/** The name of a metric in the samples, for one setting of the network. */
export function networkMetric(metric: Metric, roundTripMs: number): string {
  const label = ROWS.find(([name]) => name === metric)?.[1] ?? metric;
  return `${label} (round trip of ${roundTripMs} ms)`;
}

function valueIn({ samples }: NetworkRun, metric: string): number {
  return samples.find((one) => one.metric === metric)?.value ?? Number.NaN;
}

/** The median; NaN without samples. */
function medianOf(
  run: NetworkRun,
  metric: Metric,
  system: SystemName,
  roundTripMs: number,
): number {
  const own = run.samples.filter(
    (one) => one.metric === networkMetric(metric, roundTripMs) && one.side === system,
  );
  return median(own.map(({ value }) => value));
}

function cell(value: number): string {
  return Number.isNaN(value) ? "–" : short(value);
}

function tableLines(run: NetworkRun, roundTripMs: number): string[] {
  const value = (metric: Metric, system: SystemName) =>
    cell(medianOf(run, metric, system, roundTripMs));
  const title = `${HEADING} ${roundTripMs} ms (measured: ${value("round trip", "quorate")} ms)`;
  return [
    `| ${title} | Quorate | Apache Kafka 4.3.1 | etcd |`,
    "|---|---|---|---|",
    ...ROWS.map(
      ([metric, label]) => `| ${label} | ${SYSTEMS.map((one) => value(metric, one)).join(" | ")} |`,
    ),
  ];
}

function originLine(run: NetworkRun): string {
  const { cpu, cores, memoryGib, kernel, node } = run.machine;
  return `Measured on ${run.startedAt.slice(0, 10)} with build ${run.build} on ${cores} cores (${cpu}), ${memoryGib} GiB, Linux ${kernel}, Node ${node}. A flush takes ${short(valueIn(run, FLUSH))} ms.`;
}

/** Writes the tables and their origin into the performance page, if the run has this case. */
export function withNetworkRun(page: string, run: NetworkRun): string {
  if (!run.samples.some((sample) => sample.case === "network")) return page;
  const blocks = page.split("\n\n");
  const index = blocks.findIndex((block) => block.startsWith(`| ${HEADING} `));
  if (index === -1) throw new Error(`The performance page has no table "${HEADING}"`);
  const tables = ROUND_TRIPS_MS.map((ms) => tableLines(run, ms).join("\n"));
  blocks.splice(index, tables.length + 1, ...tables, originLine(run));
  return blocks.join("\n\n");
}
