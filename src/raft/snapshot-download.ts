/**
 * The follower's side of FetchSnapshot (KIP-630). If the leader has already deleted the records
 * that a follower needs, the follower downloads the leader's snapshot in chunks, and replaces its
 * log with it.
 */

import { assert } from "../base/assert.ts";
import { DamageError } from "../base/damage-error.ts";
import { ErrorCode } from "../base/error-code.ts";
import { attempt, MalformedError } from "../base/malformed-error.ts";
import { METADATA_TOPIC } from "../base/uuid.ts";
import type { ResponseOf } from "../protocol/apis.ts";
import type { Core, SnapshotDownload } from "./core.ts";

type Chunk = ResponseOf<"fetchSnapshot">["topics"][number]["partitions"][number];

/** Starts to fetch the snapshot that the leader has named. False if the id is invalid. */
export function beginDownload(core: Core, { endOffset, epoch }: Chunk["snapshotId"]): boolean {
  const id = { endOffset: Number(endOffset), epoch };
  if (id.endOffset <= 0 || epoch > core.quorumState.epoch) return false;
  // A correct leader continues this replica's committed log, or names a snapshot beyond it.
  // Installing an earlier one would discard committed records.
  if (id.endOffset <= core.committedEndOffset) {
    const lost = `committed offsets below ${core.committedEndOffset}`;
    const detail = `leader ${core.quorumState.leaderId} lacks ${lost}`;
    const offsets = { firstOffset: -1, endOffset: core.committedEndOffset };
    throw new DamageError("committed-records", detail, offsets);
  }
  const writer = core.snapshots.begin(id, "fetched", core.nowMs);
  core.download = { id, leaderEpoch: core.quorumState.epoch, writer };
  return true;
}

/** Requests the next chunk, and returns the correlation id. */
export function sendFetchSnapshot(
  core: Core,
  to: number,
  { id, writer }: SnapshotDownload,
): number {
  const partition = {
    partition: 0,
    currentLeaderEpoch: core.quorumState.epoch,
    snapshotId: { endOffset: BigInt(id.endOffset), epoch: id.epoch },
    position: BigInt(writer.position),
    replicaDirectoryId: core.self.directoryId,
  };
  const request = {
    clusterId: core.clusterId,
    replicaId: core.isReadReplica ? -1 : core.self.id,
    maxBytes: core.timing.fetchSnapshotMaxBytes,
    topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
  };
  return core.outbox.send(to, "fetchSnapshot", request, core.timeouts.followerRequestTimeoutMs);
}

/**
 * Stores a chunk, and installs the snapshot after the last one. Gives up the download and returns
 * false if the chunk is unusable.
 */
export function storeChunk(core: Core, chunk: Chunk): boolean {
  const { download } = core;
  const isComplete = download === null ? null : attempt(() => append(download, chunk));
  if (download === null || isComplete instanceof MalformedError) {
    core.abortDownload();
    return false;
  }
  if (isComplete === true) install(core, download);
  return true;
}

/** Returns whether the snapshot is complete. */
function append({ id, writer }: SnapshotDownload, chunk: Chunk): boolean {
  const bytes = chunk.unalignedRecords;
  const isNext =
    Number(chunk.snapshotId.endOffset) === id.endOffset &&
    Number(chunk.position) === writer.position;
  if (chunk.errorCode !== ErrorCode.NONE || !isNext || bytes === null || bytes.length === 0) {
    throw new MalformedError("the response does not continue the snapshot");
  }
  writer.append(bytes);
  if (writer.position < chunk.size) return false;
  writer.finish();
  return true;
}

function install(core: Core, { id, leaderEpoch }: SnapshotDownload): void {
  assert(leaderEpoch === core.quorumState.epoch, "Cannot install another leader's snapshot");
  core.download = null;
  core.log.reset(id);
  core.acknowledgedEndOffset = id.endOffset;
  core.snapshots.deleteBefore(id.endOffset, "replaced", core.nowMs);
  core.voters.load(core.log);
  core.raiseHighWatermark(id.endOffset);
}
