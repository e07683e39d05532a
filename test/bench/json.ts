/** A run as JSON: the samples, and the rows computed from them. */

import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { currentCommit } from "../harness/current-commit.ts";
import type { CpuProfile } from "../harness/inspector.ts";
import type { Sample } from "../harness/sample.ts";
import { type Machine, thisMachine } from "./machine.ts";
import type { Plan } from "./plan.ts";
import type { Row } from "./table.ts";

export interface Run {
  readonly startedAt: string;
  readonly minutes: number;
  /** The commit, followed by "-dirty" if the checkout had changes. */
  readonly build: string;
  readonly machine: Machine;
  readonly plan: Plan;
  /** Measurements that failed, with the reasons. */
  readonly missing: readonly string[];
  readonly rows: readonly Row[];
  readonly samples: readonly Sample[];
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

export function writeRun(path: string, run: Omit<Run, "build" | "machine">): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(
    path,
    `${JSON.stringify({ ...run, build: currentCommit() ?? "unknown", machine: thisMachine() }, null, 1)}\n`,
  );
}
