/**
 * What the users of a `Replica` can read, by subject. No member changes the role, the log or the
 * messages of the replica, so a part that gets only these interfaces has no effect on consensus.
 */

import type { Refusal } from "../base/refusal.ts";
import type { RequestOf, ResponseInit } from "../protocol/apis.ts";
import type { Rejection } from "./eligibility.ts";
import type { Endpoint, ReplicaKey, Voter } from "./membership/voter-set.ts";
import type { ReplicaProgress } from "./progress/leader-progress.ts";
import type { Role } from "./quorum-state.ts";
import type { EpochLeader, LeaderChange, RoleCause } from "./role-history.ts";
import type { EpochEnd } from "./storage/raft-log.ts";
import type { WithholdReason } from "./vote-rules.ts";
import type { VoterChange } from "./voter-change.ts";

/** The role of a replica, and how much of the log it knows to be committed. */
export interface RoleStatus {
  readonly role: Role["kind"];
  readonly isLeader: boolean;
  /**
   * False for an observer: its id is not among the known voters, or its disk was replaced and has
   * another directory id.
   */
  readonly isVoter: boolean;
  readonly epoch: number;
  /** -1 while no leader of this epoch is known, and after this replica has resigned. */
  readonly leaderId: number;
  /** The candidate that got this replica's vote in this epoch; -1 for none. */
  readonly votedId: number;
  /**
   * End of the committed log, exclusive; -1 while unknown. Never decreases during the lifetime of
   * this object.
   */
  readonly highWatermark: number;
  /** Leader: offset of the LeaderChange record, the first one of its epoch. Otherwise -1. */
  readonly epochStartOffset: number;
  /**
   * Whether this replica had every committed record at some time within the last fetch timeout. A
   * replica without a connection to the leader stops being caught up after that time, whatever its
   * role. `contactMs` is a later time at which another component is known to have had contact with
   * the leader.
   */
  isCaughtUp(nowMs: number, contactMs?: number): boolean;
}

/** The voters, and where they are. */
export interface VoterStatus {
  voters(): readonly Voter[];
  /** The offset of the record with the voters; -1 for the bootstrap voters. */
  readonly votersOffset: number;
  /** The finalized kraft.version: 0 for a static quorum, and while no voters are known. */
  readonly kraftVersion: number;
  /**
   * Whether this replica leads, and neither its election nor a change of the voters is uncommitted.
   */
  readonly hasCommittedVoters: boolean;
  /** Whether the record with the voters is known to be committed, in any role. */
  readonly areVotersCommitted: boolean;
  /** The endpoints that this replica announces as the leader. */
  readonly ownEndpoints: readonly Endpoint[];
  /**
   * The endpoint for a call to a voter, the leader or a bootstrap server; null if it is unknown.
   */
  endpointOf(id: number): Endpoint | null;
  /** The endpoint to tell clients. Only for a static leader can it differ from `endpointOf`. */
  announcedEndpointOf(id: number): Endpoint | null;
}

/** What a leader knows about its followers and its commits. */
export interface LeaderStatus {
  /**
   * What this leader knows about the replicas with an id, one for each directory. Empty in other
   * roles.
   */
  progressOf(id: number): readonly Readonly<ReplicaProgress>[];
  /** Whether this replica leads, and `voter` had its committed log within the fetch timeout. */
  keepsUp(voter: Voter, nowMs: number): boolean;
  /** Whether this replica leads, and `observer` is a removed voter that no longer runs. */
  hasLeft(observer: ReplicaKey, nowMs: number): boolean;
  /**
   * The lowest end offset of the logs of all observers that have fetched since `sinceMs`. Infinity
   * when there are none, and when this replica is not the leader.
   */
  lowestObserverOffset(sinceMs: number): number;
  /**
   * The number of replicas that a DescribeQuorum response of this leader can list; 0 in other
   * roles.
   */
  readonly trackedReplicaCount: number;
  /** Leader: the time of the last progress towards a commit. Null if all records are committed. */
  readonly uncommittedSinceMs: number | null;
  /** Every read barrier up to this id is complete. */
  readonly completedReadBarrier: number;
  /** Leader only: the voters after a change, or why it is refused. */
  votersAfter(change: VoterChange, nowMs: number): readonly Voter[] | Refusal;
  /** The response to a DescribeQuorum request. */
  describeQuorum(
    version: number,
    request: RequestOf<"describeQuorum">,
    nowMs: number,
  ): ResponseInit<"describeQuorum">;
}

/** What a replica has seen of the leaders. */
export interface LeaderHistory {
  /** The newest leader that this replica has known, also if it has resigned. */
  readonly lastLeader: EpochLeader | undefined;
  /** The last change of the leader that this replica has seen; null until a leader is known. */
  readonly lastLeaderChange: LeaderChange | null;
  /** The number of leader changes that this replica has seen since its start, by cause. */
  readonly leaderChangeCounts: ReadonlyMap<RoleCause, number>;
  /** The time of the last message of a leader; null if there was none. */
  readonly leaderContactMs: number | null;
  /**
   * How long a follower waits for a response to a fetch. A leader waits 1.5 times as long for a
   * majority.
   */
  readonly fetchTimeoutMs: number;
}

/** Why a replica withholds its vote or cannot continue its log (docs/internals/damage.md). */
export interface RepairStatus {
  /** The end of the log, or the floor (see `ElectionState.floor`) if that is later. */
  readonly logEnd: EpochEnd;
  /** True from the loss of the log until the new log has reached the floor. */
  readonly isRefetching: boolean;
  /** The voters whose report (`onVoterPosition`) this replica still waits for after its start. */
  readonly unheardVoters: readonly number[];
  /**
   * Why this voter would not vote for itself now; null if it would, and for a leader or an
   * observer.
   */
  readonly withholdReason: WithholdReason | null;
  /** True while a sole voter listens for other voters after its start (`soleStartWaitMs`). */
  readonly waitsAsSoleVoter: boolean;
  /**
   * True if that wait has shown that the storage is an outdated copy. The caller must then discard
   * this replica.
   */
  readonly isOvertaken: boolean;
  /**
   * The batch that this follower has dropped because it cannot apply it; null once its log
   * continues.
   */
  readonly rejection: Rejection | null;
  /**
   * The offset that this replica could not commit as the leader; null once the high watermark has
   * advanced.
   */
  readonly stalledOffset: number | null;
}
