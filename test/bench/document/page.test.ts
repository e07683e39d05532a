/** What `npm run bench -- document` writes, and what it refuses. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withMeasuredResults } from "../../../tools/reference/measured-results.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { ON_PLATFORM, type Sample, type SideName } from "../../harness/sample.ts";
import { FAULT_NAMES, faultMetric, WAIT_NAMES } from "../applications/results.ts";
import { FETCH, REGISTRATION } from "../broker-calls/results.ts";
import { networkMetric } from "../network/results.ts";
import type { PageTable } from "../page-table.ts";
import { REGIONS_TABLE } from "../regions/results.ts";
import { markerOf, ORIGIN, type RunFile, resultsOf, withResults } from "./page.ts";
import { PAGE_TABLES } from "./tables.ts";

const urlOf = (path: string) => new URL(`../../../${path}`, import.meta.url);
const textOf = (path: string) => readFileSync(urlOf(path), "utf8");
const PAGE = textOf("docs/reference/performance.md");
const README = textOf("README.md");
const NAMES = [ORIGIN, ...PAGE_TABLES.map((spec) => spec.case)];
const MACHINE = { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v22" };
/** The metrics from which the rows with a function compute their values. */
const OTHER_METRICS = [
  ...FAULT_NAMES.flatMap((fault) => [
    ...WAIT_NAMES.map((name) => faultMetric(fault, `${name}, ms`)),
    faultMetric(fault, "wrong fencings"),
  ]),
  "failed sends, offset commits and transactions",
  "rebalances",
  "lost messages",
];

function samplesOf(id: string, metric: string, side: SideName, values: number[]): Sample[] {
  return values.map((value, round) => ({ case: id, metric, side, round, value, unit: "" }));
}

/** Every metric has the same values. */
function runOf(spec: PageTable, values = [900, 500, 600]): RunFile {
  const metrics = new Set([
    ...spec.rows.map(({ label, metric }) => (typeof metric === "string" ? metric : label)),
    ...OTHER_METRICS,
  ]);
  return {
    path: `${spec.case}.json`,
    startedAt: "2030-01-01T10:00:00Z",
    build: "1234abcd",
    machine: MACHINE,
    apacheVersion: NEWEST_VERSION,
    isFullSize: true,
    samples: spec.columns.flatMap(({ side }) =>
      [...metrics].flatMap((metric) => samplesOf(spec.case, metric, side, values)),
    ),
  };
}

const RUNS = PAGE_TABLES.map((spec) => (spec === REGIONS_TABLE ? runOf(spec, [600]) : runOf(spec)));
const tableOf = (id: string) => PAGE_TABLES.find((spec) => spec.case === id)!;
const ADMIN = runOf(tableOf("admin-client"));

function changed(id: string, change: Partial<RunFile>): RunFile[] {
  return RUNS.map((run) => (run.path === `${id}.json` ? { ...run, ...change } : run));
}

function rowsOf(runs: readonly RunFile[], start: string): string[] {
  const lines = [...resultsOf(runs).paragraphs.values()].join("\n").split("\n");
  return lines.filter((line) => line.startsWith(`| ${start}`));
}

test("complete runs replace the paragraph below each marker, and nothing else", () => {
  const pageOf = (paragraphOf: (name: string) => string | undefined): string =>
    NAMES.flatMap((name) => [markerOf(name), paragraphOf(name), "Its conditions."]).join("\n\n");
  const results = resultsOf(RUNS);
  expect(results.objections).toEqual([]);
  const page = withResults(
    pageOf(() => "| old |\n|---|"),
    results,
  );
  expect(page).toBe(pageOf((name) => results.paragraphs.get(name)));
  expect(withResults(page, results)).toBe(page);
});

test("the performance page has a marker for every table", () => {
  expect(NAMES.filter((name) => !PAGE.includes(`\n\n${markerOf(name)}\n\n`))).toEqual([]);
});

