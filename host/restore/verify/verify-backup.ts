// Tests a backup file by loading it as a restore would. It needs no cluster and no network.

import { accessSync, constants, statSync } from "node:fs";
import { requireSupported, requireValidTopics } from "../checks.ts";
import { describeContents } from "../plan-lines.ts";
import { replay } from "../replay.ts";
import { readBackupFile } from "../sources/backup-file.ts";
import { Workspace } from "../sources/workspace.ts";

interface BackupVerdict {
  readonly isRestorable: boolean;
  /** The verdict, followed by the backup's contents or by the reason for the failure. */
  readonly lines: readonly string[];
}

/** Throws if `path` is not a readable file, because that says nothing about the backup. */
export function verifyBackup(path: string): BackupVerdict {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`${path} does not exist.`);
  if (stats.isDirectory())
    throw new Error(`${path} is a folder. Name a backup file, or check a data folder with --data.`);
  accessSync(path, constants.R_OK);
  using workspace = new Workspace();
  try {
    const copy = readBackupFile(path);
    const replayed = replay(copy, workspace);
    requireSupported(replayed);
    requireValidTopics(copy.snapshot?.batches() ?? []);
    const lines = [
      "The backup is intact, and can be restored.",
      `Cluster: ${copy.clusterId}, end offset ${copy.end.endOffset}`,
      `Contents: ${describeContents(replayed.view)}`,
      ...(copy.notes ?? []),
    ];
    return { isRestorable: true, lines };
  } catch (error) {
    const lines = ["The backup cannot be restored.", (error as Error).message];
    return { isRestorable: false, lines };
  }
}
