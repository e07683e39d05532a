/**
 * The recovery of a voter that cannot trust its log or its vote, after the recovery protocol of Viewstamped Replication
 * (Liskov and Cowling, 2012, section 4.3). The voter takes no part in Raft until it has heard from an intact leader that has
 * every record which the voter may have acknowledged. Only then is its storage discarded. If no leader can be
 * elected without this voter, `leaderless-repair.ts` decides.
 */

import { attempt } from "../../base/malformed-error.ts";
import type { Uuid } from "../../base/uuid.ts";
import { readRequest, readRequestBody } from "../../protocol/request-frame.ts";
import { PeerEndpoints } from "../../raft/membership/peer-endpoints.ts";
import { type Endpoint, isReplicaOf, type Voter } from "../../raft/membership/voter-set.ts";
import { majorityOf } from "../../raft/progress/high-watermark.ts";
import { type ElectionState, NO_ELECTION } from "../../raft/storage/election-store.ts";
import { compareEnds, type EpochEnd } from "../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../api/format-document.ts";
import type { ControllerConfig } from "../config/controller-config.ts";
import { membershipOf } from "../config/membership.ts";
import { documentOfVoter, isHosted } from "../quorum/hosted-quorum.ts";
import { endOffsetOf } from "./acknowledged-offsets.ts";
import type { CloneWatch } from "./clone-watch.ts";
import { decideRejoin, longestIntact, type Round, withUsedVote } from "./leaderless-repair.ts";
import type { PeerMessages } from "./peer-messages.ts";
import { type LossReport, ReportRounds, VOTER_REPORT, type VoterReport } from "./voter-reports.ts";

/** The pause between rounds grows with the duration of the recovery, up to the maximum. */
const MIN_PAUSE_MS = 50;
const MAX_PAUSE_MS = 1000;
/** How long the other voters get to elect a leader before a voter with a damaged log takes part again. */
const MAX_ELECTION_WAIT_MS = 5000;
/** A recovery that has waited this long reports what it waits for. */
export const BLOCKED_AFTER_MS = 10_000;

const NO_ROUND: Round = { voters: [], reports: [], losses: [] };

/** What has survived. */
export interface Remains {
  readonly document: FormatDocument | null;
  /** True if `document` is that of the host, because the database has none. */
  readonly isEmpty?: boolean;
  /** Null if it cannot be read. */
  readonly election: ElectionState | null;
  /** True if the controller may have voted and acknowledged records after `election` and `logEnd`. */
  readonly isOutdated?: boolean;
  /** Null if it cannot be read. */
  readonly logEnd: EpochEnd | null;
  /** True if damage in the log has stopped the controller before. It would probably do so again after a reopening. */
  readonly isRepeated?: boolean;
  /** The voters of the log, if it can be read. The format and the bootstrap servers may lack those that were added. */
  readonly voters?: readonly Voter[];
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

interface RecoveryParts {
  readonly controllerId: number;
  readonly config: ControllerConfig;
  readonly peerMessages: PeerMessages;
  readonly clones: CloneWatch;
}

/** What follows from the format document. */
interface Identity {
  readonly document: FormatDocument;
  readonly directoryId: Uuid;
  readonly endpoints: PeerEndpoints;
  readonly bootstrapVoters: readonly Voter[];
}

export class Recovery {
  /** See `Remains`. */
  readonly isEmpty: boolean;
  readonly #parts: RecoveryParts;
  readonly #remains: Remains;
  /** Null when the vote is lost. */
  #election: ElectionState | null;
  readonly #rounds: ReportRounds;
  readonly #startedMs: number;
  #identity: Identity | null = null;
  /** The stored or the bootstrap voters, until another controller has reported those of its log. */
  #voters: readonly Voter[] = [];
  /** The other voters and further bootstrap servers. Without a document the leader that has announced itself. */
  #voterIds: readonly number[] = [];
  #askedIds: readonly number[] | null = null;
  #askedMs = 0;
  #mayReopen: boolean;
  #blockage: string | null = null;

