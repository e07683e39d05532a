/** A run as JSON: the samples, and the rows computed from them. */

import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { currentCommit } from "../harness/current-commit.ts";
import type { CpuProfile } from "../harness/inspector.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import type { Sample } from "../harness/sample.ts";
import { buildOf } from "./build.ts";
import { type Machine, thisMachine } from "./machine.ts";
import type { Plan } from "./plan.ts";
import type { Recorder } from "./recorder.ts";
import type { Row } from "./table.ts";

export interface Run {
  readonly startedAt: string;
  readonly minutes: number;
  /** The last commit that changed the product. See `buildOf`. */
  readonly build: string;
  /** The commit of the checkout, which also identifies the code of the benchmark. */
  readonly commit: string | null;
  readonly machine: Machine;
  /** The release of Apache Kafka with which the benchmarks compare. */
  readonly apacheVersion: string;
  /** False if an option has changed the load or the size of a cluster that the page describes. */
  readonly isFullSize: boolean;
  /** Only the cases in `test/bench/case` have a plan and rows. */
  readonly plan?: Plan;
  /** Measurements that failed, with the reasons. */
  readonly missing: readonly string[];
  readonly rows: readonly Row[];
  readonly samples: readonly Sample[];
}

/** Read at the start, because the checkout may change during a long run. */
const ORIGIN = {
  build: buildOf(),
  commit: currentCommit(),
  machine: thisMachine(),
  apacheVersion: NEWEST_VERSION,
};

export function defaultJsonPath(): string {
  const time = new Date().toISOString().replaceAll(":", "-").slice(0, 19);
  return join(import.meta.dirname, `results/${time}.json`);
}

/** Throws a clear message when the file cannot be written. */
export function checkWritable(path: string): void {
  const isThere = existsSync(path);
  try {
    mkdirSync(dirname(path), { recursive: true });
    closeSync(openSync(path, "a"));
  } catch (error) {
    throw new Error(`Cannot write the JSON to ${path}: ${(error as Error).message}`);
  }
  if (!isThere) rmSync(path);
}

/** Writes each profile next to the JSON file, for DevTools; returns the file names. */
export function writeProfiles(
  runPath: string,
  profiles: ReadonlyMap<string, CpuProfile>,
): readonly string[] {
  return [...profiles].map(([id, profile]) => {
    const path = `${runPath.replace(/\.json$/, "")}-${id}.cpuprofile`;
    writeFileSync(path, JSON.stringify(profile));
    return path;
  });
}

/** Writes each log next to the JSON file, and returns the file names. */
export function writeLogs(runPath: string, logs: ReadonlyMap<string, string>): readonly string[] {
  return [...logs].map(([name, text]) => {
    const path = `${runPath.replace(/\.json$/, "")}-${name}.log`;
    writeFileSync(path, `${text}\n`);
    return path;
  });
}

/** Writes the samples so far, with the build and the machine. */
export function writeRun(
  path: string,
  recorder: Recorder,
  details: Pick<Run, "isFullSize"> & Partial<Pick<Run, "plan" | "rows">>,
): void {
  const run: Run = {
    startedAt: recorder.startedAt.toISOString(),
    minutes: recorder.elapsedMs / 60_000,
    ...ORIGIN,
    rows: [],
    ...details,
    missing: recorder.missing,
    samples: recorder.samples.all,
  };
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(run, null, 1)}\n`);
  console.log(`\n${run.minutes.toFixed(1)} minutes; all samples are in ${path}`);
}
