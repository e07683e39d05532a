// Bundles the Worker into one ES module, for the hosts that run it without wrangler.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import { consolePlugin } from "./console-build.ts";

/** The entry point of the Worker on local hosts. */
const WORKER_ENTRY = fileURLToPath(new URL("../../workers/local-worker.ts", import.meta.url));

/** The deployment's configuration, which contains the compatibility date. */
const DEPLOYMENT = new URL("../../wrangler.toml", import.meta.url);

/** Returns the source of the Worker as one ES module. */
export function bundleWorker(entry: string = WORKER_ENTRY): Promise<string> {
  return bundle(entry, "esm");
}

/**
 * Bundles a module that is imported dynamically into one function, with its own copy of all dependencies. V8 only scans that
 * function until it is called. Without this, esbuild would initialize the shared dependencies lazily too, and V8 would no
 * longer treat their constants as constant.
 */
const dynamicImportPlugin: Plugin = {
  name: "dynamic-import",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /local-gateway\.ts$/ }, ({ kind, path, resolveDir }) => {
      if (kind !== "dynamic-import") return null;
      return { path, namespace: "dynamic", pluginData: join(resolveDir, path) };
    });
    onLoad({ filter: /./, namespace: "dynamic" }, async ({ pluginData }) => ({
      contents: await bundle(pluginData, "cjs"),
    }));
  },
};

async function bundle(entry: string, format: "esm" | "cjs"): Promise<string> {
  const isGateway = format === "cjs";
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    // The runtime scans the source at each start and keeps it in memory.
    minifyWhitespace: true,
    // A controller logs a stack trace when it aborts, so it keeps its names. The gateway logs none.
    minifyIdentifiers: isGateway,
    minifySyntax: isGateway,
    format,
    target: "es2024",
    platform: "neutral",
    mainFields: ["module", "main"],
    conditions: ["workerd", "worker", "import"],
    external: ["cloudflare:*", "node:*"],
    jsx: "automatic",
    jsxImportSource: "hono/jsx",
    plugins: [consolePlugin, dynamicImportPlugin],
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
