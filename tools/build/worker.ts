// Bundles the Worker into one ES module, for the hosts that run it without Wrangler. In a clone, this is the module `#worker`.

import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { consolePlugin } from "./console.ts";

const WORKER_ENTRY = fileURLToPath(new URL("../../workers/index.ts", import.meta.url));

let source: Promise<string> | undefined;

/** Returns the Worker with its console. A process bundles it once, in memory, so concurrent starts share no file. */
export function builtWorker(): Promise<string> {
  source ??= bundleWorker(WORKER_ENTRY);
  return source;
}

/** Returns the Worker with the entry point at `entryPath`. Names are not minified, because stack traces contain them. */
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
