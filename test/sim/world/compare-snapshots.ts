/** Compares snapshots with a replay of the whole log. */

import { withoutPauses } from "../../../src/base/steps.ts";
import { snapshotBatches } from "../../../src/state/snapshots/snapshot-batches.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { snapshotImage, stateImage } from "../../support/state-image.ts";
import type { WrittenSnapshot } from "../storage/disk.ts";
import type { IndexedLog } from "../storage/indexed-log.ts";

/**
 * Checks the snapshots of a run, and one more of its final state. `replayed` is the state that
 * `log` results in.
 */
export function wrongSnapshots(
  written: readonly WrittenSnapshot[],
  log: IndexedLog,
  replayed: VersionedStore,
): string[] {
  const id = { endOffset: log.endOffset, epoch: log.lastEpoch };
  const options = { ...id, lastTimestampMs: 0, nowMs: 0, quorumRecords: [], epochAt: () => 0 };
  const final = {
    ...id,
    bytes: Buffer.concat([...withoutPauses(snapshotBatches(replayed, options))]),
  };
  return [...written, final].flatMap(({ endOffset, epoch, bytes }) => {
    const name = `snapshot ${endOffset}-${epoch}`;
    if (log.entryBefore(endOffset)?.epoch !== epoch)
      return `${name} does not end with a committed batch`;
    const expected = stateImage(replayed, endOffset - 1);
    const found = snapshotImage(bytes, endOffset);
    const i = [...expected, undefined].findIndex((line, index) => line !== found[index]);
    return i === -1 ? [] : `${name} has ${found[i]}, the state has ${expected[i]}`;
  });
}
