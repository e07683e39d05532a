// Bundles the Worker into one ES module, for the hosts that run it without wrangler.

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { consolePlugin } from "./console-build.ts";

/** The entry point of the deployed Worker. */
const WORKER_ENTRY = fileURLToPath(new URL("../../workers/index.ts", import.meta.url));

/** The deployment's configuration, which contains the compatibility date. */
const DEPLOYMENT = new URL("../../wrangler.toml", import.meta.url);

/** Returns the source of the Worker as one ES module. */
export async function bundleWorker(entry: string = WORKER_ENTRY): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    // The runtime keeps the source in memory. Names stay, so stack traces remain readable.
    minifyWhitespace: true,
    format: "esm",
    target: "es2024",
    platform: "neutral",
    mainFields: ["module", "main"],
    conditions: ["workerd", "worker", "import"],
    external: ["cloudflare:*", "node:*"],
    jsx: "automatic",
    jsxImportSource: "hono/jsx",
    plugins: [consolePlugin],
    logLevel: "silent",
  });
  const source = outputFiles[0]?.text;
  if (source === undefined) throw new Error(`Cannot bundle ${entry}: no output`);
  return source;
}

/** The behaviour of the runtime, with the field names of workerd and Miniflare. */
export interface Compatibility {
  readonly compatibilityDate: string;
  readonly compatibilityFlags: string[];
}

/** The compatibility date and flags in wrangler.toml, which every host uses. */
export function compatibility(): Compatibility {
  const text = readFileSync(DEPLOYMENT, "utf8");
  const compatibilityDate = text.match(/^compatibility_date = "([\d-]+)"/m)?.[1];
  if (compatibilityDate === undefined)
    throw new Error("Cannot read compatibility_date in wrangler.toml");
  const flags = text.match(/^compatibility_flags = \[([^\]]*)\]/m)?.[1] ?? "";
  return { compatibilityDate, compatibilityFlags: flags.match(/(?<=")\w+(?=")/g) ?? [] };
}
