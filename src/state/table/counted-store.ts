/**
 * Wraps the state's store, and charges each read and write to the current event's work budget
 * (`base/work-budget.ts`). Long tasks then pause in time without counting rows themselves.
 */

import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { firstRowIn } from "./row-scans.ts";
import { chunksFrom, isGrowing } from "./rows/growing-rows.ts";
import { type KeyRange, KeyRanges, type RowKey } from "./rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "./versioned-store.ts";
import { VERSIONS_PER_WINDOW } from "./write-behind-store.ts";

/** The fewest rows to write at a time, however small the budget is. */
const MIN_FLUSHED_ROWS = 32;
/**
 * Keys whose ranges are scanned without a pause: ACLs, quotas, SCRAM credentials, registrations,
 * and the configs of brokers and client metrics. Many tombstones would make such a scan slow. We
 * therefore count each as about 40 KB or more in `writtenBytes`, so that the history is pruned
 * sooner. Deleting these rows needs a permission on the cluster.
 */
const SCANNED_AT_ONCE =
  /^(?:acl-on|client-quota|scram-credential|broker|controller|config\/(?:4|16))\//;
const tombstoneBytes = (key: RowKey): number =>
  SCANNED_AT_ONCE.test(key) ? 512 * (key.length + 64) : 0;

export class CountedStore implements VersionedStore {
  readonly #store: VersionedStore;
  readonly #budget: WorkBudget;
  /** The size of all rows written since the start. `history-size.ts` limits the history by it. */
  writtenBytes = 0;

  constructor(store: VersionedStore, budget: WorkBudget) {
    this.#store = store;
    this.#budget = budget;
  }

  get oldestOffset(): number {
    return this.#store.oldestOffset;
  }

  get wasOutdated(): boolean {
    return this.#store.wasOutdated === true;
  }

  get replayFrom(): number | undefined {
    return this.#store.replayFrom;
  }

  get isWriteDue(): boolean {
    return this.#store.isWriteDue === true;
  }

  get isFull(): boolean {
    return this.#store.isFull === true;
  }

  get searchedVersions(): number {
    return this.#store.searchedVersions ?? 0;
  }

  get memoryBytes(): number {
    return this.#store.memoryBytes ?? 0;
  }

  limitMemory(maxBytes: number): void {
    this.#store.limitMemory?.(maxBytes);
  }

  /** Writes some of the buffered rows, by default as many as half an event's budget allows. */
  writeDue(
    maxRows = Math.max(this.#budget.units / 2 / WorkCost.FLUSH_ROW, MIN_FLUSHED_ROWS),
  ): number {
    const rows = this.#store.writeDue?.(maxRows) ?? 0;
    this.#budget.spend(WorkCost.FLUSH_ROW * rows);
    return rows;
  }

  windowEnd(range: KeyRange): RowKey {
    const searched = this.searchedVersions;
    const end = this.#store.windowEnd?.(range) ?? range.end;
    this.#countSearch(searched);
    return end;
  }

  onCommit(endOffset: number): void {
    this.#store.onCommit?.(endOffset);
  }

  get(key: RowKey, atOffset: number): Row | null {
    const row = this.#store.get(key, atOffset);
    this.#countKey(key);
    this.#countRead(row);
    return row;
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    const rows = this.#store.getAll(keys, atOffset);
    for (const key of keys) this.#countKey(key);
    for (const row of rows) this.#countRead(row);
    return rows;
  }

  scan(range: KeyRange, atOffset: number, limit: number): Row[] {
    const before = this.#store.scannedDeletions ?? 0;
    const rows = this.#store.scan(range, atOffset, limit);
    this.#countScan(range, limit, rows, before);
    return rows;
  }

  scanFirst(range: KeyRange, atOffset: number): Row | RowKey | null {
    const before = this.#store.scannedDeletions ?? 0;
    const searched = this.searchedVersions;
    const first = firstRowIn(this.#store, range, atOffset);
    this.#countSearch(searched);
    this.#countScan(range, 1, typeof first === "string" || first === null ? [] : [first], before);
    return first;
  }

  lastWriteOffset(range: KeyRange, atOffset: number): number {
    this.#budget.spend(2 * WorkCost.READ_ROW);
    return this.#store.lastWriteOffset(range, atOffset);
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    this.#budget.spend(WorkCost.WRITE_ROW * rows.length);
    for (const { key, value, grows } of rows) {
      if (grows === true && value !== null) this.writtenBytes += chunksFrom(value, offset).length;
      else this.writtenBytes += key.length + (value?.length ?? tombstoneBytes(key));
    }
    this.#store.putAll(offset, rows);
  }

  truncate(endOffset: number): void {
    this.#store.truncate(endOffset);
  }

  requestWrite(endOffset: number): void {
    this.#store.requestWrite?.(endOffset);
  }

  setOldestOffset(offset: number): void {
    this.#store.setOldestOffset(offset);
  }

  prune(start: RowKey): RowKey | null {
    this.#budget.spend(WorkCost.WINDOW);
    return this.#store.prune(start);
  }

  scrub(start: RowKey): RowKey | null {
    this.#budget.spend(WorkCost.WINDOW);
    return this.#store.scrub?.(start) ?? null;
  }

  #countSearch(versionsBefore: number): void {
    const versions = this.searchedVersions - versionsBefore;
    this.#budget.spend((WorkCost.WINDOW * versions) / VERSIONS_PER_WINDOW);
  }

  #countScan(range: KeyRange, limit: number, rows: readonly Row[], deletionsBefore: number): void {
    const deletions = (this.#store.scannedDeletions ?? 0) - deletionsBefore;
    // Finding a recently changed list is answered from memory, so do not charge it as a scan.
    const isLookup = limit === 1 && this.#isBuffered(rows[0] ?? null);
    this.#budget.spend((isLookup ? 0 : WorkCost.SCAN) + WorkCost.DELETED_ROW * deletions);
    this.#countKey(range.start);
    for (const row of rows) {
      this.#countKey(row.key);
      this.#countRead(row);
    }
  }

  /** Charges for a long key. A client can send a name of 32 KB, and escaping can triple that. */
  #countKey(key: RowKey): void {
    this.#budget.spend(WorkCost.ROW_KILOBYTE * Math.floor(key.length / 1024));
  }

  #isBuffered(row: Row | null): boolean {
    return row !== null && row.offset >= (this.replayFrom ?? Number.POSITIVE_INFINITY);
  }

  #countRead(row: Row | null): void {
    const kilobytes = row === null ? 0 : row.value.length / 1024;
    const cost = this.#isBuffered(row) ? WorkCost.READ_BUFFERED_ROW : WorkCost.READ_ROW;
    const isList = row !== null && isGrowing(row.key) && row.key < KeyRanges.pages.start;
    this.#budget.spend(
      cost + (isList ? WorkCost.LIST_KILOBYTE : WorkCost.ROW_KILOBYTE) * kilobytes,
    );
  }
}
