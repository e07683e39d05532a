/** The samples of the benchmark with a network, and their table on the performance page. */

import {
  APACHE,
  MEGABYTES,
  MILLISECONDS,
  NUMBER,
  type PageRow,
  type PageTable,
  SECONDS,
  SELF_HOSTED,
} from "../page-table.ts";

/** Within one data centre, and between distant regions. */
export const ROUND_TRIPS_MS = [1, 80];
export const CLIENTS = [1, 32, 384] as const;

export type SystemName = "quorate" | "apache" | "etcd";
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

function rowsOf(
  metric: Metric,
  label: string,
  details: Omit<PageRow, "label" | "metric">,
  roundTripsMs = ROUND_TRIPS_MS,
): PageRow[] {
  return roundTripsMs.map((roundTripMs) => ({
    label: `${label}, at ${roundTripMs} ms`,
    metric: networkMetric(metric, roundTripMs),
    ...details,
  }));
}

/** For the rows that hardly depend on the round trip. */
const SHORTEST = ROUND_TRIPS_MS.slice(0, 1);
const THROUGH_BROKER = { unit: SECONDS, without: "etcd" } as const;

export const NETWORK_TABLE: PageTable = {
  case: "network",
  heading: "With a round trip between the controllers",
  columns: [SELF_HOSTED, APACHE, { side: "etcd", title: "etcd" }],
  rows: [
    ...rowsOf("latency", "Commit latency of 1 client", { unit: MILLISECONDS }),
    ...rowsOf("32 clients", "Writes per second of 32 clients", { unit: NUMBER }),
    ...rowsOf("384 clients", "Writes per second of 384 clients", { unit: NUMBER }),
    ...rowsOf("memory", "Memory of the leader after the load", { unit: MEGABYTES }, SHORTEST),
    ...rowsOf("direct", "Failover after the leader's machine fails", { unit: SECONDS }),
    ...rowsOf("impatient broker", "Failover for a broker with timeouts of 1 s", THROUGH_BROKER),
    ...rowsOf(
      "default broker",
      "Failover for a broker with default timeouts",
      { ...THROUGH_BROKER, isSingle: true },
      SHORTEST,
    ),
  ],
};
