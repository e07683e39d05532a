/** Snapshots and cleaning on the simulated disk. */

import type { Batch } from "../../../src/protocol/record-batch.ts";
import type { Snapshot, SnapshotId } from "../../../src/raft/storage/snapshot-store.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";
import { isSameEntry } from "../world/committed-history.ts";
import { InvariantBroken } from "../world/observation.ts";
import type { Disk } from "./disk.ts";
import { entryOf } from "./indexed-log.ts";

/** What the stores need from the simulated world. */
export interface Surroundings {
  /** All committed batches, in order. */
  readonly committed: readonly Batch[];
  /** After a restore, the offset of the first of them. */
  readonly restoredOffset?: number;
  readonly count: (what: string) => void;
}

/** Events that must occur in a large number of seeds. */
export const SNAPSHOT_EVENTS = [
  ...[
    "bytes",
    "interval",
    "new-broker",
    "fetched",
    "retention-bytes",
    "retention-time",
    "replaced",
  ],
  "start with unfinished batches",
  "start during a load",
  "installation replaces a diverged log",
  "rebuild for another layout",
  "loaded by a broker",
].map((what) => `snapshot: ${what}`);

export class OwnedSnapshots extends MemorySnapshotStore {
  readonly #disk: Disk;
  readonly #count: (what: string) => void;

  constructor(disk: Disk, touch: () => void, { count }: Surroundings) {
    super({
      get rows() {
        touch();
        return disk.retention.rows;
      },
      set rows(rows) {
        disk.saveRetention({ rows });
      },
    });
    this.#disk = disk;
    this.#count = count;
    const { entries, batches } = disk.retention.rows;
    if (batches.some(({ key }) => !entries.some((entry) => entry.key === key)))
      count("snapshot: start with unfinished batches");
    if (disk.state.lastOffset + 1 < disk.retention.logStartOffset)
      count("snapshot: start during a load");
  }

  override putEntry(snapshot: Snapshot): void {
    super.putEntry(snapshot);
    this.#count(`snapshot: ${snapshot.deletion?.reason ?? snapshot.reason}`);
    if (snapshot.deletion?.reason === "retention-time")
      this.#disk.saveRetention({ snapshotExpiryMs: snapshot.deletion.timestampMs });
    if (snapshot.deletion !== null) return;
    const { rows, written } = this.#disk.retention;
    const bytes = Buffer.concat(
      rows.batches.flatMap((batch) => (batch.key === snapshot.key ? [batch.bytes] : [])),
    );
    this.#disk.saveRetention({ written: [...written, { ...snapshot, bytes }] });
  }
}

/**
 * Replaces the log with the committed batches that a snapshot stands for, so that the invariants of
 * the log still apply.
 */
export function installSnapshot(
  disk: Disk,
  { endOffset, epoch }: SnapshotId,
  { committed, restoredOffset, count }: Surroundings,
): void {
  if (endOffset === restoredOffset) {
    disk.log.reset({ endOffset, epoch });
    disk.saveRetention({ logStartOffset: endOffset, resetOffset: endOffset });
    return;
  }
  const batches = committed.filter(({ lastOffset }) => lastOffset < endOffset);
  const last = batches.at(-1);
  if (last?.lastOffset !== endOffset - 1 || last.leaderEpoch !== epoch)
    broken(`the installed snapshot ${endOffset}-${epoch} does not end with a committed batch`);
  const missing = batches.filter(
    (batch) => !isSameEntry(disk.log.entryAt(batch.baseOffset), entryOf(batch)),
  );
  const sharedEndOffset = missing[0]?.baseOffset ?? endOffset;
  if (sharedEndOffset < disk.log.endOffset) {
    count("snapshot: installation replaces a diverged log");
    disk.truncateLog(sharedEndOffset);
  }
  for (const batch of missing) disk.append(batch);
  disk.saveRetention({ logStartOffset: endOffset, resetOffset: endOffset });
}

/** Discards a state with the layout of another build, as the SQL store does. */
export function discardOutdatedState(disk: Disk, { count }: Surroundings): void {
  count("snapshot: rebuild for another layout");
  disk.truncateState(0);
  disk.lowerTableEnd(0);
  disk.saveRetention({ oldestOffset: 0, isOutdated: false });
}

/**
 * Breaks an invariant if the state at this offset may be pruned. While a snapshot is loaded, lower
 * offsets are in use.
 */
export function checkReadable({ retention: { oldestOffset }, state }: Disk, offset: number): void {
  if (offset >= 0 && offset < oldestOffset && state.lastOffset >= oldestOffset)
    broken(`offset ${offset} is read, the oldest readable one is ${oldestOffset}`);
}

export function broken(fact: string): never {
  throw new InvariantBroken("snapshots", fact);
}
