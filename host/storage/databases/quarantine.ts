// Moves a damaged database into the `quarantine` folder, so that its controller can start empty and
// recover from the other voters. `StorageGuard` does this while workerd is stopped.
//
// We first write a marker file beside the database, and keep it until the controller has recovered.
// After a crash at any point, the marker lets us finish the move and tell the controller that it
// has lost data.

import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { createPrivateFolder, flush, writeDurableFile } from "../secrets/private-files.ts";

/** The suffixes of a database's files, in the order in which they are moved. */
export const DATABASE_FILES = ["-wal", "-shm", ""];
/** The suffix of the marker. */
const MARKER_FILE = "-lost";

/**
 * How many recent copies we keep per controller, besides the first copy of an unfinished recovery.
 */
const KEPT_COPIES = 2;
const COPY_NAME = /^controller-(\d+)\.(\d+)$/;

interface Marker {
  readonly detail: string;
  /** The name of the copy with the data from before the recovery. */
  readonly first: string;
  /** The name of the copy to which the files are being moved; null when they have arrived. */
  readonly moving: string | null;
}

/**
 * Moves the files of a database that no process uses to a new folder, which it returns. Deletes
 * older copies.
 */
export function quarantine(database: string, controllerId: number, detail: string): string {
  const newest = copyNames(database, controllerId).at(-1);
  const name = `controller-${controllerId}.${newest === undefined ? 1 : numberOf(newest) + 1}`;
  const first = readMarker(database)?.first ?? name;
  writeMarker(database, { detail, first, moving: name });
  completeQuarantine(database);
  // If the marker is unreadable, delete nothing. We cannot tell which copy has the original data.
  const older = first === "" ? [] : copyNames(database, controllerId).slice(0, -KEPT_COPIES);
  for (const other of older.filter((one) => one !== first))
    rmSync(join(quarantineOf(database), other), { recursive: true });
  return join(quarantineOf(database), name);
}

/**
 * Copies the files of an intact database that no process uses to a new folder, which it returns.
 * The controller keeps its vote. Only an operator deletes the folder, because it may have the only
 * copy of committed records.
 */
export function quarantineCommitted(database: string, controllerId: number): string {
  const parent = quarantineOf(database);
  const staging = join(parent, "copying");
  const folderOf = (number: number) => join(parent, `committed-${controllerId}.${number}`);
  let number = 1;
  while (existsSync(folderOf(number))) number += 1;
  rmSync(staging, { recursive: true, force: true });
  createPrivateFolder(staging);
  for (const from of DATABASE_FILES.map((suffix) => database + suffix).filter(existsSync)) {
    copyFileSync(from, join(staging, basename(from)));
    flush(join(staging, basename(from)));
  }
  flush(staging);
  renameSync(staging, folderOf(number));
  for (const changed of [parent, dirname(parent)]) flush(changed);
  return folderOf(number);
}

/** The path of the database in a quarantined copy, or null if `folder` contains no database. */
export function databaseIn(folder: string): string | null {
  const name = readdirSync(folder).find((one) => /^[0-9a-f]{64}\.sqlite$/.test(one));
  return name === undefined ? null : join(folder, name);
}

/** Completes a move that a crash has interrupted. */
export function completeQuarantine(database: string): void {
  const marker = readMarker(database);
  if (marker === null || marker.moving === null) return;
  const folder = join(quarantineOf(database), marker.moving);
  createPrivateFolder(folder);
  for (const suffix of DATABASE_FILES) {
    const from = database + suffix;
    if (existsSync(from)) renameSync(from, join(folder, basename(from)));
  }
  for (const changed of [folder, dirname(folder), resolve(folder, "../.."), dirname(database)])
    flush(changed);
  writeMarker(database, { ...marker, moving: null });
}

/**
 * Why the former database of a controller is in quarantine; null if there was none, or if the
 * controller has recovered.
 */
export function lossOf(database: string): string | null {
  return readMarker(database)?.detail ?? null;
}

/** Removes the marker. The copies stay. */
export function endLoss(database: string): void {
  rmSync(database + MARKER_FILE, { force: true });
}

/** The paths of the quarantined databases of a controller, oldest first. */
export function quarantinedDatabases(database: string, controllerId: number): string[] {
  return copyNames(database, controllerId).map((name) =>
    join(quarantineOf(database), name, basename(database)),
  );
}

/** The quarantine folder. It is inside workerd's folder, which may be a separate file system. */
function quarantineOf(database: string): string {
  return resolve(database, "../../../quarantine");
}

/**
 * The names of a controller's copies, oldest first. They are numbered because clocks can go back.
 */
function copyNames(database: string, controllerId: number): string[] {
  const folder = quarantineOf(database);
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => COPY_NAME.exec(name)?.[1] === String(controllerId))
    .sort((a, b) => numberOf(a) - numberOf(b));
}

function numberOf(name: string): number {
  return Number(COPY_NAME.exec(name)?.[2]);
}

function readMarker(database: string): Marker | null {
  const path = database + MARKER_FILE;
  if (!existsSync(path)) return null;
  const [first = "", moving = "", detail = ""] = readFileSync(path, "utf8").split("\n");
  return {
    first: COPY_NAME.test(first) ? first : "",
    moving: COPY_NAME.test(moving) ? moving : null,
    detail,
  };
}

function writeMarker(database: string, { first, moving, detail }: Marker): void {
  writeDurableFile(database + MARKER_FILE, `${first}\n${moving ?? ""}\n${detail}\n`);
}
