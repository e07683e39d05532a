/** Has the active controller create a snapshot, and reads it chunk by chunk. */

import type { Snapshot, SnapshotId } from "../../../src/raft/storage/snapshot-store.ts";
import { wait } from "../../bindings/timers.ts";
import { unavailable } from "../http/kafka-error.ts";
import type { NextChunk } from "../http/transfers.ts";
import type { SnapshotClient } from "../quorum/quorum-client.ts";

const MAX_POLL_MS = 500;
/**
 * We count at most this much per poll. Anything longer means that the process was paused or its
 * clock was set forward.
 */
const MAX_COUNTED_POLL_MS = 5000;

/**
 * Returns a snapshot that reaches the committed `endOffset`; null if it takes longer than
 * `maxWaitMs`.
 */
export async function createSnapshot(
  quorumClient: SnapshotClient,
  endOffset: number,
  maxWaitMs: number,
): Promise<Snapshot | null> {
  let lastMs = quorumClient.timers.nowMs();
  let waitedMs = 0;
  for (let pollMs = 5; ; pollMs = Math.min(2 * pollMs, MAX_POLL_MS)) {
    // Repeats the request, because the active controller may change.
    const latest = (await quorumClient.snapshots({ what: "create", endOffset })).snapshots.at(-1);
    if (latest !== undefined && latest.endOffset >= endOffset) return latest;
    const nowMs = quorumClient.timers.nowMs();
    waitedMs += Math.min(nowMs - lastMs, MAX_COUNTED_POLL_MS);
    lastMs = nowMs;
    if (waitedMs >= maxWaitMs) return null;
    await wait(quorumClient.timers, pollMs);
  }
}

/** Throws 404 for an unknown snapshot. `nextChunk` throws if the active controller changes. */
export async function snapshotStream(
  quorumClient: SnapshotClient,
  id: SnapshotId,
): Promise<{ snapshot: Snapshot; nextChunk: NextChunk }> {
  // Read past the end, to get only the snapshot's description. Any bytes would stay in memory if
  // the client never read the response.
  const { snapshot } = await quorumClient.readSnapshot(id, Number.MAX_SAFE_INTEGER);
  let position = 0;
  const nextChunk = async (): Promise<Uint8Array | null> => {
    if (position === snapshot.sizeBytes) return null;
    const chunk = await quorumClient.readSnapshot(id, position);
    if (
      chunk.snapshot.createdMs !== snapshot.createdMs ||
      chunk.snapshot.sizeBytes !== snapshot.sizeBytes
    ) {
      throw unavailable("The active controller has changed. Read the snapshot again.");
    }
    position += chunk.bytes.length;
    return new Uint8Array(chunk.bytes);
  };
  return { snapshot, nextChunk };
}