/** The rows of the README's table after these runs. */
function readmeRows(runs: readonly RunFile[]): string[][] {
  const page = withResults(PAGE, resultsOf(runs));
  const paragraphs = withMeasuredResults(README, page).split("\n\n");
  const rows = paragraphs.find((text) => text.startsWith("| Measurement |"))!.split("\n");
  return rows.slice(2).map((row) => row.slice(2, -2).split(" | "));
}

function withValues(run: RunFile, valueFor: (sample: Sample) => number): RunFile {
  return { ...run, samples: run.samples.map((one) => ({ ...one, value: valueFor(one) })) };
}

test("the README gets six rows with the figures of the right systems", () => {
  const sides = [
    ...["quorate", "quorate, miniflare", "quorate, bridges", "apache", "apache, linger 0"],
    ON_PLATFORM,
  ];
  const bySide = (run: RunFile) =>
    withValues(run, (one) => one.value + 10 * sides.indexOf(one.side));
  const rows = readmeRows(RUNS.map(bySide));
  expect(rows.map((row) => row.slice(1))).toEqual([
    ["650 ms", "600 ms", "640 ms"],
    ["650 ms", "600 ms", "640 ms"],
    ["610 ms", "600 ms", "630 ms / 640 ms"],
    ["0.62 s", "0.60 s", "0.63 s"],
    ["–", "0.60 s", "0.63 s"],
    ["–", "600", "630"],
  ]);
});

test("each figure of the README comes from the row that its label describes", () => {
  const figures: Record<string, number> = {
    [`${REGISTRATION}, mean`]: 11,
    [`${FETCH}, mean`]: 12,
    [REGISTRATION]: 13,
    [faultMetric("crash", "producer, ms")]: 14_000,
    "Restart of all controllers": 15_000,
    [networkMetric("384 clients", 1)]: 16,
  };
  const byMetric = (run: RunFile) => withValues(run, (one) => figures[one.metric] ?? 0);
  const rows = readmeRows(RUNS.map(byMetric));
  expect(rows.map(([label, , selfHosted]) => `${label}: ${selfHosted}`)).toEqual([
    "Time to register a broker, with controllers in three simulated regions: 11 ms",
    "Time until a broker has fetched a new topic, in the same regions: 12 ms",
    "Time to register a broker, without any distance (Apache with / without its linger): 13 ms",
    "Longest wait of any producer after a broker crash: 14 s",
    "Time to restart all controllers, with two million partitions: 15 s",
    "Topics created per second by 384 clients that call the controller directly (Apache wins): 16",
  ]);
});

test("the README refuses a figure from a single round", () => {
  const runs = changed("broker-calls", runOf(tableOf("broker-calls"), [65]));
  expect(() => readmeRows(runs)).toThrow(
    'The README quotes only medians of several rounds, but "A broker registers" has no range.',
  );
});

test("a cell has the median and the range of its own system and round trip", () => {
  const latencies = (side: SideName, roundTripMs: number, values: number[]) =>
    samplesOf("network", networkMetric("latency", roundTripMs), side, values);
  const samples = [
    ...latencies("quorate", 1, [9, 0.5, 7.74]),
    ...latencies("apache", 1, [30, 32.4, 1500]),
    ...latencies("quorate", 80, [93.3]),
    ...latencies("etcd", 80, [100, 104]),
  ];
  expect(rowsOf(changed("network", { samples }), "Commit latency")).toEqual([
    "| Commit latency of 1 client, at 1 ms | 7.7 ms (0.50–9.0) | 32 ms (30–1,500) | – |",
    "| Commit latency of 1 client, at 80 ms | 93 ms | – | 102 ms (100–104) |",
  ]);
});

test("one sentence names the days, the build and the machine", () => {
  const { paragraphs } = resultsOf(changed("network", { startedAt: "2030-01-02T00:10:00Z" }));
  expect([...paragraphs.values()].filter((text) => /1234abcd|a CPU/.test(text))).toEqual([
    "The tables were measured from 2030-01-01 to 2030-01-02 with build 1234abcd, on 2 cores (a CPU) with 8 GiB of memory, Linux 7.0 and Node v22.",
  ]);
});

