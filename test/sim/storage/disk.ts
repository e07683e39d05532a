/**
 * The disk of one controller: five stores in memory, and what a crash does to them. Each
 * transaction can be undone until it is durable. Only the instance that owns the disk may access
 * it. `log` and `state` keep what was cleaned, because the invariants need it. The stores of an
 * instance refuse to read it. On a disk with a database, the controller reads that, and the five
 * stores are the record of what it has written.
 *
 * `log` and `state` also contain the batches that the owner has appended but not written yet. Those
 * belong to no transaction, and every crash loses them.
 */

import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { type Batch, readBatches } from "../../../src/protocol/record-batch.ts";
import type { ElectionState } from "../../../src/raft/storage/election-store.ts";
import type { SnapshotId } from "../../../src/raft/storage/snapshot-store.ts";
import type { RowVersion } from "../../../src/state/table/row-buffer.ts";
import type { RowKey } from "../../../src/state/table/rows/row-key.ts";
import type { NewRow } from "../../../src/state/table/versioned-store.ts";
import { NO_SNAPSHOT_ROWS, type SnapshotRows } from "../../support/memory-snapshot-store.ts";
import type { SavepointDatabase } from "../damage/savepoint-database.ts";
import { BulkTable } from "./bulk-table.ts";
import { IndexedLog } from "./indexed-log.ts";
import { JournaledState } from "./journaled-state.ts";

/** A replaced instance accessed the storage: the platform ends it. */
export class StaleInstance extends Error {
  override readonly name = "StaleTwin";
}

/** A planned failure of the storage. */
export class DiskFailure extends Error {
  override readonly name = "DiskFailure";
}

interface Transaction {
  readonly undo: (() => void)[];
  /**
   * End of the log when the transaction was committed, and the lowest offset of its truncations.
   */
  endOffset: number;
  cutOffset: number;
  hasSavepoint: boolean;
}

/** A batch, or the rows of a batch, that only the owner's memory holds. */
interface Unwritten {
  readonly offset: number;
  readonly addedIn: Transaction;
  readonly undo: () => void;
}

/** A change of the log in a transaction. */
export type LogChange =
  | { readonly kind: "appended"; readonly batch: Batch }
  | { readonly kind: "truncated"; readonly endOffset: number };

/** A snapshot that a controller has completed. */
export interface WrittenSnapshot extends SnapshotId {
  readonly bytes: Uint8Array;
}

/** What snapshots and cleaning store. */
interface Retention {
  readonly logStartOffset: number;
  /** End of the last installed snapshot. Earlier epochs are unknown. */
  readonly resetOffset: number;
  readonly oldestOffset: number;
  /** The lower bound of the high watermark that was stored with the last batch. */
  readonly committedEndOffset: number;
  /** End of the snapshot from which the state was built; 0 for none. */
  readonly stateOrigin: number;
  /** The state has the layout of another build. */
  readonly isOutdated: boolean;
  /** The latest time by which a snapshot has expired. */
  readonly snapshotExpiryMs: number;
  readonly rows: SnapshotRows;
  readonly written: readonly WrittenSnapshot[];
}

const NO_RETENTION: Retention = {
  logStartOffset: 0,
  resetOffset: 0,
  oldestOffset: 0,
  committedEndOffset: -1,
  stateOrigin: 0,
  isOutdated: false,
  snapshotExpiryMs: 0,
  rows: NO_SNAPSHOT_ROWS,
  written: [],
};

export class Disk {
  readonly database: SavepointDatabase | null;
  retention = NO_RETENTION;
  readonly log = new IndexedLog();
  /**
   * The complete state. With write-behind this is the expected state, and only `table` is on disk.
   */
  readonly state = new JournaledState();
  readonly table = new BulkTable();
  election: ElectionState | null = null;
  format: FormatDocument | null = null;
  /** The instance that may access the storage. */
  owner = 0;
  /** Number of accesses until one fails; Infinity for none. */
  accessesUntilFailure = Number.POSITIVE_INFINITY;
  /** End of the part of the log that survives any crash. */
  durableEndOffset = 0;
  /** Transactions that are not durable yet, oldest first. */
  #pending: Transaction[] = [];
  #open: Transaction | null = null;
  /** Oldest first. */
  #unwritten: Unwritten[] = [];
  #changes: LogChange[] = [];
  /** The durable transactions since `takeCopy`, oldest first. */
  #sinceCopy: Transaction[] | null = null;

