// `quorate backup`: downloads a backup and verifies it.

import { createWriteStream, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { showProgress } from "../../host/output/progress.ts";
import { readBackupFile } from "../../host/restore/sources/backup-file.ts";
import { usageError } from "../command/exit-status.ts";
import { changeOutput, type Output } from "../command/output.ts";
import { requireReplaceable } from "./replaced-backup.ts";

/** Someone who types `quorate backup list` does not expect a file named `list`, full of secrets. */
const LIKELY_SUBCOMMAND =
  /^(list|ls|show|describe|status|create|save|download|delete|restore|verify|test|check|help)$/;

/**
 * Creates the file once the backup is complete and its checksums are right. It replaces only an
 * earlier backup of the same history.
 */
export async function saveBackup(client: QuorateClient, path: string): Promise<Output> {
  if (LIKELY_SUBCOMMAND.test(path)) {
    throw usageError(
      [
        `\`quorate backup\` takes a file name, and has no subcommand "${path}". Nothing was saved.`,
        "  To make a backup:             quorate backup metadata.backup",
        "  To test a backup:             quorate verify metadata.backup",
        "  To find the newest one in R2: quorate cluster describe <name>",
      ].join("\n"),
    );
  }
  const isFolder = (name: string) => statSync(name, { throwIfNoEntry: false })?.isDirectory();
  if (isFolder(path)) throw new Error(`${path} is a folder. Name a file, such as metadata.backup.`);
  if (!isFolder(dirname(path))) throw new Error(`The folder ${dirname(path)} does not exist.`);
  const partial = `${path}.${process.pid}.part`;
  try {
    const file = createWriteStream(partial, { flags: "wx", mode: 0o600, flush: true });
    showProgress("Waiting for the snapshot");
    await pipeline(client.backups.download(), withProgress, file);
    showProgress("Checking the backup");
    const backup = readBackupFile(partial);
    const { clusterId, end, snapshot } = backup;
    let records = 0;
    for (const batch of snapshot?.batches() ?? []) records += batch.control ? 0 : batch.recordCount;
    requireReplaceable(path, backup);
    renameSync(partial, path);
    return changeOutput(
      `Saved cluster ${clusterId} at end offset ${end.endOffset} to ${path}: ${records} records. The file contains secrets.`,
      { path, cluster_id: clusterId, end_offset: end.endOffset, records },
    );
  } finally {
    rmSync(partial, { force: true });
  }
}

async function* withProgress(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let receivedBytes = 0;
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    // Peek at the size in the header, only to show a percentage. The header is verified later.
    if (receivedBytes === 0)
      sizeBytes = Number(/"size_bytes":(\d+)/.exec(new TextDecoder().decode(chunk))?.[1] ?? 0);
    receivedBytes += chunk.length;
    showProgress("Downloading the backup", receivedBytes, sizeBytes);
    yield chunk;
  }
}
