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

/** The compatibility date in wrangler.toml, which every host uses. */
export function compatibilityDate(): string {
  const date = readFileSync(DEPLOYMENT, "utf8").match(/^compatibility_date = "([\d-]+)"/m)?.[1];
  if (date === undefined) throw new Error("Cannot read compatibility_date in wrangler.toml");
  return date;
}
