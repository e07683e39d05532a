/** Runs a benchmark, for the tests that keep its small form working. */

import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import type { Run } from "./json.ts";

const MAIN = join(import.meta.dirname, "main.ts");

/** Returns its output. Rejects if it fails. */
export async function bench(args: string, signal: AbortSignal): Promise<string> {
  const command = [MAIN, ...args.split(" ")];
  return (await promisify(execFile)(process.execPath, command, { signal })).stdout;
}

/** Expects a number for Quorate in each row of a case. */
export async function expectNumbers(args: string, signal: AbortSignal): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-smoke-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "run.json");
  await bench(`${args} --json ${path}`, signal);
  const { rows } = JSON.parse(readFileSync(path, "utf8")) as Run;
  expect(rows).not.toEqual([]);
  expect(rows.filter(({ ours }) => !Number.isFinite(ours)).map(({ metric }) => metric)).toEqual([]);
}
