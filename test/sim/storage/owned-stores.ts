/**
 * The disk as one instance of a controller sees it. Every access checks that the instance still
 * owns the disk, except for values that the real stores keep in memory: the end of the log. A stale
 * instance can read nothing else.
 */

import { WorkBudget, WorkCost } from "../../../src/base/work-budget.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import type { NodeStores } from "../../../src/controller/storage/node-stores.ts";
import type { Batch } from "../../../src/protocol/record-batch.ts";
import type { ElectionState } from "../../../src/raft/storage/election-store.ts";
import {
  assertTruncatable,
  type EpochEnd,
  type StoredLog,
} from "../../../src/raft/storage/raft-log.ts";
import { CountedStore } from "../../../src/state/table/counted-store.ts";
import type { RowKey } from "../../../src/state/table/rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { CheckedLogTail } from "./checked-log-tail.ts";
import type { Disk } from "./disk.ts";
import {
  broken,
  checkReadable,
  discardOutdatedState,
  installSnapshot,
  OwnedSnapshots,
  type Surroundings,
} from "./owned-snapshots.ts";
import type { WriteBehindOptions } from "./write-behind-options.ts";
import { WriteBehindState } from "./write-behind-state.ts";

/** The stores of an instance; `writeBehind` is null when all rows are written at once. */
export interface OwnedStores extends NodeStores {
  readonly writeBehind: WriteBehindState | null;
  /** Counts the accesses of the log and the state, independently of the controller's own count. */
  readonly work: WorkBudget;
}

/** Creates the stores of a new instance, which becomes the owner of the disk. */
export function ownedStores(
  disk: Disk,
  instance: number,
  options: WriteBehindOptions | null = null,
  surroundings: Surroundings = { committed: [], count: () => {} },
  work = new WorkBudget(),
): OwnedStores {
  disk.owner = instance;
  const touch = (): void => disk.touch(instance);
  const { isOutdated } = disk.retention;
  if (isOutdated) discardOutdatedState(disk, surroundings);
  const writeBehind = options === null ? null : new WriteBehindState(disk, instance, options);
  const state = Object.assign(writeBehind ?? new OwnedState(disk, touch), {
    wasOutdated: isOutdated,
  });
  const tail = options === null ? null : new CheckedLogTail(disk, instance, options);
  return {
    formats: {
      load(): FormatDocument | null {
        touch();
        return disk.format;
      },
      save(document: FormatDocument): void {
        touch();
        disk.saveFormat(document);
      },
    },
    elections: {
      load(): ElectionState | null {
        touch();
        return disk.election;
      },
      leaderEpoch(): number {
        touch();
        return disk.election?.leaderEpoch ?? 0;
      },
      save(state: ElectionState): void {
        touch();
        disk.saveElection(state);
      },
    },
    log: new OwnedLog(disk, touch, { tail, work, surroundings }),
    snapshots: new OwnedSnapshots(disk, touch, surroundings),
    state: new CountedStore(state, work),
    writeBehind,
    work,
  };
}

interface LogParts {
  readonly tail: CheckedLogTail | null;
  readonly work: WorkBudget;
  readonly surroundings: Surroundings;
}

class OwnedLog implements StoredLog {
  startOffset = 0;
  startEpoch = 0;
  endOffset = 0;
  storedEndOffset: number;
  committedEndOffset: number;
  lastEpoch = 0;
  #endPosition = 0;
  readonly #surroundings: Surroundings;
  readonly #disk: Disk;
  readonly #touch: () => void;
  readonly #tail: CheckedLogTail | null;
  readonly #work: WorkBudget;

  constructor(disk: Disk, touch: () => void, { tail, work, surroundings }: LogParts) {
    this.#surroundings = surroundings;
    this.#disk = disk;
    this.#touch = touch;
    this.#tail = tail;
    this.#work = work;
    this.storedEndOffset = disk.log.endOffset;
    this.committedEndOffset = disk.retention.committedEndOffset;
    this.#remember();
  }

  append(batch: Batch): void {
    this.#work.spend((WorkCost.LOG_KILOBYTE * batch.bytes.length) / 1024);
    this.#touch();
    this.#disk.append(batch);
    this.#tail?.append(batch);
    this.#remember();
  }

  onCommit(endOffset: number): void {
    const committed = Math.min(endOffset, this.endOffset);
    this.committedEndOffset = Math.max(this.committedEndOffset, committed);
  }

  scrub(): null {
    this.#touch();
    return null;
  }

