/**
 * Builds the command and the Worker once for a run of tests or benchmarks. From the sources, each
 * process would load hundreds of TypeScript files and bundle the Worker again.
 */

import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildRuntime } from "../../tools/build/package.ts";

const ROOT = join(import.meta.dirname, "../..");

/**
 * Sets the script that `test/harness/command.ts` exports. The build is removed when this process
 * exits.
 */
export async function setup(): Promise<void> {
  // Vitest calls this once for each layer of a run.
  if (process.env.QUORATE_BUILT_COMMAND !== undefined) return;
  const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  await buildRuntime(join(folder, "dist"));
  copyFileSync(join(ROOT, "package.json"), join(folder, "package.json"));
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  process.env.QUORATE_BUILT_COMMAND = join(folder, "dist/main.js");
}
