/**
 * Installs the workerd of `workerd/package.json`. It is no dependency of the project, because few
 * runs need its 100 MB.
 */

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const FOLDER = join(import.meta.dirname, "workerd");

/** Also the global setup of the layer, so that its test files do not install at the same time. */
export function setup(): void {
  // npm writes this file last.
  if (existsSync(join(FOLDER, "node_modules/.package-lock.json"))) return;
  const options = ["--ignore-scripts", "--no-audit", "--no-fund"];
  execFileSync("npm", ["ci", "--prefix", FOLDER, ...options], { stdio: "inherit" });
}

/** The path of the program. */
export function hostedWorkerd(): string {
  setup();
  return createRequire(join(FOLDER, "package.json"))("workerd").default;
}
