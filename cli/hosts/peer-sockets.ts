// The sockets between controller processes: Unix sockets in a private folder. Other users and web pages cannot connect to them.
// Unlike a TCP port, no other user can take one over while its controller restarts, and so learn the cluster secret.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createPrivateFolder } from "../secrets/private-files.ts";
import { newSecret } from "../secrets/secret-sources.ts";

/** The path of a socket has at most 103 bytes on macOS and 107 on Linux. */
const MAX_FOLDER_BYTES = 90;

/** Creates a private folder for sockets with names of up to 12 bytes: `preferred`, or a temporary one if that path is too long. */
export function createSocketFolder(preferred: string): string {
  const fits = Buffer.byteLength(preferred) <= MAX_FOLDER_BYTES;
  const folder = fits ? preferred : mkdtempSync(join(tmpdir(), "quorate-peers-"));
  createPrivateFolder(folder);
  return folder;
}

export class PeerSockets {
  /** New for each start, and never stored. */
  readonly clusterSecret = newSecret();
  readonly #folder: string;

  constructor(dataPath: string) {
    this.#folder = createSocketFolder(resolve(dataPath, "peers"));
  }

  pathOf(controllerId: number): string {
    return join(this.#folder, `${controllerId}.sock`);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
