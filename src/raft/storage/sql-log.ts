/**
 * The log in SQL. One table contains the batches, several per row, another the start offset of each epoch. Batches are
 * buffered and written at the end of the transaction, because writing a row costs as much as writing some kilobytes.
 */

import { assert, present } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import type { Row, Sql } from "../../base/sql.ts";
import { type Batch, readBatch, readBatches } from "../../protocol/record-batch.ts";
import { LogTail } from "./log-tail.ts";
import { assertAppendable, assertTruncatable, type EpochEnd, type RaftLog } from "./raft-log.ts";

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS raft_batch (
    base_offset INTEGER PRIMARY KEY,
    last_offset INTEGER NOT NULL,
    epoch INTEGER NOT NULL,
    control INTEGER NOT NULL,
    bytes BLOB NOT NULL
  );
  CREATE INDEX IF NOT EXISTS raft_batch_control ON raft_batch (base_offset) WHERE control = 1;
  CREATE TABLE IF NOT EXISTS raft_epoch (
    epoch INTEGER PRIMARY KEY,
    start_offset INTEGER NOT NULL
  );
`;

const INSERT =
  "INSERT INTO raft_batch (base_offset, last_offset, epoch, control, bytes) VALUES (?, ?, ?, ?, ?)";
/** Rows per query: enough for a large fetch, few enough to limit the memory. */
const PAGE_ROWS = 64;
const PAGE_BYTES = 1_000_000;
/** Batches share a row up to this size. */
const ROW_BYTES = 16_384;
/** Received buffers up to this size are kept in memory without a copy. */
const MAX_KEPT_BYTES = 65_536;
/** Buffered batches are written before the end of the transaction when they exceed this size. */
const MAX_UNWRITTEN_BYTES = 1_000_000;

export class SqlLog implements RaftLog {
  readonly #sql: Sql;
  readonly #tail = new LogTail();
  /** Batches that were appended in this transaction and are not written yet. */
  #unwritten: Batch[] = [];
  #unwrittenBytes = 0;
  #endOffset = 0;
  #lastEpoch = 0;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(SCHEMA);
    this.#loadEnd();
  }

  get startOffset(): number {
    return 0;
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
    if (batch.leaderEpoch > this.#lastEpoch) {
      this.#sql.exec(
        "INSERT INTO raft_epoch (epoch, start_offset) VALUES (?, ?)",
        batch.leaderEpoch,
        batch.baseOffset,
      );
    }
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
    this.#sql.exec("DELETE FROM raft_batch WHERE base_offset >= ?", rowOffset);
    this.#sql.exec("DELETE FROM raft_epoch WHERE start_offset >= ?", endOffset);
    this.#write(kept);
    this.#loadEnd();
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
        `SELECT bytes FROM raft_batch WHERE control = 1 AND base_offset < ?
         ORDER BY base_offset DESC LIMIT ${PAGE_ROWS}`,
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
      "SELECT last_offset, epoch FROM raft_batch ORDER BY base_offset DESC LIMIT 1",
    );
    this.#endOffset = last === undefined ? 0 : Number(last.last_offset) + 1;
    this.#lastEpoch = last === undefined ? 0 : Number(last.epoch);
  }

  #write(batches: readonly Batch[]): void {
    for (const batch of rowsOf(batches)) {
      const { baseOffset, lastOffset, leaderEpoch, control, bytes } = batch;
      this.#sql.exec(INSERT, baseOffset, lastOffset, leaderEpoch, control ? 1 : 0, bytes);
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

  /** The rows from `from` on that fit in `maxBytes`, but at least one. Queries the sizes first to limit the memory. */
  #page(from: number, maxBytes: number): Row[] {
    const sizes = this.#sql.all(
      `SELECT base_offset, length(bytes) AS size FROM raft_batch
       WHERE base_offset >= ? ORDER BY base_offset LIMIT ${PAGE_ROWS}`,
      from,
    );
    let size = 0;
    let lastRow = from;
    for (const row of sizes) {
      size += Number(row.size);
      if (size > maxBytes && Number(row.base_offset) > from) break;
      lastRow = Number(row.base_offset);
    }
    return this.#sql.all(
      "SELECT bytes FROM raft_batch WHERE base_offset >= ? AND base_offset <= ? ORDER BY base_offset",
      from,
      lastRow,
    );
  }
}

/** Groups batches into rows: batches of one epoch share a row. A control batch has its own row, which an index finds. */
function rowsOf(batches: readonly Batch[]): Omit<Batch, "timestampMs" | "recordCount">[] {
  const rows: Batch[][] = [];
  let row: Batch[] = [];
  let size = 0;
  for (const batch of batches) {
    const [first] = row;
    const fits =
      first?.control === false &&
      !batch.control &&
      batch.leaderEpoch === first.leaderEpoch &&
      size + batch.bytes.length <= ROW_BYTES;
    if (!fits) {
      row = [];
      rows.push(row);
      size = 0;
    }
    row.push(batch);
    size += batch.bytes.length;
  }
  return rows.map((group) => {
    const first = present(group[0], "a row has a batch");
    const { lastOffset } = group.at(-1) ?? first;
    return { ...first, lastOffset, bytes: concatBytes(group.map(({ bytes }) => bytes)) };
  });
}

/**
 * The batches of a row. Throws if they are damaged: a follower would reject them and fetch them again forever (KAFKA-14104).
 */
function* batchesIn(row: Uint8Array): Generator<Batch> {
  let end = 0;
  for (const batch of readBatches(row)) {
    yield batch;
    end += batch.bytes.length;
  }
  assert(end === row.length, "a row holds whole batches");
}
