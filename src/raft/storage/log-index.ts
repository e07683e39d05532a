/**
 * An index of the log: where the log starts, where each epoch starts, and where the control batches
 * are. It rarely changes, so `SqlLog` keeps it in memory. One checksum in `raft_start` covers the
 * whole index, and so also reveals a missing row.
 */

import { DamageError } from "../../base/damage-error.ts";
import type { Sql } from "../../base/sql.ts";
import { checksumOf, onlyRow, openTable, type Table } from "../../base/verified-table.ts";
import { type BatchGroup, rowDamage } from "./log-rows.ts";
import type { EpochEnd } from "./raft-log.ts";

const EPOCHS: Table = {
  name: "raft_epoch",
  part: "log",
  columns: ["epoch INTEGER PRIMARY KEY", "start_offset INTEGER NOT NULL"],
};
const START: Table = {
  name: "raft_start",
  part: "log",
  columns: ["id INTEGER PRIMARY KEY", "start_offset INTEGER NOT NULL", "checksum INTEGER"],
};

/**
 * How many epochs of deleted batches are kept. They reveal a broker whose log has diverged before
 * the start of this one.
 */
const MAX_CLEANED_EPOCHS = 1000;

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/**
 * The content of the index. Both lists ascend. Their checksums are chains, so an append does not
 * read the lists.
 */
class Entries {
  readonly startOffset: number;
  readonly epochs: EpochStart[] = [];
  /** The base offsets of the control batches from `startOffset` on. */
  readonly controlOffsets: number[] = [];
  #epochsChecksum = 0;
  #controlChecksum = 0;

  constructor(startOffset: number, epochs: readonly EpochStart[], controlOffsets: number[]) {
    this.startOffset = startOffset;
    for (const epoch of epochs) this.addEpoch(epoch);
    for (const offset of controlOffsets) this.addControlOffset(offset);
  }

