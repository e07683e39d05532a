/**
 * Watches an open controller for lost or damaged storage (docs/internals/damage.md). Normally it
 * only exchanges reports with the other voters: after a start, and while it leads. It also:
 * - starts a recovery if the disk turns out to be an older copy or a clone;
 * - resumes a postponed repair once there is an intact leader;
 * - clears the faults when a repair is complete.
 *
 * It starts a repair by throwing a DamageError, which restarts the node.
 */

import { type Damage, DamageError } from "../../../base/damage-error.ts";
import { PeerEndpoints } from "../../../raft/membership/peer-endpoints.ts";
import type { Replica } from "../../../raft/replica.ts";
import type {
  LeaderHistory,
  LeaderStatus,
  RepairStatus,
  RoleStatus,
  VoterStatus,
} from "../../../raft/replica-views.ts";
import { compareEnds } from "../../../raft/storage/raft-log.ts";
import { isPlausibleEpoch } from "../../../raft/transitions.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { Faults } from "../../engine/reporting/faults.ts";
import type { CloneMonitor } from "../../quorum/peers/clone-monitor.ts";
import type { PeerMessages } from "../../quorum/peers/peer-messages.ts";
import { AcknowledgedOffsets, endOffsetOf } from "./acknowledged-offsets.ts";
import { BLOCKED_AFTER_MS, recoverCommand } from "./recovery.ts";
import { intactLeader } from "./recovery-rules.ts";
import { ReportRounds, VOTER_REPORT, type VoterReport } from "./voter-reports.ts";

const START_PAUSE_MS = 250;
const REPAIR_PAUSE_MS = 1000;
/** A damaged leader hands over only this often, because it may be elected again. */
const HANDOVER_INTERVAL_MS = 10_000;
/** How often the leader shares new acknowledged offsets, so that they survive its failure. */
const SHARE_INTERVAL_MS = 5000;
/** The faults that explain why a controller fetches its log again. */
const REPAIR_FAULTS = [
  "state-damaged",
  "log-damaged",
  "storage-lost",
  "storage-copied",
  "committed-records-lost",
] as const;

interface StorageMonitorParts {
  readonly settings: Settings;
  readonly replica: RoleStatus &
    VoterStatus &
    LeaderStatus &
    LeaderHistory &
    RepairStatus &
    Pick<Replica, "resign" | "endSoleWait" | "onVoterPosition">;
  readonly metadata: LocalMetadata;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
  readonly clones: CloneMonitor;
}

export class StorageMonitor {
  readonly #parts: StorageMonitorParts;
  readonly #rounds: ReportRounds;
  /** Damage that could not be repaired, because no intact leader was available. */
  readonly #damage: Damage | null;
  readonly #acknowledged: AcknowledgedOffsets;
  readonly #openedMs: number;
  #sharedVersion = 0;
  #nextShareMs: number;
  #nextHandoverMs = 0;
  #addedIds: readonly number[] = [];

