/**
 * Gives the history, diff and timeline reads access to the committed log and to earlier states.
 * Such a read spans several events, and the cleaner may delete old data in between, so it must keep
 * checking what is still retained.
 */

import type * as v from "valibot";
import type { Pause, Steps } from "../../../../../base/steps.ts";
import type { WorkBudget } from "../../../../../base/work-budget.ts";
import { WorkCost } from "../../../../../base/work-budget.ts";
import type { InputOf } from "../../../../../limits/call-input.ts";
import { type Batch, readBatches } from "../../../../../protocol/record-batch.ts";
import type { MetadataReader } from "../../../../../state/table/metadata-reader.ts";
import { ApiRefusal } from "../../../../call-data/api-refusal.ts";
import type {
  BatchPosition,
  RetainedOffsets,
  VoterSetEntry,
} from "../../../../call-data/log-record.ts";
import type { IdleRuns } from "../../../../engine/metadata/idle-runs.ts";
import type { LocalMetadata } from "../../../../engine/metadata/local-metadata.ts";
import { positionAt } from "../batch-positions.ts";
import { lostPositionMessage } from "../lost-position.ts";
import { metadataRead, type RequiredAction } from "../read-entry.ts";
import { oldestReadableOffset, viewAtOffset } from "../view-at-offset.ts";
import { describeVoterSet, type StoredVoters, voterSetsBefore } from "../voter-history.ts";

/** A read needs a state or records that do not exist. The message is for the client. */
export class UnreadableOffsetError extends Error {}

/** The offset belongs to records that this cluster has lost. See `lost-position.ts`. */
export class LostOffsetError extends UnreadableOffsetError {}

export class Past {
  readonly #metadata: LocalMetadata;
  readonly #budget: WorkBudget;
  readonly #idleRuns: IdleRuns | undefined;
  /** The offset of the read: the last one of a committed batch. */
  readonly offset: number;
  /** The bytes of the log that this read has loaded. */
  bytesRead = 0;
  /** The work of the steps that were `measured`. */
  spentUnits = 0;

  /** Whether Apache's controllers have written a part of the log. They record no causes. */
  readonly hasApacheBatches: boolean;

  constructor(
    metadata: LocalMetadata,
    budget: WorkBudget,
    offset: number,
    log?: { readonly idleRuns: IdleRuns; readonly hasApacheBatches: boolean },
  ) {
    this.#idleRuns = log?.idleRuns;
    this.hasApacheBatches = log?.hasApacheBatches ?? false;
    this.#metadata = metadata;
    this.#budget = budget;
    this.offset = offset;
  }

  get logStartOffset(): number {
    return this.#metadata.log.startOffset;
  }

  /** Runs a step of the read, and adds its work to `spentUnits`. */
  measured<T>(step: () => T): T {
    const { spent } = this.#budget;
    const result = step();
    this.spentUnits += this.#budget.spent - spent;
    return result;
  }

