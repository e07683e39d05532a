/**
 * Keeps an exact count of the committed topics and partitions. The counts are only in memory, so
 * they cost no row writes and no time at startup.
 *
 * The first request for them starts a full count, which runs in small steps. After that, the
 * changes of each committed batch keep them up to date.
 */

import { isPause } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { type ClusterCounts, CountChanges, sumCounts, ZERO_COUNTS } from "./cluster-counts.ts";

interface BatchChanges {
  readonly lastOffset: number;
  readonly changes: CountChanges;
}

/** The full count, at one offset. */
interface FullCount {
  readonly steps: Iterator<void, ClusterCounts>;
  /** The value of `#added` at that offset. */
  readonly addedBefore: ClusterCounts;
}

/** Topics that one step reads; takes some milliseconds. */
const ITEMS_PER_STEP = 1000;
/** Steps that a request executes at once: enough for most clusters. */
const STEPS_AT_ONCE = 5;
/** Time between steps, in which the controller handles other events. */
const STEP_INTERVAL_MS = 10;
/**
 * The changes of at least this many committed batches are kept, for the counts at earlier offsets.
 */
const RECENT_BATCHES = 2000;

export class ClusterCounter {
  /** The changes of batches that are not known to be committed, in log order. */
  #pending: BatchChanges[] = [];
  /** The changes of batches that were committed since this object was created. */
  readonly #added = new CountChanges();
  /**
   * The end of the log when this object was created. The changes of earlier batches are unknown, so
   * the full count begins after they are committed.
   */
  #unseenEndOffset: number;
  #committedEndOffset = -1;
  /** The changes of all committed batches after `#forgottenOffset`, in log order. */
  readonly #recent: BatchChanges[] = [];
  #forgottenOffset = -1;
  #lastChanges = new CountChanges();
  #full: FullCount | null = null;
  /** The full count minus `#added` at the time. Adding `#added` gives the current counts. */
  #base: ClusterCounts | null = null;
  #nextStepMs = Number.POSITIVE_INFINITY;

  /** `endOffset` is the end of the log. */
  constructor(endOffset: number) {
    this.#unseenEndOffset = endOffset;
  }

  /** The elections since this object was created. */
  get elections(): Pick<CountChanges, "uncleanElections" | "electionsFromElr"> {
    return this.#added;
  }

  /** True while the full count reads the state at an earlier offset. */
  get isCounting(): boolean {
    return this.#full !== null;
  }

  onBatch(lastOffset: number, changes: CountChanges): void {
    if (changes.isEmpty) return;
    // Thousands of batches can be pending, and most have the same changes as the previous one: they
    // share one object.
    if (!changes.equals(this.#lastChanges)) this.#lastChanges = changes;
    this.#pending.push({ lastOffset, changes: this.#lastChanges });
  }

  onTruncate(endOffset: number): void {
    this.#unseenEndOffset = Math.min(this.#unseenEndOffset, endOffset);
    this.#pending = this.#pending.filter(({ lastOffset }) => lastOffset < endOffset);
  }

  /** The log below `endOffset` is committed. */
  onCommit(endOffset: number): void {
    this.#committedEndOffset = endOffset;
    let committed = 0;
    for (const batch of this.#pending) {
      if (batch.lastOffset >= endOffset) break;
      this.#added.add(batch.changes);
      this.#recent.push(batch);
      committed += 1;
    }
    if (committed > 0) this.#pending.splice(0, committed);
    if (this.#recent.length < 2 * RECENT_BATCHES) return;
    const forgotten = this.#recent.splice(0, this.#recent.length - RECENT_BATCHES);
    this.#forgottenOffset = forgotten.at(-1)?.lastOffset ?? this.#forgottenOffset;
  }

  /** The committed counts; null while the full count is in progress. */
  counts(committedView: () => MetadataView, nowMs: number): ClusterCounts | null {
    if (this.#base === null && this.#full === null) this.#begin(committedView);
    for (let i = 0; i < STEPS_AT_ONCE; i++) this.#step(nowMs);
    return this.#base === null ? null : sumCounts(this.#base, this.#added, 1);
  }

  /**
   * The partitions of the newest state, committed or not; null while the full count is in progress.
   */
  newestPartitions(committedView: () => MetadataView, nowMs: number): number | null {
    const committed = this.counts(committedView, nowMs);
    if (committed === null) return null;
    return this.#pending.reduce(
      (sum, { changes }) => sum + changes.partitions,
      committed.partitions,
    );
  }

  /**
   * The counts at a recent committed offset, without reading the state. Returns null if the offset
   * is too old, or if the full count is not complete. Starts that count if necessary.
   */
  countsAt(offset: number, committedView: () => MetadataView, nowMs: number): ClusterCounts | null {
    if (this.#base === null) {
      if (this.#full === null) this.#begin(committedView);
      if (this.#full !== null)
        this.#nextStepMs = Math.min(this.#nextStepMs, nowMs + STEP_INTERVAL_MS);
      return null;
    }
    if (offset < Math.max(this.#forgottenOffset, this.#unseenEndOffset - 1)) return null;
    const later = new CountChanges();
    for (const { lastOffset, changes } of this.#recent) if (lastOffset > offset) later.add(changes);
    return sumCounts(sumCounts(this.#base, this.#added, 1), later, -1);
  }

  /** Infinity when no full count is in progress. */
  nextDeadlineMs(): number {
    return this.#nextStepMs;
  }

  onDeadline(nowMs: number): void {
    if (nowMs >= this.#nextStepMs) this.#step(nowMs);
  }

  #begin(committedView: () => MetadataView): void {
    if (this.#committedEndOffset < this.#unseenEndOffset) return;
    // Committed records are never truncated, so the count can take several steps.
    this.#full = {
      steps: countAll(committedView()),
      addedBefore: sumCounts(ZERO_COUNTS, this.#added, 1),
    };
  }

  #step(nowMs: number): void {
    if (this.#full === null) return;
    const { steps, addedBefore } = this.#full;
    const { done, value } = steps.next();
    if (done !== true) {
      this.#nextStepMs = nowMs + STEP_INTERVAL_MS;
      return;
    }
    this.#base = sumCounts(value, addedBefore, -1);
    this.#full = null;
    this.#nextStepMs = Number.POSITIVE_INFINITY;
  }
}

/** Counts the topics and partitions of a view, in steps. */
function* countAll(view: MetadataView): Generator<void, ClusterCounts> {
  let topics = 0;
  let partitions = 0;
  for (const topic of view.searchTopics("")) {
    if (!isPause(topic)) {
      topics += 1;
      partitions += topic.partitionCount;
    }
    if (isPause(topic) || topics % ITEMS_PER_STEP === 0) yield;
  }
  return { topics, partitions, ...view.markedCounts() };
}
