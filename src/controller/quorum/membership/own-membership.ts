/**
 * Keeps this controller's own entries in the log up to date. Once it has caught up as a follower,
 * it sends the leader whichever of these requests is needed, one at a time:
 * - ControllerRegistration, if its registration is missing or outdated (KIP-919);
 * - UpdateRaftVoter, if its advertised listeners have changed (KIP-853);
 * - RemoveRaftVoter and AddRaftVoter, to join with controller.quorum.auto.join.enable.
 *
 * It also logs each change of the voter set, and reports it to the host.
 */

import { ErrorCode, errorName } from "../../../base/error-code.ts";
import type { Prng } from "../../../base/prng.ts";
import type { RequestInit } from "../../../protocol/apis.ts";
import { hasSameEndpoints } from "../../../raft/membership/peer-endpoints.ts";
import type { Voter } from "../../../raft/membership/voter-set.ts";
import type { RepairStatus, RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";
import { KRAFT_VERSION } from "../../../state/features/features.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import { clipped } from "../../engine/reporting/event-lines.ts";
import type { EventLog } from "../../engine/reporting/event-log.ts";
import type { CloneMonitor } from "../peers/clone-monitor.ts";
import type { PeerMessages } from "../peers/peer-messages.ts";
import { missingRegistration, REGISTRATION_CHECK_INTERVAL_MS } from "./own-registration.ts";

interface OwnMembershipParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & RepairStatus;
  readonly metadata: LocalMetadata;
  readonly peerMessages: PeerMessages;
  readonly clones: CloneMonitor;
  readonly events: EventLog;
  readonly prng: Prng;
}

type OwnApi = "controllerRegistration" | "addRaftVoter" | "removeRaftVoter" | "updateRaftVoter";

/** After a successful request, wait this long for its record to reach our log. */
const SUCCESS_PAUSE_MS = 250;

export class OwnMembership {
  readonly #parts: OwnMembershipParts;
  readonly #self: Voter;
  #loggedVoters: readonly Voter[];
  /** The last error code that was logged, by API. */
  readonly #loggedRefusals = new Map<OwnApi, number>();
  #lastRegistrationCheck = { epoch: -1, nowMs: 0 };
  #wasVoter: boolean;
  /** Infinity during a request. This needs no timer, because each fetch causes an event. */
  #nextRequestMs = 0;

  constructor(parts: OwnMembershipParts) {
    const { controllerId: id, membership } = parts.settings;
    this.#parts = parts;
    this.#self = { id, directoryId: membership.directoryId, endpoints: membership.endpoints };
    this.#loggedVoters = parts.replica.voters();
    this.#wasVoter = parts.replica.isVoter || parts.settings.document.node === undefined;
  }

