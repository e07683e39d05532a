/**
 * Limits the history in bytes, because a record of a few bytes can add a large version of a row,
 * such as a page of partitions. The limit shrinks with the room in the database, so the history
 * gives way to everything else.
 */

import { spaceOf } from "../../base/sql.ts";
import type { StorageParts } from "./storage-parts.ts";

export const MAX_HISTORY_BYTES = 2 ** 30;
/** Pruning reads the whole table, so it waits until this part of the history has expired. */
export const PRUNED_PART = 1 / 4;
/**
 * The limit as a part of the free space. In the database, versions take up to three times the size
 * of their keys and values.
 */
const FREE_PART = 1 / 8;
/**
 * The log takes room while rows wait in the buffer, so the room is also measured after this many
 * bytes of rows.
 */
const MEASURING_INTERVAL_BYTES = 262_144;

export class HistorySize {
  readonly #parts: StorageParts;
  /**
   * Committed offsets since the start, each with the bytes of rows written until then. They are a
   * pruned part of the limit apart.
   */
  readonly #sizes: { readonly offset: number; readonly writtenBytes: number }[] = [];
  #roomBytes = Number.POSITIVE_INFINITY;
  /** The end of the stored state when the room was measured. */
  #measuredEndOffset: number | undefined;
  #measuredWrittenBytes = 0;
  /** The newest offset after which more than the limit was written; -1 without one. */
  exceededOffset = -1;

  constructor(parts: StorageParts) {
    this.#parts = parts;
  }

  /**
   * Whether the database has so little room that pruning must not wait for the cleaning interval.
   */
  get isShortOfRoom(): boolean {
    return this.#roomBytes < MAX_HISTORY_BYTES / 2;
  }

  /** To be called after each event. */
  measure(committedEndOffset: number): void {
    const { config, state, reserve } = this.#parts;
    const { writtenBytes, replayFrom } = state;
    const hasGrown = writtenBytes - this.#measuredWrittenBytes >= MEASURING_INTERVAL_BYTES;
    if (hasGrown || replayFrom !== this.#measuredEndOffset) {
      const { usedBytes, freeBytes } = spaceOf(this.#parts);
      reserve?.keep(usedBytes);
      this.#roomBytes = freeBytes * FREE_PART;
      this.#measuredEndOffset = replayFrom;
      this.#measuredWrittenBytes = writtenBytes;
    }
    const isLimited = Number.isFinite(config.historyRecords);
    const limitBytes = isLimited ? Math.min(this.#roomBytes, MAX_HISTORY_BYTES) : this.#roomBytes;
    const sizes = this.#sizes;
    const addedBytes = writtenBytes - (sizes.at(-1)?.writtenBytes ?? Number.NEGATIVE_INFINITY);
    if (addedBytes < limitBytes * PRUNED_PART || committedEndOffset < 0) return;
    // Only stored versions can be pruned, and one write of a whole buffer could fill a small
    // database.
    if (sizes.length > 0) state.requestWrite(committedEndOffset);
    sizes.push({ offset: committedEndOffset - 1, writtenBytes });
    while (sizes[0] !== undefined && writtenBytes - sizes[0].writtenBytes >= limitBytes)
      this.exceededOffset = sizes.shift()?.offset ?? -1;
  }
}
