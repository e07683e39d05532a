/**
 * The log in SQL. One table contains the batches, several per row, another the start offset of each epoch. Batches are
 * buffered and written at the end of the transaction, because writing a row costs as much as writing some kilobytes.
 */

import { assert, present } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import type { Row, Sql } from "../../base/sql.ts";
import { type Batch, readBatch } from "../../protocol/record-batch.ts";
import { batchesIn, rowsOf } from "./log-rows.ts";
import { LogTail } from "./log-tail.ts";
import { assertAppendable, assertTruncatable, type EpochEnd, type StoredLog } from "./raft-log.ts";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS raft_batch (
    base_offset INTEGER PRIMARY KEY,
    last_offset INTEGER NOT NULL,
    epoch INTEGER NOT NULL,
    control INTEGER NOT NULL,
    bytes BLOB NOT NULL,
    end_position INTEGER
  );
  CREATE INDEX IF NOT EXISTS raft_batch_control ON raft_batch (base_offset) WHERE control = 1;
  CREATE TABLE IF NOT EXISTS raft_epoch (
    epoch INTEGER PRIMARY KEY,
    start_offset INTEGER NOT NULL
  );
  CREATE TABLE IF NOT EXISTS raft_start (id INTEGER PRIMARY KEY, start_offset INTEGER NOT NULL);
