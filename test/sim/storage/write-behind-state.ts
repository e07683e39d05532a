/**
 * The state of one instance on the write-behind store, compared with all rows applied in this
 * instance and those before it. Both must read the same after any buffering, flush, loss and
 * replay.
 */

import { ApplyingLog } from "../../../src/controller/engine/metadata/applying-log.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import type { BulkStore } from "../../../src/state/table/cached-table.ts";
import type { RowVersion } from "../../../src/state/table/row-buffer.ts";
import type { RowKey } from "../../../src/state/table/rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "../../../src/state/table/versioned-store.ts";
import type { WriteBehindStore } from "../../../src/state/table/write-behind-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import type { Disk } from "./disk.ts";
import { type JournalEntry, JournaledState } from "./journaled-state.ts";
import { checkReadable } from "./owned-snapshots.ts";
import { areEqual, broken, type WriteBehindOptions } from "./write-behind-options.ts";

const EVERYTHING = { start: "", end: "~" };
/**
 * Logs up to this number of batches are replayed from the start at every restart, to compare the
 * result; longer ones take too long.
 */
const CHEAP_BATCHES = 150;

export class WriteBehindState implements VersionedStore {
  readonly #disk: Disk;
  readonly #instance: number;
  readonly #table: OwnedTable;
  readonly #store: WriteBehindStore;
  readonly #count: (what: string) => void;
  /**
   * Applied batches that were not in the table when the instance started, and are not replayed yet.
   */
  #missing: JournalEntry[];
  #isInspected = false;

  constructor(disk: Disk, instance: number, { code, limits, count }: WriteBehindOptions) {
    this.#disk = disk;
    this.#instance = instance;
    this.#count = (what) => count(`write-behind: ${what}`);
    this.#table = new OwnedTable(disk, instance);
    this.#store = new code.WriteBehindStore(this.#table, limits);
    this.#missing = disk.state.entriesFrom(disk.table.endOffset);
    if (disk.table.hasRowsBeyondEnd) this.#count("start after an unfinished flush");
  }

  get replayFrom(): number {
    return this.#store.replayFrom;
  }

