/**
 * Makes room in a full database before the node opens. An open node must store a vote and a record
 * before it cleans anything, so it would fail at every start. We delete the state's history first,
 * and then old log and snapshots if necessary. Meanwhile, the other voters see this controller as
 * down.
 */

import { type DatabaseSpace, spaceOf } from "../../base/sql.ts";
import type { Steps } from "../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import type { SnapshotStore } from "../../raft/storage/snapshot-store.ts";
import { Snapshots } from "../../raft/storage/snapshots.ts";
import type { RowKey } from "../../state/table/rows/row-key.ts";
import type { VersionedStore } from "../../state/table/versioned-store.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { ControllerConfig } from "../config/controller-config.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import { LOG_BYTES_PER_STEP } from "./cleaner.ts";
import { exceedsRetention } from "./snapshot-thinning.ts";
import type { StorageParts } from "./storage-parts.ts";

/**
 * Deleting gigabytes takes minutes, so we free at most this much, and leave the rest to the
 * cleaner.
 */
const MAX_WANTED_BYTES = 2 ** 28;

interface Stores extends Pick<StorageParts, "log" | "reserve" | "space"> {
  readonly snapshots: SnapshotStore;
  readonly state: VersionedStore;
}

interface SpaceRecoveryOptions {
  readonly config: ControllerConfig;
  readonly budget: WorkBudget;
  readonly events: EventLog;
}

/** Whether a controller has to make room before it opens. */
export function isNearlyFull(space: DatabaseSpace): boolean {
  return space.freeBytes < wantedBytes(space);
}

function wantedBytes({ usedBytes }: DatabaseSpace): number {
  return Math.min(usedBytes / 4, MAX_WANTED_BYTES);
}

export class SpaceRecovery {
  readonly document: FormatDocument;
  readonly #stores: Stores;
  readonly #snapshots: Snapshots;
  readonly #options: SpaceRecoveryOptions;
  readonly #before: DatabaseSpace;
  #steps: Steps<void> | null = null;

  /** The stores must be newly opened, and are not to be used afterwards. */
  constructor(stores: Stores, document: FormatDocument, options: SpaceRecoveryOptions) {
    this.document = document;
    this.#stores = stores;
    this.#snapshots = new Snapshots(stores.snapshots);
    this.#options = options;
    this.#before = spaceOf(stores);
  }

  /**
   * Deletes within the work budget. True once there is room, or nothing is left to delete. Throws
   * DamageError.
   */
  settle(nowMs: number): boolean {
    const { budget, events } = this.#options;
    this.#steps ??= this.#deleting(nowMs);
    do {
      budget.spend(WorkCost.WINDOW);
      const { done } = this.#steps.next();
      const freedBytes = this.#before.usedBytes - spaceOf(this.#stores).usedBytes;
      if (done === true || freedBytes > wantedBytes(this.#before)) {
        events.add("space-freed", { freedBytes, oldestOffset: this.#stores.state.oldestOffset });
        return true;
      }
    } while (!budget.isSpent);
    return false;
  }

  /**
   * A crash can follow any step, so we always record that data is gone before deleting its rows.
   */
  *#deleting(nowMs: number): Steps<void> {
    const { log, state, reserve } = this.#stores;
    reserve?.release();
    const storedEndOffset = state.replayFrom ?? log.endOffset;
    // Keep the last committed state. We will need it again if a leader truncates the later
    // versions.
    const committedEndOffset = Math.max(
      log.committedEndOffset,
      this.#snapshots.latest?.endOffset ?? 0,
    );
    const oldestOffset = Math.min(storedEndOffset, committedEndOffset) - 1;
    if (oldestOffset > state.oldestOffset) state.setOldestOffset(oldestOffset);
    yield* this.#deletingGarbage();
    for (let from: RowKey | null = ""; from !== null; yield) from = state.prune(from);
    // With an empty buffer, this only deletes the rows of an interrupted write or of a replaced
    // state.
    for (; state.isWriteDue === true; yield) state.writeDue?.();
    yield* this.#cleaningLog(storedEndOffset, nowMs);
  }

  /** Keeps the log from `storedEndOffset` on, because the node replays it when it opens. */
  *#cleaningLog(storedEndOffset: number, nowMs: number): Steps<void> {
    const { log } = this.#stores;
    const snapshots = this.#snapshots;
    const { config, events } = this.#options;
    const parts = { ...this.#stores, snapshots, config: config.snapshots };
    for (const { endOffset } of snapshots.live.filter((one) => one.endOffset > log.startOffset)) {
      if (endOffset > storedEndOffset || !exceedsRetention(parts)) return;
      log.advanceStart(endOffset);
      // Free some room first, because marking a snapshot as deleted makes its entry larger.
      log.deleteGarbage(LOG_BYTES_PER_STEP);
      snapshots.deleteBefore(endOffset, "retention-bytes", nowMs);
      events.add("log-cleaned", { startOffset: endOffset, reason: "retention-bytes" });
      yield* this.#deletingGarbage();
    }
  }

  /**
   * Deletes data that has already been given up, including a snapshot left unfinished by a crash.
   */
  *#deletingGarbage(): Steps<void> {
    for (; this.#snapshots.hasGarbage; yield) this.#snapshots.deleteGarbage();
    while (this.#stores.log.deleteGarbage(LOG_BYTES_PER_STEP) > 0) yield;
  }
}
