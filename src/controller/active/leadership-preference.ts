/**
 * Returns the leadership to a preferred voter (docs/internals/leadership.md#the-preferred-leader).
 * Elections ignore the preference, so that they are as fast as without one. Instead, a leader that
 * is not preferred asks the other voters how long they have been healthy, and then hands over.
 *
 * This part has no deadline. The followers' fetches cause events often enough, and a leader with
 * the best rank does nothing at all.
 */

import * as v from "valibot";
import { causeRecord } from "../../protocol/batch-cause.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import type { Replica } from "../../raft/replica.ts";
import type { Settings } from "../config/settings.ts";
import type { ApplyingLog } from "../engine/metadata/applying-log.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import type { Faults } from "../engine/reporting/faults.ts";
import type { Scheduler } from "../engine/scheduling/scheduler.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import { LeaderRanks, type RegionRanks } from "../quorum/leader-ranks.ts";
import { COUNT, ID, type MessageKind, type PeerMessages } from "../quorum/peers/peer-messages.ts";
import type { ActiveController } from "./active-controller.ts";
import type { Leadership } from "./leadership.ts";
import { wasChosen } from "./leadership-choice.ts";

interface PreferenceParts {
  readonly settings: Settings;
  readonly replica: Replica;
  readonly log: ApplyingLog;
  readonly leadership: Leadership;
  readonly scheduler: Scheduler;
  readonly apachePeers: ApachePeers;
  readonly peerMessages: PeerMessages;
  readonly faults: Faults;
  readonly events: EventLog;
}

interface Fitness {
  /** Null if the voter has no preference, for example because it has not been restarted yet. */
  readonly rank: number | null;
  /** How long it has followed this leader without a restart, a fault or a lag. */
  readonly healthyMs: number;
  /** The successor of each handover that it has begun within `MEMORY_MS`. */
  readonly successorIds: readonly number[];
}

const FITNESS: MessageKind<object, Fitness> = {
  name: "fitness",
  request: v.object({}),
  response: v.object({ rank: v.nullable(COUNT), healthyMs: COUNT, successorIds: v.array(ID) }),
};

/** What the active controller knows about its own epoch. */
interface Term {
  readonly active: ActiveController;
  /** Infinity while we wait for the voters' responses, or for our turn in the queue of changes. */
  nextCheckMs: number;
  /** Since when a handover has waited for a broker that may have failed. */
  postponedMs: number | null;
}

interface Candidate {
  readonly voter: Voter;
  readonly rank: number;
  /** How much longer it must stay healthy. */
  readonly waitMs: number;
}

/** How long a voter must be healthy. Longer than a default session, which each election renews. */
const HEALTHY_MS = 10_000;
/** After this many handovers to a voter within `MEMORY_MS`, each further one doubles that time. */
const PROMPT_HANDOVERS = 3;
const MEMORY_MS = 3_600_000;
const CHECK_INTERVAL_MS = 1000;
/** If a better voter is this close to being ready, waiting for it saves a second handover. */
const ALMOST_READY_MS = 3000;
/** A little more than a broker's default interval between heartbeats. */
const QUIET_BROKER_MS = 2500;
/** With the default session, a broker that has failed is fenced within this time. */
const MAX_POSTPONEMENT_MS = 12_000;
/** A cluster that can park is in use if it has had a request within this time. */
const IN_USE_MS = 5000;
/** A download of a snapshot counts as over if it has requested no chunk within this time. */
const DOWNLOAD_PAUSE_MS = 5000;

export class LeadershipPreference {
  /**
   * The time of the last request, on a host that parks idle clusters. An election would only add to
   * the cost of a cluster that is about to park.
   */
  lastUseMs = Number.POSITIVE_INFINITY;
  /** When the gateway last had us create or read a snapshot, for example for a backup. */
  lastDownloadMs = Number.NEGATIVE_INFINITY;
  readonly #parts: PreferenceParts;
  readonly #ranks: LeaderRanks;
  #healthy: { readonly epoch: number; readonly sinceMs: number } | null = null;
  #handovers: { readonly successorId: number; readonly atMs: number }[] = [];
  #term: Term | null = null;

