/**
 * Hands the leadership to a named voter. A voter whose log is shorter than that of the others loses the election, so the
 * leader starts no change until the successor has the whole log.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import type { Replica } from "../../raft/replica.ts";
import type { LocalMetadata } from "../quorum/local-metadata.ts";
import type { Scheduler } from "../quorum/scheduler.ts";

interface TransferParts {
  readonly replica: Replica;
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
}

/** Gets null when this controller no longer leads. */
type OnEnd = (refusal: Refusal | null) => void;

/** The longest pause of changes for a successor that does not catch up. Far below the session timeout of brokers. */
const TIMEOUT_MS = 1000;

export class LeadershipTransfer {
  readonly #parts: TransferParts;
  #pending: {
    readonly successor: Voter;
    readonly deadlineMs: number;
    readonly onEnd: OnEnd;
  } | null = null;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  /** REQUEST_TIMED_OUT for a voter that is too far behind to pause changes for it. */
  lagRefusal(successor: Voter, nowMs: number): Refusal | null {
    const sinceMs = nowMs - this.#parts.replica.fetchTimeoutMs;
    const isClose = (this.#progressOf(successor)?.hadCommittedMs ?? -1) >= sinceMs;
    return isClose ? null : behind(successor);
  }

  /** To be called in the turn of a change, so that no other change and no other transfer is in progress. */
  begin(successor: Voter, nowMs: number, onEnd: OnEnd): void {
    this.#pending = { successor, deadlineMs: nowMs + TIMEOUT_MS, onEnd };
    this.#parts.scheduler.holdChanges(true);
  }

  /** To be called after each event, when the committed writes have their responses. */
  settle(nowMs: number): void {
    if (this.#pending === null) return;
    const { replica, metadata } = this.#parts;
    const { successor, deadlineMs } = this.#pending;
    const reached = Math.min(this.#progressOf(successor)?.endOffset ?? -1, replica.highWatermark);
    if (reached >= metadata.log.endOffset) {
      replica.resign(nowMs, successor.id);
      this.#end(null);
    } else if (nowMs >= deadlineMs) this.#end(behind(successor));
  }

  nextDeadlineMs(): number {
    return this.#pending?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }

  /** Ends a transfer, because leadership was lost. */
  close(): void {
    this.#end(null);
  }

  #end(refusal: Refusal | null): void {
    const ended = this.#pending;
    this.#pending = null;
    this.#parts.scheduler.holdChanges(false);
    ended?.onEnd(refusal);
  }

  #progressOf({ id, directoryId }: Voter) {
    return this.#parts.replica.progressOf(id).find((one) => one.directoryId === directoryId);
  }
}

function behind({ id }: Voter): Refusal {
  const message = `Controller ${id} has not caught up with the leader. Check that it runs, and retry.`;
  return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}
