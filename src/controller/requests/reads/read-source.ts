/**
 * Gives a read the committed state, whichever role this controller has. It can serve reads in three
 * ways:
 * - As the leader, once a majority has confirmed that it still leads.
 * - As a read replica (`quorate follow`), right away, saying how stale its copy is.
 * - As the follower of an Apache leader, once it has reached that leader's high watermark.
 *
 * Any other controller refers the gateway to the leader, except for reads that name an offset
 * (`offset-reads.ts`).
 */

import { ErrorCode, errorName } from "../../../base/error-code.ts";
import type { Steps } from "../../../base/steps.ts";
import type { RoleStatus } from "../../../raft/replica-views.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { ActiveController } from "../../active/active-controller.ts";
import type { Leadership } from "../../active/leadership.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import type { QuorumDescription } from "../../call-data/read-result.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { ApacheLeader } from "../../migration/following/apache-leader.ts";
import type { Following, ReadReplicaCall } from "../../migration/following/following.ts";
import type { ApachePeers } from "../../quorum/apache-peers.ts";
import { type LeaderHint, notControllerReply } from "../../quorum/not-controller.ts";
import { describeQuorumForApi, type QuorumParts } from "../../quorum/quorum-description.ts";

interface ReadSourceParts extends QuorumParts {
  readonly replica: QuorumParts["replica"] & RoleStatus & LeaderHint;
  readonly leadership: Leadership;
  readonly scheduler: Scheduler;
  readonly apachePeers: ApachePeers;
  readonly apacheLeader: ApacheLeader;
  /** Null unless the controller runs `quorate follow`. */
  readonly following: Following | null;
}

/** A read of the newest committed state. */
export interface CommittedRead {
  /** As in `Task`. */
  readonly owner: string;
  readonly onOverload: (() => void) | undefined;
  /** Whether `run` calls `describeQuorum`. */
  readonly describesQuorum: boolean;
  /** `at` is where the state of `view` ends. Returns the remaining steps of a long read. */
  run(view: MetadataView, at: OffsetAndEpoch): Steps<void> | undefined;
  onFailed(failure: ApiFailure): void;
}

export class ReadSource {
  readonly #parts: ReadSourceParts;

  constructor(parts: ReadSourceParts) {
    this.#parts = parts;
  }

  /** Whether this controller serves reads in one of the three ways. */
  get isServing(): boolean {
    const { following, apacheLeader } = this.#parts;
    if (following !== null) return following.hasCopy;
    return this.isLeader || apacheLeader.isServing;
  }

  /** Whether this is the active controller, the only one that knows the newest tokens and ACLs. */
  get isLeader(): boolean {
    return this.#parts.leadership.isActive;
  }

  /**
   * Whether `readCommitted` is linearizable. If so, it proves that no later offset was committed.
   */
  get hasBarrier(): boolean {
    return this.#parts.following === null;
  }

  /** Whether the log can have batches that an Apache controller has written. */
  get hasApacheBatches(): boolean {
    return this.#parts.following !== null || this.#parts.apachePeers.wasMixed;
  }

  /** The end of the log that readers get. A follower shows no record before it has applied it. */
  get highWatermark(): number {
    const { replica, metadata } = this.#parts;
    return this.isLeader ? replica.highWatermark : metadata.committedEndOffset;
  }

  /** The end offset of the state against which permissions are checked right now. */
  get authorizedEndOffset(): number {
    const { metadata } = this.#parts;
    return this.isLeader ? metadata.log.endOffset : metadata.committedEndOffset;
  }

  /** The reply of a controller that is not serving: the gateway tries the leader next. */
  redirection(): ApiFailure {
    return notControllerReply(this.#parts.replica);
  }

  /** Runs a read on the committed state, after a read barrier if the source has one. */
  readCommitted(read: CommittedRead): void {
    const { leadership, following } = this.#parts;
    if (leadership.active !== null) this.#readAsLeader(leadership.active, read);
    else if (following !== null) this.#readCopy(read, () => true);
    else this.#readBesideApache(read);
  }

  /** The quorum as its leader sees it. */
  describeQuorum(nowMs: number): QuorumDescription {
    const { following, apacheLeader } = this.#parts;
    return (following ?? apacheLeader).quorum() ?? describeQuorumForApi(this.#parts, nowMs);
  }

  /** The reply to a call that the copy of `quorate follow` cannot serve; else null. */
  refusalOf(call: ReadReplicaCall, needsLeader: boolean): ApiFailure | null {
    const { following, scheduler } = this.#parts;
    return following?.refusalOf(call, needsLeader, scheduler.nowMs) ?? null;
  }

  /**
   * How stale a read replica's copy is, in ms. Null on other controllers, or before it has a copy.
   */
  stalenessMs(nowMs: number): number | null {
    return this.#parts.following?.stalenessMs(nowMs) ?? null;
  }

  /** On a read replica, wraps `reply` to add `stalenessMs`. */
  withStaleness<Reply extends object>(
    call: ReadReplicaCall,
    reply: (reply: Reply) => void,
  ): (reply: Reply) => void {
    return this.#parts.following?.withStaleness<Reply>(call, reply) ?? reply;
  }

  settle(nowMs: number): void {
    this.#parts.following?.settle(nowMs);
    this.#parts.apacheLeader.settle(nowMs);
  }

  nextDeadlineMs(): number {
    return this.#parts.apacheLeader.nextDeadlineMs();
  }

  #readAsLeader({ pipeline }: ActiveController, read: CommittedRead): void {
    pipeline.read({
      owner: read.owner,
      onOverload: read.onOverload,
      run: read.run,
      onFailed: (error, message) => {
        if (error === ErrorCode.NOT_CONTROLLER) read.onFailed(this.redirection());
        else read.onFailed({ kind: "refused", error: errorName(error), message });
      },
    });
  }

  #readBesideApache(read: CommittedRead): void {
    const { apacheLeader, replica } = this.#parts;
    apacheLeader.awaitCommitted({
      describes: read.describesQuorum,
      onEnd: (refusal) => {
        if (refusal !== null) return read.onFailed(refusal);
        const { epoch } = replica;
        this.#readCopy(read, () => replica.epoch === epoch && apacheLeader.isServing);
      },
    });
  }

  /** Queues a read of the local state. `isValid` says whether it may still run at its turn. */
  #readCopy(read: CommittedRead, isValid: () => boolean): void {
    const { scheduler, metadata } = this.#parts;
    const run = (): Steps<void> | undefined => {
      if (!isValid()) {
        read.onFailed(this.redirection());
        return undefined;
      }
      const at = { offset: metadata.committedEndOffset - 1, epoch: metadata.epoch };
      return read.run(metadata.committedView(), at);
    };
    scheduler.schedule({ lane: "read", owner: read.owner, onOverload: read.onOverload, run });
  }
}
