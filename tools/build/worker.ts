// Bundles the Worker into one ES module, for the hosts that run it without Wrangler. In a clone,
// this is the module `#worker`.

import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { build } from "esbuild";
import { consolePlugin } from "./console.ts";

const WORKER_ENTRY = fileURLToPath(new URL("../../workers/index.ts", import.meta.url));

let source: Promise<string> | undefined;

/**
 * Returns the Worker with its console. A process bundles it once, in memory, so concurrent starts
 * share no file.
 */
export function builtWorker(): Promise<string> {
  source ??= inChildProcess(import.meta.url, "bundleWorker", WORKER_ENTRY);
  return source;
}

/** Returns the files of the console by their paths. */
export async function consoleFiles(): Promise<Record<string, string>> {
  return JSON.parse(await inChildProcess(import.meta.resolve("./console.ts"), "consoleJson"));
}

/**
 * Calls a function that a module exports. The process of esbuild inherits the standard error, which
 * makes writes to that pipe blocking. A stalled reader of the log would then stop a controller.
 */
async function inChildProcess(url: string, name: string, argument = ""): Promise<string> {
  const script = `const module = await import(${JSON.stringify(url)});
    process.stdout.write(await module.${name}(${JSON.stringify(argument)}));`;
  const args = ["--input-type=module", "--eval", script];
  const options = { maxBuffer: Number.POSITIVE_INFINITY };
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

/**
 * Returns the Worker with the entry point at `entryPath`. Names are not minified, because stack
 * traces contain them.
 */
export async function bundleWorker(entryPath: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [entryPath],
    bundle: true,
    write: false,
    // The runtime scans the source at each start and keeps it in memory.
    minifyWhitespace: true,
    format: "esm",
    target: "es2024",
    platform: "neutral",
    mainFields: ["module", "main"],
    conditions: ["workerd", "worker", "import"],
    external: ["cloudflare:*", "node:*"],
    plugins: [consolePlugin],
    logLevel: "silent",
  });
  return outputFiles.map(({ text }) => text).join("");
}
