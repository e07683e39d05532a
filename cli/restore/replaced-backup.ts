// Decides whether a new backup may replace a file. A scheduled job keeps running after the cluster
// has lost its storage and started empty, and the file may then be the only copy of the metadata.

import { statSync } from "node:fs";
import { readBackupFile } from "../../host/restore/sources/backup-file.ts";
import { DamagedFileError } from "../../host/restore/sources/batch-file.ts";
import type { MetadataCopy } from "../../host/restore/sources/metadata-copy.ts";
import { type LogGap, sourceEndBefore } from "../../src/protocol/log-gap.ts";
import { decodeRecord, recordTypeOf } from "../../src/protocol/metadata-record.ts";
import { readRecords } from "../../src/protocol/record-batch.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import { logGapOf } from "../../src/state/table/rows/record-row.ts";

/** The records that show which history a backup belongs to. */
interface History {
  readonly gaps: readonly LogGap[];
  /** The broker epoch of each registration, by its incarnation ID. */
  readonly registrations: ReadonlyMap<string, number>;
}

const RECOVERY = "If the cluster has lost its metadata, see docs/operating/recovery.md.";

/** Throws unless `path` is missing, empty, a damaged backup, or an earlier state of `backup`. */
export function requireReplaceable(path: string, backup: MetadataCopy): void {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return;
  const history = historyOf(backup);
  let reason: string | null;
  try {
    const conflict = conflictOf(readBackupFile(path), backup, history);
    reason = conflict && `${path} ${conflict}. ${RECOVERY}`;
  } catch (error) {
    reason = error instanceof DamagedFileError ? null : (error as Error).message;
  }
  if (reason !== null)
    throw new Error(`${reason} Nothing was saved. Move the file away, or choose another name.`);
}

function conflictOf(old: MetadataCopy, backup: MetadataCopy, history: History): string | null {
  const { clusterId, end } = backup;
  if (old.clusterId !== clusterId)
    return `is a backup of cluster ${old.clusterId}, but this is cluster ${clusterId}`;
  if (old.end.endOffset > end.endOffset || old.end.epoch > end.epoch)
    return `is newer than the cluster: it ends at offset ${old.end.endOffset} in epoch ${old.end.epoch}, and the cluster at offset ${end.endOffset} in epoch ${end.epoch}`;
  const isLost = compareEnds(old.end, sourceEndBefore(history.gaps, old.end) ?? end) > 0;
  // A broker epoch is the offset of the registration. If that is before the end of the old backup,
  // the same history would have it there too.
  const known = historyOf(old).registrations;
  const hasForked = history.registrations
    .entries()
    .some(([id, epoch]) => epoch < old.end.endOffset && !known.has(id));
  return isLost || hasForked
    ? "has changes that the cluster has never had or has lost, although it has the same cluster ID"
    : null;
}

function historyOf({ snapshot }: MetadataCopy): History {
  const gaps: LogGap[] = [];
  const registrations = new Map<string, number>();
  for (const batch of snapshot?.batches() ?? []) {
    for (const { value } of batch.control ? [] : readRecords(batch)) {
      if (!["noOp", "registerBroker"].includes(recordTypeOf(value))) continue;
      const record = decodeRecord(value);
      if (record.type === "logGap") gaps.push(logGapOf(record));
      if (record.type === "registerBroker")
        registrations.set(record.data.incarnationId, Number(record.data.brokerEpoch));
    }
  }
  return { gaps, registrations };
}
