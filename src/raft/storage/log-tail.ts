/**
 * Caches the newest batches of a log, up to its end, because followers and brokers usually fetch
 * these.
 */

import { type MeasuredCache, reportGrowth } from "../../base/cache-memory.ts";
import type { Batch } from "../../protocol/record-batch.ts";

const MAX_BYTES = 1_000_000;
const MAX_BATCHES = 1024;
/** The memory for a batch's JavaScript objects, which can be as much as its records need. */
const BYTES_PER_BATCH = 200;

export class LogTail implements MeasuredCache {
  readonly #maxBytes: number;
  /** The batches before index `#first` are evicted. */
  #batches: (Batch | undefined)[] = [];
  #first = 0;
  #bytes = 0;

  constructor(maxBytes = MAX_BYTES) {
    this.#maxBytes = maxBytes;
  }

  get estimatedBytes(): number {
    return this.#bytes + BYTES_PER_BATCH * (this.#batches.length - this.#first);
  }

  append(batch: Batch): void {
    this.#batches.push(batch);
    this.#bytes += batch.bytes.length;
    // The newest batch stays whatever its size: the followers are about to fetch it.
    while (
      this.#bytes > Math.max(this.#maxBytes, batch.bytes.length) ||
      this.#batches.length - this.#first > MAX_BATCHES
    ) {
      this.#bytes -= this.#batches[this.#first]?.bytes.length ?? 0;
      this.#batches[this.#first++] = undefined;
    }
    reportGrowth(this, batch.bytes.length + BYTES_PER_BATCH);
    if (this.#first <= this.#batches.length / 2) return;
    this.#batches = this.#batches.slice(this.#first);
    this.#first = 0;
  }

  clear(): void {
    this.#batches = [];
    this.#first = 0;
    this.#bytes = 0;
  }

  /**
   * Like `RaftLog.read`, but null if `fromOffset` is before the tail. `fromOffset` must be before
   * the end of the log.
   */
  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array[] | null {
    const oldest = this.#batches[this.#first];
    if (oldest === undefined || fromOffset < oldest.baseOffset) return null;
    const chosen: Uint8Array[] = [];
    let size = 0;
    for (let i = this.#positionOf(fromOffset); i < this.#batches.length; i++) {
      const batch = this.#batches[i];
      if (batch === undefined || batch.lastOffset >= endOffset) break;
      if (chosen.length > 0 && size + batch.bytes.length > maxBytes) break;
      chosen.push(batch.bytes);
      size += batch.bytes.length;
    }
    return chosen;
  }

  /** Index of the batch that holds the offset. */
  #positionOf(offset: number): number {
    let low = this.#first;
    let high = this.#batches.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#batches[middle]?.lastOffset ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