  get checksum(): number {
    return checksumOf([this.startOffset, this.#epochsChecksum, this.#controlChecksum]);
  }

  addEpoch(entry: EpochStart): void {
    this.epochs.push(entry);
    this.#epochsChecksum = checksumOf([this.#epochsChecksum, entry.epoch, entry.startOffset]);
  }

  addControlOffset(offset: number): void {
    this.controlOffsets.push(offset);
    this.#controlChecksum = checksumOf([this.#controlChecksum, offset]);
  }
}

const EMPTY_CHECKSUM = new Entries(0, [], []).checksum;

export class LogIndex {
  readonly #sql: Sql;
  #entries: Entries;
  #unwrittenEpochs: EpochStart[] = [];
  #hasChanged = false;

  constructor(sql: Sql) {
    this.#sql = sql;
    openTable(sql, EPOCHS);
    openTable(sql, START);
    const { entries, checksum } = this.#read();
    this.#entries = entries;
    if (checksum !== entries.checksum) throw checksumDamage();
  }

  get startOffset(): number {
    return this.#entries.startOffset;
  }

  get epochs(): readonly EpochStart[] {
    return this.#entries.epochs;
  }

  /** The highest offset that the index refers to; -1 if there is none. */
  get lastOffset(): number {
    const { epochs, controlOffsets } = this.#entries;
    return Math.max(epochs.at(-1)?.startOffset ?? -1, controlOffsets.at(-1) ?? -1);
  }

  /** See `StoredLog.epochAt`. */
  epochAt(offset: number): number {
    return (this.#entryAt(offset) ?? this.epochs[0])?.epoch ?? 0;
  }

  /** See `RaftLog.endOffsetForEpoch`. */
  endOffsetForEpoch(epoch: number, logEndOffset: number): EpochEnd {
    const count = countWhile(this.epochs, (entry) => entry.epoch <= epoch);
    const entry = this.epochs[count - 1];
    if (entry === undefined) return { epoch: 0, endOffset: this.startOffset };
    return { epoch: entry.epoch, endOffset: this.epochs[count]?.startOffset ?? logEndOffset };
  }

  /** The base offset of the last control batch before `offset`; null if the log has none. */
  controlOffsetBefore(offset: number): number | null {
    const { controlOffsets } = this.#entries;
    return controlOffsets[countWhile(controlOffsets, (other) => other < offset) - 1] ?? null;
  }

  /** Throws DamageError if a row of the log contradicts the index. */
  verifyRow({ baseOffset, lastOffset, leaderEpoch, control }: BatchGroup): void {
    const entry = this.#entryAt(lastOffset) ?? { epoch: 0, startOffset: 0 };
    const isInEpoch = entry.epoch === leaderEpoch && entry.startOffset <= baseOffset;
    if (!isInEpoch) throw rowDamage(baseOffset, "is not in its epoch");
    const controlOffset = this.controlOffsetBefore(lastOffset + 1) ?? -1;
    if (control ? controlOffset !== baseOffset : controlOffset >= baseOffset)
      throw rowDamage(baseOffset, "contradicts the index of control batches");
  }

  /**
   * Reads the tables again, after `flush`. Throws DamageError if they differ from the index in
   * memory.
   */
  verifyStored(): void {
    const { entries, checksum } = this.#read();
    if (checksum !== entries.checksum || checksum !== this.#entries.checksum)
      throw checksumDamage();
  }

  /** Adds a batch in memory. `flush` must follow in the transaction that writes the batch. */
  append({ baseOffset, leaderEpoch, control }: BatchGroup): void {
    if (leaderEpoch > (this.epochs.at(-1)?.epoch ?? 0)) {
      const entry = { epoch: leaderEpoch, startOffset: baseOffset };
      this.#entries.addEpoch(entry);
      this.#unwrittenEpochs.push(entry);
      this.#hasChanged = true;
    }
    if (!control) return;
    this.#entries.addControlOffset(baseOffset);
    this.#hasChanged = true;
  }

  flush(): void {
    if (!this.#hasChanged) return;
    // OR REPLACE, because a row with a damaged key may occupy this key. The checksum still reveals
    // that its real key is missing.
    for (const { epoch, startOffset } of this.#unwrittenEpochs)
      this.#sql.exec("INSERT OR REPLACE INTO raft_epoch VALUES (?, ?)", epoch, startOffset);
    const { startOffset, checksum } = this.#entries;
    this.#sql.exec("INSERT OR REPLACE INTO raft_start VALUES (0, ?, ?)", startOffset, checksum);
    this.#unwrittenEpochs = [];
    this.#hasChanged = false;
  }

  /** Like `advanceStart` and `reset`, this needs a flushed index, and writes immediately. */
  truncate(endOffset: number): void {
    if (this.lastOffset < endOffset) return;
    this.#sql.exec("DELETE FROM raft_epoch WHERE start_offset >= ?", endOffset);
    const epochs = this.epochs.filter(({ startOffset }) => startOffset < endOffset);
    const controlOffsets = this.#entries.controlOffsets.filter((offset) => offset < endOffset);
    this.#replace(new Entries(this.startOffset, epochs, controlOffsets));
  }

  advanceStart(startOffset: number): void {
    const cleaned = countWhile(this.epochs, (entry) => entry.startOffset < startOffset);
    const epochs = this.epochs.slice(Math.max(0, cleaned - 1 - MAX_CLEANED_EPOCHS));
    this.#sql.exec("DELETE FROM raft_epoch WHERE epoch < ?", epochs[0]?.epoch ?? 0);
    const controlOffsets = this.#entries.controlOffsets.filter((offset) => offset >= startOffset);
    this.#replace(new Entries(startOffset, epochs, controlOffsets));
  }

  reset({ endOffset, epoch }: EpochEnd): void {
    const entries = new Entries(endOffset, [{ epoch, startOffset: endOffset - 1 }], []);
    this.#sql.exec("DELETE FROM raft_epoch");
    this.#unwrittenEpochs = entries.epochs;
    this.#replace(entries);
  }

  #entryAt(offset: number): EpochStart | undefined {
    return this.epochs[countWhile(this.epochs, ({ startOffset }) => startOffset <= offset) - 1];
  }

  #replace(entries: Entries): void {
    this.#entries = entries;
    this.#hasChanged = true;
    this.flush();
  }

  #read(): { entries: Entries; checksum: unknown } {
    const start = onlyRow(this.#sql, START) ?? { start_offset: 0, checksum: EMPTY_CHECKSUM };
    const startOffset = natural(start.start_offset);
    const epochs = this.#sql
      .all("SELECT epoch, start_offset FROM raft_epoch ORDER BY epoch")
      .map((row) => ({ epoch: natural(row.epoch), startOffset: natural(row.start_offset) }));
    const controlOffsets = this.#sql
      .all(
        `SELECT base_offset FROM raft_batch INDEXED BY raft_batch_control
         WHERE control = 1 AND base_offset >= ? ORDER BY base_offset`,
        startOffset,
      )
      .map((row) => natural(row.base_offset));
    return { entries: new Entries(startOffset, epochs, controlOffsets), checksum: start.checksum };
  }
}

function natural(value: unknown): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
  throw new DamageError("log", "the index of the log has an invalid number");
}

function checksumDamage(): DamageError {
  return new DamageError("log", "the index of the log fails its checksum");
}

/**
 * The number of leading items that satisfy `test`, by binary search. No later item may satisfy it.
 */
function countWhile<T>(items: readonly T[], test: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
