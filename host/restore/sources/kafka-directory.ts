// Reads the metadata directory of an Apache Kafka controller or broker. Changes nothing in it.

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { Batch } from "../../../src/protocol/record-batch.ts";
import type { EpochEnd } from "../../../src/raft/storage/raft-log.ts";
import { isMetadataDirectory, METADATA_FOLDER } from "../../storage/data/metadata-directory.ts";
import { checkpointBatches, DamagedFileError, fileBatches } from "./batch-file.ts";
import { type EpochStart, readEpochStarts, readIdentity, rootOf } from "./log-directory.ts";
import type { Checkpoint, MetadataCopy } from "./metadata-copy.ts";
import { QUORUM_STATE, readQuorumState, readStaticVoterIds } from "./quorum-state.ts";

/**
 * `path` is `__cluster_metadata-0` or its parent; null if it is neither. Throws for missing and
 * damaged files.
 */
export function readKafkaDirectory(path: string): MetadataCopy | null {
  const root = rootOf(path);
  const folder = join(root, METADATA_FOLDER);
  if (!existsSync(folder) || isMetadataDirectory(root)) return null;
  const identity = readIdentity(root);
  const names = readdirSync(folder).sort();
  const snapshots = snapshotsIn(folder, names);
  const snapshot = snapshots.at(-1) ?? null;
  const start = snapshot?.id ?? { endOffset: 0, epoch: 0 };
  const all = names.filter((name) => /^\d{20}\.log$/.test(name));
  const first = all.findLastIndex((name) => Number.parseInt(name, 10) <= start.endOffset);
  const segments = all.slice(Math.max(first, 0)).map((name) => join(folder, name));
  const { end, storedEndOffset, notes } = scanLog(segments, start);
  const epochs = readEpochStarts(folder);
  const missing = missingPart({ names, epochs, storedEndOffset, endOffset: end.endOffset });
  if (missing !== null) {
    notes.push(
      `${folder} is incomplete, and does not count as read: ${missing}. Copy all its files while the node is stopped.`,
    );
  }
  const votedEpoch = storedEpoch(join(folder, QUORUM_STATE), notes);
  const paths = all.map((name) => join(folder, name));
  const copy: MetadataCopy = {
    kind: "kafka",
    path,
    ...identity,
    end,
    highestEpoch: Math.max(end.epoch, votedEpoch, ...epochs.slice(-1).map(({ epoch }) => epoch)),
    isIncomplete: missing !== null,
    snapshot,
    batches: () => batchesBetween(segments, start.endOffset, end.endOffset),
    batchesAfter: (other) => batchesAfter(paths, other, end),
    whole: () => ({ ...copy, ...wholeLog(paths, snapshots, end) }),
    election: readQuorumState(folder),
    staticVoterIds: readStaticVoterIds(folder),
    notes,
  };
  return copy;
}

/**
 * The longest part of the log that can be replayed, which starts at offset 0 or at a snapshot.
 * Kafka deletes only whole segments, so the first segment may also have older records.
 */
function wholeLog(
  segments: readonly string[],
  snapshots: readonly Checkpoint[],
  end: EpochEnd,
): Pick<MetadataCopy, "snapshot" | "batches"> {
  const baseOffset = Number.parseInt(basename(segments[0] ?? "0"), 10);
  const snapshot = snapshots.find(({ id }) => baseOffset > 0 && id.endOffset >= baseOffset) ?? null;
  const startOffset = snapshot?.id.endOffset ?? 0;
  return { snapshot, batches: () => batchesBetween(segments, startOffset, end.endOffset) };
}

/**
 * Oldest first. The checkpoint at offset 0 does not count: the first leader has copied it to the
 * log.
 */
function snapshotsIn(folder: string, names: readonly string[]): Checkpoint[] {
  return names.flatMap((name) => {
    const [, endOffset = 0, epoch = 0] =
      /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)?.map(Number) ?? [];
    const batches = () => checkpointBatches(join(folder, name));
    return endOffset === 0 ? [] : [{ id: { endOffset, epoch }, batches }];
  });
}