  /**
   * Whether this controller was a voter, and its removal is committed. Except for a hosted quorum's
   * first voters, a controller forgets at a restart that it was one.
   */
  isRemoved(nowMs: number): boolean {
    const { replica } = this.#parts;
    if (!this.#wasVoter || replica.isVoter || replica.isRefetching) return false;
    return replica.isCaughtUp(nowMs) && replica.highWatermark > replica.votersOffset;
  }

  /** To be called after each event. */
  settle(nowMs: number): void {
    const { replica, metadata } = this.#parts;
    this.#logVoters();
    if (nowMs < this.#nextRequestMs || replica.role !== "follower") return;
    if (replica.isRefetching || !metadata.isCaughtUp(nowMs)) return;
    const listed = replica.voters().find(({ id }) => id === this.#self.id);
    const hasListeners = this.#self.endpoints.length > 0;
    if (listed === undefined) {
      if (hasListeners) this.#join(nowMs);
    } else if (!replica.isVoter) {
      // A voter has our ID but another directory. It may still run, so leave its registration
      // alone.
      if (hasListeners) this.#replace(listed);
    } else if (!this.#registerIfDue(nowMs) && hasListeners) this.#updateEndpoints(listed);
  }

  /**
   * Registers if necessary, and returns whether a request was sent. After an election we check at
   * once, because the previous leader may have lost our record.
   */
  #registerIfDue(nowMs: number): boolean {
    const { epoch } = this.#parts.replica;
    const last = this.#lastRegistrationCheck;
    if (epoch === last.epoch && nowMs < last.nowMs + REGISTRATION_CHECK_INTERVAL_MS) return false;
    this.#lastRegistrationCheck = { epoch, nowMs };
    return this.#register();
  }

  /** Returns whether a request was sent. */
  #register(): boolean {
    const { metadata, replica } = this.#parts;
    const parts = { ...this.#parts, voters: () => replica.voters() };
    const missing = missingRegistration(metadata.committedView(), parts);
    if (missing === null) return false;
    const { endPoints: listeners, ...registration } = missing;
    this.#send("controllerRegistration", { ...registration, listeners });
    return true;
  }

  #join(nowMs: number): void {
    const { settings, replica } = this.#parts;
    if (!settings.config.autoJoinEnable || replica.kraftVersion === 0) this.#registerIfDue(nowMs);
    else if (!this.#register()) {
      // As in Kafka (KIP-1186), we do not wait for the commit. We will see the result in the log.
      this.#send("addRaftVoter", { ...this.#identity(), ackWhenCommitted: false });
    }
  }

  /**
   * Removes the voter that has our node ID but another directory ID, which is our replaced disk.
   */
  #replace(previous: Voter): void {
    if (!this.#parts.settings.config.autoJoinEnable) return;
    this.#send("removeRaftVoter", { ...this.#identity(), voterDirectoryId: previous.directoryId });
  }

  #updateEndpoints(listed: Voter): void {
    const { replica, clones } = this.#parts;
    if (!clones.isAlone) return;
    if (replica.kraftVersion === 0 || hasSameEndpoints(listed, this.#self)) return;
    this.#send("updateRaftVoter", {
      ...this.#identity(),
      currentLeaderEpoch: replica.epoch,
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: KRAFT_VERSION },
    });
  }

  #identity() {
    const { id: voterId, directoryId: voterDirectoryId, endpoints: listeners } = this.#self;
    const { clusterId } = this.#parts.settings.document;
    return { clusterId, voterId, voterDirectoryId, listeners };
  }

  #send<N extends OwnApi>(api: N, request: RequestInit<N>): void {
    const { peerMessages, replica, settings, events } = this.#parts;
    this.#nextRequestMs = Number.POSITIVE_INFINITY;
    peerMessages.requestKafka(replica.leaderId, api, request, (response, nowMs) => {
      const { errorCode, errorMessage } = (response ?? {}) as Partial<{
        errorCode: number;
        errorMessage: string | null;
      }>;
      const isDone = errorCode === ErrorCode.NONE;
      const pauseMs = isDone ? SUCCESS_PAUSE_MS : settings.config.timing.fetchTimeoutMs;
      this.#nextRequestMs = nowMs + pauseMs;
      if (errorCode === undefined || errorCode === this.#loggedRefusals.get(api)) return;
      this.#loggedRefusals.set(api, errorCode);
      if (isDone) return;
      const reason = errorMessage ? clipped(errorMessage) : undefined;
      events.add("membership-refused", { request: api, error: errorName(errorCode), reason });
    });
  }

  #logVoters(): void {
    const { replica, events } = this.#parts;
    const voters = replica.voters();
    if (voters === this.#loggedVoters) return;
    const isChanged = JSON.stringify(voters) !== JSON.stringify(this.#loggedVoters);
    this.#loggedVoters = voters;
    this.#wasVoter ||= replica.isVoter;
    const voterIds = voters.map(({ id }) => id).join();
    if (isChanged) events.addChange("voters-changed", { voterIds, isVoter: replica.isVoter });
  }
}
