/**
 * Reacts when a record cannot be applied or committed. Our state may be wrong, the leader's state
 * may be wrong, or this build may be too old for the record. We raise a fault and, unless the build
 * is the cause, start a rebuild or a verification
 * (docs/internals/damage.md#records-that-cannot-be-applied).
 */

import { DamageError } from "../../../base/damage-error.ts";
import { NewerFormatError } from "../../../base/malformed-error.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { RepairStatus, RoleStatus } from "../../../raft/replica-views.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { Faults } from "../../engine/reporting/faults.ts";

interface RecordMonitorParts {
  readonly replica: RoleStatus & RepairStatus & Pick<Replica, "resign">;
  readonly metadata: LocalMetadata;
  readonly faults: Faults;
  readonly storageTasks: { verifySoon(): void };
}

export class RecordMonitor {
  readonly #parts: RecordMonitorParts;

  constructor(parts: RecordMonitorParts) {
    this.#parts = parts;
  }

  /** To be called after each event, before its effects leave. */
  settle(nowMs: number): void {
    const { replica, metadata, faults } = this.#parts;
    const { rejection, stalledOffset } = replica;
    const { applyFailure: failure, startOffset, storedEndOffset } = metadata.log;
    // We have just appended this record ourselves. Throwing rolls it back, so that one bad decision
    // does not stop the controller for good.
    if (failure !== null && replica.isLeader && failure.baseOffset >= storedEndOffset)
      throw failure.error;

    const unapplied = failure ?? rejection;
    if (unapplied?.error instanceof NewerFormatError) {
      const { baseOffset, error } = unapplied;
      const place =
        baseOffset < startOffset
          ? `snapshot ${baseOffset + 1}`
          : `the batch at offset ${baseOffset}`;
      faults.raise("build-outdated", `cannot apply ${place}: ${error.message}`, nowMs);
      faults.clear("record-rejected", nowMs);
    } else {
      faults.clear("build-outdated", nowMs);
      this.#reportUnappliedRecord(nowMs);
    }
    if (failure !== null) replica.resign(nowMs);

    if (stalledOffset === null) faults.clear("commit-stalled", nowMs);
    else this.#suspect("commit-stalled", `no majority accepts offset ${stalledOffset}`, nowMs);
  }

  /**
   * Handles a record that does not fit our state. The first time that such a record is already in
   * our log, throws a DamageError to rebuild the state.
   */
  #reportUnappliedRecord(nowMs: number): void {
    const { replica, metadata, faults } = this.#parts;
    const { rejection } = replica;
    const failure = metadata.log.applyFailure;
    if (failure !== null) {
      const detail = `cannot apply the batch at offset ${failure.baseOffset}: ${failure.error.message}`;
      if (!faults.wasRaised("state-damaged")) throw new DamageError("state", detail);
      this.#suspect("record-rejected", `${detail} (also after a rebuild of the state)`, nowMs);
    } else if (rejection !== null) {
      const { leaderId, baseOffset, error } = rejection;
      const detail = `cannot apply the batch at offset ${baseOffset} of controller ${leaderId}: ${error.message}`;
      this.#suspect("record-rejected", detail, nowMs);
    } else faults.clear("record-rejected", nowMs);
  }

  #suspect(name: "record-rejected" | "commit-stalled", detail: string, nowMs: number): void {
    const { faults, storageTasks } = this.#parts;
    if (faults.has(name)) return;
    faults.raise(name, detail, nowMs);
    storageTasks.verifySoon();
  }
}
