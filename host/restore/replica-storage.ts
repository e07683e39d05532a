// Writes a Raft replica's log, snapshots and vote, either as Kafka's files (for a revert or an
// export) or as Quorate's database (for an adoption). Log batches are copied byte for byte.

import { dirname, join } from "node:path";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import { snapshotName } from "../../src/controller/call-data/snapshots.ts";
import { sqlSourceStores, sqlStores } from "../../src/controller/storage/node-stores.ts";
import type { Batch } from "../../src/protocol/record-batch.ts";
import type { ElectionState } from "../../src/raft/storage/election-store.ts";
import type { EpochEnd } from "../../src/raft/storage/raft-log.ts";
import { Snapshots } from "../../src/raft/storage/snapshots.ts";
import { METADATA_FOLDER } from "../storage/data/metadata-directory.ts";
import { NodeSql } from "../storage/databases/node-sql.ts";
import { createPrivateFolder } from "../storage/secrets/private-files.ts";
import { writeChunks } from "./sources/batch-file.ts";
import type { Checkpoint, MetadataCopy } from "./sources/metadata-copy.ts";
import { writeQuorumState } from "./sources/quorum-state.ts";

export interface ReplicaStorage {
  /** Where the log starts; null for offset 0. */
  readonly start: EpochEnd | null;
  /**
   * Oldest first, beginning with the one at `start`. Only their records are known to be committed.
   */
  readonly snapshots: readonly Checkpoint[];
  /** The log from `start` on. May be read only once. */
  readonly batches: Iterable<Batch>;
  readonly election: ElectionState;
}

/** The default of metadata.log.segment.bytes. Kafka cannot open a segment above 2 GiB. */
const SEGMENT_BYTES = 2 ** 30;

/** The log of `whole`, the snapshot at its start, and the snapshot of `newest`. */
export function storageOf(
  whole: MetadataCopy,
  newest: MetadataCopy,
  election: ElectionState,
): ReplicaStorage {
  const { snapshot: first } = whole;
  const isSame = first?.id.endOffset === newest.snapshot?.id.endOffset;
  const snapshots = [first, isSame ? null : newest.snapshot].filter((one) => one !== null);
  return { start: first?.id ?? null, snapshots, batches: whole.batches(), election };
}

/**
 * Creates the folder of the log in a directory. Kafka rebuilds the indexes and the epoch cache at
 * its start.
 */
export function writeKafkaLog(
  directory: string,
  { start, snapshots, batches, election }: ReplicaStorage,
  segmentBytes = SEGMENT_BYTES,
): void {
  const folder = join(directory, METADATA_FOLDER);
  createPrivateFolder(folder);
  for (const snapshot of snapshots)
    writeChunks(join(folder, snapshotName(snapshot.id)), snapshot.batches());
  const rest = batches[Symbol.iterator]();
  let next = rest.next();
  function* segment(): Generator<Batch> {
    for (let sizeBytes = 0; !next.done && sizeBytes < segmentBytes; next = rest.next()) {
      sizeBytes += next.value.bytes.length;
      yield next.value;
    }
  }
  do {
    const baseOffset = next.done ? (start?.endOffset ?? 0) : next.value.baseOffset;
    writeChunks(join(folder, `${String(baseOffset).padStart(20, "0")}.log`), segment());
  } while (!next.done);
  writeQuorumState(folder, election);
}

/**
 * Creates the database of a controller, which builds its state at its start. Throws if the parts do
 * not fit each other.
 */
export function writeQuorateLog(
  path: string,
  { start, snapshots, batches, election }: ReplicaStorage,
  document: FormatDocument,
): void {
  createPrivateFolder(dirname(path));
  using sql = new NodeSql(path);
  sql.transactionSync(() => {
    const { log, ...stores } = sqlStores(sql);
    const stored = new Snapshots(stores.snapshots);
    for (const snapshot of snapshots) {
      const writer = stored.begin(snapshot.id, "restored", Date.now());
      for (const { bytes } of snapshot.batches()) writer.append(bytes);
      writer.finish();
    }
    if (start !== null) log.reset(start);
    for (const batch of batches) {
      log.append(batch);
      log.onCommit(stored.latest?.endOffset ?? 0);
    }
    log.flush();
    stores.elections.save(election);
    stores.formats.save(document);
    sqlSourceStores(sql);
  });
}
