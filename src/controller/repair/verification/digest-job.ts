/**
 * Computes this voter's digest for one comparison round. The job waits until the state has reached
 * the round's offset, and then reads it in small steps.
 */

import { AssertionError } from "../../../base/assert.ts";
import { MalformedError } from "../../../base/malformed-error.ts";
import type { Steps } from "../../../base/steps.ts";
import { WorkCost } from "../../../base/work-budget.ts";
import type { Batch } from "../../../protocol/record-batch.ts";
import type { Snapshot } from "../../../raft/storage/snapshot-store.ts";
import { isSnapshotOf, stateDigest } from "../../../state/snapshots/state-digest.ts";
import type { VoterProgress } from "../../call-data/verification.ts";
import type { DigestRequest } from "./messages.ts";
import type { VerificationParts } from "./verification-parts.ts";

/** A snapshot to compare with the state before the digest is computed. */
export interface SnapshotCheck {
  readonly snapshot: Snapshot;
  onResult(isEqual: boolean): void;
}

export class DigestJob {
  readonly #parts: VerificationParts;
  readonly #check: SnapshotCheck | null;
  request: DigestRequest;
  #computation: { readonly steps: Steps<string | null>; readonly truncations: number } | null =
    null;
  /** The offset at which the computation reads the state. */
  #readOffset = 0;
  #stepCount = 0;
  #hasEnded = false;
  #digest: string | null = null;

  constructor(parts: VerificationParts, request: DigestRequest, check: SnapshotCheck | null) {
    this.#parts = parts;
    this.request = request;
    this.#check = check;
  }

  /** Null until the job has ended. Stays null if the state at its offset has been pruned. */
  get digest(): string | null {
    return this.#digest;
  }

  get hasWork(): boolean {
    const endOffset = Math.max(this.request.endOffset, this.#check?.snapshot.endOffset ?? 0);
    return !this.#hasEnded && this.#parts.metadata.committedEndOffset >= endOffset;
  }

  /** The lowest offset at which the job reads the state; Infinity once it has ended. */
  get pinnedOffset(): number {
    if (this.#hasEnded) return Number.POSITIVE_INFINITY;
    const { endOffset } = this.request;
    return Math.min(endOffset, this.#check?.snapshot.endOffset ?? endOffset) - 1;
  }

  get progress(): Omit<VoterProgress, "repair"> {
    const { digest } = this;
    if (digest !== null) return { state: "computed", detail: null, digest };
    if (this.#hasEnded) {
      return {
        state: "unavailable",
        detail: "Its history no longer has the compared offset.",
        digest,
      };
    }
    if (!this.hasWork) return { state: "waiting", detail: null, digest };
    return { state: "computing", detail: `${this.#stepCount} entries`, digest };
  }

  step(): void {
    const { budget, metadata, state } = this.#parts;
    const { truncations } = metadata.log;
    // Start again if the rows have changed under us: a snapshot can replace them, and an oversized
    // history is pruned even while we read it.
    if (this.#computation?.truncations !== truncations || this.#readOffset < state.oldestOffset) {
      this.#computation = { steps: this.#computing(), truncations };
    }
    budget.spend(WorkCost.RECORD);
    this.#stepCount += 1;
    try {
      const { done, value } = this.#computation.steps.next();
      if (done === true) this.#end(value);
    } catch (error) {
      if (!(error instanceof AssertionError || error instanceof MalformedError)) throw error;
      // If we threw, the controller would crash here after every start. Report a digest that no
      // other voter can have, which leads to a repair.
      this.#end(`unreadable-${this.#parts.controllerId}`);
    }
  }

  #end(digest: string | null): void {
    this.#hasEnded = true;
    this.#digest = digest;
  }

  *#computing(): Steps<string | null> {
    const { state, snapshots } = this.#parts;
    const check = this.#check;
    if (check !== null && check.snapshot.endOffset > state.oldestOffset) {
      const { snapshot } = check;
      this.#readOffset = snapshot.endOffset - 1;
      const isEqual = yield* isSnapshotOf(this.#batches(snapshot), state, this.#readOffset);
      if (snapshots.live.includes(snapshot)) check.onResult(isEqual);
    }
    const offset = this.request.endOffset - 1;
    this.#readOffset = offset;
    return offset < state.oldestOffset ? null : yield* stateDigest(state, offset);
  }

  /** Ends early if the cleaner deletes the snapshot. */
  *#batches(snapshot: Snapshot): Generator<Batch> {
    const { snapshots, budget } = this.#parts;
    if (!snapshots.live.includes(snapshot)) return;
    for (const batch of snapshots.batches(snapshot)) {
      budget.spend((WorkCost.ROW_KILOBYTE * batch.bytes.length) / 1024);
      yield batch;
      if (!snapshots.live.includes(snapshot)) return;
    }
  }
}
