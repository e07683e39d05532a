/**
 * The test files that have passed in runs with `--resume`. Later such runs leave them out, as long
 * as the code is the same.
 */

import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

const ROOT = join(import.meta.dirname, "..");

/**
 * Relative to the root. It has one JSON file for each `PassedFile`, because several runs write at
 * the same time.
 */
const PASSED_FOLDER = ".passed-tests";
const DOCUMENT = /^docs\/|\.md$/;

export interface PassedFile {
  /** Relative to the root of the project. */
  readonly path: string;
  /** A hash of everything that the result depends on. */
  readonly fingerprint: string;
  readonly seconds: number;
}

/**
 * Reads the working tree, and returns a function for the fingerprint of a test file. It covers that
 * file, and every file that git does not ignore, except the other tests and the documents that it
 * does not name. Imports would not be enough, because tests also start programs.
 */
function readFingerprints(isLong: boolean, root: string): (path: string) => string | undefined {
  const args = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const paths = execFileSync("git", args, { cwd: root, encoding: "utf8" })
    .split("\0")
    .filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile())
    .sort();
  const hashes = new Map(
    paths.map((path) => [path, hash("sha256", readFileSync(join(root, path)))]),
  );
  const documents = [...hashes].filter(([path]) => DOCUMENT.test(path));
  const others = [...hashes].filter(([path]) => !path.endsWith(".test.ts") && !DOCUMENT.test(path));
  // Some files check more in a long run.
  const shared = hash("sha256", JSON.stringify([isLong, others]));
  return (path) => {
    if (!hashes.has(path)) return undefined;
    const source = readFileSync(join(root, path), "utf8");
    const named = documents.filter(([document]) => source.includes(document));
    return hash("sha256", JSON.stringify([shared, hashes.get(path), named]));
  };
}

/** Discards the results of the selected test files. */
export function forgetPassedFiles(isSelected: (path: string) => boolean): void {
  const folder = join(ROOT, PASSED_FOLDER);
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (isSelected(decodeURIComponent(name))) rmSync(join(folder, name));
}

/**
 * The files that have passed with the current content of the working tree, in a run of the same
 * length.
 */
export function readPassedFiles(isLong: boolean, root = ROOT): PassedFile[] {
  const folder = join(root, PASSED_FOLDER);
  if (!existsSync(folder)) return [];
  const fingerprintOf = readFingerprints(isLong, root);
  return readdirSync(folder)
    .map((name): PassedFile => JSON.parse(readFileSync(join(folder, name), "utf8")))
    .filter(({ path, fingerprint }) => fingerprint && fingerprint === fingerprintOf(path));
}

/**
 * A reporter that records each file as soon as all its tests have passed, so that an interrupted
 * run keeps its results.
 */
export function recordPassedFiles(isLong: boolean, root = ROOT): Reporter {
  const folder = join(root, PASSED_FOLDER);
  const fingerprintAtStart = readFingerprints(isLong, root);
  const pathOf = (file: TestModule): string => relative(root, file.moduleId);
  const recordOf = (file: TestModule): string => join(folder, encodeURIComponent(pathOf(file)));
  mkdirSync(folder, { recursive: true });
  return {
    onTestModuleEnd(file) {
      // A filter on titles skips tests, and so does an interruption.
      const tests = [...file.children.allTests()];
      if (file.state() !== "passed" || tests.some((one) => one.result().state !== "passed")) return;
      const path = pathOf(file);
      const fingerprint = readFingerprints(isLong, root)(path);
      // After an edit during the run, it is unknown which code the test has loaded.
      if (fingerprint === undefined || fingerprint !== fingerprintAtStart(path)) return;
      const seconds = Math.round(file.diagnostic().duration / 1000);
      const passed: PassedFile = { path, fingerprint, seconds };
      writeFileSync(recordOf(file), `${JSON.stringify(passed)}\n`);
    },
    onTestRunEnd(files, unhandledErrors) {
      // An unhandled error fails the run, but none of its files.
      if (unhandledErrors.length === 0) return;
      for (const file of files) rmSync(recordOf(file), { force: true });
    },
  };
}
