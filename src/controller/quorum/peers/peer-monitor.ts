/**
 * Tells the operator about peers that are running but that we cannot work with, by raising the
 * faults `quorum-conflict` and `peer-refused`. Each report rests on what a single peer says, so we
 * store nothing, and let the report expire once that peer has stopped.
 */

import { SeededMap } from "../../../base/seeded-keys.ts";
import type { RoleStatus } from "../../../raft/replica-views.ts";
import type { EpochEnd, StoredLog } from "../../../raft/storage/raft-log.ts";
import type { FaultName } from "../../call-data/faults.ts";
import type { Faults } from "../../engine/reporting/faults.ts";

/** A controller of another generation (`migration/restore/generation.ts`). */
export type QuorumConflict =
  | { readonly kind: "former-voter" }
  | {
      readonly kind: "newer-quorum";
      /** The end of the log from which the recovery or the restore has started. */
      readonly sourceEnd: EpochEnd;
      readonly hasHadLeader: boolean;
    };

/** Why this controller cannot use a peer that runs. */
export type PeerProblem = QuorumConflict | { readonly kind: "refused"; readonly reason: string };

interface OpenStorage {
  readonly replica: RoleStatus;
  readonly log: Pick<StoredLog, "committedEndOffset" | "endOffsetForEpoch">;
}

interface Report {
  readonly problem: PeerProblem;
  readonly expiryMs: number;
}

/** How long a report lasts. Failed connections are retried every second, which renews it. */
const REPORT_MS = 10_000;
/** A peer can claim any ID, so we limit the reports. No quorum has this many voters. */
const MAX_REPORTS = 16;
/** Far longer than an election. A quorum without a leader for this time has stopped working. */
const MAX_LEADERLESS_MS = 30_000;

export class PeerMonitor {
  readonly #faults: Faults;
  /** Null until the node is open. */
  #open: OpenStorage | null = null;
  /** By node id. */
  readonly #reports = new SeededMap<number, Report>();
  /** When this controller last led, or kept up with a leader. */
  #ledMs = Number.NEGATIVE_INFINITY;

  constructor(faults: Faults) {
    this.#faults = faults;
  }

  /** From now on the reports also consider the role and the log of this controller. */
  onOpen(storage: OpenStorage): void {
    this.#open = storage;
  }

  /**
   * Whether this quorum has stopped working, and a peer belongs to a newer generation that has
   * elected a leader.
   */
  isReplaced(nowMs: number): boolean {
    if (nowMs - this.#ledMs < MAX_LEADERLESS_MS) return false;
    return [...this.#reports.values()].some(
      ({ problem }) => problem.kind === "newer-quorum" && problem.hasHadLeader,
    );
  }

  /** Notes the result of an attempt to connect to a peer; null for a success. */
  onDialed(id: number, problem: PeerProblem | null, nowMs: number): void {
    if (problem === null) this.#reports.delete(id);
    else this.#reports.set(id, { problem, expiryMs: nowMs + REPORT_MS });
    this.#updateFaults(nowMs);
  }

  /**
   * Notes a request of a former voter. A recovered quorum does not list that voter, and so never
   * connects to it.
   */
  onFormerVoter(id: number, nowMs: number): void {
    const known = this.#reports.get(id)?.problem;
    // An incoming request must not overwrite what we learned by connecting to that peer ourselves.
    const isAccepted = known ? known.kind === "former-voter" : this.#reports.size < MAX_REPORTS;
    if (isAccepted) this.onDialed(id, { kind: "former-voter" }, nowMs);
  }

  nextDeadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    if (this.#reports.size === 0) return deadlineMs;
    for (const { expiryMs } of this.#reports.values()) deadlineMs = Math.min(deadlineMs, expiryMs);
    return deadlineMs;
  }

  endBatch(nowMs: number): void {
    const replica = this.#open?.replica;
    if (replica?.isLeader || replica?.isCaughtUp(nowMs)) this.#ledMs = nowMs;
    if (nowMs < this.nextDeadlineMs()) return;
    for (const [id, { expiryMs }] of this.#reports) if (expiryMs <= nowMs) this.#reports.delete(id);
    this.#updateFaults(nowMs);
  }

  #updateFaults(nowMs: number): void {
    const conflicts: string[] = [];
    const refusals: string[] = [];
    // An observer does not need a voter's rights, so being refused them is not a fault.
    const isObserver = this.#open?.replica.isVoter === false;
    for (const [id, { problem }] of [...this.#reports].sort(([a], [b]) => a - b)) {
      if (problem.kind !== "refused") conflicts.push(`controller ${id} ${this.#describe(problem)}`);
      else if (!isObserver) refusals.push(`controller ${id}: ${problem.reason}`);
    }
    this.#setFault("quorum-conflict", conflicts, nowMs);
    this.#setFault("peer-refused", refusals, nowMs);
  }

  #setFault(name: FaultName, details: readonly string[], nowMs: number): void {
    if (details.length === 0) this.#faults.clear(name, nowMs);
    else this.#faults.raise(name, details.join("; "), nowMs);
  }

  #describe(conflict: QuorumConflict): string {
    if (conflict.kind === "former-voter")
      return "belongs to the former quorum, which may have committed records that this one lacks";
    const leader = conflict.hasHadLeader ? "has elected a leader" : "has never had a leader";
    return `belongs to a new quorum that ${leader}, and ${this.#describeLoss(conflict.sourceEnd)}`;
  }

  #describeLoss(sourceEnd: EpochEnd): string {
    const log = this.#open?.log;
    const own = log?.endOffsetForEpoch(sourceEnd.epoch);
    // Find where the two logs diverge. The restored copy may end with uncommitted records that our
    // log has replaced. Epoch 0 means that we have already deleted that part of our log.
    const ownEndOffset = own === undefined || own.epoch === 0 ? sourceEnd.endOffset : own.endOffset;
    const firstOffset = Math.min(sourceEnd.endOffset, ownEndOffset);
    const endOffset = Math.max(
      log?.committedEndOffset ?? 0,
      this.#open?.replica.highWatermark ?? 0,
    );
    return endOffset > firstOffset
      ? `lacks the committed offsets ${firstOffset} to ${endOffset - 1} of this controller`
      : `has its own records from offset ${firstOffset} on`;
  }
}
