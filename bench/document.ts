/** Writes docs/reference/performance.md from the JSON of runs: `node bench/document.ts <run.json>... > docs/reference/performance.md`. */

import { readFileSync } from "node:fs";
import { median, type SideName } from "../harness/sample.ts";
import { EVERY_CASE } from "./case/every-case.ts";
import { SHARES } from "./cpu-profile.ts";
import type { Run } from "./json.ts";
import { profileMetric } from "./profiled.ts";
import { SMALL_HEAP_MB } from "./side/apache-side.ts";
import { short, tableText } from "./table.ts";
import { largeClusterTables } from "./turns/state-table.ts";

const ROUND_TRIP = "round trip of 100 bytes, p50 ms";

const runs = process.argv.slice(2).map((path) => JSON.parse(readFileSync(path, "utf8")) as Run);
if (runs.length === 0) throw new Error("Usage: node bench/document.ts <run.json>...");
console.log(documentOf(runs.reduce(merged)));

/** Combines runs of different cases on one machine. The plan is that of the first. */
function merged(first: Run, next: Run): Run {
  return {
    ...first,
    minutes: first.minutes + next.minutes,
    missing: [...first.missing, ...next.missing],
    rows: [...first.rows, ...next.rows],
    samples: [...first.samples, ...next.samples],
  };
}

function documentOf(run: Run): string {
  return `${[intro(run), ...EVERY_CASE.map((one) => section(one, run)), missingText(run)]
    .filter((text) => text !== "")
    .join("\n\n")}`;
}

function intro({ startedAt, minutes, machine, plan }: Run): string {
  const { cpu, cores, memoryGib, kernel, node } = machine;
  const rounds = plan.rounds === 1 ? "one round" : `${plan.rounds} rounds`;
  return `# Performance

\`npm run bench\` compares three Apache Kafka 4.3.1 controllers with three Quorate controllers on one machine, one quorum at a
time. Both have the same finalized features (those of 4.3, including KIP-966), the same client, the same simulated brokers
(registration and heartbeats) and the Kafka protocol, and both acknowledge a write only after a majority has it on disk.

Apache runs with its default settings and the JVM flags of its start script, except for the heap: ${SMALL_HEAP_MB} MB at most with few
topics, ${plan.apacheHeapMb} MB for the growing cluster. By default its leader waits 25 ms for more records
(controller.quorum.append.linger.ms), which dominates its latency with few clients. "apache, linger 0" is the same without that
wait. Where the work is comparable, the tables also have three members of etcd (Debian's etcd-server, small puts over its HTTP
gateway).

This page is generated from the JSON of the runs (\`node bench/document.ts <run.json>... > docs/reference/performance.md\`) on ${startedAt.slice(0, 10)}:
${rounds}, ${minutes.toFixed(0)} minutes, on ${cores} cores (${cpu}) that the controllers and the client share, ${memoryGib} GiB, Linux ${kernel}, Node ${node}.

How to read the tables:

- A ratio above 1 means that Quorate is better, also where a smaller value is better.
- The machine is shared, so absolute times vary. Ratios compare values that were measured minutes apart; their spread is that
  of the rounds.
- P3, P4, P5, P8 and P9 are measured once, on one growing cluster of each system. The spread of P5 is that of repeated
  fencing. P10 is measured once, too.

    npm run bench                         everything: about ${Math.ceil(minutes)} minutes, a JDK and 12 GiB of memory
    npm run bench -- P2 P5                some cases
    npm run bench -- --sizes 1000,10000   without larger clusters, which need most of the memory
    npm run bench -- --smoke              a short run of everything, to check that it works
    npm run bench -- P10 --topics 5000    the large clusters, with fewer topics
    npm run bench -- P10 --only turns     one part of P10: turns, leader-changes or comparison
    npm run bench -- --json run.json      where to write the samples and CPU profiles (for DevTools), instead of bench/results

In each state that causes much work, P10 measures the longest turn of one controller in plain Node, and counts the leader changes
of three processes. To measure the turns of some states, or with other topics:

    npm run bench -- turns --list                           the states
    npm run bench -- turns "brokers fail" --topics 30000    those whose name contains a text, with 30,000 topics

Separate runs cannot resolve a difference of 5 %. To compare two builds, both run at the same time and get the load of P1 to P9 in
short turns. A round takes about four minutes:

    git worktree add ../base <revision> && (cd ../base && npm ci)
    npm run bench -- compare ../base                    six rounds; exits with status 1 if a value is more than 15 % worse
    npm run bench -- compare ../base P2 P3 --rounds 2   some cases`;
}

function section({ id, title, bound, profiled }: (typeof EVERY_CASE)[number], run: Run): string {
  const rows = run.rows.filter((row) => row.case === id);
  if (rows.length === 0) return "";
  const tables = id === "P10" ? largeClusterTables(rows) : tableText(rows);
  const parts = [`## ${id}: ${title}`, tables, `Limiting factor: ${bound}`];
  if (profiled !== undefined) {
    parts.push(profileText(run, profiled.what), `Resulting optimizations: ${profiled.ledTo}`);
  }
  if (id === "P6") parts.splice(2, 0, floorText(run));
  if (id === "P2") parts.splice(2, 0, generatorText(run));
  if (id === "P7") parts.push(proofText(run));
  return parts.join("\n\n");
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

function missingText({ missing }: Run): string {
  if (missing.length === 0) return "";
  return `## Not measured\n\n${missing.map((what) => `- ${what}`).join("\n")}`;
}