test("the table of applications has the producers' waits, the largest extra wait and the sum of mistakes", () => {
  const ofApache = {
    [faultMetric("crash", "producer, ms")]: 9000,
    [faultMetric("controller", "transaction, ms")]: 2000,
    [faultMetric("lostLinks", "wrong fencings")]: 1,
    [faultMetric("crash", "wrong fencings")]: 2,
    [faultMetric("none", "wrong fencings")]: 3,
  };
  const samples = runOf(tableOf("applications"), [0, 0])
    .samples.filter(({ side }) => side !== "quorate, bridges")
    .map((one) => ({ ...one, value: one.side === "apache" ? (ofApache[one.metric] ?? 0) : 0 }));
  const starts = ["A broker crashes (", "Longest extra wait", "Brokers fenced"];
  expect(starts.flatMap((start) => rowsOf(changed("applications", { samples }), start))).toEqual([
    "| A broker crashes (`kill -9`) | 0.00 s (0.00–0.00) | – | 9.0 s (9.0–9.0) |",
    "| Longest extra wait of a consumer, offset commit or transaction | 0.00 s | – | 2.0 s |",
    "| Brokers fenced by mistake while all links are down | 0 | – | 2 |",
    "| Brokers fenced by mistake in all other faults | 0 | – | 10 |",
  ]);
});

test("figures from different builds are refused", () => {
  expect(() => resultsOf([ADMIN, { ...ADMIN, path: "b.json", build: "5678" }])).toThrow(
    "Cannot compare figures from different builds:\n  admin-client.json: 1234abcd\n  b.json: 5678",
  );
});

test("a table from another machine is named with that machine", () => {
  const { paragraphs } = resultsOf(changed("network", { machine: { ...MACHINE, cores: 4 } }));
  expect(paragraphs.get(ORIGIN)?.split("\n")).toEqual([
    "The tables were measured on 2030-01-01 with build 1234abcd. They come from these machines, so compare figures only within a table:",
    "- 2 cores (a CPU) with 8 GiB of memory, Linux 7.0 and Node v22: *Latency of a broker's calls*, *With controllers in three regions*, *Longest producer wait*, *Topics created per second*, *Two million partitions* and *Longest writer wait*",
    "- 4 cores (a CPU) with 8 GiB of memory, Linux 7.0 and Node v22: *With a round trip between the controllers*",
  ]);
});

test.each([
  [{ cpu: "another CPU" }, "2 cores (another CPU) with 8 GiB of memory, Linux 7.0 and Node v22"],
  [{ memoryGib: 9 }, "2 cores (a CPU) with 9 GiB of memory, Linux 7.0 and Node v22"],
  [{ kernel: "8" }, "2 cores (a CPU) with 8 GiB of memory, Linux 8 and Node v22"],
  [{ node: "v26" }, "2 cores (a CPU) with 8 GiB of memory, Linux 7.0 and Node v26"],
])("a machine that differs only in %j is another machine", (change, machine) => {
  const { paragraphs } = resultsOf(changed("network", { machine: { ...MACHINE, ...change } }));
  expect(paragraphs.get(ORIGIN)?.split("\n").slice(2)).toEqual([
    `- ${machine}: *With a round trip between the controllers*`,
  ]);
});

test("figures for another release of Apache are refused", () => {
  expect(() => resultsOf(changed("network", { apacheVersion: "4.3.1" }))).toThrow(
    `network.json was not measured against Apache Kafka ${NEWEST_VERSION}.`,
  );
});

test("uncommitted changes, a small run and a missing benchmark are objections", () => {
  const runs = changed("network", { isFullSize: false })
    .filter(({ path }) => path !== "writer-wait.json")
    .map((run) => ({ ...run, build: "1234abcd-dirty" }));
  expect(resultsOf(runs).objections).toEqual([
    "No file has results of writer-wait.",
    "network.json is from a run of another size than the page states.",
    "The build 1234abcd-dirty is not a commit. Commit your changes, and measure again.",
  ]);
});

