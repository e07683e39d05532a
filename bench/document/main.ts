/**
 * `npm run bench -- document <run.json>...`: writes the cases of the runs into the performance page and the benchmark results.
 * Other cases keep their values, dates and builds.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { median, type SideName } from "../../harness/sample.ts";
import { withApplicationRun } from "../applications/results.ts";
import type { Case } from "../case/case.ts";
import { EVERY_CASE } from "../case/every-case.ts";
import { SHARES } from "../cpu-profile.ts";
import type { Run } from "../json.ts";
import { withNetworkRun } from "../network/results.ts";
import { profileMetric } from "../profiled.ts";
import { largeClusterTables } from "../scenarios/state-table.ts";
import { short, tableText } from "../table.ts";
import { withSummary } from "./summary.ts";

const ROUND_TRIP = "round trip of 100 bytes, p50 ms";

const paths = process.argv.slice(2);
if (paths.length === 0) throw new Error("Usage: npm run bench -- document <run.json>...");
for (const path of paths) {
  const run = JSON.parse(readFileSync(path, "utf8")) as Run;
  update("performance.md", (page) => withApplicationRun(page, run));
  update("performance.md", (page) => withNetworkRun(page, run));
  update("performance.md", (page) => withSummary(page, run.rows, `${dateOf(run)}, ${run.build}`));
  update("benchmark-results.md", (page) => withSections(page, run));
  for (const what of run.missing) console.log(`Not measured in ${path}: ${what}`);
}

function update(name: string, change: (page: string) => string): void {
  const url = new URL(`../../docs/reference/${name}`, import.meta.url);
  writeFileSync(url, change(readFileSync(url, "utf8")));
}

function withSections(page: string, run: Run): string {
  const [intro, ...before] = page.trimEnd().split(/\n\n(?=## )/);
  const sections = EVERY_CASE.flatMap(
    (one) => section(one, run) ?? before.find((text) => text.startsWith(`## ${one.id}:`)) ?? [],
  );
  return `${[intro, ...sections].join("\n\n")}\n`;
}

function dateOf({ startedAt }: Run): string {
  return startedAt.slice(0, 10);
}

function originText(run: Run): string {
  const { cpu, cores, memoryGib, kernel, node } = run.machine;
  const rounds = run.plan.rounds === 1 ? "one round" : `${run.plan.rounds} rounds`;
  return `Measured on ${dateOf(run)} with build ${run.build}: ${rounds} on ${cores} cores (${cpu}), ${memoryGib} GiB, Linux ${kernel}, Node ${node}.`;
}

/** Null if the run lacks the case. */
function section({ id, title, bound, profiled }: Case, run: Run): string | null {
  const rows = run.rows.filter((row) => row.case === id);
  if (rows.length === 0) return null;
  const tables = id === "P10" ? largeClusterTables(rows) : tableText(rows);
  const parts = [`## ${id}: ${title}`, originText(run), tables];
  if (id === "P2") parts.push(generatorText(run));
  if (id === "P6") parts.push(floorText(run));
  parts.push(`Limiting factor: ${bound}`);
  if (profiled !== undefined) parts.push(profileText(run, profiled.what));
  if (id === "P7") parts.push(proofText(run));
  return parts.filter((text) => text !== "").join("\n\n");
}

/** The median of one metric of one side. */
function medianOf({ samples }: Run, side: SideName, metric: string): number {
  const those = samples.filter((one) => one.side === side && one.metric === metric);
  return median(those.map(({ value }) => value));
}

function floorText(run: Run): string {
  const flush = short(medianOf(run, "floor", "flush of 4 KB, p50 ms"));
  const roundTrip = short(medianOf(run, "floor", ROUND_TRIP));
  return `"floor" is the sum of two sequential flushes of 4 KB (${flush} ms each) and a round trip of 100 bytes to another process (${roundTrip} ms). It is a reference value, not a lower bound: leader and follower flush at the same time.`;
}

/** The cost of a read barrier, and the time that one connection has to meet the goal. */
function proofText(run: Run): string {
  const msOf = (side: SideName, read: string): number =>
    1000 / medianOf(run, side, `topic, ${read}, 1 connection, reads/s`);
  const bareMs = msOf("bare", "committed");
  const provenMs = msOf("quorate", "committed");
  const readMs = msOf("quorate", "min_offset");
  const roundTripMs = medianOf(run, "floor", ROUND_TRIP);
  if ([bareMs, provenMs, readMs, roundTripMs].some(Number.isNaN)) return "";
  return `With one connection, a read of the bare Worker takes ${short(bareMs)} ms, and a read from Quorate without a read barrier (min_offset) ${short(readMs)} ms. A committed read takes ${short(provenMs)} ms, of which ${short(provenMs - readMs)} ms are the read barrier, a round trip to another process. To reach the goal of 70 %, a read could take ${short(bareMs / 0.7)} ms including that round trip. Two idle processes on this machine need ${short(roundTripMs)} ms for a round trip of 100 bytes. Only a lease would avoid the round trip, and leases depend on clocks.`;
}

/** The shares of the CPU time, largest first; empty if the run has no profile. */
function profileText({ samples }: Run, what: string): string {
  const shares = SHARES.flatMap((share) => {
    const found = samples.find(({ metric }) => metric === profileMetric(what, share));
    return found === undefined ? [] : [{ share, percent: Math.round(found.value * 100) }];
  });
  if (shares.length === 0) return "";
  const told = shares
    .sort((a, b) => b.percent - a.percent)
    .map(({ share, percent }) => `${share} ${percent} %`);
  return `CPU profile of the active controller's thread (${what}; includes the overhead of the profiler): ${told.join(", ")}.`;
}

function generatorText({ samples }: Run): string {
  const shares = samples.filter(({ metric }) => metric.endsWith("share of a core"));
  const most = Math.max(...shares.map(({ value }) => value));
  return `The load generator used at most ${Math.round(most * 100)} % of a core.`;
}
