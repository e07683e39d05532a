// Builds the web console into the module `#console-files`, which the Worker imports.

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type Plugin } from "esbuild";
import { licenseComment } from "./licenses.ts";

const SOURCES = fileURLToPath(new URL("../../console", import.meta.url));
const DIST = join(SOURCES, "dist");

async function consoleModule(): Promise<string> {
  return `export default ${await consoleJson()};\n`;
}

/** An object with the page at "/", and the other files at paths that contain their hash. */
export async function consoleJson(): Promise<string> {
  const { outputFiles, metafile } = await build({
    entryPoints: ["main.tsx", "styles/style.css", "icon.svg"].map((name) => join(SOURCES, name)),
    outdir: DIST,
    loader: { ".svg": "copy" },
    alias: { "eventsource-parser": join(SOURCES, "no-event-streams.ts") },
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    format: "esm",
    target: "es2024",
    logLevel: "silent",
  });
  let page = readFileSync(join(SOURCES, "index.html"), "utf8");
  const files: Record<string, string> = {};
  for (const { path, text: built } of outputFiles) {
    const text = path.endsWith(".js") ? built + licenseComment(metafile) : built;
    const hash = createHash("sha256").update(text).digest("hex").slice(0, 12);
    const served = `/assets/${hash}/${basename(path)}`;
    files[served] = text;
    page = page.replaceAll(`"${basename(path)}"`, `"${served}"`);
  }
  return JSON.stringify({ ...files, "/": page });
}

/** Provides the module from memory. */
export const consolePlugin: Plugin = {
  name: "console",
  setup(bundle) {
    bundle.onResolve({ filter: /^#console-files$/ }, ({ path }) => ({
      path,
      namespace: "console",
    }));
    bundle.onLoad({ filter: /./, namespace: "console" }, async () => ({
      contents: await consoleModule(),
    }));
  },
};

/** Writes the module for Wrangler, at the path in `imports` of package.json. */
export async function writeConsoleModule(): Promise<void> {
  const source = await consoleModule();
  const path = join(DIST, "files.js");
  // `wrangler dev` watches the folder, so each write starts another build.
  if (existsSync(path) && readFileSync(path, "utf8") === source) return;
  mkdirSync(DIST, { recursive: true });
  writeFileSync(`${path}.${process.pid}`, source);
  renameSync(`${path}.${process.pid}`, path);
}
