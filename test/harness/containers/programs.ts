/**
 * The programs that the tests of the image and the chart need. `.ci/run containers` installs them.
 */

import { execFile } from "node:child_process";
import { delimiter, join } from "node:path";
import type { CommandLine } from "../network/namespace.ts";
import { findProgram, SYSTEM_PATH } from "../programs.ts";

/** Keeps the programs of conda-forge, the base image and the built images between runs. */
export const CACHE = join(import.meta.dirname, "../../../.containers");
export const CNI_PLUGINS = "/usr/lib/cni";

const PATH = [join(CACHE, "programs/bin"), SYSTEM_PATH].join(delimiter);
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

export const ENVIRONMENT: NodeJS.ProcessEnv = { ...process.env, PATH };

/** Throws with the names of all that are missing. */
export function requirePrograms(...names: readonly string[]): void {
  const missing = names.filter((name) => programPath(name) === undefined);
  if (process.platform === "linux" && process.getuid?.() === 0 && missing.length === 0) return;
  const absent = missing.length > 0 ? ` These programs are missing: ${missing.join(", ")}.` : "";
  throw new Error(
    `This test needs Linux and root.${absent} \`.ci/run containers\` installs and runs everything.`,
  );
}

export function programPath(name: string): string | undefined {
  return findProgram(name, PATH);
}

/**
 * Returns the standard output without the last line break. Rejects with both streams if the program
 * fails.
 */
export function run([file, ...args]: CommandLine, input = "", env = ENVIRONMENT): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(file, args, { env, maxBuffer: MAX_OUTPUT_BYTES }, (error, stdout) => {
      if (error === null) resolve(stdout.trimEnd());
      else reject(new Error(`${error.message}${stdout}`));
    });
    child.stdin?.on("error", () => undefined).end(input);
  });
}
