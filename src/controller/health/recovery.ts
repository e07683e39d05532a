/**
 * The recovery of a voter that cannot trust its log or its vote, after the recovery protocol of Viewstamped Replication
 * (Liskov and Cowling, 2012, section 4.3). The voter takes no part in Raft until it has heard from an intact leader that has
 * every record which the voter may have acknowledged. Only then is its storage discarded.
 */

import { attempt } from "../../base/malformed-error.ts";
import { ZERO_UUID } from "../../base/uuid.ts";
import { readRequest, readRequestBody } from "../../protocol/request-frame.ts";
import { majorityOf } from "../../raft/high-watermark.ts";
import { type ElectionState, NO_ELECTION } from "../../raft/storage/election-store.ts";
import type { FormatDocument } from "../api/api.ts";
import type { PeerMessages } from "./peer-messages.ts";
import { ReportRounds, type VoterReport } from "./voter-reports.ts";

/** The pause between rounds grows with the duration of the recovery, up to the maximum. */
const MIN_PAUSE_MS = 50;
const MAX_PAUSE_MS = 1000;
/** How long the other voters get to elect a leader before a voter with a damaged log takes part again. */
const MAX_ELECTION_WAIT_MS = 5000;

/** What has survived. */
export interface Remains {
  readonly document: FormatDocument | null;
  /** Null when the vote is lost. */
  readonly election: ElectionState | null;
}

export type Outcome =
  /** Discard the storage, and begin with this content. */
  | {
      readonly kind: "refetch";
      readonly document: FormatDocument;
      readonly election: ElectionState;
    }
  /** No intact leader is available. Reads verify the log, so the voter can take part with the storage that it has. */
  | { readonly kind: "reopen" };

export class Recovery {
  readonly #controllerId: number;
  readonly #election: ElectionState | null;
  readonly #rounds: ReportRounds;
  readonly #startedMs: number;
  #document: FormatDocument | null;
  /** The voters to ask. Without a document, the leaders that have announced themselves. */
  #voterIds: readonly number[];
  #askedIds: readonly number[] | null = null;
  #mayReopen: boolean;

  constructor(controllerId: number, remains: Remains, messages: PeerMessages, nowMs: number) {
    this.#controllerId = controllerId;
    this.#election = remains.election;
    this.#document = remains.document;
    this.#voterIds = this.#othersIn(remains.document);
    this.#mayReopen = remains.election !== null;
    this.#rounds = new ReportRounds(messages);
    this.#startedMs = nowMs;
  }

  get document(): FormatDocument | null {
    return this.#document;
  }

  /** Without a document, learns of a voter from the BeginQuorumEpoch requests of the leader. */
  onPeerRequest(bytes: Uint8Array): void {
    if (this.#document !== null) return;
    const leaderId = attempt(() => announcedLeader(bytes));
    if (typeof leaderId === "number") this.#voterIds = [leaderId];
  }

  nextDeadlineMs(): number {
    const isIdle = this.#voterIds.length === 0 && !this.#mayReopen;
    return isIdle ? Number.POSITIVE_INFINITY : this.#rounds.nextRoundMs;
  }

  /** To be called after each batch of events. Returns "reopen" once at most. */
  settle(nowMs: number): Outcome | null {
    const outcome = this.#askedIds === null ? null : this.#outcome(this.#askedIds, nowMs);
    if (outcome === null && nowMs >= this.nextDeadlineMs()) {
      const pauseMs = Math.min(
        Math.max((nowMs - this.#startedMs) >> 2, MIN_PAUSE_MS),
        MAX_PAUSE_MS,
      );
      this.#askedIds = this.#voterIds;
      this.#rounds.begin(this.#voterIds, null, nowMs + pauseMs);
    }
    return outcome;
  }

  #outcome(askedIds: readonly number[], nowMs: number): Outcome | null {
    const { reports, isRunning } = this.#rounds;
    if (this.#document === null) this.#learnDocument(reports);
    const document = this.#document;
    if (document === null || askedIds !== this.#voterIds) return null;
    const voterCount = document.controllers.length;
    const leader = intactLeader(reports);
    if (leader !== undefined && this.#election !== null) {
      if (leader.epoch >= this.#election.leaderEpoch) {
        return { kind: "refetch", document, election: { ...this.#election, floor: leader.logEnd } };
      }
    } else if (leader !== undefined && !isRunning) {
      const reported = reports.filter(({ remembersVotes }) => remembersVotes).length;
      const election = this.#replacementFor(leader, reported, voterCount);
      if (election !== null) return { kind: "refetch", document, election };
    }
    const canElect =
      reports.length >= majorityOf(voterCount) && nowMs < this.#startedMs + MAX_ELECTION_WAIT_MS;
    if (!this.#mayReopen || isRunning || canElect) return null;
    this.#mayReopen = false;
    return { kind: "reopen" };
  }

  /** The election state that replaces a lost one; null while too few voters have reported. */
  #replacementFor(leader: VoterReport, reported: number, voterCount: number): ElectionState | null {
    // Each majority to which this voter has belonged must include a voter that has reported.
    if (reported <= voterCount - majorityOf(voterCount)) return null;
    const known = { ...NO_ELECTION, floor: leader.logEnd };
    if (reported === voterCount - 1) {
      return { ...known, leaderEpoch: leader.epoch, leaderId: leader.id };
    }
    // A silent voter may be a candidate with the lost vote. It has needed the pre-votes of a majority, so its epoch is at most
    // the next one. A vote for a replica that does not exist uses that epoch up.
    const spentVote = { votedId: this.#controllerId, votedDirectoryId: ZERO_UUID };
    return { ...known, ...spentVote, leaderEpoch: leader.epoch + 1 };
  }

  #learnDocument(reports: readonly VoterReport[]): void {
    const document = reports[0]?.document;
    if (document?.controllers.some(({ id }) => id === this.#controllerId) !== true) return;
    this.#document = document;
    this.#voterIds = this.#othersIn(document);
  }

  #othersIn(document: FormatDocument | null): number[] {
    const ids = document?.controllers.map(({ id }) => id) ?? [];
    return ids.filter((id) => id !== this.#controllerId);
  }
}

function announcedLeader(bytes: Uint8Array): number | undefined {
  const frame = readRequest(bytes);
  if (frame.api !== "beginQuorumEpoch") return undefined;
  return readRequestBody(frame.api, frame).topics[0]?.partitions[0]?.leaderId;
}

/** The leader of the highest reported epoch, if it is intact. */
export function intactLeader(reports: readonly VoterReport[]): VoterReport | undefined {
  const highestEpoch = Math.max(...reports.map(({ epoch }) => epoch));
  return reports.find((voter) => voter.isLeader && voter.isIntact && voter.epoch === highestEpoch);
}
