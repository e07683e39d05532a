/** Has the active controller create a snapshot, and reads it as a backup file. */

import type { SnapshotId } from "../../../src/raft/storage/snapshot-store.ts";
import { unavailable } from "../http/kafka-error.ts";
import type { NextChunk } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readSourceProtection } from "../quorum/read-protection.ts";
import { createSnapshot, snapshotStream } from "../streams/snapshot-stream.ts";
import { encodeBackupHeader } from "./backup-header.ts";

export interface Backup {
  /** The size of the whole file. */
  readonly sizeBytes: number;
  /** The point in the log up to which the backup is complete. */
  readonly logEnd: SnapshotId;
  /** Throws if the active controller changes. */
  readonly nextChunk: NextChunk;
}

const MAX_WAIT_MS = 300_000;

/**
 * Starts a backup that contains every record committed before this call. The caller must authorize
 * the request first. The controller checks the client again for each chunk, except in a scheduled
 * backup, which has no client.
 */
export async function openBackup(quorumClient: QuorumClient): Promise<Backup> {
  const { clusterId } = await quorumClient.readAsGateway({ what: "cluster" });
  const gateway = quorumClient.snapshotsAsGateway();
  const id = await createSnapshot(
    gateway,
    (quorumClient.request.asOf?.offset ?? 0) + 1,
    MAX_WAIT_MS,
  );
  if (id === null) throw unavailable(`The snapshot is not complete after ${MAX_WAIT_MS / 1000} s.`);
  const protection = await readSourceProtection(quorumClient, quorumClient.leaderId);
  const { snapshot, nextChunk } = await snapshotStream(
    quorumClient.request.identity === null ? gateway : quorumClient,
    id,
  );
  const header = encodeBackupHeader({
    cluster_id: clusterId,
    end_offset: snapshot.endOffset,
    epoch: snapshot.epoch,
    size_bytes: snapshot.sizeBytes,
    timestamp_ms: Date.now(),
    ...protection,
  });
  const unsent = [header];
  return {
    sizeBytes: header.length + snapshot.sizeBytes,
    logEnd: snapshot,
    nextChunk: () => unsent.pop() ?? nextChunk(),
  };
}
