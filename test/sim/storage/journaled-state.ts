/**
 * The versioned table in memory, with a journal of the rows written at each offset: used to undo
 * truncations, and to compare the states of controllers by a digest.
 */

import { crc32c } from "../../../src/base/crc32c.ts";
import type { NewRow } from "../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";

/** The rows written at one offset. */
export interface JournalEntry {
  readonly offset: number;
  readonly rows: readonly NewRow[];
  /** Digest of these rows and all rows before them. */
  readonly digest: number;
}

export class JournaledState extends MemoryVersionedStore {
  readonly #journal: JournalEntry[] = [];

  /** The last offset with rows, -1 when there is none. */
  get lastOffset(): number {
    return this.#journal.at(-1)?.offset ?? -1;
  }

  /** Digest of all rows that were written and not truncated. */
  get digest(): number {
    return this.#journal.at(-1)?.digest ?? 0;
  }

  override putAll(offset: number, rows: readonly NewRow[]): void {
    super.putAll(offset, rows);
    this.#journal.push({ offset, rows, digest: digestOf(this.digest, offset, rows) });
  }

  override truncate(endOffset: number): void {
    if (this.lastOffset < endOffset) return;
    super.truncate(endOffset);
    this.#journal.length = this.#position(endOffset);
  }

  /** The entries at or beyond `offset`, oldest first. */
  entriesFrom(offset: number): JournalEntry[] {
    return this.#journal.slice(this.#position(offset));
  }

  #position(offset: number): number {
    let position = this.#journal.length;
    while (position > 0 && (this.#journal[position - 1]?.offset ?? 0) >= offset) position -= 1;
    return position;
  }
}

function digestOf(previous: number, offset: number, rows: readonly NewRow[]): number {
  let digest = mix(previous, offset);
  for (const { key, value } of rows) {
    for (let i = 0; i < key.length; i++) digest = mix(digest, key.charCodeAt(i));
    digest = mix(digest, value === null ? 1 : crc32c(value));
  }
  return digest;
}

function mix(digest: number, word: number): number {
  return Math.imul(digest ^ word, 0x01000193) >>> 0;
}
