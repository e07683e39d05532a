/** Loads the modules with which a checkout of this repository starts its own build. The clients are those of this one. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Older revisions have the second path. */
const SIDES = ["harness/side/quorate-side.ts", "bench/side/quorate-side.ts"];
const SERVERS = "bench/http/quorate-servers.ts";

/** Throws unless the folder is a checkout with its dependencies. */
export function checkCheckout(checkoutPath: string): void {
  if (!existsSync(join(checkoutPath, SERVERS))) {
    throw new Error(
      `${checkoutPath} is not a checkout of Quorate. Create one: git worktree add <folder> <revision>`,
    );
  }
  if (!existsSync(join(checkoutPath, "node_modules"))) {
    throw new Error(`${checkoutPath} has no node_modules. Run npm ci there.`);
  }
}

export function quorateSideOf(
  checkoutPath: string,
): Promise<typeof import("../../harness/side/quorate-side.ts")> {
  const paths = SIDES.map((path) => join(checkoutPath, path));
  return import(pathToFileURL(paths.find(existsSync) ?? paths[0]!).href);
}

export function quorateServersOf(
  checkoutPath: string,
): Promise<typeof import("../http/quorate-servers.ts")> {
  return import(pathToFileURL(join(checkoutPath, SERVERS)).href);
}