`;

/** Rows of builds without snapshots have no position. A record has about 100 bytes. */
const END_POSITION = "coalesce(end_position, 100 * (last_offset + 1)) AS end_position";
/** The epochs of cleaned batches reveal brokers with another history. This many are kept. */
const MAX_CLEANED_EPOCHS = 1000;

const INSERT =
  "INSERT INTO raft_batch (base_offset, last_offset, epoch, control, bytes, end_position) VALUES (?, ?, ?, ?, ?, ?)";
/** Rows per query: enough for a large fetch, few enough to limit the memory. */
const PAGE_ROWS = 64;
const PAGE_BYTES = 1_000_000;
/** Received buffers up to this size are kept in memory without a copy. */
const MAX_KEPT_BYTES = 65_536;
/** Buffered batches are written before the end of the transaction when they exceed this size. */
const MAX_UNWRITTEN_BYTES = 1_000_000;

export class SqlLog implements StoredLog {
  readonly #sql: Sql;
  readonly #tail = new LogTail();
  /** Batches that were appended in this transaction and are not written yet. */
  #unwritten: Batch[] = [];
  #unwrittenBytes = 0;
  #startOffset: number;
  #startEpoch: number;
  #endOffset = 0;
  #lastEpoch = 0;
  /** The position after the last written batch. */
  #storedPosition = 0;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(SCHEMA);
    if (!sql.all("PRAGMA table_info(raft_batch)").some(({ name }) => name === "end_position")) {
      sql.exec("ALTER TABLE raft_batch ADD COLUMN end_position INTEGER");
    }
    this.#startOffset = Number(
      sql.all("SELECT start_offset FROM raft_start")[0]?.start_offset ?? 0,
    );
    this.#startEpoch = this.#startOffset === 0 ? 0 : this.epochAt(this.#startOffset - 1);
    this.#loadEnd();
  }

  get startOffset(): number {
    return this.#startOffset;
  }

  get startEpoch(): number {
    return this.#startEpoch;
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  get storedEndOffset(): number {
    return this.#unwritten[0]?.baseOffset ?? this.#endOffset;
  }

  get lastEpoch(): number {
    return this.#lastEpoch;
  }

  append(batch: Batch): void {
    assertAppendable(this, batch);
    if (batch.leaderEpoch > this.#lastEpoch) this.#addEpoch(batch.leaderEpoch, batch.baseOffset);
    // A view keeps its whole buffer in memory. Small buffers consist mostly of batches, so only large ones are copied.
    const isHeavy = batch.bytes.buffer.byteLength > Math.max(batch.bytes.length, MAX_KEPT_BYTES);
    const own = isHeavy ? { ...batch, bytes: batch.bytes.slice() } : batch;
    this.#tail.append(own);
    this.#unwritten.push(own);
    this.#unwrittenBytes += own.bytes.length;
    this.#endOffset = batch.lastOffset + 1;
    this.#lastEpoch = batch.leaderEpoch;
    if (this.#unwrittenBytes > MAX_UNWRITTEN_BYTES) this.flush();
  }

  flush(): void {
    if (this.#unwritten.length === 0) return;
    this.#write(this.#unwritten);
    this.#unwritten = [];
    this.#unwrittenBytes = 0;
  }

  /** Throws if a checksum is wrong, because a leader must not continue with a damaged log. */
  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array {
    assert(fromOffset >= this.#startOffset, "Cannot read before the start of the log");
    const recent = this.#tail.read(fromOffset, maxBytes, endOffset);
    if (recent !== null) return concatBytes(recent);
    this.flush();
    const chosen: Uint8Array[] = [];
    let size = 0;
    for (const { lastOffset, bytes } of this.#stored(fromOffset, maxBytes)) {
      if (lastOffset < fromOffset) continue;
      const fits = chosen.length === 0 || size + bytes.length <= maxBytes;
      if (lastOffset >= endOffset || !fits) break;
      chosen.push(bytes);
      size += bytes.length;
    }
    return concatBytes(chosen, size);
  }

  truncate(endOffset: number): void {
    assertTruncatable(this, endOffset);
    if (endOffset === this.#endOffset) return;
    this.flush();
    const rowOffset = present(this.#rowOffsetOf(endOffset), "it is before the end of the log");
    const kept: Batch[] = [];
    let keptEnd = rowOffset;
    for (const batch of this.#stored(endOffset, 1)) {
      if (batch.lastOffset >= endOffset) break;
      kept.push(batch);
      keptEnd = batch.lastOffset + 1;
    }
    assert(keptEnd === endOffset, `Cannot truncate to ${endOffset}: it lies inside a batch`);
    this.#tail.clear();
    this.#storedPosition = this.positionOf(rowOffset);
    this.#sql.exec("DELETE FROM raft_batch WHERE base_offset >= ?", rowOffset);
    this.#sql.exec("DELETE FROM raft_epoch WHERE start_offset >= ?", endOffset);
    this.#write(kept);
    this.#loadEnd();
  }

  reset({ endOffset, epoch }: EpochEnd): void {
    assert(
      endOffset > this.#startOffset,
      `Cannot reset the log to ${endOffset}: it starts at ${this.#startOffset}`,
    );
    this.flush();
    this.#tail.clear();
    this.#sql.exec(
      "DELETE FROM raft_batch WHERE base_offset >= ?",
      this.#rowOffsetOf(endOffset) ?? endOffset,
    );
    this.#sql.exec("DELETE FROM raft_epoch");
    this.#addEpoch(epoch, endOffset - 1);
    this.#setStart(endOffset);
    this.#loadEnd();
  }

  advanceStart(startOffset: number): void {
    assert(
      startOffset > this.#startOffset && startOffset <= this.#endOffset,
      `Cannot start the log at ${startOffset}`,
    );
    this.#setStart(startOffset);
    this.#sql.exec(
      `DELETE FROM raft_epoch WHERE epoch < (
         SELECT epoch FROM raft_epoch WHERE epoch <= ? ORDER BY epoch DESC LIMIT 1 OFFSET ${MAX_CLEANED_EPOCHS})`,
      this.#startEpoch,
    );
  }

  deleteGarbage(maxBytes: number): number {
    const rows = this.#sizes(0, maxBytes).filter(
      (row) => Number(row.last_offset) < this.#startOffset,
    );
    const last = rows.at(-1);
    if (last !== undefined)
      this.#sql.exec("DELETE FROM raft_batch WHERE base_offset <= ?", Number(last.base_offset));
    return rows.reduce((sum, { size }) => sum + Number(size), 0);
  }

  epochAt(offset: number): number {
    const [row] = this.#sql.all(
      `SELECT coalesce(
         (SELECT epoch FROM raft_epoch WHERE start_offset <= ? ORDER BY epoch DESC LIMIT 1),
         (SELECT min(epoch) FROM raft_epoch)) AS epoch`,
      offset,
    );
    return Number(row?.epoch ?? 0);
  }

  positionOf(offset: number): number {
    if (offset === this.#endOffset) return this.#storedPosition + this.#unwrittenBytes;
    this.flush();
    const [row] = this.#sql.all(
      `SELECT bytes, ${END_POSITION} FROM raft_batch WHERE base_offset <= ? ORDER BY base_offset DESC LIMIT 1`,
      offset,
    );
    const { bytes, end_position } = present(row, `Cannot find offset ${offset} in the log`);
    const later = [...batchesIn(bytes as Uint8Array)].filter(
      ({ baseOffset }) => baseOffset >= offset,
    );
    return later.reduce((position, batch) => position - batch.bytes.length, Number(end_position));
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    if (this.#lastEpoch > 0 && epoch >= this.#lastEpoch) {
      return { epoch: this.#lastEpoch, endOffset: this.#endOffset };
    }
    const [row] = this.#sql.all(
      "SELECT epoch FROM raft_epoch WHERE epoch <= ? ORDER BY epoch DESC LIMIT 1",
      epoch,
    );
    if (row === undefined) return { epoch: 0, endOffset: this.startOffset };
    const [next] = this.#sql.all(
      "SELECT start_offset FROM raft_epoch WHERE epoch > ? ORDER BY epoch LIMIT 1",
      epoch,
    );
    return {
      epoch: Number(row.epoch),
      endOffset: Number(present(next, "the last epoch was handled above").start_offset),
    };
  }

  *controlBatches(beforeOffset: number): Generator<Batch> {
    this.flush();
    let before = beforeOffset;
    for (;;) {
      const rows = this.#sql.all(
        `SELECT bytes FROM raft_batch WHERE control = 1 AND base_offset >= ? AND base_offset < ?
         ORDER BY base_offset DESC LIMIT ${PAGE_ROWS}`,
        this.#startOffset,
        before,
      );
      for (const { bytes } of rows) {
        const batch = present(readBatch(bytes as Uint8Array), "a row holds a whole batch");
        before = batch.baseOffset;
        yield batch;
      }
      if (rows.length < PAGE_ROWS) return;
    }
  }

  #loadEnd(): void {
    const [last] = this.#sql.all(
      `SELECT last_offset, epoch, ${END_POSITION} FROM raft_batch ORDER BY base_offset DESC LIMIT 1`,
    );
    if (last === undefined || Number(last.last_offset) < this.#startOffset) {
      this.#endOffset = this.#startOffset;
      this.#lastEpoch = this.#startEpoch;
      return;
    }
    this.#endOffset = Number(last.last_offset) + 1;
    this.#lastEpoch = Number(last.epoch);
    this.#storedPosition = Number(last.end_position);
  }

  #setStart(startOffset: number): void {
    this.#sql.exec("INSERT OR REPLACE INTO raft_start VALUES (0, ?)", startOffset);
    this.#startOffset = startOffset;
    this.#startEpoch = this.epochAt(startOffset - 1);
  }

  #addEpoch(epoch: number, startOffset: number): void {
    this.#sql.exec(
      "INSERT INTO raft_epoch (epoch, start_offset) VALUES (?, ?)",
      epoch,
      startOffset,
    );
  }

  #write(batches: readonly Batch[]): void {
    for (const batch of rowsOf(batches)) {
      const { baseOffset, lastOffset, leaderEpoch, control, bytes } = batch;
      this.#storedPosition += bytes.length;
      const position = this.#storedPosition;
      this.#sql.exec(INSERT, baseOffset, lastOffset, leaderEpoch, control ? 1 : 0, bytes, position);
    }
  }

  /** The base offset of the row that contains `offset`; null beyond the end. */
  #rowOffsetOf(offset: number): number | null {
    if (offset >= this.#endOffset) return null;
    const [row] = this.#sql.all(
      "SELECT base_offset FROM raft_batch WHERE base_offset <= ? ORDER BY base_offset DESC LIMIT 1",
      offset,
    );
    return row === undefined ? null : Number(row.base_offset);
  }

  /** The stored batches, beginning with the row that contains `offset`. `wantedBytes` limits how much one query reads. */
  *#stored(offset: number, wantedBytes: number): Generator<Batch> {
    for (let from = this.#rowOffsetOf(offset); from !== null && from < this.#endOffset; ) {
      for (const { bytes } of this.#page(from, Math.min(wantedBytes, PAGE_BYTES))) {
        for (const batch of batchesIn(bytes as Uint8Array)) {
          yield batch;
          from = batch.lastOffset + 1;
        }
      }
    }
  }

  /** Queries the sizes first to limit the memory. */
  #page(from: number, maxBytes: number): Row[] {
    return this.#sql.all(
      "SELECT bytes FROM raft_batch WHERE base_offset >= ? AND base_offset <= ? ORDER BY base_offset",
      from,
      Number(this.#sizes(from, maxBytes).at(-1)?.base_offset ?? from),
    );
  }

  /** The offsets and sizes of the rows from `from` on that fit in `maxBytes`, but of at least one. */
  #sizes(from: number, maxBytes: number): Row[] {
    const rows = this.#sql.all(
      `SELECT base_offset, last_offset, length(bytes) AS size FROM raft_batch
       WHERE base_offset >= ? ORDER BY base_offset LIMIT ${PAGE_ROWS}`,
      from,
    );
    let total = 0;
    return rows.filter(({ size }, i) => {
      total += Number(size);
      return i === 0 || total <= maxBytes;
    });
  }
}
