/** The log in memory, for the simulator and as a model in property tests. */

import { assert } from "../../src/base/assert.ts";
import { concatBytes } from "../../src/base/concat-bytes.ts";
import type { Batch } from "../../src/protocol/record-batch.ts";
import {
  assertAppendable,
  assertTruncatable,
  type EpochEnd,
  type StoredLog,
} from "../../src/raft/storage/raft-log.ts";

export class MemoryLog implements StoredLog {
  readonly #batches: Batch[] = [];
  /** The position after each batch. */
  readonly #positions: number[] = [];
  /** The snapshot before the first batch. Cleaning keeps the batches. */
  #origin: EpochEnd = { epoch: 0, endOffset: 0 };
  startOffset = 0;
  startEpoch = 0;
  committedEndOffset = -1;

  get endOffset(): number {
    const last = this.#batches.at(-1);
    return last === undefined ? this.#origin.endOffset : last.lastOffset + 1;
  }

  get storedEndOffset(): number {
    return this.endOffset;
  }

  get lastEpoch(): number {
    return this.#batches.at(-1)?.leaderEpoch ?? this.#origin.epoch;
  }

  append(batch: Batch): void {
    assertAppendable(this, batch);
    this.#positions.push((this.#positions.at(-1) ?? 0) + batch.bytes.length);
    this.#batches.push(batch);
  }

  onCommit(endOffset: number): void {
    const committed = Math.min(endOffset, this.endOffset);
    this.committedEndOffset = Math.max(this.committedEndOffset, committed);
  }

  flush(): void {}

  scrub(): null {
    return null;
  }

  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array {
    const chosen: Uint8Array[] = [];
    let size = 0;
    for (let i = this.#firstEndingAfter(fromOffset); i < this.#batches.length; i++) {
      const batch = this.#batches[i];
      if (batch === undefined || batch.lastOffset >= endOffset) break;
      if (chosen.length > 0 && size + batch.bytes.length > maxBytes) break;
      chosen.push(batch.bytes);
      size += batch.bytes.length;
    }
    return concatBytes(chosen, size);
  }

  truncate(endOffset: number): void {
    assertTruncatable(this, endOffset);
    const keep = this.#firstEndingAfter(endOffset);
    const next = this.#batches[keep];
    assert(
      next === undefined || next.baseOffset === endOffset,
      `Cannot truncate to ${endOffset}: it lies inside a batch`,
    );
    this.#batches.length = keep;
    this.#positions.length = keep;
    this.committedEndOffset = Math.min(this.committedEndOffset, endOffset);
  }

  reset(start: EpochEnd): void {
    this.#batches.length = 0;
    this.#positions.length = 0;
    this.#origin = { epoch: start.epoch, endOffset: start.endOffset };
    this.committedEndOffset = Math.min(this.committedEndOffset, start.endOffset);
    this.advanceStart(start.endOffset);
  }

  advanceStart(startOffset: number): void {
    this.startOffset = startOffset;
    this.startEpoch = this.epochAt(startOffset - 1);
  }

  deleteGarbage(): number {
    return 0;
  }

  epochAt(offset: number): number {
    if (offset < this.#origin.endOffset) return this.#origin.epoch;
    return this.#batches[this.#firstEndingAfter(offset)]?.leaderEpoch ?? this.lastEpoch;
  }

  positionOf(offset: number): number {
    return this.#positions[this.#firstEndingAfter(offset) - 1] ?? 0;
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    const index = this.#batches.findLastIndex((batch) => batch.leaderEpoch <= epoch);
    const batch = this.#batches[index];
    if (batch === undefined)
      return epoch >= this.#origin.epoch && this.#origin.epoch > 0
        ? this.#origin
        : { epoch: 0, endOffset: this.startOffset };
    return { epoch: batch.leaderEpoch, endOffset: batch.lastOffset + 1 };
  }

  *controlBatches(beforeOffset: number): Generator<Batch> {
    for (let i = this.#batches.length - 1; i >= 0; i--) {
      const batch = this.#batches[i];
      if (batch?.control && batch.baseOffset >= this.startOffset && batch.baseOffset < beforeOffset)
        yield batch;
    }
  }

  /**
   * Index of the first batch that ends after `offset`; the number of batches when there is none.
   */
  #firstEndingAfter(offset: number): number {
    let low = 0;
    let high = this.#batches.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#batches[middle]?.lastOffset ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