  constructor(database: SavepointDatabase | null = null) {
    this.database = database;
  }

  get pendingTransactions(): number {
    return this.#pending.length;
  }

  /** Whether a crash would lose batches even if every transaction survived. */
  get hasUnwritten(): boolean {
    return this.#unwritten.length > 0;
  }

  /** The offset of the first batch or row that no transaction has written; Infinity for none. */
  get unwrittenOffset(): number {
    return this.#unwritten[0]?.offset ?? Number.POSITIVE_INFINITY;
  }

  /** Checks that the instance may access the storage now. */
  touch(instance: number): void {
    if (instance !== this.owner)
      throw new StaleInstance(`instance ${instance} was replaced by ${this.owner}`);
    this.accessesUntilFailure -= 1;
    if (this.accessesUntilFailure > 0) return;
    this.accessesUntilFailure = Number.POSITIVE_INFINITY;
    throw new DiskFailure("the storage failed");
  }

  begin(): void {
    this.#open = {
      undo: [],
      endOffset: 0,
      cutOffset: Number.POSITIVE_INFINITY,
      hasSavepoint: false,
    };
    this.#changes = [];
  }

  /**
   * Ends the transaction, which has written the log up to `storedEndOffset`. Returns false when it
   * wrote nothing.
   */
  commit(storedEndOffset = Number.POSITIVE_INFINITY): boolean {
    this.#write(storedEndOffset);
    const transaction = this.#open;
    this.#open = null;
    if (transaction === null || transaction.undo.length === 0) return false;
    transaction.endOffset = Math.min(this.unwrittenOffset, this.log.endOffset);
    this.#pending.push(transaction);
    return true;
  }

  /** Undoes the writes of the open transaction. */
  rollback(): void {
    while (this.#unwritten.at(-1)?.addedIn === this.#open) this.#unwritten.pop()?.undo();
    if (this.#open !== null) undo(this.#open);
    this.#open = null;
    this.#changes = [];
  }

  /** Makes the oldest pending transaction durable. */
  sync(): void {
    const synced = this.#pending.shift();
    if (synced === undefined) return;
    this.durableEndOffset = synced.endOffset;
    this.#onDurable([synced]);
    // Batches that a later transaction truncates do not count, although they are still on disk.
    for (const { cutOffset } of this.#pending) this.#limitDurable(cutOffset);
  }

  /** Power loss: the first `kept` pending transactions are on disk, the others are lost. */
  crash(kept: number): void {
    for (const lost of this.#unwritten.splice(0).reverse()) lost.undo();
    this.rollback();
    for (const lost of this.#pending.splice(kept).reverse()) undo(lost);
    this.#onDurable(this.#pending.splice(0));
    this.durableEndOffset = this.log.endOffset;
  }

  /** Remembers what is durable now. */
  takeCopy(): void {
    this.#sinceCopy = [];
  }

  /** Undoes every transaction since `takeCopy`, durable or not. */
  restoreCopy(): void {
    this.#pending.unshift(...(this.#sinceCopy ?? []));
    this.#sinceCopy = null;
    this.crash(0);
  }

  /** To be called before each write to the database. */
  beforeSqlWrite(): void {
    if (this.database === null || this.#open?.hasSavepoint === true) return;
    this.#onUndo(this.database.savepoint()).hasSavepoint = true;
  }

  /** Changes the database behind the back of the controller. No transaction may be pending. */
  durably<T>(change: () => T): T {
    this.begin();
    this.beforeSqlWrite();
    const result = change();
    this.commit(0);
    this.sync();
    return result;
  }

  /** Forgets what was written, because the database has lost it. */
  discard(what: "state" | "all"): void {
    if (what === "all") {
      this.truncateLog(0);
      this.saveRetention({ ...NO_RETENTION, written: this.retention.written });
      this.saveElection(null);
      this.saveFormat(null);
    }
    this.saveRetention({ oldestOffset: 0 });
    this.truncateState(0);
  }

  /** The log changes of the open transaction. */
  get changes(): readonly LogChange[] {
    return this.#changes;
  }

  /** The log changes of the last transaction. */
  takeChanges(): readonly LogChange[] {
    const changes = this.#changes;
    if (changes.length > 0) this.#changes = [];
    return changes;
  }

  saveFormat(document: FormatDocument | null): void {
    const before = this.format;
    this.#onUndo(() => {
      this.format = before;
    });
    this.format = document;
  }

  saveElection(state: ElectionState | null): void {
    const before = this.election;
    this.#onUndo(() => {
      this.election = before;
    });
    this.election = state;
  }

  saveRetention(change: Partial<Retention>): void {
    const before = this.retention;
    this.#onUndo(() => {
      this.retention = before;
    });
    this.retention = { ...before, ...change };
  }

  pruneTable(start: RowKey): RowKey | null {
    const { next, undo } = this.table.prunePart(start, this.retention.oldestOffset);
    this.#onUndo(undo);
    return next;
  }

  append(batch: Batch): void {
    this.log.append(batch);
    this.#addUnwritten(batch.baseOffset, () => this.log.truncate(batch.baseOffset));
    this.#changes.push({ kind: "appended", batch });
  }

  truncateLog(endOffset: number): void {
    this.#write(Number.POSITIVE_INFINITY);
    const { log } = this;
    const removed = [...readBatches(log.read(endOffset, Number.MAX_SAFE_INTEGER, log.endOffset))];
    const { durableEndOffset } = this;
    log.truncate(endOffset);
    const open = this.#onUndo(() => {
      for (const batch of removed) log.append(batch);
      this.durableEndOffset = durableEndOffset;
    });
    open.cutOffset = Math.min(open.cutOffset, endOffset);
    this.#limitDurable(endOffset);
    this.#changes.push({ kind: "truncated", endOffset });
  }

  putRows(offset: number, rows: readonly NewRow[]): void {
    this.state.putAll(offset, rows);
    this.#addUnwritten(offset, () => this.state.truncate(offset));
  }

  truncateState(endOffset: number): void {
    this.#write(Number.POSITIVE_INFINITY);
    if (endOffset === 0) this.saveRetention({ stateOrigin: this.retention.logStartOffset });
    const removed = this.state.entriesFrom(endOffset);
    this.state.truncate(endOffset);
    this.#onUndo(() => {
      for (const { offset, rows } of removed) this.state.putAll(offset, rows);
    });
  }

  putVersions(rows: readonly RowVersion[], endOffset: number): void {
    this.#onUndo(this.table.putVersions(rows, endOffset));
  }

  lowerTableEnd(endOffset: number): void {
    this.#onUndo(this.table.lowerEnd(endOffset));
  }

  deleteBeyondTableEnd(start: RowKey): RowKey | null {
    const { next, undo } = this.table.deleteBeyondEnd(start);
    this.#onUndo(undo);
    return next;
  }

  #onDurable(transactions: readonly Transaction[]): void {
    if (this.#sinceCopy !== null) this.#sinceCopy.push(...transactions);
    else if (this.#pending.length === 0) this.database?.release();
  }

  #limitDurable(endOffset: number): void {
    this.durableEndOffset = Math.min(this.durableEndOffset, endOffset);
  }

  #addUnwritten(offset: number, undo: () => void): void {
    this.#unwritten.push({ offset, addedIn: this.#transaction(), undo });
  }

  /** Makes the batches and rows below `endOffset` part of the open transaction. */
  #write(endOffset: number): void {
    for (const { offset, undo } of this.#unwritten) if (offset < endOffset) this.#onUndo(undo);
    this.#unwritten = this.#unwritten.filter(({ offset }) => offset >= endOffset);
  }

  #onUndo(undo: () => void): Transaction {
    const open = this.#transaction();
    open.undo.push(undo);
    return open;
  }

  #transaction(): Transaction {
    if (this.#open === null) throw new Error("a store was written outside of a transaction");
    return this.#open;
  }
}

function undo(transaction: Transaction): void {
  for (const undo of transaction.undo.reverse()) undo();
}