/** Reports a process's writes as lines of JSON. The command itself uses stdout and stderr. */
const REPORT_WRITES = `
  import fs from "node:fs";
  import { syncBuiltinESMExports } from "node:module";
  fs.writeFileSync = (path, text) => fs.writeSync(3, JSON.stringify([String(path), text]) + "\\n");
  syncBuiltinESMExports();
`;

/** Runs the command. `writes` has the URL and the text of each file that it would write. */
function runCommand(runs: readonly RunFile[]) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-document-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const paths = runs.map((run) => {
    const path = join(folder, run.path);
    writeFileSync(path, JSON.stringify({ ...run, missing: [] }));
    return path;
  });
  // Without permission to write, a faulty command cannot overwrite the real page.
  const flags = ["--no-warnings", "--permission", "--allow-fs-read=*"];
  const preload = `--import=data:text/javascript,${encodeURIComponent(REPORT_WRITES)}`;
  const command = [...flags, preload, join(import.meta.dirname, "main.ts"), ...paths];
  const { status, stderr, output } = spawnSync(process.execPath, command, {
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe", "pipe"],
  });
  const lines = output[3]!.split("\n").slice(0, -1);
  return { status, stderr, writes: lines.map((line): unknown => JSON.parse(line)) };
}

test("the command writes the new figures into both the page and the README", () => {
  const page = withResults(PAGE, resultsOf(RUNS));
  expect(runCommand(RUNS)).toEqual({
    status: 0,
    stderr: "",
    writes: [
      [urlOf("docs/reference/performance.md").href, page],
      [urlOf("README.md").href, withMeasuredResults(README, page)],
    ],
  });
});

test("the command writes nothing if it has an objection", () => {
  const { status, stderr, writes } = runCommand([ADMIN]);
  expect(stderr.trim().split("\n  ")).toEqual([
    "Nothing was written:",
    "No file has results of broker-calls.",
    "No file has results of regions.",
    "No file has results of applications.",
    "No file has results of network.",
    "No file has results of most-partitions.",
    "No file has results of writer-wait.",
  ]);
  expect([status, writes]).toEqual([1, []]);
});

test("two rounds are too few", () => {
  const samples = ADMIN.samples.filter(({ side, round }) => side !== "quorate" || round < 2);
  expect(resultsOf(changed("admin-client", { samples })).objections).toEqual([
    'admin-client.json: admin-client has 2 of 3 rounds for "1 Admin client" in the column "Self-hosted Quorate".',
  ]);
});

test("a fault of applications needs three rounds too", () => {
  const frozen = faultMetric("shortFreeze", "producer, ms");
  const samples = runOf(tableOf("applications")).samples.filter(
    ({ metric, side, round }) => metric !== frozen || side !== "quorate" || round === 0,
  );
  expect(resultsOf(changed("applications", { samples })).objections).toEqual([
    'applications.json: applications has 1 of 3 rounds for "A broker is frozen for 5 s" in the column "Self-hosted Quorate".',
  ]);
});

test("etcd needs no figure for the failover of brokers", () => {
  const samples = runOf(tableOf("network")).samples.filter(
    ({ side, metric }) => side !== "etcd" || !metric.includes("broker"),
  );
  expect(resultsOf(changed("network", { samples })).objections).toEqual([]);
});

test("a newer run replaces a whole table, so a peer from an older run does not fill its gap", () => {
  const { samples } = runOf(tableOf("admin-client"), [10, 20, 30]);
  const newer = {
    ...ADMIN,
    path: "newer.json",
    startedAt: "2030-01-01T11:00:00Z",
    samples: samples.filter(({ side }) => side !== "apache"),
  };
  for (const runs of [
    [newer, ...RUNS],
    [...RUNS, newer],
  ]) {
    expect(rowsOf(runs, "1 Admin")).toEqual(["| 1 Admin client | 20 (10–30) | 20 (10–30) | – |"]);
    expect(resultsOf(runs).objections).toEqual([
      `newer.json: admin-client has 0 of 3 rounds for "1 Admin client" in the column "Apache Kafka ${NEWEST_VERSION}".`,
    ]);
  }
});
