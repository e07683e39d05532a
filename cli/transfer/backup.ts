// `quorate backup`: downloads a backup and verifies it.

import { createWriteStream, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { printable } from "../command/table.ts";
import { readBackupFile } from "./sources/backup-file.ts";

/** Creates or replaces the file once the backup is complete and its checksums are right. Returns the line to print. */
export async function saveBackup(client: QuorateClient, path: string): Promise<string> {
  const isFolder = (name: string) => statSync(name, { throwIfNoEntry: false })?.isDirectory();
  if (isFolder(path)) throw new Error(`${path} is a folder. Name a file, such as metadata.backup.`);
  if (!isFolder(dirname(path))) throw new Error(`The folder ${dirname(path)} does not exist.`);
  const partial = `${path}.${process.pid}.part`;
  try {
    const file = createWriteStream(partial, { flags: "wx", mode: 0o600, flush: true });
    await pipeline(client.backups.download(), file);
    const { clusterId, end, snapshot } = readBackupFile(partial);
    let records = 0;
    for (const batch of snapshot?.batches() ?? []) records += batch.control ? 0 : batch.recordCount;
    renameSync(partial, path);
    return `Saved cluster ${printable(clusterId)} at end offset ${end.endOffset} to ${path}: ${records} records. The file contains secrets.`;
  } finally {
    rmSync(partial, { force: true });
  }
}
