// Locks a directory exclusively. The kernel releases the lock when its process exits, and it works
// across containers. Node has no API for file locks, so we use two workarounds:
// - Kafka's fcntl lock on `.lock`, through SQLite. It keeps Apache Kafka out.
// - flock(2) on the directory, if we can: on Linux it needs the `flock` program. A child can
//   inherit this lock, and deleting files does not break it.

import { spawnSync } from "node:child_process";
import { closeSync, constants, existsSync, openSync, statSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { withPrivateUmask } from "../secrets/private-files.ts";

/**
 * The owner of the lock must not open this file in any other way: closing it would release the
 * fcntl lock.
 */
export const LOCK_FILE = ".lock";

const SQLITE_BUSY = 5;
/** The flag of open(2) on macOS. */
const O_EXLOCK = 0x20;
const FLOCK_CONFLICT_STATUS = 1;

export interface DirectoryLock extends Disposable {
  /** A child process that inherits this descriptor keeps the directory locked until it exits. */
  readonly descriptor: number | undefined;
  release(): void;
}

/** Why a lock was not obtained: it has another owner, or this machine lacks that kind of lock. */
type NoLock = "taken" | "unavailable";

/** The garbage collector would close a database without a reference, and so release its lock. */
const lockedFiles = new Set<DatabaseSync>();

/**
 * Locks an existing directory. Returns null if it is already locked, even by this process, and
 * throws on any other failure.
 */
export function tryLock(directory: string): DirectoryLock | null {
  const { ino } = statSync(directory);
  const flock = tryFlock(directory);
  if (flock === "taken") return null;
  let descriptor = flock === "unavailable" ? undefined : flock;
  let file: DatabaseSync | "taken" | undefined;
  const release = (): void => {
    if (typeof file === "object" && lockedFiles.delete(file)) file.close();
    if (descriptor !== undefined) closeSync(descriptor);
    descriptor = undefined;
  };
  try {
    file = tryFcntlLock(join(directory, LOCK_FILE), { readOnly: false });
  } catch (error) {
    release();
    throw error;
  }
  if (typeof file === "object") lockedFiles.add(file);
  // The previous owner may have renamed the directory before it released the lock.
  const isSame = statSync(directory, { throwIfNoEntry: false })?.ino === ino;
  if (file !== "taken" && isSame) return { descriptor, release, [Symbol.dispose]: release };
  release();
  return null;
}

/**
 * Whether a process has locked a directory. Changes no file, but a simultaneous `tryLock` can fail.
 */
export function isLocked(directory: string): boolean {
  const flock = tryFlock(directory);
  if (flock === "taken") return true;
  if (flock !== "unavailable") closeSync(flock);
  const path = join(directory, LOCK_FILE);
  if (!existsSync(path)) return false;
  const file = tryFcntlLock(path, { readOnly: true });
  if (typeof file === "object") file.close();
  return file === "taken";
}

/**
 * Whether another process has a SQLite database in WAL mode open. False if the database cannot be
 * read.
 */
export function isDatabaseOpen(path: string): boolean {
  if (!existsSync(path)) return false;
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(path);
    database.exec("PRAGMA locking_mode = EXCLUSIVE; PRAGMA schema_version");
    return false;
  } catch (error) {
    return isBusy(error);
  } finally {
    database?.close();
  }
}

function isBusy(error: unknown): boolean {
  const { errcode = 0 } = error as { errcode?: number };
  return errcode % 256 === SQLITE_BUSY;
}

/**
 * Takes the fcntl lock by opening the file as a database, which holds the lock until it is closed.
 * SQLite locks only a byte range, but that conflicts with Kafka's lock on the whole file.
 */
function tryFcntlLock(path: string, { readOnly }: { readOnly: boolean }): DatabaseSync | "taken" {
  let database: DatabaseSync | undefined;
  try {
    database = withPrivateUmask(() => new DatabaseSync(path, { readOnly }));
    // Without a commit the file stays empty, so the lock needs no space on the disk.
    database.exec(
      readOnly ? "PRAGMA schema_version" : "PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE",
    );
    return database;
  } catch (cause) {
    database?.close();
    if (isBusy(cause)) return "taken";
    const { message } = cause as Error;
    throw new Error(
      `Cannot lock ${path}: ${message}. It must be an empty file that this user can write.`,
      { cause },
    );
  }
}

/** The descriptor that holds the lock. */
function tryFlock(directory: string): number | NoLock {
  if (process.platform === "darwin") {
    try {
      return openSync(directory, constants.O_RDONLY | constants.O_NONBLOCK | O_EXLOCK);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "EAGAIN" ? "taken" : "unavailable";
    }
  }
  if (process.platform !== "linux") return "unavailable";
  const descriptor = openSync(directory, "r");
  // The lock belongs to the open file, so it remains after the program has exited.
  const { status } = spawnSync("flock", ["-n", "3"], {
    stdio: ["ignore", "ignore", "ignore", descriptor],
  });
  if (status === 0) return descriptor;
  closeSync(descriptor);
  return status === FLOCK_CONFLICT_STATUS ? "taken" : "unavailable";
}