  /** Appended batches start their way to the disk here, not earlier. */
  flush(): void {
    if (this.storedEndOffset === this.endOffset) return;
    this.#touch();
    this.#storeCommitted();
    this.storedEndOffset = this.endOffset;
  }

  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array {
    if (fromOffset < this.startOffset)
      broken(`offset ${fromOffset} is read, the log starts at ${this.startOffset}`);
    if (fromOffset >= this.endOffset) return new Uint8Array(0);
    const bytes =
      this.#tail?.read(fromOffset, maxBytes, endOffset) ??
      this.#readDisk(fromOffset, maxBytes, endOffset);
    this.#work.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    return bytes;
  }

  truncate(endOffset: number): void {
    assertTruncatable(this, endOffset);
    if (endOffset !== this.endOffset) this.#tail?.clear();
    this.#touch();
    this.#disk.truncateLog(endOffset);
    this.#remember();
    this.#storeCommitted();
    this.storedEndOffset = this.endOffset;
  }

  reset(start: EpochEnd): void {
    this.#tail?.clear();
    this.#touch();
    installSnapshot(this.#disk, start, this.#surroundings);
    this.#remember();
    this.storedEndOffset = this.endOffset;
  }

  advanceStart(logStartOffset: number): void {
    this.flush();
    this.#touch();
    this.#disk.saveRetention({ logStartOffset });
    this.#remember();
  }

  deleteGarbage(): number {
    this.#touch();
    return 0;
  }

  epochAt(offset: number): number {
    this.#touch();
    return this.#disk.log.epochAt(Math.max(offset, this.#disk.retention.resetOffset - 1));
  }

  positionOf(offset: number): number {
    if (offset === this.endOffset) return this.#endPosition;
    this.#touch();
    return this.#disk.log.positionOf(offset);
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    if (this.lastEpoch > 0 && epoch >= this.lastEpoch) {
      return { epoch: this.lastEpoch, endOffset: this.endOffset };
    }
    this.#touch();
    const end = this.#disk.log.endOffsetForEpoch(epoch);
    const isKnown = end.epoch > 0 && end.endOffset >= this.#disk.retention.resetOffset;
    return isKnown ? end : { epoch: 0, endOffset: this.startOffset };
  }

  controlBatches(beforeOffset: number): Iterable<Batch> {
    this.#touch();
    const batches = this.#disk.log.controlBatches(beforeOffset);
    return this.startOffset === 0
      ? batches
      : [...batches].filter(({ baseOffset }) => baseOffset >= this.startOffset);
  }

  #readDisk(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array {
    this.#touch();
    return this.#disk.log.read(fromOffset, maxBytes, endOffset);
  }

  #storeCommitted(): void {
    const { committedEndOffset } = this;
    if (committedEndOffset !== this.#disk.retention.committedEndOffset)
      this.#disk.saveRetention({ committedEndOffset });
  }

  #remember(): void {
    this.startOffset = this.#disk.retention.logStartOffset;
    this.startEpoch = this.#disk.log.epochAt(this.startOffset - 1);
    this.#endPosition = this.#disk.log.positionOf(this.#disk.log.endOffset);
    this.endOffset = this.#disk.log.endOffset;
    this.committedEndOffset = Math.min(this.committedEndOffset, this.endOffset);
    this.lastEpoch = this.#disk.log.lastEpoch;
  }
}

class OwnedState implements VersionedStore {
  oldestOffset: number;
  readonly #disk: Disk;
  readonly #touch: () => void;

  constructor(disk: Disk, touch: () => void) {
    this.oldestOffset = disk.retention.oldestOffset;
    this.#disk = disk;
    this.#touch = touch;
  }

  /**
   * Rows are written together with their batch. A controller may also have crashed before it had
   * applied its whole log.
   */
  get replayFrom(): number {
    return Math.min(this.#disk.state.lastOffset + 1, this.#disk.unwrittenOffset);
  }

  get(key: RowKey, atOffset: number): Row | null {
    this.#touch();
    checkReadable(this.#disk, atOffset);
    return this.#disk.state.get(key, atOffset);
  }

  lastWriteOffset(range: { start: RowKey; end: RowKey }, atOffset: number): number {
    this.#touch();
    return this.#disk.state.lastWriteOffset(range, atOffset);
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    this.#touch();
    checkReadable(this.#disk, atOffset);
    return this.#disk.state.getAll(keys, atOffset);
  }

  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[] {
    this.#touch();
    checkReadable(this.#disk, atOffset);
    return this.#disk.state.scan(range, atOffset, limit);
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    this.#touch();
    this.#disk.putRows(offset, rows);
  }

  truncate(endOffset: number): void {
    this.#touch();
    this.#disk.truncateState(endOffset);
  }

  setOldestOffset(oldestOffset: number): void {
    this.#touch();
    this.#disk.saveRetention({ oldestOffset });
    this.oldestOffset = oldestOffset;
  }

  prune(): null {
    this.#touch();
    return null;
  }
}
