/** The table behind the write-behind store. Each write returns a function that undoes it. */

import { rowAtOffset } from "../../../src/state/table/merged-rows.ts";
import type { RowVersion } from "../../../src/state/table/row-buffer.ts";
import type { RowKey } from "../../../src/state/table/rows/row-key.ts";
import type { Row } from "../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";
import { broken } from "./write-behind-options.ts";

/** Few, so that a deletion takes several events. */
const KEYS_PER_DELETION = 3;
/** For passes over the whole table. */
const KEYS_PER_PART = 60;

export class BulkTable extends MemoryVersionedStore {
  endOffset = 0;
  /** True while there may be versions beyond the end offset. */
  hasRowsBeyondEnd = false;
  /** All versions in the table, by offset and key. */
  readonly #versions = new Map<string, RowVersion>();

  override get(key: RowKey, atOffset: number): Row | null {
    const row = super.get(key, atOffset);
    return row && rowAtOffset(row, atOffset);
  }

  /**
   * Writes versions beyond the end offset. They are complete when `endOffset` is higher than it,
   * and becomes the new one.
   */
  putVersions(rows: readonly RowVersion[], endOffset: number): () => void {
    const before = this.endOffset;
    const isComplete = endOffset > before;
    // The controller would repeat it forever, without any virtual time passing.
    if (!isComplete && rows.length === 0) broken(`a write at ${before} makes no progress`);
    for (const row of rows) {
      const { key, offset } = row;
      if (offset < before || (isComplete && offset >= endOffset)) {
        const where = `${before} to ${endOffset}`;
        broken(`${key} at ${offset} is written outside of the new offsets ${where}`);
      }
      if (this.#versions.has(idOf(row))) broken(`${key} at ${offset} is written twice`);
    }
    const replaced: Row[] = [];
    const added = rows.map((row) => {
      // The buffer reuses its versions, so store a copy, as a database does.
      if (row.grows !== true) return { ...row };
      const stored = super.get(row.key, row.offset) ?? broken(`${row.key} grows, but is missing`);
      if (lastOffsetOf(stored) >= before) broken(`${row.key} grows twice`);
      replaced.push(stored);
      return { ...row, offset: stored.offset };
    });
    this.#add(added);
    const undoEnd = this.#setEnd(Math.max(endOffset, before), !isComplete);
    return () => {
      this.#remove(added);
      this.#add(replaced);
      undoEnd();
    };
  }

  /** Lowers the end offset and leaves the versions beyond it. */
  lowerEnd(endOffset: number): () => void {
    return this.#setEnd(endOffset, true);
  }

  /**
   * Deletes the versions and chunks beyond the end offset of some keys from `start` on. `next` is
   * the key where the rest starts.
   */
  deleteBeyondEnd(start: RowKey): { readonly next: RowKey | null; readonly undo: () => void } {
    const beyond = [...this.#versions.values()].filter((row) => {
      return row.key >= start && lastOffsetOf(row) >= this.endOffset;
    });
    const keys = [...new Set(beyond.map(({ key }) => key))].sort();
    const next = keys[this.endOffset === 0 ? KEYS_PER_PART : KEYS_PER_DELETION] ?? null;
    const removed = beyond.filter(({ key }) => next === null || key < next);
    const shortened = removed.flatMap(({ key, offset }) =>
      offset < this.endOffset ? { ...this.get(key, this.endOffset - 1)!, offset } : [],
    );
    this.#remove(removed);
    this.#add(shortened);
    const undoEnd = this.#setEnd(this.endOffset, next !== null);
    return {
      next,
      undo: () => {
        this.#add(removed);
        undoEnd();
      },
    };
  }

  /** Prunes some keys from `start` on. `next` is the key where the rest starts. */
  prunePart(
    start: RowKey,
    oldestOffset: number,
  ): { readonly next: RowKey | null; readonly undo: () => void } {
    const next =
      this.scan({ start, end: "~" }, oldestOffset, KEYS_PER_PART + 1)[KEYS_PER_PART]?.key ?? null;
    const removed = [...this.#versions.values()].filter(({ key, offset }) => {
      const isInPart = key >= start && (next === null || key < next);
      return isInPart && offset <= oldestOffset && super.get(key, oldestOffset)?.offset !== offset;
    });
    this.#remove(removed);
    return { next, undo: () => this.#add(removed) };
  }

  #setEnd(endOffset: number, hasRowsBeyondEnd: boolean): () => void {
    const before = { endOffset: this.endOffset, hasRowsBeyondEnd: this.hasRowsBeyondEnd };
    Object.assign(this, { endOffset, hasRowsBeyondEnd });
    return () => Object.assign(this, before);
  }

  #add(rows: readonly RowVersion[]): void {
    for (const row of rows) {
      super.putAll(row.offset, [{ key: row.key, value: row.value }]);
      this.#versions.set(idOf(row), row);
    }
  }

  #remove(rows: readonly RowVersion[]): void {
    for (const row of rows) this.#versions.delete(idOf(row));
    this.keep((versions, key) =>
      versions.filter(({ offset }) => this.#versions.has(idOf({ key, offset }))),
    );
  }
}

function lastOffsetOf({ key, offset, value }: RowVersion): number {
  return value === null ? offset : rowAtOffset({ key, offset, value }, Infinity).offset;
}

function idOf({ key, offset }: Pick<RowVersion, "key" | "offset">): string {
  return `${offset} ${key}`;
}
