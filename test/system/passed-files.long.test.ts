/**
 * Which results of a run of Vitest `--resume` accepts. The list of the project's files comes from
 * git.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readPassedFiles } from "../passed-files.ts";

const VITEST = join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs");
const PASSES = 'test("a", () => {});';
const CONFIG = `import { recordPassedFiles } from ${JSON.stringify(join(import.meta.dirname, "../passed-files.ts"))};
  export default { test: { globals: true, reporters: [recordPassedFiles(false, import.meta.dirname)] } };`;

/** Runs the tests of a new repository, whose files are given by name and text. */
function runProject(files: Record<string, string>) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "passed-files-")));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  write("vitest.config.mjs", CONFIG);
  write(".gitignore", ".passed-tests\nnode_modules\n*.log\n");
  for (const [name, text] of Object.entries(files)) write(name, text);
  execFileSync("git", ["init", "--quiet"], { cwd, stdio: "ignore" });
  execFileSync("git", ["add", "."], { cwd });
  const { status } = spawnSync(process.execPath, [VITEST, "run", "--configLoader=native"], { cwd });
  return {
    status,
    write,
    remove: (name: string) => rmSync(join(cwd, name)),
    passed: (isLong = false) =>
      readPassedFiles(isLong, cwd)
        .map(({ path }) => path)
        .sort(),
  };
}

test("a file is recorded only if all its tests and hooks have passed", () => {
  const { status, passed } = runProject({
    "passes.test.ts": PASSES,
    "fails.test.ts": `${PASSES} test("b", () => expect(1).toBe(2));`,
    "skips.test.ts": `${PASSES} test("b", (context) => context.skip());`,
    "hook.test.ts": `${PASSES} afterAll(() => expect(1).toBe(2));`,
  });
  expect([status, passed()]).toEqual([1, ["passes.test.ts"]]);
});

test("no file of a run with an unhandled error is recorded", () => {
  const rejects = 'test("a", () => void Promise.reject(new Error("unhandled")));';
  const { status, passed } = runProject({ "passes.test.ts": PASSES, "rejects.test.ts": rejects });
  expect([status, passed()]).toEqual([1, []]);
});

test("a changed test file loses its own result, and any other uncommitted change discards all results", () => {
  const { write, remove, passed } = runProject({
    "a.test.ts": PASSES,
    "b.test.ts": PASSES,
    "product.ts": "1",
  });
  write("ignored.log", "");
  expect(passed()).toEqual(["a.test.ts", "b.test.ts"]);
  write("a.test.ts", `${PASSES}\n`);
  expect(passed()).toEqual(["b.test.ts"]);
  write("product.ts", "2");
  expect(passed()).toEqual([]);
  remove("product.ts");
  expect(passed()).toEqual([]);
  write("product.ts", "1");
  expect(passed()).toEqual(["b.test.ts"]);
  write("untracked.ts", "");
  expect(passed()).toEqual([]);
});

test("a changed document discards only the results of the files that name it", () => {
  const { write, passed } = runProject({
    "a.test.ts": PASSES,
    "guide.test.ts": `${PASSES} // Runs guide.md.`,
    "guide.md": "1",
  });
  write("other.md", "");
  expect(passed()).toEqual(["a.test.ts", "guide.test.ts"]);
  write("guide.md", "2");
  expect(passed()).toEqual(["a.test.ts"]);
});

test("a long run accepts no result of a short one", () => {
  const { passed } = runProject({ "a.test.ts": PASSES });
  expect([passed(false), passed(true)]).toEqual([["a.test.ts"], []]);
});

test("a file is not recorded if the code has changed during its run", () => {
  const edits = `import { writeFileSync } from "node:fs"; test("a", () => writeFileSync("product.ts", "2"));`;
  const { status, write, passed } = runProject({ "edits.test.ts": edits, "product.ts": "1" });
  expect([status, passed()]).toEqual([0, []]);
  write("product.ts", "1");
  expect(passed()).toEqual([]);
});
