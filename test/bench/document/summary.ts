/** The ten rows of the table without a network in docs/reference/performance.md. */

import type { SideName } from "../../harness/sample.ts";
import { type Row, short } from "../table.ts";

type SummaryRow = readonly [label: string, metric: string, unit: string, against?: SideName];

// biome-ignore format: one line for each row of the table
const SUMMARY: readonly SummaryRow[] = [
  ["Failover time after `kill -9` of the leader", "kill -9, ms until the next write", "ms"],
  ["Failover time after the leader hangs (SIGSTOP)", "SIGSTOP, ms until the next write", "ms"],
  ["Throughput, 1 client", "1 client, topics/s", "topics/s"],
  ["Throughput, 1 client, Apache without linger", "1 client, topics/s", "topics/s", "apache, linger 0"],
  ["Throughput, 32 clients", "32 clients, topics/s", "topics/s"],
  ["Throughput, 384 clients", "384 clients, topics/s", "topics/s"],
  ["Growing to 1 million partitions", "growing to 1 M partitions, partitions/s", "partitions/s"],
  ["Restart of all controllers, 1 million partitions", "1 M partitions, ms until the first write", "ms"],
  ["Memory of the leader, 1 million partitions (Apache's heap up to 4 GB)", "1 M partitions, RSS in MB", "MB"],
  ["Fencing a broker with 10,000 of 1 million partitions", "fence with 10,000 partitions of 1 M partitions, ms", "ms"],
];

/**
 * Replaces the lines of `page` for which `rows` has a comparison. `origin` is the date and the
 * build of the run.
 */
export function withSummary(page: string, rows: readonly Row[], origin: string): string {
  const lines = page.split("\n");
  for (const [label, metric, unit, against = "apache"] of SUMMARY) {
    const index = lines.findIndex((line) => line.startsWith(`| ${label} |`));
    if (index === -1) throw new Error(`The performance page has no row "${label}"`);
    const row = rows.find((one) => one.metric === metric && one.against === against);
    if (row === undefined || row.theirs === null || row.ratio === null) continue;
    const values = [row.ours, row.theirs].map((value) => `${short(value)} ${unit}`);
    lines[index] = `| ${[label, ...values, short(row.ratio.median), origin].join(" | ")} |`;
  }
  return lines.join("\n");
}