  retained(): RetainedOffsets {
    const { logStartOffset, offset: newestOffset } = this;
    return { oldestOffset: oldestReadableOffset(this.#metadata), newestOffset, logStartOffset };
  }

  /**
   * The times after which the log is complete, and after which the states are complete too. Null
   * if nothing has been removed since the cluster was created.
   */
  startTimes({ oldestOffset, logStartOffset }: RetainedOffsets) {
    // The first offsets of a cluster have no metadata, so they are unreadable without being pruned.
    const isComplete = logStartOffset === 0 && this.#metadata.log.oldestOffset < oldestOffset;
    return {
      logMs: this.timestampMsAt(logStartOffset - 1),
      historyMs: isComplete ? null : this.timestampMsAt(Math.max(oldestOffset, logStartOffset - 1)),
    };
  }

  /**
   * Returns an offset that a client has sent. Throws a LostOffsetError if a restore has skipped it.
   */
  requireNotLost(offset: number): number {
    const message = lostPositionMessage(this.#metadata, { endOffset: offset + 1 });
    if (message !== null) throw new LostOffsetError(message);
    return offset;
  }

  /** Like `requireState`, but much cheaper, for an offset that was readable before. */
  requireRetained(offset: number): void {
    if (offset < this.#metadata.log.oldestOffset) this.requireState(offset);
  }

  /** Throws an UnreadableOffsetError unless the state can be read at `offset`. */
  requireState(offset: number): void {
    const found = viewAtOffset(this.#metadata, { kind: "at-offset", offset, anywhere: false });
    if (found instanceof ApiRefusal && "message" in found.reply) {
      const { reply } = found;
      if (reply.kind === "offset-refused" && reply.isLost) throw new LostOffsetError(reply.message);
      throw new UnreadableOffsetError(reply.message);
    }
  }

  /**
   * The state at `offset`. When it has finished, the caller must check that this state is still
   * retained.
   */
  view(offset: number): MetadataReader {
    return this.#metadata.log.view(offset, null).reader;
  }

  /** The first offsets from `offset` on that may change the state. See `IdleRuns`. */
  busyRange(offset: number): { readonly startOffset: number; readonly endOffset: number } {
    const all = { startOffset: offset, endOffset: Number.POSITIVE_INFINITY };
    return this.#idleRuns?.rangeFrom(offset) ?? all;
  }

  /**
   * The batches from the one that contains `offset`: those that fit in `maxBytes`, at least one.
   * None outside the log.
   */
  batches(offset: number, maxBytes: number, endOffset = Number.POSITIVE_INFINITY): Batch[] {
    const { log, committedEndOffset } = this.#metadata;
    if (offset < log.startOffset || offset >= committedEndOffset) return [];
    const bytes = log.read(offset, maxBytes, Math.min(endOffset, committedEndOffset));
    this.bytesRead += bytes.length;
    this.#budget.spend(WorkCost.LOG_SEEK + (WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    return [...readBatches(bytes)];
  }

  /** The batch that contains `offset`; null outside the log. */
  batch(offset: number): Batch | null {
    return this.batches(offset, 1)[0] ?? null;
  }

  /** Like `batch`, but without the records, which is cheaper. */
  position(offset: number): BatchPosition | null {
    return positionAt(this.#metadata.log, offset, () => this.batch(offset));
  }

  /**
   * The last record of the snapshot at the start of the log. It stands for the newest batch while
   * the log is empty.
   */
  lastCleanedRecord(): BatchPosition {
    const { endOffset, epoch, lastTimestampMs } = this.#metadata.log.startSnapshot();
    return {
      baseOffset: endOffset - 1,
      lastOffset: endOffset - 1,
      epoch,
      timestampMs: lastTimestampMs,
    };
  }

  /**
   * The timestamp of the batch at `offset`. Also works for the last offset before the log starts,
   * but returns null for earlier offsets.
   */
  timestampMsAt(offset: number): number | null {
    const isCleaned = offset >= 0 && offset === this.logStartOffset - 1;
    return (isCleaned ? this.lastCleanedRecord() : this.position(offset))?.timestampMs ?? null;
  }

  /** See `voterSetsBefore`. */
  voterSets(endOffset: number): Iterable<StoredVoters | Pause> {
    return voterSetsBefore(this.#metadata.log, endOffset, this.#budget);
  }

  describeVoterSet(stored: StoredVoters): Steps<VoterSetEntry> {
    return describeVoterSet(this.#metadata.log, stored, this.#budget);
  }

  /** The control batches that begin below `offset`, newest first. */
  *controlBatches(offset: number): Iterable<Batch> {
    for (const batch of this.#metadata.log.controlBatches(offset)) {
      this.#budget.spend(WorkCost.RECORD);
      yield batch;
    }
  }
}

/**
 * Declares a read that looks at more than one state. Its `run` can also throw an
 * UnreadableOffsetError.
 */
export function pastRead<Fields extends v.ObjectEntries, Result extends object>(entry: {
  readonly input: Fields;
  readonly permission: RequiredAction<InputOf<Fields>>;
  run(past: Past, read: InputOf<Fields>): Result;
}) {
  return metadataRead<Fields, Result, { past(): Past }>({
    ...entry,
    run: (_, read, { past }) => entry.run(past(), read),
  });
}
