/**
 * The interface of the table that holds the metadata state. It keeps the versions of each row by
 * key and offset, and a read at an offset returns the newest version at or below it.
 * docs/internals/storage.md#the-state has an example.
 *
 * A controller stacks three implementations: `CountedStore` charges the work budget,
 * `WriteBehindStore` buffers new rows, and `SqlVersionedStore` stores them. Keys are printable
 * ASCII, so that JavaScript and SQLite sort them alike.
 */

import type { RowKey } from "./rows/row-key.ts";

export interface Row {
  readonly key: RowKey;
  /** The offset at which this version was written. */
  readonly offset: number;
  readonly value: Uint8Array;
}

export interface NewRow {
  readonly key: RowKey;
  /** Null for a tombstone. */
  readonly value: Uint8Array | null;
  /** True when the value is the previous one with further chunks (`growing-rows.ts`). */
  readonly grows?: boolean;
}

export interface VersionedStore {
  /** The lowest offset that can be read. */
  readonly oldestOffset: number;

  /** True if the store began empty because its rows were damaged or had a different layout. */
  readonly wasOutdated?: boolean;

  /**
   * Only for stores that buffer rows: the end of the log that is stored completely. After a restart
   * the log is replayed from here.
   */
  readonly replayFrom?: number | undefined;

  /**
   * Only for stores whose scans step over deleted rows: the number of those rows in all scans so
   * far.
   */
  readonly scannedDeletions?: number;

  /** An upper bound of the versions that were read so far to find the ends of windows. */
  readonly searchedVersions?: number;

  /**
   * Only for stores that buffer rows: true when `writeDue` should be called at the next
   * opportunity.
   */
  readonly isWriteDue?: boolean;

  /**
   * Only for stores that buffer rows: true when `writeDue` has to be called before further rows are
   * put.
   */
  readonly isFull?: boolean;

  /** Only for stores that buffer rows: an estimate of the memory of the buffer. */
  readonly memoryBytes?: number;

  /**
   * Only for stores that buffer rows: sets the `memoryBytes` at which the store is full. A write is
   * due at half of them.
   */
  limitMemory?(maxBytes: number): void;

  /**
   * Only for stores that buffer rows: writes a part of the buffer if a write is due. Returns the
   * number of rows accessed.
   */
  writeDue?(maxRows?: number): number;

  /**
   * Only for stores whose scans step over deleted rows: the end of the first window of a range. A
   * scan of a window takes bounded time even if all its rows are deleted. The result is above
   * `start`, and `end` at most.
   */
  windowEnd?(range: { start: RowKey; end: RowKey }): RowKey;

  /**
   * Only for stores whose scans step over deleted rows: the first live row of a range, or null.
   * After a window of deleted rows it returns the key at which the search continues. At the newest
   * offset the store remembers that window, so a search that begins again gets further.
   */
  scanFirst?(range: { start: RowKey; end: RowKey }, atOffset: number): Row | RowKey | null;

  /**
   * Only for stores that buffer rows: the log below `endOffset` is committed, so it will not be
   * truncated.
   */
  onCommit?(endOffset: number): void;

  /**
   * Only for stores that buffer rows: makes a write due until `replayFrom` has reached `endOffset`.
   */
  requestWrite?(endOffset: number): void;

  /** The newest version at or below `atOffset`; null when there is none or the row is deleted. */
  get(key: RowKey, atOffset: number): Row | null;

  /** The same as `get` for each of the keys, in their order, with few statements. */
  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[];

  /** The live rows with start <= key < end at `atOffset`, by key, at most `limit`. */
  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[];

  /**
   * The offset of the newest version or tombstone at or below `atOffset` among a few rows; -1 when
   * there is none. Appended chunks need not count.
   */
  lastWriteOffset(range: { start: RowKey; end: RowKey }, atOffset: number): number;

  /** Writes a version of each row at `offset`, and replaces versions with the same offset. */
  putAll(offset: number, rows: readonly NewRow[]): void;

  /**
   * Deletes all versions at or above `endOffset`: those of records that a new leader has truncated.
   */
  truncate(endOffset: number): void;

  /** Gives up reads below `offset`. Their versions take up storage until `prune` deletes them. */
  setOldestOffset(offset: number): void;

  /**
   * Deletes some of the versions that are too old to be read, beginning at the key `start`. Returns
   * the key at which to continue, or null when done.
   */
  prune(start: RowKey): RowKey | null;

  /**
   * Only for stores with checksums: verifies a bounded part of the stored versions, whatever their
   * offset, without any cache. `start` is "" or an earlier result. Returns where the rest starts;
   * null at the end. Throws DamageError.
   */
  scrub?(start: RowKey): RowKey | null;
}
