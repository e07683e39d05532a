/** Runs the background work of every controller, active or not, in short slices between other events: snapshots and cleaning. */

import type { Snapshots } from "../../raft/storage/snapshots.ts";
import type { StorageFacts } from "../api/snapshots.ts";
import { Cleaner, logBytes } from "./cleaner.ts";
import { SnapshotGenerator } from "./snapshot-generator.ts";
import type { StorageParts } from "./storage-parts.ts";

/** The part of the work budget for one slice: about 5 ms. */
const SLICE = 1 / 4;
/** A periodic snapshot pauses after each slice, in proportion to the records that were appended meanwhile. */
const PAUSE_MS_PER_RECORD = 1;
/** Long enough that the snapshot takes about 1 % of the time from a burst of changes. */
const MAX_PAUSE_MS = 1000;
/** The limit once the next snapshot is due: under a steady load, the log cannot be cleaned before this one is complete. */
const MAX_OVERDUE_PAUSE_MS = 150;
/** If all voters rebuild their state, each hands over the leadership only this often. */
const HANDOVER_INTERVAL_MS = 120_000;

export class Maintenance {
  readonly #parts: StorageParts;
  readonly #cleaner: Cleaner;
  readonly generator: SnapshotGenerator;
  readonly snapshots: Snapshots;
  #nextSliceMs = 0;
  /** The end of the log at the last slice of a snapshot. */
  #sliceEndOffset: number;
  #rebuildStartedMs: number | null = null;
  #nextHandoverMs = 0;

  constructor(parts: StorageParts, nowMs: number) {
    this.#parts = parts;
    this.snapshots = parts.snapshots;
    this.generator = new SnapshotGenerator(parts);
    this.#cleaner = new Cleaner(parts, this.generator);
    this.#sliceEndOffset = parts.log.endOffset;
    this.#reportRebuild(nowMs);
    parts.metadata.log.beforeReset = () => {
      parts.scheduler.finishReads();
      this.generator.abort();
    };
  }

  /** To be called once after each batch of events. */
  settle(nowMs: number): void {
    this.generator.settle(nowMs);
    this.#cleaner.settle(nowMs);
    for (const { endOffset, epoch, sizeBytes, reason, deletion } of this.snapshots.takeChanged()) {
      const fields = { endOffset, epoch, sizeBytes, reason: deletion?.reason ?? reason };
      this.#parts.events.add(deletion === null ? "snapshot-created" : "snapshot-deleted", fields);
    }
    this.#reportRebuild(nowMs);
  }

  nextDeadlineMs(): number {
    return this.#cleaner.hasWork
      ? 0
      : Math.min(this.#snapshotDeadlineMs(), this.#cleaner.nextDeadlineMs());
  }

  onDeadline(nowMs: number): void {
    this.#handOverWhileRebuilding(nowMs);
    this.#runSlice(this.#cleaner, nowMs);
    if (nowMs >= this.#snapshotDeadlineMs()) {
      this.#runSlice(this.generator, nowMs);
      const { endOffset } = this.#parts.log;
      const maxPauseMs = this.generator.isOverdue ? MAX_OVERDUE_PAUSE_MS : MAX_PAUSE_MS;
      this.#nextSliceMs =
        nowMs + Math.min((endOffset - this.#sliceEndOffset) * PAUSE_MS_PER_RECORD, maxPauseMs);
      this.#sliceEndOffset = endOffset;
    }
    this.#cleaner.onDeadline(nowMs);
  }

  facts(nowMs: number): StorageFacts {
    const { metadata, guard, snapshots } = this.#parts;
    return {
      snapshots: [...snapshots.deleted, ...snapshots.live],
      logStartOffset: metadata.log.startOffset,
      logBytes: logBytes(this.#parts),
      oldestOffset: metadata.log.oldestOffset,
      isRebuilding: metadata.log.isRebuilding,
      brokersAhead: guard.brokersAhead(nowMs),
    };
  }

  #snapshotDeadlineMs(): number {
    if (!this.generator.hasWork) return Number.POSITIVE_INFINITY;
    return this.generator.isAwaited ? 0 : this.#nextSliceMs;
  }

  #runSlice(task: { readonly hasWork: boolean; step(nowMs: number): void }, nowMs: number): void {
    const { budget } = this.#parts;
    const limit = budget.spent + budget.units * SLICE;
    while (task.hasWork) {
      task.step(nowMs);
      if (budget.isSpent || budget.spent >= limit) return;
    }
  }

  /** A leader without a state cannot become active. Once a majority has its log, another voter can win the election. */
  #handOverWhileRebuilding(nowMs: number): void {
    const { replica, metadata } = this.#parts;
    const { log } = metadata;
    if (!log.isRebuilding || !replica.isLeader || nowMs < this.#nextHandoverMs) return;
    if (replica.highWatermark < log.endOffset || replica.voters().length === 1) return;
    this.#nextHandoverMs = nowMs + HANDOVER_INTERVAL_MS;
    replica.resign(nowMs);
  }

  #reportRebuild(nowMs: number): void {
    const { metadata, events } = this.#parts;
    const { log } = metadata;
    const startedMs = this.#rebuildStartedMs;
    if (log.isRebuilding === (startedMs !== null)) return;
    const { startOffset, endOffset } = log;
    if (startedMs === null) events.add("rebuild-started", { startOffset, endOffset });
    else events.add("rebuild-finished", { endOffset, durationMs: nowMs - startedMs });
    this.#rebuildStartedMs = log.isRebuilding ? nowMs : null;
  }
}
