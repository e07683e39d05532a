/** The `quorate` command that tests and benchmarks start. */

import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(import.meta.dirname, "..");

/** The script of the command: the one that the global setup of the tests has built, or else the sources. */
export const MAIN = process.env.QUORATE_BUILT_COMMAND ?? join(ROOT, "cli/main.ts");

/** Builds the command and its Worker in `folder`, as for the npm package. Returns the script. */
export async function buildCommand(folder: string): Promise<string> {
  // Most importers need only MAIN, and should not load the bundler.
  const { buildRuntime } = await import("../tools/build/package.ts");
  await buildRuntime(join(folder, "dist"));
  copyFileSync(join(ROOT, "package.json"), join(folder, "package.json"));
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  return join(folder, "dist/main.js");
}
