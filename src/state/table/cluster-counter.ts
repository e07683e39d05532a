/**
 * Counts the committed topics and partitions exactly. The first request starts a full count in small steps; after that
 * the changes of each batch keep the counts up to date. The counts are in memory only, so that they cost no row and no
 * time at startup.
 */

import type { MetadataView, PartitionMark } from "../model/metadata-view.ts";
import { type ClusterCounts, CountChanges } from "./cluster-counts.ts";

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

/** Topics or marked partitions that one step reads; takes some milliseconds. */
const ITEMS_PER_STEP = 1000;
/** Steps that a request executes at once: enough for most clusters. */
const STEPS_AT_ONCE = 5;
/** Time between steps, in which the controller handles other events. */
const STEP_INTERVAL_MS = 10;

export class ClusterCounter {
  /** The changes of batches that are not known to be committed, in log order. */
  #pending: BatchChanges[] = [];
  /** The changes of batches that were committed since this object was created. */
  readonly #added = new CountChanges();
  /**
   * The end of the log when this object was created. The changes of earlier batches are unknown, so the full count begins
   * after they are committed.
   */
  #unseenEndOffset: number;
  #committedEndOffset = -1;
  #full: FullCount | null = null;
  /** The result of the full count, without the changes that `#added` had at that time. */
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
    if (!changes.isEmpty) this.#pending.push({ lastOffset, changes });
  }

  onTruncate(endOffset: number): void {
    this.#unseenEndOffset = Math.min(this.#unseenEndOffset, endOffset);
    this.#pending = this.#pending.filter(({ lastOffset }) => lastOffset < endOffset);
  }

  /** The log below `endOffset` is committed. */
  onCommit(endOffset: number): void {
    this.#committedEndOffset = endOffset;
    let committed = 0;
    for (const { lastOffset, changes } of this.#pending) {
      if (lastOffset >= endOffset) break;
      this.#added.add(changes);
      committed += 1;
    }
    if (committed > 0) this.#pending.splice(0, committed);
  }

  /** The committed counts; null while the full count is in progress. */
  counts(committedView: () => MetadataView, nowMs: number): ClusterCounts | null {
    if (this.#base === null && this.#full === null) this.#begin(committedView);
    for (let i = 0; i < STEPS_AT_ONCE; i++) this.#step(nowMs);
    return this.#base === null ? null : sum(this.#base, this.#added, 1);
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
      addedBefore: sum(ZERO_COUNTS, this.#added, 1),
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
    this.#base = sum(value, addedBefore, -1);
    this.#full = null;
    this.#nextStepMs = Number.POSITIVE_INFINITY;
  }
}

const ZERO_COUNTS: ClusterCounts = {
  topics: 0,
  partitions: 0,
  offlinePartitions: 0,
  imbalancedPartitions: 0,
};

function sum(a: ClusterCounts, b: ClusterCounts, sign: 1 | -1): ClusterCounts {
  return {
    topics: a.topics + sign * b.topics,
    partitions: a.partitions + sign * b.partitions,
    offlinePartitions: a.offlinePartitions + sign * b.offlinePartitions,
    imbalancedPartitions: a.imbalancedPartitions + sign * b.imbalancedPartitions,
  };
}

/** Counts the topics and partitions of a view, in steps. */
function* countAll(view: MetadataView): Generator<void, ClusterCounts> {
  let topics = 0;
  let partitions = 0;
  for (const topic of view.searchTopics("")) {
    if (topic !== null) {
      topics += 1;
      partitions += topic.partitionCount;
    }
    if (topic === null || topics % ITEMS_PER_STEP === 0) yield;
  }
  const offlinePartitions = yield* countMarked(view, "leaderless");
  const imbalancedPartitions = yield* countMarked(view, "imbalanced");
  return { topics, partitions, offlinePartitions, imbalancedPartitions };
}

function* countMarked(view: MetadataView, mark: PartitionMark): Generator<void, number> {
  let count = 0;
  for (const at of view.searchMarked(mark)) {
    const isFound = "partition" in at;
    if (isFound) count += 1;
    if (!isFound || count % ITEMS_PER_STEP === 0) yield;
  }
  return count;
}
