/** Which commits count as another build. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildOf } from "./build.ts";

function newCheckout() {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-bench-build-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" };
  const author = ["-c", "user.name=A", "-c", "user.email=a@example.com"];
  const git = (...args: string[]) =>
    execFileSync("git", [...author, ...args], { cwd, env, encoding: "utf8", stdio: "pipe" });
  const write = (path: string): void => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), crypto.randomUUID());
  };
  const commit = (path: string): string => {
    write(path);
    git("add", ".");
    git("commit", "-m", path);
    return git("rev-parse", "HEAD").slice(0, 8);
  };
  git("init");
  return { write, commit, build: () => buildOf(cwd) };
}

test("changes to documents and tests leave the build the same, whether or not they are committed", () => {
  const { write, commit, build } = newCheckout();
  const first = commit("src/a.ts");
  for (const path of ["README.md", "examples/README.md", "docs/a.json", "test/bench/a.ts"])
    commit(path);
  write("docs/a.json");
  expect(build()).toBe(first);
});

test.each([
  "src/a.ts",
  "workers/a.ts",
  "host/a.ts",
  "cli/a.ts",
  "client/a.ts",
  "examples/broker/a.ts",
  "wrangler.toml",
  "package-lock.json",
  "tools/build/a.ts",
  "new-folder/a.ts",
])("a change to %s makes the build dirty, and its commit is another build", (path) => {
  const { write, commit, build } = newCheckout();
  const first = commit("src/a.ts");
  write(path);
  expect(build()).toBe(`${first}-dirty`);
  const second = commit(path);
  expect(build()).toBe(second);
});
