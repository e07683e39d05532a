// Detects the processes that use a directory by their fcntl locks. Unlike process ids, those are valid across containers. Node cannot
// take such a lock, but SQLite does, on a range of bytes that Kafka's lock of the whole file includes.

import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";

const SQLITE_BUSY = 5;

/** Takes the lock of a Kafka log directory, and returns the function that releases it. Throws if a Kafka process has it. */
export function lockKafkaDirectory(directory: string): () => void {
  const path = join(directory, ".lock");
  // Without a journal and a commit, the file stays empty.
  const database = tryLock(path, "PRAGMA journal_mode = OFF");
  if (database === null) {
    throw new Error(
      `Another process has locked ${path}. Stop the Apache controller, and disable its service.`,
    );
  }
  return () => database.close();
}

/** Whether another process has a database open. If none has, SQLite moves its write-ahead log into it. */
export function isDatabaseOpen(path: string): boolean {
  const database = tryLock(path, "PRAGMA locking_mode = EXCLUSIVE");
  database?.close();
  return database === null;
}

function tryLock(path: string, setting: string): DatabaseSync | null {
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(path);
    database.exec(`${setting}; BEGIN EXCLUSIVE`);
    return database;
  } catch (cause) {
    database?.close();
    const { errcode = 0, message } = cause as Error & { errcode?: number };
    if (errcode % 256 === SQLITE_BUSY) return null;
    throw new Error(`Cannot lock ${path}: ${message}.`, { cause });
  }
}
