/**
 * Stores the Raft log in SQLite, with several batches per row. Writing a row costs as much as
 * writing a few kilobytes, so new batches are normally buffered until `flush`. Every read from the
 * tables is verified, and throws DamageError if the data is damaged.
 */

import { assert } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import { DamageError } from "../../base/damage-error.ts";
import { reportingDamage, type Sql } from "../../base/sql.ts";
import { BATCH_OVERHEAD_BYTES, type Batch } from "../../protocol/record-batch.ts";
import { BatchTable } from "./batch-table.ts";
import { LogIndex } from "./log-index.ts";
import { type BatchGroup, batchesIn, type LogRow, rowsOf } from "./log-rows.ts";
import { LogTail } from "./log-tail.ts";
import {
  assertAppendable,
  assertTruncatable,
  type EpochEnd,
  SCRUB_BYTES,
  type StoredLog,
} from "./raft-log.ts";

/** Received buffers up to this size are kept in memory without a copy. */
const MAX_KEPT_BYTES = 65_536;
/** Buffered batches are written without waiting for `flush` when they exceed this size. */
const MAX_UNWRITTEN_BYTES = 1_000_000;
/** Reading a row costs about as much as verifying this many bytes. */
const ROW_COST_BYTES = 1000;

/**
 * Drops the log and the snapshots without reading them. Stores that are created afterwards are
 * empty.
 */
export function discardLog(sql: Sql): void {
  const tables = [
    "batch",
    "batch_overflow",
    "epoch",
    "start",
    "snapshot",
    "snapshot_batch",
    "snapshot_overflow",
  ];
  for (const table of tables) sql.exec(`DROP TABLE IF EXISTS raft_${table}`);
}

export class SqlLog implements StoredLog {
  readonly #table: BatchTable;
  readonly #index: LogIndex;
  readonly #tail = new LogTail();
  /** Batches that are appended but not written yet. */
  #unwritten: Batch[] = [];
  #unwrittenBytes = 0;
  #endOffset = 0;
  #lastEpoch = 0;
  #committedEndOffset = -1;
  /** The position after the last written batch. */
  #storedPosition = 0;

  constructor(database: Sql) {
    const sql = reportingDamage(database, "log");
    this.#table = new BatchTable(sql);
    this.#index = new LogIndex(sql);
    this.#committedEndOffset = this.#loadEnd()?.committedEndOffset ?? -1;
    this.#table.verifyEnd(this.#endOffset);
  }

  get startOffset(): number {
    return this.#index.startOffset;
  }

