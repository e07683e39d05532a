/**
 * Lets `ApplyingLog` handle metadata transactions that span several batches (KIP-868), which only
 * Apache's controllers write. We do not apply the first batch until the transaction's end is
 * committed. By then we know whether it was aborted, so each batch can be applied or skipped at its
 * own offset, and no truncation can cut an applied transaction in half.
 */

import type { Steps } from "../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../base/work-budget.ts";
import { type MetadataRecord, recordTypeOf } from "../../../protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../../protocol/record-batch.ts";
import type { StoredLog } from "../../../raft/storage/raft-log.ts";

const READ_BYTES = 65_536;
/** Takes the place of a record that is not applied, so that the others keep their offsets. */
const SKIPPED: MetadataRecord = { type: "noOp", version: 0, data: {} };

const MARKERS = ["beginTransaction", "endTransaction", "abortTransaction"] as const;
type Marker = (typeof MARKERS)[number];

interface Transaction {
  /** The base offset of its first batch. */
  readonly startOffset: number;
  readonly isAborted: boolean;
}

export class SpanningTransactions {
  readonly #log: StoredLog;
  readonly #budget: WorkBudget;
  /** The transaction that continues after the applied batches. */
  #open: Transaction | null = null;
  /** False after a start, which may have interrupted a transaction. */
  #isOpenKnown = false;
  /** What `#open` will be once the current batch is applied. */
  #next: Transaction | null = null;
  /** Where the search for the end of a transaction continues; null without a search. */
  #searchOffset: number | null = null;

  constructor(log: StoredLog, budget: WorkBudget) {
    this.#log = log;
    this.#budget = budget;
  }

  /** True while the next batch begins a transaction whose end is not committed. */
  get isWaiting(): boolean {
    return this.#searchOffset !== null && this.#searchOffset >= this.#log.committedEndOffset;
  }

  /** Where the partly applied transaction begins, or Infinity if there is none. */
  get openOffset(): number {
    return this.#open?.startOffset ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the batch's records, with markers and aborted records replaced by no-ops. Keeps
   * yielding while `isWaiting`.
   */
  *resolving(batch: Batch, records: readonly MetadataRecord[]): Steps<MetadataRecord[]> {
    if (!this.#isOpenKnown) {
      this.#open = yield* this.#interrupted(batch.baseOffset);
      this.#isOpenKnown = true;
    }
    const kept = records.map((record) => (isMarker(record.type) ? SKIPPED : record));
    let open = this.#open;
    /** The index at which the last transaction of this batch begins; null if it has ended. */
    let begin = open === null ? null : 0;
    for (const [index, { type }] of records.entries()) {
      if (!isMarker(type)) continue;
      if (type === "abortTransaction") kept.fill(SKIPPED, begin ?? index, index);
      begin = type === "beginTransaction" ? index : null;
      open = null;
    }
    if (begin !== null) {
      const startOffset = this.#open?.startOffset ?? batch.baseOffset;
      open ??= { startOffset, isAborted: yield* this.#isAborted(batch.lastOffset + 1) };
      if (open.isAborted) kept.fill(SKIPPED, begin);
    }
    this.#next = open;
    return kept;
  }

  /** To be called when the records of `resolving` are applied. */
  onApplied(): void {
    this.#open = this.#next;
    this.#isOpenKnown = true;
  }

  /**
   * To be called when the batch of `resolving` is truncated. It was not committed, so no
   * transaction was open before it.
   */
  onAbandoned(): void {
    this.#searchOffset = null;
  }

  /**
   * To be called when the state is replaced by a snapshot, which never ends inside a transaction.
   */
  onSnapshot(): void {
    this.#open = null;
    this.#isOpenKnown = true;
    this.#searchOffset = null;
  }

  *#isAborted(fromOffset: number): Steps<boolean> {
    this.#searchOffset = fromOffset;
    for (; ; yield) {
      if (this.isWaiting) continue;
      const { marker, nextOffset } = this.#search(this.#searchOffset, this.#log.committedEndOffset);
      this.#searchOffset = nextOffset;
      if (marker === undefined) continue;
      this.#searchOffset = null;
      return marker !== "endTransaction";
    }
  }

  /**
   * Finds the transaction that a restart interrupted. There is one if the next marker in the log is
   * an end or an abort.
   */
  *#interrupted(startOffset: number): Steps<Transaction | null> {
    for (let offset = startOffset; offset < this.#log.endOffset; yield) {
      const { marker, nextOffset } = this.#search(offset, this.#log.endOffset);
      if (marker === "beginTransaction") break;
      if (marker !== undefined) return { startOffset, isAborted: marker === "abortTransaction" };
      offset = nextOffset;
    }
    return null;
  }

  /** The first marker in one read of the log. */
  #search(
    offset: number,
    endOffset: number,
  ): { readonly marker?: Marker; readonly nextOffset: number } {
    const bytes = this.#log.read(offset, READ_BYTES, endOffset);
    this.#budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    let nextOffset = offset;
    for (const batch of readBatches(bytes)) {
      nextOffset = batch.lastOffset + 1;
      const [marker] = markersOf(batch);
      if (marker !== undefined) return { marker, nextOffset };
    }
    return { nextOffset };
  }
}

/** Whether a transaction is open after a batch; null if the batch neither begins nor ends one. */
export function isInTransactionAfter(batch: Batch): boolean | null {
  const marker = markersOf(batch).at(-1);
  return marker === undefined ? null : marker === "beginTransaction";
}

function markersOf(batch: Batch): Marker[] {
  const records = batch.control ? [] : readRecords(batch);
  return records.map(({ value }) => recordTypeOf(value)).filter(isMarker);
}

function isMarker(type: string): type is Marker {
  return MARKERS.includes(type as Marker);
}
