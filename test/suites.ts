/**
 * The parts of `npm run test:all` and `npm run test:release`. Each part is also a job of the
 * nightly workflow.
 */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { TIMED } from "./kafka/apache-tests/classes.ts";

export type Suite = "all" | "release";

export interface Part {
  readonly name: string;
  /** What may run beside the part. `all.ts` says when each queue runs. */
  readonly queue: "shared" | "idle" | "background" | "alone";
  /** Relative to the root. */
  readonly files: readonly string[];
  /** Further options of Vitest. */
  readonly options?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const ROOT = join(import.meta.dirname, "..");

/** A file belongs to the first part that matches its path under `test/`. */
const PARTS: readonly [suite: Suite, name: string, queue: Part["queue"], pattern: RegExp][] = [
  ["release", "apache-tests", "shared", /^kafka\/apache-tests\//],
  ["release", "migration", "shared", /^kafka\/migration\//],
  ["release", "mixed", "shared", /^kafka\/mixed\//],
  ["release", "replacement", "shared", /^kafka\/replacement\//],
  ["release", "bench", "shared", /^bench\//],
  // Its clients need both cores: beside other work, their reads time out.
  ["all", "start-together", "alone", /\/start-together\./],
  // These files assert that no session expires, which does not hold on an overloaded machine.
  ["all", "proxies", "idle", /^kafka\/fencing\/(forward|restarted)-proxy\./],
  [
    "all",
    "sessions",
    "idle",
    /^(production\/(many-sessions|preferred-leader|stock-brokers)|system\/fleet\/runtimes)\./,
  ],
  // The layer `kafka` has three parts, because it takes much longer than the others.
  ["all", "comparisons", "shared", /^kafka\/(configurations|differential|elections)\b/],
  ["all", "connections", "shared", /^kafka\/(fencing|follow|tls)\//],
  ["all", "kafka", "shared", /^kafka\//],
  ["all", "process", "shared", /^process\//],
  ["all", "docs", "shared", /^docs\//],
  ["all", "system", "shared", /^system\//],
  ["all", "production", "shared", /^production\//],
  ["all", "unit", "shared", /^unit\//],
  ["all", "browser", "shared", /^browser\//],
  // The three files that are left out take up to an hour each, and have their own nightly jobs.
  ["all", "sim", "background", /^sim\/(?!runs\/(http-seeds|mutants|seeds)\.)/],
];

/** These parts of `test:release` run a file again, with checks that need an idle machine. */
export const TIMED_PARTS: readonly Part[] = [
  {
    name: "timing",
    queue: "alone",
    files: ["test/production/large-cluster.long.test.ts"],
    env: { QUORATE_CHECK_TIMING: "1" },
  },
  {
    name: "token-expiry",
    queue: "alone",
    files: ["test/kafka/apache-tests/apache-tests.long.test.ts"],
    options: ["-t", TIMED.className],
    env: { QUORATE_METHODS: TIMED.methods },
  },
];

/** Whether a long run checks something in this file that `.ci/run` has not checked. */
function addsToCi(path: string): boolean {
  return path.includes(".long.") || /\bisLongRun\(/.test(readFileSync(join(ROOT, path), "utf8"));
}

/** The parts of a suite, with those that have the most files first. */
export function partsOf(suite: Suite): Part[] {
  const paths = globSync("test/**/*.test.ts", { cwd: ROOT }).filter(addsToCi).sort();
  const filesByPart = Map.groupBy(paths, (path) =>
    PARTS.find(([, , , pattern]) => pattern.test(path.slice("test/".length))),
  );
  const parts = PARTS.filter(([ofSuite]) => ofSuite === suite)
    .map((part) => ({ name: part[1], queue: part[2], files: filesByPart.get(part) ?? [] }))
    .sort((a, b) => b.files.length - a.files.length);
  return suite === "release" ? [...parts, ...TIMED_PARTS] : parts;
}
