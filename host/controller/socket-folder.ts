// Provides the folder for a host's Unix sockets. It is in the data directory, because servers
// delete old files from their temporary folder. Socket paths must be short, so if the folder's path
// is too long, we reach it through a temporary symbolic link.

import { existsSync, lutimesSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  createPrivateFolder,
  FOLDER_MODE,
  MAX_SOCKET_FOLDER_BYTES,
} from "../storage/secrets/private-files.ts";

const RENEWAL_MS = 1000;

/** Creates `folder`, and returns a path to it that is short enough for sockets. */
export function openSocketFolder(folder: string): { readonly path: string; remove(): void } {
  createPrivateFolder(folder);
  const removeSockets = (): void => rmSync(folder, { recursive: true, force: true });
  if (Buffer.byteLength(folder) <= MAX_SOCKET_FOLDER_BYTES)
    return { path: folder, remove: removeSockets };
  const link = join(mkdtempSync(join(tmpdir(), "quorate-sockets-")), "link");
  symlinkSync(folder, link);
  const timer = setInterval(() => renewLink(link, folder), RENEWAL_MS).unref();
  const remove = (): void => {
    clearInterval(timer);
    rmSync(dirname(link), { recursive: true, force: true });
    removeSockets();
  };
  return { path: link, remove };
}

/** Keeps the link from being deleted for its age, and creates it again if it was deleted anyway. */
function renewLink(link: string, folder: string): void {
  try {
    if (existsSync(link)) {
      lutimesSync(link, new Date(), new Date());
      return;
    }
    // Other users may have seen the folder's name and created it, so do not reuse an existing
    // folder.
    rmSync(dirname(link), { recursive: true, force: true });
    mkdirSync(dirname(link), FOLDER_MODE);
    symlinkSync(folder, link);
  } catch {
    // Open connections do not need the link, and the next renewal tries again.
  }
}
