/** A start reuses the previous bundle only if it is intact and no source has changed. */

import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { currentBundle } from "../../../cli/hosts/bundle-cache.ts";

/** A project whose bundles are numbered. */
function project() {
  const rootPath = mkdtempSync(join(tmpdir(), "quorate-bundle-"));
  onTestFinished(() => rmSync(rootPath, { recursive: true }));
  const pathOf = (name: string): string => join(rootPath, name);
  for (const folder of ["src/raft", "workers", "console", "cli/hosts", "node_modules", "docs"]) {
    mkdirSync(pathOf(folder), { recursive: true });
  }
  writeFileSync(pathOf("src/raft/core.ts"), "1");
  let builds = 0;
  const bundle = async (): Promise<string> => `build(${++builds});`;
  let source = "";
  return {
    pathOf,
    source: () => source,
    /** Returns the code that a start runs, and stores the bundle as a start does. */
    async start(): Promise<string | undefined> {
      source = await currentBundle(pathOf("worker.js"), { rootPath, bundle });
      writeFileSync(pathOf("worker.js"), source);
      return source.split("\n")[0];
    },
  };
}

test("further starts reuse the bundle, also after a change of other files", async () => {
  const { start, pathOf } = project();
  expect([await start(), await start()]).toEqual(["build(1);", "build(1);"]);
  writeFileSync(pathOf("docs/operations.md"), "changed");
  expect(await start()).toBe("build(1);");
});

test.each([
  "src/raft/core.ts",
  "workers/index.ts",
  "console/index.html",
  "cli/hosts/bundle.ts",
  "package.json",
  "node_modules/.package-lock.json",
])("a start after a change of %s creates a new bundle", async (name) => {
  const { start, pathOf } = project();
  await start();
  writeFileSync(pathOf(name), "changed");
  expect([await start(), await start()]).toEqual(["build(2);", "build(2);"]);
});

test("a source that is replaced by a file with the same size and modification time causes a new bundle", async () => {
  const { start, pathOf } = project();
  await start();
  cpSync(pathOf("src/raft/core.ts"), pathOf("copy"), { preserveTimestamps: true });
  renameSync(pathOf("copy"), pathOf("src/raft/core.ts"));
  expect(await start()).toBe("build(2);");
});

test.each([
  ["empty", () => ""],
  ["truncated", (source: string) => source.slice(0, -10)],
  ["edited", (source: string) => source.replace("build", "other")],
])("a bundle that is %s is not reused", async (_, damage) => {
  const { start, pathOf, source } = project();
  await start();
  writeFileSync(pathOf("worker.js"), damage(source()));
  expect(await start()).toBe("build(2);");
});