  get(key: RowKey, atOffset: number): Row | null {
    if (this.#isInspected) return this.#disk.state.get(key, atOffset);
    const { accesses } = this.#table;
    const row = this.#store.get(key, atOffset);
    if (!this.#isOwner) {
      if (this.#table.accesses === accesses) this.#count("read from memory by a stale instance");
      return row;
    }
    if (atOffset < this.#disk.state.lastOffset) this.#count("read at an old offset");
    const applied = this.#disk.state.get(key, this.#replayedAt(atOffset));
    compareRows([applied], [row], `${key} at ${atOffset}`);
    return row;
  }

  lastWriteOffset(range: { start: RowKey; end: RowKey }, atOffset: number): number {
    return this.#store.lastWriteOffset(range, atOffset);
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    if (this.#isInspected) return this.#disk.state.getAll(keys, atOffset);
    const rows = this.#store.getAll(keys, atOffset);
    if (!this.#isOwner) return rows;
    const applied = this.#disk.state.getAll(keys, this.#replayedAt(atOffset));
    compareRows(applied, rows, `${keys.join()} at ${atOffset}`);
    return rows;
  }

  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[] {
    if (this.#isInspected) return this.#disk.state.scan(range, atOffset, limit);
    const rows = this.#store.scan(range, atOffset, limit);
    const isMerged = rows.some(({ offset }) => offset >= this.#table.endOffset);
    if (isMerged) this.#count("scan of buffered rows");
    if (!this.#isOwner) return rows;
    const applied = this.#disk.state.scan(range, this.#replayedAt(atOffset), limit);
    compareRows(applied, rows, `${range.start} to ${range.end} at ${atOffset}`);
    return rows;
  }

  scanFirst(range: { start: RowKey; end: RowKey }, atOffset: number): Row | RowKey | null {
    if (this.#isInspected) return this.#disk.state.scan(range, atOffset, 1)[0] ?? null;
    const first = this.#store.scanFirst(range, atOffset);
    if (!this.#isOwner) return first;
    const isWindow = typeof first === "string";
    const searched = isWindow ? { start: range.start, end: first } : range;
    const applied = this.#disk.state.scan(searched, this.#replayedAt(atOffset), 1);
    const rows = isWindow || first === null ? [] : [first];
    compareRows(applied, rows, `the first of ${searched.start} to ${searched.end} at ${atOffset}`);
    return first;
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    // A replaced instance still applies batches that it had appended before, but only in its own
    // memory.
    if (this.#isOwner) this.#expect(offset, rows);
    this.#store.putAll(offset, rows);
  }

  windowEnd(range: { start: RowKey; end: RowKey }): RowKey {
    return this.#isInspected ? range.end : this.#store.windowEnd(range);
  }

  get searchedVersions(): number {
    return this.#store.searchedVersions;
  }

  get isFull(): boolean {
    return this.#store.isFull;
  }

  onCommit(endOffset: number): void {
    this.#store.onCommit(endOffset);
  }

  get isWriteDue(): boolean {
    return this.#store.isWriteDue;
  }

  writeDue(maxRows?: number): number {
    const { flushes, parts, deletions } = this.#table;
    if (this.isFull) this.#count("flush at a limit");
    const rows = this.#store.writeDue(maxRows);
    if (this.#table.flushes > flushes) this.#count("flush when due");
    if (this.#table.parts > parts) this.#count("flush in parts");
    if (this.#table.deletions > deletions) this.#count("deletion of rows beyond the table's end");
    return rows;
  }

  truncate(endOffset: number): void {
    const { state, table } = this.#disk;
    const isBelow = endOffset < table.endOffset;
    if (isBelow) this.#count("truncation below the flushed offset");
    else if (endOffset <= state.lastOffset) this.#count("truncation of buffered rows");
    if (this.#missing.length > 0) this.#count("truncation before the end of the replay");
    this.#missing = this.#missing.filter(({ offset }) => offset < endOffset);
    this.#disk.truncateState(endOffset);
    this.#store.truncate(endOffset);
    if (table.endOffset > endOffset)
      broken(`the table ends at ${table.endOffset}, expected ${endOffset}`);
  }

  get oldestOffset(): number {
    return this.#store.oldestOffset;
  }

  setOldestOffset(offset: number): void {
    this.#store.setOldestOffset(offset);
  }

  requestWrite(endOffset: number): void {
    this.#store.requestWrite(endOffset);
  }

  prune(start: RowKey): RowKey | null {
    this.#count("pruning");
    return this.#store.prune(start);
  }

  /**
   * The controller has been created. It replays the remaining missing batches in its first events.
   */
  started(): void {
    if (this.#missing.length > 0) this.#count("replay continues after the start");
    const lastOffset = this.#table.endOffset - 1;
    for (const at of this.#sampleOffsets(lastOffset)) {
      const applied = this.#disk.state.scan(EVERYTHING, at, Number.MAX_SAFE_INTEGER);
      const stored = this.#disk.table.scan(EVERYTHING, at, Number.MAX_SAFE_INTEGER);
      compareRows(applied, stored, `the table at ${at}`);
    }
    this.#compareWithLog();
  }

  /** Compares the whole state, in a transaction. All missing batches must be replayed by now. */
  readAll(): void {
    const [first] = this.#missing;
    if (first !== undefined) broken(`the batch applied at ${first.offset} is not replayed`);
    for (const at of this.#sampleOffsets(this.#disk.state.lastOffset)) {
      this.scan(EVERYTHING, at, Number.MAX_SAFE_INTEGER);
    }
  }

  /** Runs `look` with the expected rows, outside of any transaction. */
  whileInspected<T>(look: () => T): T {
    this.#isInspected = true;
    const seen = look();
    this.#isInspected = false;
    return seen;
  }

  get #isOwner(): boolean {
    return this.#disk.owner === this.#instance;
  }

  #sampleOffsets(lastOffset: number): number[] {
    return [lastOffset, Math.min(lastOffset, (lastOffset + this.oldestOffset) >> 1)];
  }

  #compareWithLog(): void {
    const { log, state, retention } = this.#disk;
    if (retention.stateOrigin > 0) return;
    const endOffset = state.lastOffset + 1;
    if (log.endOffset === 0 || log.entries.length > CHEAP_BATCHES) return;
    const whole = new JournaledState();
    const applying = new ApplyingLog(new MemoryLog(), whole);
    const bytes = log.read(0, Number.MAX_SAFE_INTEGER, endOffset);
    for (const batch of readBatches(bytes)) applying.append(batch);
    if (whole.digest !== state.digest)
      broken(`the log to ${endOffset} gives another state when replayed`);
    this.#count("whole log replayed at a start");
  }

  /**
   * The offset of the expected rows for a read at `atOffset`: the replay may not have reached it.
   */
  #replayedAt(atOffset: number): number {
    checkReadable(this.#disk, atOffset);
    const [first] = this.#missing;
    return first === undefined ? atOffset : Math.min(atOffset, first.offset - 1);
  }

  #expect(offset: number, rows: readonly NewRow[]): void {
    if (this.#missing.length > 0) this.#replay(offset, rows);
    else this.#disk.putRows(offset, rows);
  }

  #replay(offset: number, rows: readonly NewRow[]): void {
    const before = this.#missing.shift();
    if (before?.offset !== offset) {
      broken(`${offset} is replayed, expected ${before?.offset ?? "nothing"}`);
    }
    if (before.rows.length !== rows.length) broken(`different rows are replayed at ${offset}`);
    before.rows.forEach(({ key, value }, i) => {
      const again = rows[i];
      if (again?.key !== key || !areEqual(value, again.value)) {
        broken(`${again?.key} is replayed at ${offset}, it was ${key}, or another value`);
      }
    });
    this.#count("replay at a start");
  }
}

/**
 * The table as one instance sees it. Its end offset is in memory; everything else is a storage
 * access.
 */
class OwnedTable implements BulkStore {
  accesses = 0;
  flushes = 0;
  /** Writes that did not complete a flush. */
  parts = 0;
  deletions = 0;
  endOffset: number;
  oldestOffset: number;
  hasRowsBeyondEnd: boolean;
  readonly #disk: Disk;
  readonly #instance: number;

  constructor(disk: Disk, instance: number) {
    this.#disk = disk;
    this.#instance = instance;
    this.oldestOffset = disk.retention.oldestOffset;
    this.endOffset = disk.table.endOffset;
    this.hasRowsBeyondEnd = disk.table.hasRowsBeyondEnd;
  }

  get(key: RowKey, atOffset: number): Row | null {
    this.#touch();
    return this.#disk.table.get(key, atOffset);
  }

  lastWriteOffset(range: { start: RowKey; end: RowKey }, atOffset: number): number {
    this.#touch();
    return this.#disk.table.lastWriteOffset(range, atOffset);
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    this.#touch();
    return this.#disk.table.getAll(keys, atOffset);
  }

  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[] {
    this.#touch();
    return this.#disk.table.scan(range, atOffset, limit);
  }

  /** Windows of a few rows, so that small clusters have several. */
  windowEnd(range: { start: RowKey; end: RowKey }): RowKey {
    this.#touch();
    return this.#disk.table.scan(range, this.endOffset - 1, 4)[3]?.key ?? range.end;
  }

  keyAfter(key: RowKey): RowKey | null {
    this.#touch();
    const range = { start: `${key} `, end: EVERYTHING.end };
    return this.#disk.table.scan(range, this.endOffset - 1, 1)[0]?.key ?? null;
  }

  seek(key: RowKey, atOffset: number): Row | RowKey | null {
    return this.get(key, atOffset) ?? this.keyAfter(key);
  }

  putVersions(rows: readonly RowVersion[], endOffset: number): void {
    this.#touch();
    this.#disk.putVersions(rows, endOffset);
    if (endOffset > this.endOffset) this.flushes += 1;
    else this.parts += 1;
    this.#remember();
  }

  lowerEnd(endOffset: number): void {
    this.#touch();
    this.#disk.lowerTableEnd(endOffset);
    this.#remember();
  }

  deleteBeyondEnd(start: RowKey): RowKey | null {
    this.#touch();
    this.deletions += 1;
    const next = this.#disk.deleteBeyondTableEnd(start);
    this.#remember();
    return next;
  }

  setOldestOffset(oldestOffset: number): void {
    this.#touch();
    this.#disk.saveRetention({ oldestOffset });
    this.oldestOffset = oldestOffset;
  }

  prune(start: RowKey): RowKey | null {
    this.#touch();
    return this.#disk.pruneTable(start);
  }

  #remember(): void {
    this.endOffset = this.#disk.table.endOffset;
    this.hasRowsBeyondEnd = this.#disk.table.hasRowsBeyondEnd;
  }

  #touch(): void {
    this.accesses += 1;
    this.#disk.touch(this.#instance);
  }
}

function compareRows(
  applied: readonly (Row | null)[],
  read: readonly (Row | null)[],
  what: string,
): void {
  if (applied.length !== read.length) {
    broken(`${what}: ${read.length} rows are read, ${applied.length} were applied`);
  }
  applied.forEach((row, i) => {
    const other = read[i] ?? null;
    if (row === other) return;
    const isSame = row?.key === other?.key && row?.offset === other?.offset;
    if (isSame && areEqual(row?.value ?? null, other?.value ?? null)) return;
    broken(`${what}: ${formatRow(other)} is read, ${formatRow(row)} was applied`);
  });
}

function formatRow(row: Row | null): string {
  return row === null ? "nothing" : `${row.key} of ${row.offset} (${row.value.length} bytes)`;
}
