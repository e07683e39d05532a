/**
 * Hands the leadership to a named voter. A voter whose log is shorter than that of the others loses
 * the election, so the leader starts no change until the successor has the whole log.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import type { Replica } from "../../raft/replica.ts";
import type { LeaderStatus, RoleStatus, VoterStatus } from "../../raft/replica-views.ts";
import { errorFields } from "../../state/model/decision.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../engine/scheduling/scheduler.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import { notControllerMessage } from "../quorum/not-controller.ts";
import type { Responder } from "../quorum/responder.ts";

interface TransferParts {
  readonly replica: RoleStatus & VoterStatus & LeaderStatus & Pick<Replica, "resign">;
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
  readonly apachePeers: ApachePeers;
}

/**
 * The longest pause of changes for a successor that does not catch up. Far below the session
 * timeout of brokers.
 */
const TIMEOUT_MS = 1000;

export class LeadershipTransfer {
  readonly #parts: TransferParts;
  #pending: {
    readonly successor: Voter;
    readonly deadlineMs: number;
    readonly responder: Responder;
  } | null = null;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  /** REQUEST_TIMED_OUT for a voter that is too far behind to pause changes for it. */
  lagRefusal(successor: Voter, nowMs: number): Refusal | null {
    return this.#parts.replica.keepsUp(successor, nowMs) ? null : behind(successor);
  }

  /**
   * The other voter with the longest log among those that keep up, if possible one of Quorate;
   * undefined if there is none.
   */
  bestSuccessor(nowMs: number): Voter | undefined {
    const { replica, apachePeers } = this.#parts;
    const endOffsetOf = (voter: Voter): number => this.#progressOf(voter)?.endOffset ?? -1;
    const candidates = replica.voters().filter((voter) => replica.keepsUp(voter, nowMs));
    candidates.sort((a, b) => endOffsetOf(b) - endOffsetOf(a));
    return candidates.find(({ id }) => !apachePeers.has(id)) ?? candidates[0];
  }

  /**
   * To be called in the turn of a change, so that no other change and no other transfer is in
   * progress. `responder` gets NOT_CONTROLLER when this controller no longer leads, so that the
   * request is repeated at the next one.
   */
  begin(successor: Voter, nowMs: number, responder: Responder): void {
    this.#pending = { successor, deadlineMs: nowMs + TIMEOUT_MS, responder };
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
    if (refusal !== null) ended?.responder.respond(errorFields(refusal), null);
    else ended?.responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
  }

  #progressOf({ id, directoryId }: Voter) {
    return this.#parts.replica.progressOf(id).find((one) => one.directoryId === directoryId);
  }
}

function behind({ id }: Voter): Refusal {
  const message = `Controller ${id} has not caught up with the leader. Check that it runs, and retry.`;
  return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}
