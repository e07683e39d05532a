// Damage in the files of a database that SQLite would not report as such.

import { closeSync, openSync, readSync, statSync } from "node:fs";
import { writeAheadLogDamage } from "./write-ahead-log.ts";

/**
 * SQLite opens a file with a higher write version as read-only
 * (https://sqlite.org/fileformat2.html, section 1.3.3).
 */
const MAX_WRITE_VERSION = 2;
const WRITE_VERSION_POSITION = 18;

/**
 * Describes the damage, or returns null if the database is intact or absent. The database must not
 * be in use. Throws file system errors.
 */
export function databaseDamage(path: string): string | null {
  if (sizeOf(path) === 0) {
    // SQLite would silently delete a write-ahead log that has no database.
    return sizeOf(`${path}-wal`) === 0 ? null : "a write-ahead log has no database";
  }
  if (byteAt(path, WRITE_VERSION_POSITION) > MAX_WRITE_VERSION) {
    return "the header of the database is invalid";
  }
  return writeAheadLogDamage(path);
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

function byteAt(path: string, position: number): number {
  const bytes = Buffer.alloc(1);
  const file = openSync(path, "r");
  try {
    readSync(file, bytes, 0, 1, position);
  } finally {
    closeSync(file);
  }
  return bytes.readUInt8();
}
