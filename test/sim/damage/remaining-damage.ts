/** Finds out whether a database is damaged, whatever its controller reports. */

import type { NodeStores } from "../../../src/controller/storage/node-stores.ts";
import { KEYS_END } from "../../../src/state/table/rows/row-key.ts";
import type { Disk } from "../storage/disk.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import { mirrorOptions } from "../world/host-storage.ts";
import type { World } from "../world/world.ts";
import { compare, MirroredDatabase } from "./mirrored-database.ts";

const EVERYTHING = { start: "", end: KEYS_END };
const NO_LIMIT = 2 ** 31;

/**
 * Reads all live data with new stores, and compares it with what was written. Returns the first
 * problem, or null.
 */
export function remainingDamage(world: World, host: ControllerHost): string | null {
  const { disk } = host;
  if (disk.database === null) return null;
  const options = mirrorOptions(world, host);
  const { owner, accessesUntilFailure } = disk;
  disk.accessesUntilFailure = Number.POSITIVE_INFINITY;
  disk.begin();
  try {
    const liveCount = () => disk.retention.rows.entries.filter((one) => !one.deletion).length;
    const expectedCount = liveCount();
    readAll(disk, new MirroredDatabase(disk, owner, { ...options, count() {} }).stores());
    // New stores forget a snapshot whose entry is lost, but the running controller still misses it.
    compare("the number of snapshots", liveCount(), expectedCount);
    return null;
  } catch (error) {
    return (error as Error).message;
  } finally {
    disk.rollback();
    disk.accessesUntilFailure = accessesUntilFailure;
  }
}

function readAll(disk: Disk, { formats, elections, log, snapshots, state }: NodeStores): void {
  const { logStartOffset, rows } = disk.retention;
  formats.load();
  elections.load();
  const ends = [logStartOffset, disk.log.endOffset, disk.log.lastEpoch];
  compare("the ends of the log", [log.startOffset, log.endOffset, log.lastEpoch], ends);
  log.read(log.startOffset, NO_LIMIT, log.endOffset);
  const controlBatches = disk.log.entries.filter(
    ({ control, baseOffset }) => control && baseOffset >= logStartOffset,
  );
  compare("controlBatches", [...log.controlBatches(log.endOffset)].length, controlBatches.length);
  for (const { baseOffset, epoch } of controlBatches) {
    log.epochAt(baseOffset);
    log.endOffsetForEpoch(epoch);
  }
  const live = rows.entries.filter(({ deletion }) => deletion === null);
  const stored = snapshots.entries().filter(({ deletion }) => deletion === null);
  compare(
    "the snapshots",
    stored,
    live.toSorted((a, b) => a.key - b.key),
  );
  for (const { key, position, bytes } of rows.batches) {
    if (!live.some((snapshot) => snapshot.key === key)) continue;
    compare(`batchAt(${key}, ${position})`, snapshots.batchAt(key, position), { position, bytes });
  }
  const { lastOffset } = disk.state;
  state.scan(EVERYTHING, lastOffset, NO_LIMIT);
  state.scan(EVERYTHING, Math.min(state.oldestOffset, lastOffset), NO_LIMIT);
  // Rows that no read needs any more may still cause a repair.
  for (let key: string | null = ""; key !== null;) key = state.scrub?.(key) ?? null;
  for (let offset: number | null = 0; offset !== null;) offset = log.scrub(offset);
}
