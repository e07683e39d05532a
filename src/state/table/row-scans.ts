/** Scans of long ranges of rows, in pieces that bound the memory and the time of each statement. */

import { type KeyRange, type RowKey, rangeAfter } from "./rows/row-key.ts";
import type { Row, VersionedStore } from "./versioned-store.ts";

/** The default size of a slice; its cost is a small part of the work budget. */
const ROWS_PER_SLICE = 128;

/** The live rows of a range at an offset, by key. They are read in slices, on demand. */
export function* rowsIn(
  store: VersionedStore,
  range: KeyRange,
  atOffset: number,
  rowsPerSlice = ROWS_PER_SLICE,
): Iterable<Row> {
  for (let rest = range; ;) {
    const rows = store.scan(rest, atOffset, rowsPerSlice);
    yield* rows;
    const last = rows.at(-1);
    if (last === undefined || rows.length < rowsPerSlice) return;
    rest = rangeAfter(last.key, range);
  }
}

/** `VersionedStore.scanFirst` for any store. */
export function firstRowIn(
  store: VersionedStore,
  range: KeyRange,
  atOffset: number,
): Row | RowKey | null {
  if (store.scanFirst !== undefined) return store.scanFirst(range, atOffset);
  return store.scan(range, atOffset, 1)[0] ?? null;
}

/**
 * Divides a range into consecutive windows. A scan steps over every deleted row, so one scan of a
 * whole index could take seconds without a result. A caller can pause between two windows.
 */
export function* windowsOf(store: VersionedStore, range: KeyRange): Iterable<KeyRange> {
  for (let { start } = range; start < range.end;) {
    const end = store.windowEnd?.({ start, end: range.end }) ?? range.end;
    yield { start, end };
    start = end;
  }
}
