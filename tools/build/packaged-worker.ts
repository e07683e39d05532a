// The module `#worker` of the npm package. It becomes a part of the command in dist/, next to the
// bundled Worker.

import { readFile } from "node:fs/promises";

/** Returns the Worker with its console. */
export function builtWorker(): Promise<string> {
  return readFile(new URL("worker.js", import.meta.url), "utf8");
}

/** Returns the files of the console by their paths. */
export async function consoleFiles(): Promise<Record<string, string>> {
  return JSON.parse(await readFile(new URL("console.json", import.meta.url), "utf8"));
}
