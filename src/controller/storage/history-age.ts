/**
 * Tells the cleaner which changes are older than metadata.max.retention.ms. The log and the state's
 * history both expire from snapshot to snapshot, because a snapshot has the time of its last
 * record. If a snapshot is deleted sooner, we keep that time until the history before it is gone.
 */

import type { HistoryReach } from "../call-data/snapshots.ts";
import { isInFuture } from "../quorum/peers/clock-comparison.ts";
import type { HistoryMarks, TimeMark } from "./history-marks.ts";
import type { StorageParts } from "./storage-parts.ts";

/** We keep about this many times for each retention period: by default, one for each hour. */
const MARKS_PER_RETENTION = 168;
const MAX_MARKS = 3 * MARKS_PER_RETENTION;

export interface Expiry {
  /** All records before this offset have expired. It is 0, or where a snapshot ends or ended. */
  readonly endOffset: number;
  /** When more records expire; Infinity if that takes another snapshot. */
  readonly nextMs: number;
}

export class HistoryAge {
  readonly #parts: StorageParts;
  readonly #marks: HistoryMarks;

  constructor(parts: StorageParts, marks: HistoryMarks) {
    this.#parts = parts;
    this.#marks = marks;
  }

  expiry(nowMs: number): Expiry {
    const { config, snapshots } = this.#parts;
    let endOffset = 0;
    let previousMs = Number.NEGATIVE_INFINITY;
    for (const mark of [...this.#deletedMarks(), ...snapshots.live].sort(byOffset)) {
      const timeMs = mark.lastTimestampMs;
      // A time in the future, or before the previous mark, comes from a wrong clock. Its records
      // expire with the next mark.
      if (isInFuture(timeMs, nowMs) || isInFuture(previousMs, timeMs)) continue;
      previousMs = timeMs;
      const nextMs = timeMs + config.retentionMs;
      if (nowMs < nextMs) return { endOffset, nextMs };
      endOffset = mark.endOffset;
    }
    return { endOffset, nextMs: Number.POSITIVE_INFINITY };
  }

  /** The mark at `endOffset`, if the log still has records before it. */
  markInLog(endOffset: number): TimeMark | undefined {
    if (endOffset <= this.#parts.log.startOffset) return undefined;
    return this.#deletedMarks().find((mark) => mark.endOffset === endOffset);
  }

  /** Keeps the times of snapshots that are deleted before they have expired. */
  remember(deleted: readonly TimeMark[]): void {
    if (deleted.some((mark) => this.#isNeeded(mark)))
      this.#marks.update({ times: this.#timesWith(deleted) });
  }

  /** To be called when the limit on size has moved the start of the log away from `oldest`. */
  onCutBySize(oldest: TimeMark | null): void {
    const times = this.#timesWith(oldest === null ? [] : [oldest]);
    this.#marks.update({ times, cutOffset: this.#parts.log.startOffset });
  }

  /** Must not be called during a rebuild. Can throw a DamageError. */
  reach(nowMs: number): HistoryReach {
    const { config, metadata, state } = this.#parts;
    const { log } = metadata;
    // Age never removes states ahead of the log, so only their own limits on size can have done so.
    const pruned =
      state.oldestOffset > log.startOffset ? log.intactBatchAt(state.oldestOffset) : null;
    if (!pruned && log.startOffset === 0) return { startMs: null, shortenedBy: null };
    const startMs = pruned?.timestampMs ?? log.startSnapshot().lastTimestampMs;
    const isShort = Number.isFinite(config.retentionMs) && nowMs - startMs < config.retentionMs;
    if (isShort && pruned) return { startMs, shortenedBy: "quorate.history.records" };
    // The log also begins late after a restore, on a new voter, and if the retention was raised.
    const isCut = isShort && this.#marks.current.cutOffset === log.startOffset;
    return { startMs, shortenedBy: isCut ? "metadata.max.retention.bytes" : null };
  }

  /** The stored marks and the added ones, without those whose neighbours are close in time. */
  #timesWith(added: readonly TimeMark[]): TimeMark[] {
    const minSpanMs = this.#parts.config.retentionMs / MARKS_PER_RETENTION;
    const all = [...this.#deletedMarks(), ...added.filter((mark) => this.#isNeeded(mark))];
    const times: TimeMark[] = [];
    for (const { endOffset, lastTimestampMs, createdMs } of all.sort(byOffset)) {
      const spanMs = lastTimestampMs - (times.at(-2)?.lastTimestampMs ?? Number.NEGATIVE_INFINITY);
      const isInOrder = lastTimestampMs >= (times.at(-1)?.lastTimestampMs ?? 0);
      if (isInOrder && spanMs >= 0 && spanMs < minSpanMs) times.pop();
      times.push({ endOffset, lastTimestampMs, ...(createdMs !== undefined && { createdMs }) });
    }
    return times.slice(-MAX_MARKS);
  }

  #deletedMarks(): TimeMark[] {
    return this.#marks.current.times.filter((mark) => this.#isNeeded(mark));
  }

  /** Whether the state at the mark is readable, and something before it will expire with age. */
  #isNeeded({ endOffset }: TimeMark): boolean {
    const { config, log, state } = this.#parts;
    if (endOffset - 1 <= state.oldestOffset || !Number.isFinite(config.retentionMs)) return false;
    return config.hasHistoryAgeLimit || endOffset > log.startOffset;
  }
}

function byOffset(a: TimeMark, b: TimeMark): number {
  return a.endOffset - b.endOffset;
}
