// Files that only their owner can read. The databases contain the passwords of brokers and the keys
// of SCRAM users.

import {
  chmodSync,
  closeSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isMainThread } from "node:worker_threads";

export const FILE_MODE = 0o600;
export const FOLDER_MODE = 0o700;
const UMASK = 0o077;
/** The path of a socket has at most 103 bytes on macOS and 107 on Linux. */
export const MAX_SOCKET_FOLDER_BYTES = 87;

/** Creates a folder and its missing parents. */
export function createPrivateFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: FOLDER_MODE });
}

/**
 * Creates a folder for sockets with names of up to 15 bytes: `preferred`, or a temporary one if
 * that path is too long.
 */
export function createSocketFolder(preferred: string): string {
  const fits = Buffer.byteLength(preferred) <= MAX_SOCKET_FOLDER_BYTES;
  const folder = fits ? preferred : mkdtempSync(join(tmpdir(), "quorate-sockets-"));
  createPrivateFolder(folder);
  return folder;
}

/**
 * Replaces a file. It is created anew, because an existing one may be a link, or be open in another
 * user's process.
 */
export function writePrivateFile(path: string, text: string | Uint8Array): void {
  rmSync(path, { force: true });
  writeFileSync(path, text, { mode: FILE_MODE, flag: "wx" });
}

/**
 * Replaces a file as a whole, and returns when it is on disk. After a crash it has either the old
 * or the new content.
 */
export function writeDurableFile(path: string, text: string | Uint8Array, mode?: number): void {
  writePrivateFile(`${path}.new`, text);
  if (mode !== undefined) setMode(`${path}.new`, mode);
  flush(`${path}.new`);
  renameSync(`${path}.new`, path);
  flush(dirname(path));
}

function setMode(path: string, mode: number): void {
  try {
    chmodSync(path, mode);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EPERM") throw cause;
    const message = `Cannot set the permissions of ${path}, which belongs to user ${statSync(path).uid}. Change its owner. Windows folders and SMB shares do not allow that, so use a Linux file system instead, such as a named volume.`;
    throw new Error(message, { cause });
  }
}

/** Returns when a file, or the list of names in a folder, is on disk. */
export function flush(path: string): void {
  // Windows cannot flush a folder, or a file that is opened for reading.
  if (process.platform === "win32") return;
  const file = openSync(path, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Removes the permissions of other users from a file, or from a folder with its contents. Does not
 * follow links.
 */
export function makePrivate(path: string): void {
  const stats = lstatSync(path);
  if (stats.isSymbolicLink()) return;
  setMode(path, stats.isDirectory() ? FOLDER_MODE : FILE_MODE);
  for (const name of stats.isDirectory() ? readdirSync(path) : []) {
    try {
      makePrivate(join(path, name));
    } catch {
      // Skip this entry, which the private parent folder protects anyway. It may be one
      // controller's read-only or failed disk, and the other controllers can run without it.
    }
  }
}

/**
 * Calls `create` with a private umask, which covers the files and sockets that it creates
 * synchronously. Child processes that it starts inherit the umask.
 */
export function withPrivateUmask<T>(create: () => T): T {
  // Worker threads cannot set the umask, and test runners may run `quorate/testing` in such a
  // thread. The private data folder still protects the files.
  if (!isMainThread) return create();
  const previous = process.umask(UMASK);
  try {
    return create();
  } finally {
    process.umask(previous);
  }
}
