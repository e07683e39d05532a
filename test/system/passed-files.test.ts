/** What `--resume` records about a run of Vitest. The commit comes from git. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readPassedFiles } from "../passed-files.ts";

const VITEST = join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs");
const PASSES = 'test("a", () => {});';

/** Runs test files, given by name and text, and returns the records. */
function recordsAfter(files: Record<string, string>) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "passed-files-")));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const folder = join(cwd, "passed");
  const config = `import { recordPassedFiles } from ${JSON.stringify(join(import.meta.dirname, "../passed-files.ts"))};
    export default { test: { globals: true, reporters: [recordPassedFiles(${JSON.stringify(folder)})] } };`;
  writeFileSync(join(cwd, "vitest.config.mjs"), config);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const args = [VITEST, "run", "--configLoader=native"];
  expect(spawnSync(process.execPath, args, { cwd }).status).toBe(1);
  return readPassedFiles(folder);
}

test("a file is recorded with its commit only if all its tests and hooks have passed", () => {
  const records = recordsAfter({
    "passes.test.js": PASSES,
    "fails.test.js": `${PASSES} test("b", () => expect(1).toBe(2));`,
    "skips.test.js": `${PASSES} test("b", (context) => context.skip());`,
    "hook.test.js": `${PASSES} afterAll(() => expect(1).toBe(2));`,
  });
  expect(records.map(({ path }) => basename(path))).toEqual(["passes.test.js"]);
  const head = execFileSync("git", ["rev-parse", "--short", "HEAD"], { encoding: "utf8" }).trim();
  expect(records[0]!.commit.replace("-dirty", "")).toBe(head);
});

test("no file of a run with an unhandled error is recorded", () => {
  const rejects = 'test("a", () => void Promise.reject(new Error("unhandled")));';
  expect(recordsAfter({ "passes.test.js": PASSES, "rejects.test.js": rejects })).toEqual([]);
});