  constructor(parts: StorageMonitorParts, damage: Damage | null, nowMs: number) {
    this.#parts = parts;
    this.#damage = damage;
    this.#openedMs = nowMs;
    this.#rounds = new ReportRounds(parts.peerMessages);
    const { replica, faults, peerMessages, settings } = parts;
    this.#acknowledged = new AcknowledgedOffsets(replica, settings.controllerId);
    this.#nextShareMs = nowMs + SHARE_INTERVAL_MS;
    if (replica.isRefetching && !REPAIR_FAULTS.some((name) => faults.has(name))) {
      faults.raise("log-damaged", "the repair continues after a restart", nowMs);
    }
    const senderOf = ({ report }: { readonly report: VoterReport | null }) => report?.id ?? null;
    peerMessages.serve(VOTER_REPORT, senderOf, ({ report }, receivedMs) => {
      // As in Raft, ignore a request whose epoch is implausibly high. If we really are that far
      // behind, the responses to our own requests will tell us.
      const isUsable = report != null && isPlausibleEpoch(report.epoch, replica.epoch);
      // A broker may have a voter's rights and could forge this request, so only a response can
      // start a repair. We also cap the offsets at the high watermark. A majority has the log up to
      // there, so forged offsets cannot make a majority look outdated.
      if (isUsable && this.#olderCopyReason(report) === null)
        this.#onReport(report, replica.highWatermark, receivedMs);
      return { report: this.#report() };
    });
    // An observer needs our report for its own recovery. Leave out the bootstrap credentials, which
    // it might not be able to read from the log.
    peerMessages.serveObservers(VOTER_REPORT, () => {
      const report = this.#report();
      const document = { ...report.document, accessToken: null, scramCredentials: [] };
      return { report: { ...report, document } };
    });
  }

  nextDeadlineMs(): number {
    return this.#votersToAsk().length === 0 ? Number.POSITIVE_INFINITY : this.#rounds.nextRoundMs;
  }

  /**
   * Call after each event. Throws a DamageError if our storage is an older copy or a clone, or if a
   * postponed repair can begin.
   */
  settle(nowMs: number): void {
    const { replica, metadata, faults, clones } = this.#parts;
    clones.check(replica.voters(), nowMs);
    if (clones.damage !== null) throw clones.damage;
    if (replica.isOvertaken) throw new DamageError("copy", FORMER_SOLE_VOTER);
    if (replica.unheardVoters.length > 0 || replica.waitsAsSoleVoter) {
      for (const report of this.#rounds.reports) {
        const reason = this.#olderCopyReason(report);
        if (reason !== null) throw new DamageError("copy", reason);
        this.#onReport(report, replica.logEnd.endOffset, nowMs);
      }
    }
    if (replica.isLeader) this.#shareAcknowledged(nowMs);
    if (this.#damage !== null) this.#repairIfPossible(this.#damage, nowMs);
    if (nowMs >= this.nextDeadlineMs()) {
      const pauseMs = this.#damage === null ? START_PAUSE_MS : REPAIR_PAUSE_MS;
      const own = { report: this.#report(), document: this.#parts.settings.document };
      this.#rounds.begin(this.#votersToAsk(), own, nowMs + pauseMs);
    }
    this.#reportBlockage(nowMs);
    if (metadata.log.isRebuilding) return;
    faults.clear("state-damaged", nowMs);
    if (this.#damage !== null || replica.isRefetching) return;
    faults.clear("log-damaged", nowMs);
    faults.clear("storage-lost", nowMs);
    faults.clear("storage-copied", nowMs);
  }

  /**
   * Tells a sole voter which other controllers were added to its cluster. They may be parked and
   * silent, so it asks them for reports. If there are none, our log cannot have missed a new voter.
   * A controller that has just woken then leads at once, because a request is waiting.
   */
  onAddedControllers(ids: readonly number[], wasParked: boolean, nowMs: number): void {
    this.#addedIds = ids;
    if (ids.length === 0 && wasParked) this.#parts.replica.endSoleWait(nowMs);
  }

  #reportBlockage(nowMs: number): void {
    const { replica, faults, settings } = this.#parts;
    const sinceMs = replica.leaderContactMs ?? this.#openedMs + settings.config.startWaitMs;
    if (replica.isRefetching && nowMs >= sinceMs + BLOCKED_AFTER_MS) {
      const detail = `${NO_SOURCE} ${recoverCommand(settings.document, [])}`;
      faults.explain("repair-blocked", detail, nowMs);
    } else if (this.#damage === null || replica.highWatermark >= 0) {
      faults.clear("repair-blocked", nowMs);
    }
  }

  #repairIfPossible({ part, detail }: Damage, nowMs: number): void {
    const { replica } = this.#parts;
    const { reports } = this.#rounds;
    if (intactLeader(reports)?.epoch === replica.epoch) throw new DamageError(part, detail);
    const hasSuccessor = reports.some(
      ({ isIntact, logEnd, isLogUnknown }) =>
        isIntact &&
        (isLogUnknown ? replica.highWatermark : logEnd.endOffset) > replica.epochStartOffset,
    );
    if (!replica.isLeader || !hasSuccessor || nowMs < this.#nextHandoverMs) return;
    this.#nextHandoverMs = nowMs + HANDOVER_INTERVAL_MS;
    replica.resign(nowMs);
  }

  #shareAcknowledged(nowMs: number): void {
    this.#acknowledged.observeProgress();
    const { version } = this.#acknowledged;
    if (nowMs < this.#nextShareMs || version === this.#sharedVersion) return;
    this.#sharedVersion = version;
    this.#nextShareMs = nowMs + SHARE_INTERVAL_MS;
    const body = { report: this.#report() };
    for (const id of this.#otherVoters())
      this.#parts.peerMessages.request(id, VOTER_REPORT, body, () => undefined);
  }

  #votersToAsk(): readonly number[] {
    const { replica, settings } = this.#parts;
    if (this.#damage !== null) return this.#otherVoters();
    if (!replica.waitsAsSoleVoter) return replica.unheardVoters;
    const { listenerName, bootstrapServers } = settings.membership;
    const endpoints = new PeerEndpoints(listenerName, bootstrapServers);
    return [...endpoints.bootstrapIdsBesides(replica.voters()), ...this.#addedIds];
  }

  #otherVoters(): number[] {
    const { replica, settings } = this.#parts;
    return replica.voters().flatMap(({ id }) => (id === settings.controllerId ? [] : [id]));
  }

  /** Returns an explanation if the report shows that our storage is an older copy, or else null. */
  #olderCopyReason(report: VoterReport): string | null {
    const { replica, settings } = this.#parts;
    const { controllerId: id, membership, document } = settings;
    if (report.document.clusterId !== document.clusterId) return null;
    const { logEnd } = replica;
    const stored = endOffsetOf({ id, directoryId: membership.directoryId }, report.acknowledged);
    if (stored > logEnd.endOffset)
      return `the log ends at offset ${logEnd.endOffset}, but controller ${report.id} knows that this one had stored it up to ${stored}`;
    const isLonger = replica.waitsAsSoleVoter && compareEnds(report.logEnd, logEnd) > 0;
    return isLonger ? FORMER_SOLE_VOTER : null;
  }

  #onReport(report: VoterReport, maxOffset: number, nowMs: number): void {
    const { replica, settings } = this.#parts;
    if (report.document.clusterId !== settings.document.clusterId) return;
    this.#acknowledged.merge(report.acknowledged, maxOffset);
    replica.onVoterPosition(report, nowMs);
  }

  #report(): VoterReport {
    const { replica, settings } = this.#parts;
    const { epoch, logEnd, isLeader, lastLeader } = replica;
    const isIntact = this.#damage === null && !replica.isRefetching;
    const { controllerId: id, document } = settings;
    // Require a log too, because a controller with a new, empty disk also believes that it is a
    // voter.
    const isKnownVoter = replica.isVoter && logEnd.epoch > 0;
    // Until the start wait is over, we cannot rule out that our disk is an older copy.
    const remembersVotes = isKnownVoter && replica.unheardVoters.length === 0;
    const voters = replica.voters();
    const isDynamic = replica.kraftVersion > 0;
    const isSettled = isLeader ? replica.hasCommittedVoters : replica.areVotersCommitted;
    const mayChangeVoters = isDynamic && !isSettled;
    return {
      id,
      epoch,
      logEnd,
      isLeader,
      isIntact,
      remembersVotes,
      mayChangeVoters,
      lastLeader,
      document,
      voters,
      acknowledged: this.#acknowledged.all,
    };
  }
}

const NO_SOURCE =
  "no leader serves the discarded log, and the ACLs and SCRAM credentials in it are missing. Start all voters. If they elect no leader, stop this controller and run";

const FORMER_SOLE_VOTER =
  "the log names no other voter, but the quorum has continued. controller.quorum.bootstrap.servers must name a current voter";
