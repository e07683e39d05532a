// Keeps `quorate dev` and `wrangler dev` from using their common data at the same time. Wrangler
// takes no lock, and two runtimes would run each voter twice, which corrupts all logs.

import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { isHostRunning } from "../../host/storage/data/data-lock.ts";
import { isDatabaseOpen } from "../../host/storage/data/kernel-lock.ts";

/** Wrangler's default, so plain `wrangler dev` has the same clusters. */
export const DEFAULT_DATA = ".wrangler/state";

/** Miniflare has a folder `<Worker>-<class>` for each Durable Object class. */
function classFolders(data: string): string[] {
  const parent = join(data, "v3/do");
  return existsSync(parent) ? readdirSync(parent).map((name) => join(parent, name)) : [];
}

/** The names of the Workers that have stored Durable Objects in a data folder. */
export function storedWorkers(data: string): string[] {
  return [...new Set(classFolders(data).flatMap((path) => /^.+(?=-)/.exec(basename(path)) ?? []))];
}

/** Throws if a runtime has the Durable Objects of a data folder open. */
export function requireNoWranglerDev(data: string): void {
  // workerd opens this database of each class at its start, even if no object runs.
  const paths = classFolders(data).map((folder) => join(folder, "metadata.sqlite"));
  if (!paths.some(isDatabaseOpen)) return;
  throw new Error(
    `Data folder ${data} is in use, probably by \`wrangler dev\`. Stop that command, or use --data for another folder.`,
  );
}

/** In the build command of `wrangler dev`, throws if `quorate dev` runs on the default data. */
export function requireNoQuorateDev(): void {
  if (process.env.WRANGLER_COMMAND !== "dev" || !isHostRunning(DEFAULT_DATA)) return;
  throw new Error(
    `Data folder ${DEFAULT_DATA} is in use by \`npm start\` or \`quorate dev\`. Stop that command before you run \`wrangler dev\`.`,
  );
}
