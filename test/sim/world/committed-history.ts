/** The committed log: every batch once, in offset order. */

import type { Batch } from "../../../src/protocol/record-batch.ts";
import type { CommittedEntry, Entry } from "./observation.ts";

export class CommittedHistory {
  readonly batches: Batch[] = [];
  /** Above 0 after a restore. */
  readonly startOffset: number;
  #endOffset: number;
  readonly #byBaseOffset = new Map<number, CommittedEntry>();

  constructor(startOffset = 0) {
    this.startOffset = startOffset;
    this.#endOffset = startOffset;
  }

  /** Exclusive. */
  get endOffset(): number {
    return this.#endOffset;
  }

  entryAt(baseOffset: number): CommittedEntry | null {
    return this.#byBaseOffset.get(baseOffset) ?? null;
  }

  add(entry: CommittedEntry): void {
    this.#endOffset = entry.lastOffset + 1;
    this.#byBaseOffset.set(entry.baseOffset, entry);
  }
}

export function isSameEntry(a: Entry | null, b: Entry): boolean {
  return (
    a !== null &&
    a.baseOffset === b.baseOffset &&
    a.lastOffset === b.lastOffset &&
    a.epoch === b.epoch &&
    a.checksum === b.checksum
  );
}
