// Moves the databases of the controllers when a data folder is used with another number of processes than before.

import { createHash, createHmac } from "node:crypto";
import { existsSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { databaseDamage } from "../storage/databases/database-damage.ts";
import {
  completeQuarantine,
  DATABASE_FILES,
  lossOf,
  MARKER_FILE,
  quarantinedDatabases,
} from "../storage/databases/quarantine.ts";
import { createPrivateFolder } from "../storage/secrets/private-files.ts";
import { STORAGE_FOLDER, UNIQUE_KEY } from "./process-config.ts";

const ID_BYTES = 16;

/** The folder of the process with all controllers. */
export function singleFolder(data: string): string {
  return join(data, "single");
}

/** The folder with one folder for each controller process. */
export function processesFolder(data: string): string {
  return join(data, "processes");
}

/** The folder in the metadata directory of `quorate controller`, with the database and the lock. */
export function processFolder(directory: string): string {
  return join(directory, "quorate");
}

/** The folder of a controller process, below `processesFolder`. */
function controllerFolder(processes: string, controllerId: number): string {
  return join(processes, `controller-${controllerId}`);
}

/**
 * Moves the databases to where one process, or one process per controller, expects them. No process may use them. The next
 * call completes an interrupted one, for either layout.
 */
export function moveDatabases(
  data: string,
  controllerIds: readonly number[],
  processes: boolean,
): void {
  const moves = controllerIds.flatMap((id) => {
    const single = databaseOf(singleFolder(data), id);
    const own = databaseOf(controllerFolder(processesFolder(data), id), id);
    const earlier = databaseOfEarlierBuild(data, id);
    const to = processes ? own : single;
    return [processes ? single : own, earlier].map((from) => ({ from, to }));
  });
  const present = new Set(moves.flatMap(({ from, to }) => [from, to]).filter(existsSync));
  if (present.size > controllerIds.length) {
    throw new Error(
      `Data folder ${data} contains two clusters. Move ${singleFolder(data)} or ${processesFolder(data)} to another place, or use --data for another folder.`,
    );
  }
  for (const { from, to } of moves) {
    completeQuarantine(from);
    for (const suffix of [MARKER_FILE, ...DATABASE_FILES]) {
      if (!existsSync(from + suffix)) continue;
      createPrivateFolder(join(to, ".."));
      renameSync(from + suffix, to + suffix);
    }
  }
}

/** Removes all files of a deleted controller in both layouts, except a database that the single process has open. */
export function removeControllerFiles(
  data: string,
  controllerId: number,
  { isOpen }: { readonly isOpen: boolean },
): void {
  const single = databaseOf(singleFolder(data), controllerId);
  const suffixes = isOpen ? [MARKER_FILE] : [MARKER_FILE, ...DATABASE_FILES];
  const paths = [
    controllerFolder(processesFolder(data), controllerId),
    ...quarantinedDatabases(single, controllerId).map(dirname),
    ...suffixes.map((suffix) => single + suffix),
  ];
  for (const path of paths) rmSync(path, { recursive: true, force: true });
}

/** The existing database of a controller in a data folder of either layout, or in a metadata directory; null when there is none. */
export function findDatabase(data: string, controllerId: number): string | null {
  return databasePaths(data, controllerId).find(existsSync) ?? null;
}

/** Where the database of a controller is in each layout. */
export function databasePaths(data: string, controllerId: number): string[] {
  const folders = [
    singleFolder(data),
    controllerFolder(processesFolder(data), controllerId),
    processFolder(data),
  ];
  return folders.map((folder) => databaseOf(folder, controllerId));
}

/**
 * Why the database of a stopped controller may lack changes that it has acknowledged; null if nothing suggests that. Covers an
 * interrupted move, which leaves the write-ahead log in the other layout.
 */
export function incompletenessOf(data: string, controllerId: number): string | null {
  const reasons = databasePaths(data, controllerId).map(
    (path) => databaseDamage(path) ?? lossOf(path),
  );
  return reasons.find((reason) => reason !== null) ?? null;
}

/** The database of a controller in the folder of its process. */
export function databaseOf(folder: string, controllerId: number): string {
  return join(folder, STORAGE_FOLDER, UNIQUE_KEY, fileName(UNIQUE_KEY, controllerId));
}

/** Where Miniflare kept the database of a controller when it ran all controllers. */
function databaseOfEarlierBuild(data: string, controllerId: number): string {
  const uniqueKey = "quorate-ControllerObject";
  return join(singleFolder(data), "do", uniqueKey, fileName(uniqueKey, controllerId));
}

/** workerd names a database after the id of its Durable Object, which it derives from the key and the object's name. */
function fileName(uniqueKey: string, controllerId: number): string {
  const key = createHash("sha256").update(uniqueKey).digest();
  const mac = (bytes: Uint8Array): Buffer => {
    return createHmac("sha256", key).update(bytes).digest().subarray(0, ID_BYTES);
  };
  const name = mac(Buffer.from(`controller-${controllerId}`));
  return `${Buffer.concat([name, mac(name)]).toString("hex")}.sqlite`;
}
