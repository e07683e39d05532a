/** Reacts to records that cannot be applied or committed. Either this controller's state or the leader's may be wrong. */

import { DamageError } from "../../base/damage-error.ts";
import type { Replica } from "../../raft/replica.ts";
import type { LocalMetadata } from "../metadata/local-metadata.ts";
import type { Faults } from "./faults.ts";

interface RecordWatchParts {
  readonly replica: Replica;
  readonly metadata: LocalMetadata;
  readonly faults: Faults;
  readonly storageTasks: { verifySoon(): void };
}

export class RecordWatch {
  readonly #parts: RecordWatchParts;

  constructor(parts: RecordWatchParts) {
    this.#parts = parts;
  }

  /** To be called after each event, before its effects leave. */
  settle(nowMs: number): void {
    const { replica, metadata, faults } = this.#parts;
    const { rejection, stalledOffset } = replica;
    const failure = metadata.log.applyFailure;
    if (failure !== null) {
      // The abort discards a record of this leader, so one bad decision does not stop the controller for good.
      if (replica.isLeader && failure.baseOffset >= metadata.log.storedEndOffset)
        throw failure.error;
      const detail = `cannot apply the batch at offset ${failure.baseOffset}: ${failure.error.message}`;
      if (!faults.wasRaised("state-damaged")) throw new DamageError("state", detail);
      this.#suspect("record-rejected", `${detail} (also after a rebuild of the state)`, nowMs);
      replica.resign(nowMs);
    } else if (rejection !== null) {
      const { leaderId, baseOffset, reason } = rejection;
      const detail = `cannot apply the batch at offset ${baseOffset} of controller ${leaderId}: ${reason}`;
      this.#suspect("record-rejected", detail, nowMs);
    } else faults.clear("record-rejected", nowMs);

    if (stalledOffset === null) faults.clear("commit-stalled", nowMs);
    else this.#suspect("commit-stalled", `no majority accepts offset ${stalledOffset}`, nowMs);
  }

  #suspect(name: "record-rejected" | "commit-stalled", detail: string, nowMs: number): void {
    const { faults, storageTasks } = this.#parts;
    if (faults.has(name)) return;
    faults.raise(name, detail, nowMs);
    storageTasks.verifySoon();
  }
}
