/**
 * The part of a controller that `quorate follow` runs. A follower copies the log of a quorum to
 * which it does not belong, and serves reads from that copy. This part knows how old the copy is,
 * and asks the leader for the state of the quorum.
 */

import { DamageError } from "../../../base/damage-error.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";
import { METADATA_FEATURE } from "../../../state/features/metadata-version.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import {
  MAX_READY_STALENESS_MS,
  readOnlyMessage,
  type Staleness,
} from "../../call-data/read-replica.ts";
import type { QuorumDescription } from "../../call-data/read-result.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { ElectionHistory } from "../../quorum/election-history.ts";
import type { PeerMessages } from "../../quorum/peers/peer-messages.ts";
import { type Described, describeAtLeader } from "./leader-description.ts";

interface FollowingParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & Pick<Replica, "fetchState">;
  readonly metadata: LocalMetadata;
  readonly peerMessages: PeerMessages;
  readonly elections: ElectionHistory;
  readonly scheduler: { readonly nowMs: number };
}

const DESCRIBE_INTERVAL_MS = 1000;
/** A replaced leader resigns sooner: after 1.5 times the fetch timeout, which is 2 s by default. */
const MAX_REPLACED_MS = 30_000;

/** The fields of a call that matter to a follower. */
export interface ReadReplicaCall {
  readonly kind: string;
  readonly read?: { readonly what: string };
  readonly requiresProgress?: boolean | undefined;
}

export class Following {
  readonly #parts: FollowingParts;
  /**
   * The last time at which the readable state had every committed record; null until the first one.
   */
  #completeMs: number | null = null;
  /**
   * The next value of `#completeMs`, which is due when the records before `endOffset` are applied.
   */
  #fetched: { readonly endOffset: number; readonly timeMs: number } | null = null;
  #described: { readonly quorum: Described; readonly timeMs: number } | null = null;
  /**
   * Infinity during a request. A follower has an event for each fetch, so this needs no deadline.
   */
  #nextDescribeMs = 0;

  constructor(parts: FollowingParts) {
    this.#parts = parts;
  }

  /** Whether there is a state to read. */
  get hasCopy(): boolean {
    const { metadata } = this.#parts;
    if (metadata.committedEndOffset <= 0) return false;
    return metadata.committedView().featureLevel(METADATA_FEATURE) > 0;
  }

  /** To be called after each event. */
  settle(nowMs: number): void {
    const { replica } = this.#parts;
    this.#noteComplete();
    const { lastCaughtUpMs: timeMs, earlierLeader } = replica.fetchState;
    if (earlierLeader !== null && earlierLeader.lastMs - earlierLeader.firstMs > MAX_REPLACED_MS) {
      const detail = `the leader is in epoch ${earlierLeader.epoch}, and the copy in ${replica.epoch}`;
      throw new DamageError("committed-records", detail);
    }
    if (Number.isFinite(timeMs)) {
      this.#fetched ??= { endOffset: replica.highWatermark, timeMs };
      this.#noteComplete();
    }
    if (replica.role === "follower" && nowMs >= this.#nextDescribeMs) this.#describe(nowMs);
  }

  /** The copy has every record that was committed this many ms ago. Null without a copy. */
  stalenessMs(nowMs: number): number | null {
    return ageMs(this.#sinceMs(), nowMs);
  }

  /**
   * Returns a `reply` that adds the age of the result. A read may take several events, so its start
   * counts.
   */
  withStaleness<Reply extends object>(
    request: ReadReplicaCall,
    reply: (reply: Reply & Staleness) => void,
  ) {
    const isOfQuorum = request.read?.what === "quorum";
    const sinceMs = this.#sinceMs();
    const describedMs = (isOfQuorum ? this.#described?.timeMs : null) ?? Number.POSITIVE_INFINITY;
    return (result: Reply): void => {
      // A read of the log or of a watch gets the records that have arrived while it waited.
      const fromMs = ["log", "watch"].includes(request.kind) ? this.#sinceMs() : sinceMs;
      const { nowMs } = this.#parts.scheduler;
      reply({ ...result, stalenessMs: ageMs(fromMs && Math.min(fromMs, describedMs), nowMs) });
    };
  }

  /** The reply to a call that the copy cannot serve; else null. */
  refusalOf(request: ReadReplicaCall, needsLeader: boolean, nowMs: number): ApiFailure | null {
    if (request.kind === "member") return null;
    if (needsLeader)
      return { kind: "refused", error: "INVALID_REQUEST", message: readOnlyMessage() };
    if (request.requiresProgress === true) {
      const reason = this.#whyNotReady(nowMs);
      return reason === null ? null : { kind: "stalled", reason };
    }
    if (this.hasCopy) return null;
    const message = "The follower is still copying the metadata of the cluster.";
    return { kind: "refused", error: "BROKER_NOT_AVAILABLE", message };
  }

  /** The quorum as its leader has last described it. It has no voters until then. */
  quorum(): QuorumDescription {
    const { replica, metadata, elections } = this.#parts;
    const { leaderId, epoch: leaderEpoch, highWatermark } = replica;
    const described = this.#described?.quorum ?? {
      leaderId,
      leaderEpoch,
      highWatermark,
      voters: [],
      observers: [],
      endpoints: [],
      bootstrapEndpoints: [],
      hasCommittedVoters: false,
    };
    return {
      ...described,
      elections: elections.upTo(highWatermark, metadata.log),
      // The follower sees only when it has found the leader, not when and why that was elected.
      lastLeaderChange: null,
    };
  }

  /** Until the follower has caught up for the first time, the time of its last record counts. */
  #sinceMs(): number | null {
    const { log, committedEndOffset } = this.#parts.metadata;
    if (committedEndOffset <= 0) return null;
    return (
      this.#completeMs ??
      log.batchAt(committedEndOffset - 1)?.timestampMs ??
      log.startSnapshot().lastTimestampMs
    );
  }

  #whyNotReady(nowMs: number): string | null {
    if (!this.hasCopy) return "it is still copying the metadata";
    if (this.#completeMs === null || this.#described === null)
      return "it has not caught up with an active controller since its start";
    const stalenessMs = nowMs - this.#completeMs;
    if (stalenessMs <= MAX_READY_STALENESS_MS) return null;
    return `it has not caught up with an active controller for ${Math.floor(stalenessMs / 1000)} s`;
  }

  #noteComplete(): void {
    if (this.#fetched === null) return;
    if (this.#parts.metadata.committedEndOffset < this.#fetched.endOffset) return;
    this.#completeMs = this.#fetched.timeMs;
    this.#fetched = null;
  }

  #describe(sentMs: number): void {
    const { replica } = this.#parts;
    this.#nextDescribeMs = Number.POSITIVE_INFINITY;
    describeAtLeader(this.#parts, ({ quorum }, nowMs) => {
      this.#nextDescribeMs = nowMs + DESCRIBE_INTERVAL_MS;
      if (quorum === null) return;
      this.#described = { quorum, timeMs: sentMs };
      // The log of a static quorum has no voters, and the follower needs them when its bootstrap
      // servers have failed.
      replica.fetchState.endpoints.addBootstrapServers(quorum.endpoints);
    });
  }
}

function ageMs(sinceMs: number | null, nowMs: number): number | null {
  return sinceMs === null ? null : Math.max(Math.ceil(nowMs - sinceMs), 0);
}
