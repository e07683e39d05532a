/**
 * The samples of the benchmark with a network, and the table and the verdicts that follow from
 * them.
 */

import { median } from "../../harness/sample.ts";
import type { Run } from "../json.ts";
import { short } from "../table.ts";

export const ROUND_TRIPS_MS = [1, 20, 80];
export const CLIENTS = [1, 32, 384] as const;
const HEADING = "**Quorate** / Apache Kafka 4.3.1 / etcd";
const SYSTEMS = ["quorate", "apache", "etcd"] as const;
/** A commit of a single client may take this many round trips, plus one flush. */
const TARGET_ROUND_TRIPS = 1.2;
/** Values within this factor count as equal. */
const EQUAL_FACTOR = 1.05;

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
export const IDLE_MINUTES = "idle minutes";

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

function hasCase({ samples }: NetworkRun, id: string): boolean {
  return samples.some((one) => one.case === id);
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

function tableLines(run: NetworkRun): string[] {
  const row = (label: string, text: (roundTripMs: number) => string): string =>
    `| ${[label, ...ROUND_TRIPS_MS.map(text)].join(" | ")} |`;
  return [
    row(HEADING, (ms) => `round trip of ${ms} ms`),
    "|---|---|---|---|",
    ...ROWS.map(([metric, label]) =>
      row(label, (ms) => {
        const [ours, ...others] = SYSTEMS.map((system) => cell(medianOf(run, metric, system, ms)));
        return [`**${ours}**`, ...others].join(" / ");
      }),
    ),
    row("Measured round trip, ms", (ms) => cell(medianOf(run, "round trip", "quorate", ms))),
  ];
}

/** Items of a list. The text before the first colon identifies each. */
export function verdictLines(run: NetworkRun): string[] {
  const { cpu, cores, memoryGib, kernel, node } = run.machine;
  const origin = `${run.startedAt.slice(0, 10)}, build ${run.build}`;
  const idle = hasCase(run, "P12")
    ? [`- No election in ten quiet minutes: ${quietText(run)} (${origin}).`]
    : [];
  if (!hasCase(run, "P11")) return idle;
  return [
    `- Ahead of Apache in every row: ${aheadText(run)}.`,
    `- A commit of one client takes at most ${TARGET_ROUND_TRIPS} round trips plus one flush: ${commitText(run)}.`,
    `- Measured: ${origin}, on ${cores} cores (${cpu}), ${memoryGib} GiB, Linux ${kernel}, Node ${node}. A flush takes ${short(valueIn(run, FLUSH))} ms.`,
    ...idle,
  ];
}

function aheadText(run: NetworkRun): string {
  const exceptions = ROWS.flatMap(([metric, label, better]) => {
    const outcomes = ROUND_TRIPS_MS.map((ms) => {
      const ratio = medianOf(run, metric, "quorate", ms) / medianOf(run, metric, "apache", ms);
      return { ms, outcome: outcomeOf(better === "more" ? ratio : 1 / ratio) };
    });
    return ["behind", "equal within 5 %", "not measured"].flatMap((outcome) => {
      const where = outcomes.filter((one) => one.outcome === outcome).map(({ ms }) => ms);
      return where.length === 0 ? [] : `"${label}" is ${outcome} at ${where.join(", ")} ms`;
    });
  });
  return exceptions.length === 0 ? "met" : `**not met**. ${exceptions.join("; ")}`;
}

function outcomeOf(timesBetter: number): string {
  if (Number.isNaN(timesBetter)) return "not measured";
  if (timesBetter > EQUAL_FACTOR) return "ahead";
  return timesBetter < 1 / EQUAL_FACTOR ? "behind" : "equal within 5 %";
}

function commitText(run: NetworkRun): string {
  const texts = ROUND_TRIPS_MS.slice(1).map((ms) => {
    const limitMs =
      TARGET_ROUND_TRIPS * medianOf(run, "round trip", "quorate", ms) + valueIn(run, FLUSH);
    const latencyMs = medianOf(run, "latency", "quorate", ms);
    if (Number.isNaN(latencyMs + limitMs)) return `not measured at ${ms} ms`;
    const verdict = latencyMs <= limitMs ? "met" : "**not met**";
    return `${verdict} at ${ms} ms (${short(latencyMs)} ms, limit ${short(limitMs)} ms)`;
  });
  return texts.join(", ");
}

function quietText(run: NetworkRun): string {
  const counts = ROUND_TRIPS_MS.map((ms) => medianOf(run, "elections", "quorate", ms));
  const isMet = valueIn(run, IDLE_MINUTES) >= 10 && counts.every((count) => count === 0);
  const where = `at ${ROUND_TRIPS_MS.join(", ")} ms`;
  return `${isMet ? "met" : "**not met**"}, with ${counts.map(cell).join(", ")} new epochs ${where} in ${valueIn(run, IDLE_MINUTES)} min`;
}

/**
 * Writes the table with a network and its verdicts into the performance page, as far as the run has
 * P11 and P12.
 */
export function withNetworkRun(page: string, run: NetworkRun): string {
  const blocks = page.split("\n\n");
  const table = blocks.findIndex((block) => block.startsWith(`| ${HEADING} |`));
  if (table === -1) throw new Error(`The performance page has no table "${HEADING}"`);
  if (hasCase(run, "P11")) blocks[table] = tableLines(run).join("\n");
  const lines = blocks.join("\n\n").split("\n");
  for (const verdict of verdictLines(run)) {
    const label = verdict.slice(0, verdict.indexOf(":") + 1);
    const index = lines.findIndex((line) => line.startsWith(label));
    if (index === -1) throw new Error(`The performance page has no line "${label}"`);
    lines[index] = verdict;
  }
  return lines.join("\n");
}
