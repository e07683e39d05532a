/** Reads and decodes the rows of the versioned table at one offset. */

import { BoundedCache } from "../../base/bounded-cache.ts";
import type { MetadataRecord } from "../../protocol/metadata-record.ts";
import { rowsIn } from "./row-scans.ts";
import { recordRow } from "./rows/record-row.ts";
import type { RowFormat } from "./rows/row-format.ts";
import type { KeyRange, RowKey } from "./rows/row-key.ts";
import type { Row, VersionedStore } from "./versioned-store.ts";

/** The limit on cached rows; the largest, a page, has about 50 KB. */
export const MAX_CACHED_ROWS = 256;

export class RowReader {
  readonly #store: VersionedStore;
  readonly #offset: number;
  readonly #decoded = new BoundedCache<RowKey, unknown>(MAX_CACHED_ROWS);

  constructor(store: VersionedStore, offset: number) {
    this.#store = store;
    this.#offset = offset;
  }

  /** The decoded row, which is cached. `found` is the row if it has been read from the store. */
  read<T>(key: RowKey, format: RowFormat<T>, found?: Row | null): T | null {
    const cached = this.#decoded.get(key);
    if (cached !== undefined) return cached as T | null;
    const row = found === undefined ? this.#store.get(key, this.#offset) : found;
    const decoded = row === null ? null : format.decode(row.value);
    this.#decoded.set(key, decoded);
    return decoded;
  }

  /** The same for a row that contains a metadata record. */
  readRecord<T>(key: RowKey, toState: (record: MetadataRecord) => T): T | null {
    const record = this.read(key, recordRow);
    return record === null ? null : toState(record);
  }

  *records<T>(range: KeyRange, toState: (record: MetadataRecord) => T): Iterable<T> {
    for (const { value } of this.scan(range)) yield toState(recordRow.decode(value));
  }

  decodeAll<T>(range: KeyRange, format: RowFormat<T>): T[] {
    return Array.from(this.scan(range), ({ value }) => format.decode(value));
  }

  scan(range: KeyRange, rowsPerSlice?: number): Iterable<Row> {
    return rowsIn(this.#store, range, this.#offset, rowsPerSlice);
  }
}
