/**
 * Hands the leadership to a chosen voter. That voter would lose the election if its log were
 * shorter than the others', so we stop starting changes, wait until it has our whole log, and then
 * resign in its favour.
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
 * The longest time that changes wait for the successor to catch up. Far below a broker's session
 * timeout.
 */
const TIMEOUT_MS = 1000;

export class LeadershipTransfer {
  /** An operator has chosen this leader, so it does not hand over to a preferred voter. */
  isLeaderChosen = false;
  readonly #parts: TransferParts;
  #pending: {
    readonly successor: Voter;
    readonly deadlineMs: number;
    readonly responder: Responder | null;
    readonly response: object | undefined;
  } | null = null;

  constructor(parts: TransferParts) {
    this.#parts = parts;
  }

  /**
   * Of the other voters that keep up, returns the one with the longest log, preferring Quorate
   * voters to Apache's. Undefined if none keeps up.
   */
  bestSuccessor(nowMs: number): Voter | undefined {
    const { replica, apachePeers } = this.#parts;
    const endOffsetOf = (voter: Voter): number => this.#progressOf(voter)?.endOffset ?? -1;
    const candidates = replica.voters().filter((voter) => replica.keepsUp(voter, nowMs));
    candidates.sort((a, b) => endOffsetOf(b) - endOffsetOf(a));
    return candidates.find(({ id }) => !apachePeers.has(id)) ?? candidates[0];
  }

  /**
   * Starts a transfer. Call it from a queued change, so that no other change or transfer is in
   * progress. If it fails, `responder` gets the error. On success it gets `response`, or by
   * default NOT_CONTROLLER, so that the sender retries its request at the new leader. `responder`
   * is null if nobody has asked for the transfer.
   */
  begin(successor: Voter, nowMs: number, responder: Responder | null, response?: object): void {
    this.#pending = { successor, deadlineMs: nowMs + TIMEOUT_MS, responder, response };
    this.#parts.scheduler.holdChanges(true);
  }

  /** To be called after each event, when the committed writes have their responses. */
  settle(nowMs: number): void {
    if (this.#pending === null) return;
    const { replica, metadata } = this.#parts;
    const { successor, deadlineMs, responder, response } = this.#pending;
    const reached = Math.min(this.#progressOf(successor)?.endOffset ?? -1, replica.highWatermark);
    if (reached >= metadata.log.endOffset) {
      replica.resign(nowMs, successor.id);
      this.#end();
      if (response === undefined) referToNextLeader(responder);
      else responder?.respond(response, null);
    } else if (nowMs >= deadlineMs) {
      this.#end();
      responder?.respond(errorFields(behind(successor)), null);
    }
  }

  nextDeadlineMs(): number {
    return this.#pending?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }

  /** Ends a transfer, because leadership was lost. */
  close(): void {
    const ended = this.#pending;
    this.#end();
    if (ended !== null) referToNextLeader(ended.responder);
  }

  #end(): void {
    this.#pending = null;
    this.#parts.scheduler.holdChanges(false);
  }

  #progressOf({ id, directoryId }: Voter) {
    return this.#parts.replica.progressOf(id).find((one) => one.directoryId === directoryId);
  }
}

function referToNextLeader(responder: Responder | null): void {
  responder?.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
}

/** The refusal if a voter is too far behind to take over. */
export function behind({ id }: Voter): Refusal {
  const message = `Controller ${id} has not caught up with the leader. Check that it runs, and retry.`;
  return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}