/**
 * Finds the end of the log, and checks that the log continues the snapshot without a gap.
 * `storedEndOffset` is the end of the segments alone; -1 without any.
 */
function scanLog(segments: readonly string[], start: EpochEnd) {
  let end = start;
  let storedEndOffset = -1;
  const notes: string[] = [];
  for (const path of segments) {
    let unreadBytes = statSync(path).size;
    storedEndOffset = Number.parseInt(basename(path), 10);
    for (const batch of fileBatches(path)) {
      storedEndOffset = batch.lastOffset + 1;
      unreadBytes -= batch.bytes.length;
      end = endAfter(batch, end, path);
    }
    if (unreadBytes > 0)
      notes.push(`The last ${unreadBytes} bytes of ${path} are not a valid batch.`);
  }
  return { end, storedEndOffset, notes };
}

interface LogTraces {
  readonly names: readonly string[];
  readonly epochs: readonly EpochStart[];
  readonly storedEndOffset: number;
  readonly endOffset: number;
}

/**
 * Looks for signs that the end of the log is missing. Returns a description, or null if there are
 * none.
 */
function missingPart({ names, epochs, storedEndOffset, endOffset }: LogTraces): string | null {
  if (storedEndOffset < 0)
    return names.some((name) => !/^0+-0+\./.test(name)) ? "it has no .log file" : null;
  if (storedEndOffset < endOffset) return "its .log files end before its checkpoint";
  const later = epochs.find(({ startOffset }) => startOffset > endOffset);
  if (later !== undefined)
    return `leader-epoch-checkpoint names offset ${later.startOffset}, beyond its end`;
  const trace = names.find((name) => {
    const [, digits = "-1", kind] = /^(\d{20})\.(log|index|timeindex|snapshot)$/.exec(name) ?? [];
    // A producer snapshot may be named after the log's end, but an index there needs its segment.
    const lacksSegment = kind !== "snapshot" && !names.includes(`${digits}.log`);
    return Number(digits) > endOffset || (Number(digits) === endOffset && lacksSegment);
  });
  return trace === undefined ? null : `it lacks the records that belong to ${trace}`;
}

function endAfter(batch: Batch, end: EpochEnd, path: string): EpochEnd {
  const { baseOffset, lastOffset, leaderEpoch: epoch } = batch;
  const isInSnapshot = lastOffset < end.endOffset && epoch <= end.epoch;
  if (isInSnapshot) return end;
  if (baseOffset === end.endOffset && epoch >= end.epoch)
    return { endOffset: lastOffset + 1, epoch };
  throw new DamagedFileError(
    path,
    `offset ${baseOffset} of epoch ${epoch} does not continue end offset ${end.endOffset} of epoch ${end.epoch}`,
  );
}

function* batchesBetween(
  segments: readonly string[],
  startOffset: number,
  endOffset: number,
): Generator<Batch> {
  for (const path of segments) {
    for (const batch of fileBatches(path)) {
      if (batch.baseOffset >= startOffset && batch.lastOffset < endOffset) yield batch;
    }
  }
}

/**
 * Yields the batches after `other`, the end of another log. Throws unless a batch ends at the same
 * offset and epoch, which proves that the two logs match up to there.
 */
function* batchesAfter(
  segments: readonly string[],
  other: EpochEnd,
  end: EpochEnd,
): Generator<Batch> {
  let isContinued = false;
  for (const batch of batchesBetween(segments, 0, end.endOffset)) {
    if (isContinued) yield batch;
    else
      isContinued = batch.lastOffset + 1 === other.endOffset && batch.leaderEpoch === other.epoch;
  }
  if (!isContinued) throw new Error(`it does not continue end offset ${other.endOffset}.`);
}

/**
 * The epoch in quorum-state, or 0 if it is unreadable. The new first epoch has a margin for that
 * case.
 */
function storedEpoch(path: string, notes: string[]): number {
  if (!existsSync(path)) return 0;
  const epoch = /"leaderEpoch" *: *(\d+)/.exec(readFileSync(path, "utf8"))?.[1];
  if (epoch === undefined) notes.push(`${path} is ignored: it has no leaderEpoch.`);
  return Number(epoch ?? 0);
}
