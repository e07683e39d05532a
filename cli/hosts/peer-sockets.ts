// The sockets between controller processes: Unix sockets in a private folder. Other users and web pages cannot connect to them.
// Unlike a TCP port, no other user can take one over while its controller restarts, and so learn the cluster secret.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createPrivateFolder } from "../secrets/private-files.ts";
import { newSecret } from "../secrets/secret-sources.ts";

/** The path of a socket has at most 103 bytes on macOS and 107 on Linux. */
const MAX_FOLDER_BYTES = 90;

export class PeerSockets {
  /** New for each start, and never stored. */
  readonly clusterSecret = newSecret();
  readonly #folder: string;

  /** The sockets are below `dataPath`, or in a temporary folder if that path is too long. */
  constructor(dataPath: string) {
    const folder = resolve(dataPath, "peers");
    const fits = Buffer.byteLength(folder) <= MAX_FOLDER_BYTES;
    this.#folder = fits ? folder : mkdtempSync(join(tmpdir(), "quorate-peers-"));
    createPrivateFolder(this.#folder);
  }

  pathOf(controllerId: number): string {
    return join(this.#folder, `${controllerId}.sock`);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