  constructor(parts: PreferenceParts, regionRanks: RegionRanks | undefined) {
    const { controllerId, config } = parts.settings;
    this.#parts = parts;
    this.#ranks = new LeaderRanks(controllerId, config.preferredLeaders, regionRanks);
    parts.peerMessages.serve(
      FITNESS,
      () => null,
      (_, nowMs) => this.#ownFitness(nowMs),
    );
  }

  /** The voter that should lead, as the leader sees it. Undefined if no voter is preferred. */
  describe(): { readonly preferredId: number; readonly isChosen: boolean } | undefined {
    const { replica, apachePeers, settings } = this.#parts;
    if (this.#term === null || apachePeers.isMixed) return undefined;
    const preferredId = this.#ranks.betterVoter(replica.voters())?.id ?? settings.controllerId;
    const isPreferred = preferredId === settings.controllerId;
    return { preferredId, isChosen: !isPreferred && this.#term.active.transfer.isLeaderChosen };
  }

  settle(nowMs: number): void {
    const { own } = this.#ranks;
    if (own === null) return;
    this.#observeHealth(nowMs);
    const { active } = this.#parts.leadership;
    if (active !== (this.#term?.active ?? null))
      this.#term = active && this.#newTerm(active, nowMs);
    const term = this.#term;
    if (term === null || own === 0 || nowMs < term.nextCheckMs) return;
    if (term.active.transfer.isLeaderChosen) return;
    const { parkIdleMs } = this.#parts.settings.config;
    if (Number.isFinite(parkIdleMs) && nowMs - this.lastUseMs > IN_USE_MS) return;
    this.#askVoters(term, own, nowMs);
  }

  #newTerm(active: ActiveController, nowMs: number): Term {
    const { settings, replica, log } = this.#parts;
    if (this.#ranks.own !== 0 && wasChosen(settings.controllerId, replica.epochStartOffset, log))
      active.transfer.isLeaderChosen = true;
    return { active, nextCheckMs: nowMs + HEALTHY_MS, postponedMs: null };
  }

  #observeHealth(nowMs: number): void {
    const { replica, faults, log } = this.#parts;
    const isHealthy =
      replica.role === "follower" &&
      replica.isCaughtUp(nowMs) &&
      replica.withholdReason === null &&
      !log.isRebuilding &&
      faults.current.length === 0;
    if (!isHealthy) this.#healthy = null;
    else if (this.#healthy?.epoch !== replica.epoch)
      this.#healthy = { epoch: replica.epoch, sinceMs: nowMs };
  }

  #ownFitness(nowMs: number): Fitness {
    this.#observeHealth(nowMs);
    this.#handovers = this.#handovers.filter(({ atMs }) => nowMs - atMs < MEMORY_MS);
    return {
      rank: this.#ranks.own,
      healthyMs: Math.max(Math.floor(nowMs - (this.#healthy?.sinceMs ?? nowMs)), 0),
      successorIds: this.#handovers.map(({ successorId }) => successorId),
    };
  }

  /**
   * Asks all voters that keep up, if one of them may be better. Even a worse voter may have led
   * before us, and then remembers handovers that count against the candidate.
   */
  #askVoters(term: Term, own: number, nowMs: number): void {
    const { replica, apachePeers, peerMessages } = this.#parts;
    term.nextCheckMs = nowMs + CHECK_INTERVAL_MS;
    const voters = replica.voters().filter((voter) => replica.keepsUp(voter, nowMs));
    if (apachePeers.isMixed || voters.every((voter) => (this.#ranks.of(voter) ?? -1) >= own)) {
      term.postponedMs = null;
      return;
    }
    term.nextCheckMs = Number.POSITIVE_INFINITY;
    const reports = new Map<Voter, Fitness>();
    let pendingCount = voters.length;
    for (const voter of voters)
      peerMessages.request(voter.id, FITNESS, {}, (fitness, receivedMs) => {
        if (fitness !== null) reports.set(voter, fitness);
        pendingCount -= 1;
        if (pendingCount === 0) this.#onReports(term, reports, receivedMs);
      });
  }

  #onReports(term: Term, reports: ReadonlyMap<Voter, Fitness>, nowMs: number): void {
    const candidates = this.#candidates(term, reports, nowMs);
    const best = candidates.find(({ waitMs }) => waitMs <= ALMOST_READY_MS);
    if (best === undefined || best.waitMs > 0) {
      const waitMs = Math.min(HEALTHY_MS, ...candidates.map((one) => one.waitMs));
      term.nextCheckMs = nowMs + Math.max(waitMs, CHECK_INTERVAL_MS);
      term.postponedMs = null;
      return;
    }
    const run = (startedMs: number): undefined => {
      term.nextCheckMs = startedMs + CHECK_INTERVAL_MS;
      if (this.#mayHandOver(term, best.voter, startedMs))
        this.#handOver(term, best.voter, startedMs);
    };
    this.#parts.scheduler.enqueue({ lane: "background", run });
  }

  /**
   * The voters that are better than this one, best first. We go by the rank that each reports for
   * itself, so voters with different properties cannot pass the leadership back and forth.
   */
  #candidates({ active }: Term, reports: ReadonlyMap<Voter, Fitness>, nowMs: number): Candidate[] {
    const successorIds = [this.#ownFitness(nowMs), ...reports.values()].flatMap(
      (fitness) => fitness.successorIds,
    );
    const candidates: Candidate[] = [];
    for (const [voter, { rank, healthyMs }] of reports) {
      if (rank === null) continue;
      this.#ranks.onReport(voter, rank);
      if (rank >= (this.#ranks.own ?? 0)) continue;
      // A Kafka broker exits when a controller with its own ID becomes the leader.
      if (active.scope.metadata.view().broker(voter.id) !== null) continue;
      const handovers = successorIds.filter((id) => id === voter.id).length;
      const requiredMs = HEALTHY_MS * 2 ** Math.max(handovers + 1 - PROMPT_HANDOVERS, 0);
      candidates.push({ voter, rank, waitMs: Math.max(requiredMs - healthyMs, 0) });
    }
    return candidates.sort((a, b) => a.rank - b.rank || a.waitMs - b.waitMs);
  }

  #mayHandOver(term: Term, successor: Voter, nowMs: number): boolean {
    const { replica } = this.#parts;
    const { pipeline, transfer, brokers } = term.active;
    if (!pipeline.isOpen || transfer.isLeaderChosen || !replica.hasCommittedVoters) return false;
    if (!replica.voters().includes(successor) || !replica.keepsUp(successor, nowMs)) return false;
    // The next leader would begin the hold again.
    if (brokers.heldBrokers.length > 0) return false;
    // The next leader has other snapshots, so the download would fail.
    if (nowMs - this.lastDownloadMs < DOWNLOAD_PAUSE_MS) return false;
    term.postponedMs ??= nowMs;
    return !hasBrokerInDoubt(term.active, nowMs) || nowMs - term.postponedMs >= MAX_POSTPONEMENT_MS;
  }

  /** An attempt that fails counts too, because it has made the changes wait. */
  #handOver(term: Term, successor: Voter, nowMs: number): void {
    term.postponedMs = null;
    this.#handovers.push({ successorId: successor.id, atMs: nowMs });
    this.#parts.events.add("leader-returning", { successorId: successor.id });
    // Fetching this record also shows that the successor is still running.
    const records = [causeRecord({ reason: "preferred-leader" })];
    term.active.pipeline.append({ records, atomic: true });
    term.active.transfer.begin(successor, nowMs, null);
  }
}

/** The next leader would give such a broker a new session, and so fence it later than we do. */
function hasBrokerInDoubt({ scope }: ActiveController, nowMs: number): boolean {
  const { detector, sessions, metadata } = scope;
  if (Number.isFinite(detector.nextDeadlineMs()) || !sessions.awaited.isEmpty) return true;
  return metadata
    .view()
    .brokers()
    .some((one) => !one.fenced && nowMs - sessions.lastHeartbeatMs(one) > QUIET_BROKER_MS);
}