  get startEpoch(): number {
    return this.startOffset === 0 ? 0 : this.epochAt(this.startOffset - 1);
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  get storedEndOffset(): number {
    return this.#unwritten[0]?.baseOffset ?? this.#endOffset;
  }

  get committedEndOffset(): number {
    return this.#committedEndOffset;
  }

  get lastEpoch(): number {
    return this.#lastEpoch;
  }

  append(batch: Batch): void {
    assertAppendable(this, batch);
    this.#index.append(batch);
    // A view keeps its whole buffer in memory. Small buffers consist mostly of batches, so only
    // large ones are copied.
    const isHeavy = batch.bytes.buffer.byteLength > Math.max(batch.bytes.length, MAX_KEPT_BYTES);
    const own = isHeavy ? { ...batch, bytes: batch.bytes.slice() } : batch;
    this.#tail.append(own);
    this.#unwritten.push(own);
    this.#unwrittenBytes += own.bytes.length;
    this.#endOffset = batch.lastOffset + 1;
    this.#lastEpoch = batch.leaderEpoch;
    if (this.#unwrittenBytes > MAX_UNWRITTEN_BYTES) this.flush();
  }

  onCommit(endOffset: number): void {
    const committed = Math.min(endOffset, this.#endOffset);
    if (committed > this.#committedEndOffset) this.#committedEndOffset = committed;
  }

  flush(): void {
    if (this.#unwritten.length === 0) return;
    this.#write(this.#unwritten);
    this.#index.flush();
    this.#unwritten = [];
    this.#unwrittenBytes = 0;
  }

  get loadedBytes(): number {
    return this.#table.loadedBytes;
  }

  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array {
    assert(fromOffset >= this.startOffset, "Cannot read before the start of the log");
    const recent = this.#tail.read(fromOffset, maxBytes, endOffset);
    if (recent !== null) return concatBytes(recent);
    this.flush();
    const chosen: Uint8Array[] = [];
    let size = 0;
    for (const { lastOffset, bytes } of this.#stored(fromOffset, endOffset, maxBytes)) {
      if (lastOffset < fromOffset) continue;
      const fits = chosen.length === 0 || size + bytes.length <= maxBytes;
      if (lastOffset >= endOffset || !fits) break;
      chosen.push(bytes);
      size += bytes.length;
      if (size >= maxBytes) break;
    }
    return concatBytes(chosen, size);
  }

  skipRepetitions({ lastOffset, bytes }: Batch, endOffset: number): number {
    const row = this.#rowAt(lastOffset);
    const from = lastOffset + 1;
    if (row.lastOffset !== lastOffset) return from;
    const record = bytes.subarray(BATCH_OVERHEAD_BYTES);
    const end = this.#table.firstOther(from, endOffset, BATCH_OVERHEAD_BYTES, record);
    if (end <= from || end > endOffset) return from;
    // The query would not notice a missing row, so check that the byte positions add up.
    const size = this.#rowAt(end - 1).endPosition - row.endPosition;
    return size === (end - from) * bytes.length ? end : from;
  }

  truncate(endOffset: number): void {
    assertTruncatable(this, endOffset);
    if (endOffset === this.#endOffset) return;
    this.flush();
    const row = this.#rowAt(endOffset);
    const batches = row.baseOffset === endOffset ? [] : batchesIn(row);
    const kept = batches.filter(({ lastOffset }) => lastOffset < endOffset);
    const keptEnd = batches[kept.length]?.baseOffset ?? endOffset;
    assert(keptEnd === endOffset, `Cannot truncate to ${endOffset}: it lies inside a batch`);
    this.#storedPosition = row.endPosition - row.bytes.length;
    this.#table.deleteFrom(row.baseOffset);
    this.#index.truncate(endOffset);
    this.#write(kept);
    this.#endAt(endOffset);
  }

  reset(start: EpochEnd): void {
    const { endOffset } = start;
    assert(
      endOffset > this.startOffset,
      `Cannot reset the log to ${endOffset}: it starts at ${this.startOffset}`,
    );
    this.flush();
    if (endOffset < this.#endOffset) this.#table.deleteFrom(this.#rowAt(endOffset).baseOffset);
    this.#index.reset(start);
    this.#endAt(endOffset);
  }

  advanceStart(startOffset: number): void {
    assert(
      startOffset > this.startOffset && startOffset <= this.#endOffset,
      `Cannot start the log at ${startOffset}`,
    );
    this.flush();
    this.#index.advanceStart(startOffset);
  }

  deleteGarbage(maxBytes: number): number {
    const { startOffset } = this;
    const hasRows = startOffset < this.storedEndOffset;
    const keptOffset = hasRows ? this.#rowAt(startOffset).baseOffset : startOffset;
    return this.#table.deleteBefore(keptOffset, maxBytes);
  }

  epochAt(offset: number): number {
    return this.#index.epochAt(offset);
  }

  positionOf(offset: number): number {
    if (offset === this.#endOffset) return this.#storedPosition + this.#unwrittenBytes;
    assert(
      offset >= this.startOffset && offset < this.#endOffset,
      `Cannot find offset ${offset} in the log`,
    );
    this.flush();
    const row = this.#rowAt(offset);
    const batches: readonly BatchGroup[] = row.baseOffset === offset ? [row] : batchesIn(row);
    return batches
      .filter(({ baseOffset }) => baseOffset >= offset)
      .reduce((position, { bytes }) => position - bytes.length, row.endPosition);
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    return this.#index.endOffsetForEpoch(epoch, this.#endOffset);
  }

  *controlBatches(beforeOffset: number): Generator<Batch> {
    this.flush();
    let offset = this.#index.controlOffsetBefore(beforeOffset);
    for (; offset !== null; offset = this.#index.controlOffsetBefore(offset))
      yield* batchesIn(this.#rowAt(offset));
  }

  scrub(fromOffset: number): number | null {
    this.flush();
    if (fromOffset <= this.startOffset) this.#index.verifyStored();
    let cost = 0;
    const offset = Math.max(fromOffset, this.startOffset);
    for (const row of this.#table.range(offset, this.#endOffset, SCRUB_BYTES)) {
      this.#index.verifyRow(row);
      batchesIn(row);
      cost += ROW_COST_BYTES + row.bytes.length;
      if (cost >= SCRUB_BYTES && row.lastOffset + 1 < this.#endOffset) return row.lastOffset + 1;
    }
    return null;
  }

  /** Reads the end of the log from the last row, and returns that row unless it is cleaned. */
  #loadEnd(): LogRow | null {
    const last = this.#table.last();
    const row = last !== null && last.lastOffset >= this.startOffset ? last : null;
    this.#endOffset = row === null ? this.startOffset : row.lastOffset + 1;
    this.#lastEpoch = row?.leaderEpoch ?? this.startEpoch;
    if (this.#index.lastOffset >= this.#endOffset)
      throw new DamageError("log", `the rows from offset ${this.#endOffset} on are missing`);
    if (row === null) return null;
    this.#index.verifyRow(row);
    this.#storedPosition = row.endPosition;
    return row;
  }

  /**
   * Completes a truncation or a reset. It verifies that the table really ends at `endOffset`,
   * because a damaged key can make a DELETE remove the wrong rows.
   */
  #endAt(endOffset: number): void {
    this.#tail.clear();
    this.#committedEndOffset = Math.min(this.#committedEndOffset, endOffset);
    this.#loadEnd();
    if (this.#endOffset !== endOffset)
      throw new DamageError("log", `the rows end at offset ${this.#endOffset}, not ${endOffset}`);
  }

  #write(batches: readonly Batch[]): void {
    for (const { baseOffset, lastOffset, leaderEpoch, control, bytes } of rowsOf(batches)) {
      this.#storedPosition += bytes.length;
      this.#table.insert({
        baseOffset,
        lastOffset,
        leaderEpoch,
        control,
        bytes,
        endPosition: this.#storedPosition,
        committedEndOffset: Math.min(this.#committedEndOffset, lastOffset + 1),
      });
    }
  }

  #rowAt(offset: number): LogRow {
    const row = this.#table.at(offset);
    this.#index.verifyRow(row);
    return row;
  }

  /** The stored batches up to `endOffset`, beginning with the row that contains `offset`. */
  *#stored(offset: number, endOffset: number, wantedBytes: number): Generator<Batch> {
    const end = Math.min(endOffset, this.#endOffset);
    for (const row of this.#table.range(offset, end, wantedBytes)) {
      this.#index.verifyRow(row);
      yield* batchesIn(row);
    }
  }
}
