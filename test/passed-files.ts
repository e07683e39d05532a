/** The test files that have passed in runs with `--resume`, which later such runs leave out. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

const ROOT = join(import.meta.dirname, "..");

/** Has one JSON file for each `PassedFile`, because several runs write at the same time. */
export const PASSED_FOLDER = join(ROOT, ".passed-tests");

export interface PassedFile {
  /** Relative to the root of the project. */
  readonly path: string;
  /** The commit that was tested, with "-dirty" if the working tree differed from it. */
  readonly commit: string;
  readonly seconds: number;
}

export function readPassedFiles(folder = PASSED_FOLDER): PassedFile[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder).map((name) => JSON.parse(readFileSync(join(folder, name), "utf8")));
}

/** A reporter that records each file as soon as all its tests have passed, so that an interrupted run keeps its results. */
export function recordPassedFiles(folder = PASSED_FOLDER): Reporter {
  const describe = ["describe", "--always", "--dirty", "--exclude=*"];
  const commit = execFileSync("git", describe, { cwd: ROOT, encoding: "utf8" }).trim();
  const pathOf = (file: TestModule): string => relative(ROOT, file.moduleId);
  const recordOf = (file: TestModule): string => join(folder, encodeURIComponent(pathOf(file)));
  mkdirSync(folder, { recursive: true });
  return {
    onTestModuleEnd(file) {
      // A filter on titles skips tests, and so does an interruption.
      const tests = [...file.children.allTests()];
      if (file.state() !== "passed" || tests.some((one) => one.result().state !== "passed")) return;
      const seconds = Math.round(file.diagnostic().duration / 1000);
      const passed: PassedFile = { path: pathOf(file), commit, seconds };
      writeFileSync(recordOf(file), `${JSON.stringify(passed)}\n`);
    },
    onTestRunEnd(files, unhandledErrors) {
      // An unhandled error fails the run, but none of its files.
      if (unhandledErrors.length === 0) return;
      for (const file of files) rmSync(recordOf(file), { force: true });
    },
  };
}
