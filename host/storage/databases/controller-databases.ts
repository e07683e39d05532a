// Where the databases of the controllers are, in a data folder of `quorate start` and in a metadata
// directory.

import { createHash, createHmac } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { databaseDamage } from "./database-damage.ts";
import { lossOf } from "./quarantine.ts";

/** The subfolder in which a workerd process keeps its databases. */
export const STORAGE_FOLDER = "storage";

/**
 * Part of the names of the database files. A change would make the databases of existing clusters
 * unreachable.
 */
export const UNIQUE_KEY = "quorate-controller";

const ID_BYTES = 16;

/** The folder of the workerd process that runs all controllers of a plain `quorate start`. */
export function singleFolder(data: string): string {
  return join(data, "single");
}

/** The folder of `quorate start --processes`. */
export function processesFolder(data: string): string {
  return join(data, "processes");
}

/**
 * The folder in the metadata directory of `quorate controller`, with the database and the sockets.
 */
export function processFolder(directory: string): string {
  return join(directory, "quorate");
}

/** The metadata directory of a controller of `quorate start --processes`. */
export function launchedDirectory(data: string, controllerId: number): string {
  return join(processesFolder(data), `controller-${controllerId}`);
}

/**
 * The existing database of a controller in a data folder of either layout, or in a metadata
 * directory; null when there is none.
 */
export function findDatabase(data: string, controllerId: number): string | null {
  return databasePaths(data, controllerId).find(existsSync) ?? null;
}

/** Where the database of a controller is in each layout. */
export function databasePaths(data: string, controllerId: number): string[] {
  const folders = [
    singleFolder(data),
    processFolder(launchedDirectory(data, controllerId)),
    processFolder(data),
  ];
  return folders.map((folder) => databaseOf(folder, controllerId));
}

/**
 * Why the database of a stopped controller may lack changes that it has acknowledged; null if
 * nothing suggests that.
 */
export function incompletenessOf(data: string, controllerId: number): string | null {
  const reasons = databasePaths(data, controllerId).map(
    (path) => databaseDamage(path) ?? lossOf(path),
  );
  return reasons.find((reason) => reason !== null) ?? null;
}

/** The database of a controller in the folder of its process. */
export function databaseOf(folder: string, controllerId: number): string {
  return join(folder, STORAGE_FOLDER, UNIQUE_KEY, fileName(controllerId));
}

/**
 * workerd names a database after the id of its Durable Object, which it derives from the key and
 * the object's name.
 */
function fileName(controllerId: number): string {
  const key = createHash("sha256").update(UNIQUE_KEY).digest();
  const mac = (bytes: Uint8Array): Buffer => {
    return createHmac("sha256", key).update(bytes).digest().subarray(0, ID_BYTES);
  };
  const name = mac(Buffer.from(`controller-${controllerId}`));
  return `${Buffer.concat([name, mac(name)]).toString("hex")}.sqlite`;
}