  constructor(parts: RecoveryParts, remains: Remains, nowMs: number) {
    this.#parts = parts;
    this.isEmpty = remains.isEmpty === true;
    this.#remains = remains;
    this.#election = remains.isOutdated === true ? null : remains.election;
    this.#mayReopen = this.#election !== null && !this.isEmpty;
    this.#rounds = new ReportRounds(parts.peerMessages);
    this.#startedMs = nowMs;
    if (remains.document !== null) this.#setDocument(remains.document);
    const { voters = [] } = remains;
    if (voters.length > 0) this.#setVoters(voters, { isOfLeader: false });
    parts.peerMessages.serve(
      VOTER_REPORT,
      ({ report }) => report?.id ?? null,
      () => ({ report: null, ...(this.#identity && { loss: this.#ownLoss(this.#identity) }) }),
    );
  }

  /** Why a long recovery cannot end safely, and what an operator can do; null while it may end by itself. */
  get blockage(): string | null {
    return this.#blockage;
  }

  get document(): FormatDocument | null {
    return this.#identity?.document ?? null;
  }

  voters(): readonly Voter[] {
    return this.#voters;
  }

  /** Why the recovery cannot end although all voters run; null without such a reason. */
  get obstacle(): string | null {
    const { apachePeers } = this.#parts.peerMessages;
    const ids = this.#voterIds.filter((id) => apachePeers.has(id));
    if (this.#election !== null || ids.length === 0) return null;
    return `the Apache controllers (${ids.join(", ")}) cannot confirm the lost vote. Replace this controller as after the loss of a disk in Kafka`;
  }

  /** The endpoint of a voter or a bootstrap server; null if it is unknown. */
  endpointOf(id: number): Endpoint | null {
    return this.#identity?.endpoints.find(id, this.#voters) ?? null;
  }

  /** Learns of the leader from its BeginQuorumEpoch requests: a hosted quorum may have replaced all voters of the document. */
  onPeerRequest(bytes: Uint8Array): void {
    if (this.#identity !== null && !isHosted(this.#identity.document)) return;
    const leaderId = attempt(() => announcedLeader(bytes));
    if (typeof leaderId !== "number") return;
    if (this.#identity === null) this.#voterIds = [leaderId];
    else if (!this.#voterIds.includes(leaderId)) this.#voterIds = [...this.#voterIds, leaderId];
  }

  nextDeadlineMs(): number {
    const isIdle = this.#voterIds.length === 0 && !this.#mayReopen;
    if (!isIdle) return this.#rounds.nextRoundMs;
    return this.#blockage === null ? this.#startedMs + BLOCKED_AFTER_MS : Number.POSITIVE_INFINITY;
  }

  /** To be called after each batch of events. Returns "reopen" once at most. */
  settle(nowMs: number): Outcome | null {
    const outcome = this.#askedIds === null ? null : this.#outcome(this.#askedIds, nowMs);
    const isAlone = this.#identity === null || this.#voterIds.length === 0;
    if (isAlone)
      this.#block("this controller knows no other voter that has the log", NO_ROUND, nowMs);
    if (outcome === null && nowMs >= this.nextDeadlineMs()) {
      const pauseMs = Math.min(
        Math.max((nowMs - this.#startedMs) >> 2, MIN_PAUSE_MS),
        MAX_PAUSE_MS,
      );
      this.#askedIds = this.#voterIds;
      this.#askedMs = nowMs;
      this.#rounds.begin(
        this.#voterIds,
        { report: null, document: this.document },
        nowMs + pauseMs,
      );
    }
    return outcome;
  }

  #outcome(askedIds: readonly number[], nowMs: number): Outcome | null {
    const { isRunning } = this.#rounds;
    if (this.#identity === null) this.#learnDocument(this.#rounds.reports);
    if (this.#identity === null) return null;
    const { document, directoryId } = this.#identity;
    // A wrong address can lead to a controller of another cluster.
    const reports = this.#rounds.reports.filter(
      (report) => report.document.clusterId === document.clusterId,
    );
    const leader = intactLeader(reports);
    this.#learnVoters(leader, reports);
    if (askedIds !== this.#voterIds) return null;
    if (leader !== undefined && this.#election !== null) {
      if (leader.epoch >= this.#election.leaderEpoch) {
        return { kind: "refetch", document, election: { ...this.#election, floor: leader.logEnd } };
      }
    } else if (leader !== undefined && leader.mayChangeVoters !== true && !isRunning) {
      const reported = reports.filter(({ remembersVotes }) => remembersVotes).length;
      const election = this.#replacementFor(leader, reported, directoryId);
      const { clones } = this.#parts;
      clones.check(this.#voters, nowMs);
      if (election !== null && clones.isAlone) return { kind: "refetch", document, election };
    }
    if (isRunning) return null;
    const losses = this.#rounds.losses.filter(({ clusterId }) => clusterId === document.clusterId);
    return this.#withoutLeader(this.#identity, { voters: this.#voters, reports, losses }, nowMs);
  }

  /** The outcome of a complete round in which no leader could end the recovery. */
  #withoutLeader(identity: Identity, round: Round, nowMs: number): Outcome | null {
    const canElect = round.reports.length >= majorityOf(round.voters.length);
    if (canElect && nowMs < this.#startedMs + MAX_ELECTION_WAIT_MS) return null;
    // A log that can still be used is a further copy, and has the credentials and ACLs of the other voters.
    if (this.#mayReopen && this.#remains.isRepeated !== true) return this.#reopen();
    if (this.#isOlderCopy(identity, round)) {
      this.#election = null;
      this.#mayReopen = false;
    }
    const verdict = decideRejoin(this.#ownLoss(identity), this.#election, round);
    if (verdict.kind === "wait") {
      this.#block(verdict.reason, round, nowMs);
      return this.#mayReopen ? this.#reopen() : null;
    }
    const { clones } = this.#parts;
    clones.check(this.#voters, nowMs);
    if (!clones.isAlone || this.#needsStartWait(identity, round)) return null;
    return { kind: "refetch", document: identity.document, election: verdict.election };
  }

  #reopen(): Outcome {
    this.#mayReopen = false;
    return { kind: "reopen" };
  }

  #ownLoss({ document, directoryId }: Identity): LossReport {
    const { leaderId, leaderEpoch: epoch, floor } = this.#remains.election ?? NO_ELECTION;
    const { logEnd } = this.#remains;
    return {
      id: this.#parts.controllerId,
      directoryId,
      clusterId: document.clusterId,
      hasVote: this.#election !== null,
      epoch,
      logEnd: logEnd && floor && compareEnds(floor, logEnd) > 0 ? floor : logEnd,
      lastLeader: leaderId >= 0 ? { id: leaderId, epoch } : undefined,
    };
  }

  /** A damaged log can be outdated too. */
  #isOlderCopy(identity: Identity, { reports }: Round): boolean {
    const own = this.#ownLoss(identity);
    const endOffset = own.logEnd?.endOffset ?? Number.POSITIVE_INFINITY;
    return reports.some(({ acknowledged }) => endOffsetOf(own, acknowledged) > endOffset);
  }

  /** With an empty log a replica waits only for its bootstrap voters. If the voters have changed, the wait takes place here. */
  #needsStartWait({ bootstrapVoters }: Identity, round: Round): boolean {
    const hasWaited = this.#askedMs >= this.#startedMs + this.#parts.config.startWaitMs;
    if (hasWaited || this.#silentIds(round).length === 0) return false;
    return addressesOf(bootstrapVoters) !== addressesOf(this.#voters);
  }

  #silentIds({ voters, reports, losses }: Round): number[] {
    const heard = [this.#parts.controllerId, ...[...reports, ...losses].map(({ id }) => id)];
    return voters.map(({ id }) => id).filter((id) => !heard.includes(id));
  }

  #block(reason: string, round: Round, nowMs: number): void {
    // A controller that fails after each reopening never waits that long.
    if (nowMs < this.#startedMs + BLOCKED_AFTER_MS && this.#remains.isRepeated !== true) return;
    this.#blockage = `${reason}. ${this.#remedy(round)}`;
  }

  #remedy(round: Round): string {
    const silent = this.#silentIds(round).map((id) => `controller ${id}`);
    const start = `Start ${silent.join(" and ") || "all voters"}. If that is impossible,`;
    if (intactLeader(round.reports) !== undefined)
      return `${start} remove the lost voters with \`quorate voter remove <id>\``;
    const recover = `the recovering controllers and run ${recoverCommand(this.document, round.reports)}`;
    if (round.voters.length === 0)
      return `Start the other voters, and on machines name them in controller.quorum.bootstrap.servers. If none is intact or they elect no leader, stop ${recover}`;
    return silent.length > 0 ? `${start} stop ${recover}` : `Stop ${recover}`;
  }

  /** The election state that replaces a lost one; null while too few voters have reported. */
  #replacementFor(leader: VoterReport, reported: number, directoryId: Uuid): ElectionState | null {
    const voterCount = this.#voters.length;
    // Each majority must include a voter that has reported. A newer leader could otherwise count on this controller.
    if (reported <= voterCount - majorityOf(voterCount)) return null;
    const known = { ...NO_ELECTION, floor: leader.logEnd };
    const self = { id: this.#parts.controllerId, directoryId };
    const isObserver = !this.#voters.some((voter) => isReplicaOf(voter, self));
    if (isObserver || reported === voterCount - 1) {
      return { ...known, leaderEpoch: leader.epoch, leaderId: leader.id };
    }
    // A silent voter may be a candidate with the lost vote. It has needed the pre-votes of a majority, so its epoch is at most
    // the next one.
    return withUsedVote(self.id, leader.epoch + 1, leader.logEnd);
  }

  /** Only in a hosted quorum can a controller lose its document. Its identity is the one that it has among the voters. */
  #learnDocument([report]: readonly VoterReport[]): void {
    const own = report && documentOfVoter(this.#parts.controllerId, report.document, report.voters);
    if (own != null) this.#setDocument(own);
  }

  #setDocument(document: FormatDocument): void {
    const { controllerId, config } = this.#parts;
    const membership = membershipOf(controllerId, document, config.properties);
    const endpoints = new PeerEndpoints(membership.listenerName, membership.bootstrapServers);
    const { directoryId, bootstrapVoters } = membership;
    this.#identity = { document, directoryId, endpoints, bootstrapVoters };
    this.#setVoters(bootstrapVoters, { isOfLeader: false });
  }

  /** The voters of the leader count. Those of the longest other log serve to find the leader. */
  #learnVoters(leader: VoterReport | undefined, reports: readonly VoterReport[]): void {
    const [longest] = reports.toSorted((a, b) => compareEnds(b.logEnd, a.logEnd));
    const voters = (leader ?? longest)?.voters ?? [];
    const isOfLeader = leader !== undefined;
    // During a round the leader's report may still be missing.
    if (!isOfLeader && this.#rounds.isRunning) return;
    this.#setVoters(voters.length > 0 ? voters : this.#voters, { isOfLeader });
  }

  /** Until a leader has reported, all voters may have been replaced, and the bootstrap servers are asked too. */
  #setVoters(voters: readonly Voter[], { isOfLeader }: { readonly isOfLeader: boolean }): void {
    this.#voters = voters;
    const ids = [
      ...voters.map(({ id }) => id).filter((id) => id !== this.#parts.controllerId),
      ...(isOfLeader ? [] : (this.#identity?.endpoints.bootstrapIdsBesides(voters) ?? [])),
    ];
    if (ids.join() !== this.#voterIds.join()) this.#voterIds = ids;
  }
}

/** The command that continues a quorum from its best copy, for the detail of a fault. */
export function recoverCommand(document: FormatDocument | null, reports: Round["reports"]): string {
  if (document === null || isHosted(document))
    return "`quorate recover --data <folder>`, or on Cloudflare `quorate recover <this URL> --url <new deployment>`";
  const best = longestIntact(reports);
  const where = best === undefined ? "one controller" : `controller ${best.id}`;
  return `\`quorate recover --config <properties> <directories of brokers>\` on ${where}`;
}

function addressesOf(voters: readonly Voter[]): string {
  return voters
    .map(({ id, endpoints: [first] }) => `${id}@${first?.host}:${first?.port}`)
    .sort()
    .join();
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
