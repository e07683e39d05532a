/** Validates the bytes of a new snapshot while they arrive, and stores them batch by batch. */

import { assert } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import { MalformedError } from "../../base/malformed-error.ts";
import { MAX_ROW_BYTES } from "../../base/row-overflow.ts";
import { decodeControlRecord } from "../../protocol/control-record.ts";
import { type Batch, encodeBatch, readBatches, readRecords } from "../../protocol/record-batch.ts";
import { MAX_BATCH_BYTES } from "./raft-log.ts";
import type { Snapshot, StoredBatch } from "./snapshot-store.ts";

interface Destination {
  put(batch: StoredBatch): void;
  finish(content: Pick<Snapshot, "sizeBytes" | "lastTimestampMs">): Snapshot;
  abort(): void;
}

const TOO_LARGE = `a batch of the snapshot exceeds ${MAX_BATCH_BYTES} bytes`;

/** The snapshot does not exist before `finish`. After a MalformedError only `abort` is allowed. */
export class SnapshotWriter {
  readonly #destination: Destination;
  /** The beginning of a batch whose end has not arrived. */
  #partial: Uint8Array = new Uint8Array(0);
  /**
   * The bytes of the complete batches that were appended. A divided batch takes more in the store.
   */
  #takenBytes = 0;
  #storedBytes = 0;
  #nextOffset = 0;
  #epoch: number | null = null;
  #lastTimestampMs = -1;
  #hasFooter = false;
  #isOpen = true;

  constructor(destination: Destination) {
    this.#destination = destination;
  }

  /** The number of bytes that were appended. */
  get position(): number {
    return this.#takenBytes + this.#partial.length;
  }

  /**
   * Appends any part of the snapshot. Throws MalformedError for a damaged, oversized or misplaced
   * batch.
   */
  append(bytes: Uint8Array): void {
    assert(this.#isOpen, "Cannot append to a snapshot that is finished or aborted");
    const joined = this.#partial.length === 0 ? bytes : concatBytes([this.#partial, bytes]);
    const start = this.#takenBytes;
    for (const batch of readBatches(joined)) {
      this.#validate(batch);
      for (const part of batch.bytes.length > MAX_ROW_BYTES ? divided(batch) : [batch.bytes]) {
        this.#destination.put({ position: this.#storedBytes, bytes: part });
        this.#storedBytes += part.length;
      }
      this.#takenBytes += batch.bytes.length;
    }
    this.#partial = joined.slice(this.#takenBytes - start);
    if (this.#partial.length > MAX_BATCH_BYTES) throw new MalformedError(TOO_LARGE);
  }

  /** Makes the snapshot available. Throws MalformedError unless it ends with a footer. */
  finish(): Snapshot {
    assert(this.#isOpen, "Cannot finish a snapshot that is finished or aborted");
    if (!this.#hasFooter || this.#partial.length > 0)
      throw new MalformedError("the snapshot does not end with a footer");
    this.#isOpen = false;
    return this.#destination.finish({
      sizeBytes: this.#storedBytes,
      lastTimestampMs: this.#lastTimestampMs,
    });
  }

  /** Discards the batches of an unfinished snapshot. */
  abort(): void {
    if (this.#isOpen) this.#destination.abort();
    this.#isOpen = false;
  }

  #validate(batch: Batch): void {
    if (batch.bytes.length > MAX_BATCH_BYTES) throw new MalformedError(TOO_LARGE);
    this.#epoch ??= batch.leaderEpoch;
    const continues = batch.baseOffset === this.#nextOffset && batch.leaderEpoch === this.#epoch;
    if (this.#hasFooter || !continues) {
      throw new MalformedError(
        `the batch at offset ${batch.baseOffset} does not continue the snapshot`,
      );
    }
    const [first] = batch.control ? readRecords(batch).map(decodeControlRecord) : [];
    if (batch.baseOffset === 0) {
      if (first?.type !== "snapshotHeader")
        throw new MalformedError("the snapshot does not begin with a header");
      this.#lastTimestampMs = Number(first.data.lastContainedLogTimestamp);
    }
    this.#hasFooter = first?.type === "snapshotFooter";
    this.#nextOffset = batch.lastOffset + 1;
  }
}

/**
 * Splits a large batch of an Apache snapshot until each part fits in a row or has one record. That
 * is allowed because, unlike in the log, the batch boundaries of a snapshot have no meaning.
 */
function divided(batch: Batch, records = readRecords(batch)): Uint8Array[] {
  const bytes = encodeBatch({ ...batch, records });
  if (bytes.length <= MAX_ROW_BYTES || records.length === 1 || batch.control) return [bytes];
  const middle = records.length >>> 1;
  return [
    ...divided(batch, records.slice(0, middle)),
    ...divided({ ...batch, baseOffset: batch.baseOffset + middle }, records.slice(middle)),
  ];
}
