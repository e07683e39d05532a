/**
 * The role of a replica, and the epoch, vote and leader that survive a restart. They are stored
 * before the new role is visible. As in Kafka's `QuorumState`, assertions reject every change of
 * role that is not listed here.
 *
 * Every role ends when the replica learns of a higher epoch: it becomes Follower if the leader of
 * that epoch is known, else Unattached. Within an epoch:
 *
 *     from         to           when
 *     Unattached   Unattached   it grants its vote to a candidate
 *                  Prospective  the election timeout expires (voters only)
 *                  Candidate    it restarts and finds a stored vote for itself
 *                  Follower     it learns of the leader
 *                  Resigned     it restarts and has led this epoch
 *     Prospective  Unattached   it grants its vote to a candidate
 *                  Candidate    a majority grants its pre-vote; it votes for itself in the next
 *                               epoch
 *                  Follower     it learns of the leader or that the known one is alive, or it wins
 *                               no majority and knows a leader
 *     Candidate    Leader       a majority grants its vote
 *                  Prospective  a voter has refused its vote, or the election timeout expires
 *                  Follower     it learns of the leader
 *     Follower     Prospective  a fetch fails, the leader is silent, the fetch timeout expires, or
 *                               it rejects a record (voters)
 *                  Unattached   the same (observers)
 *     Leader       Resigned     no majority fetches or accepts its records, or the controller hands
 *                               over its leadership
 *     Resigned     Unattached   the election timeout expires; it enters the next epoch
 */

import { assert } from "../base/assert.ts";
import type { Uuid } from "../base/uuid.ts";
import type { Ballot } from "./ballot.ts";
import type { ReplicaKey } from "./membership/voter-set.ts";
import type { LeaderProgress } from "./progress/leader-progress.ts";
import type { RoleCause } from "./role-history.ts";
import { type ElectionState, type ElectionStore, NO_ELECTION } from "./storage/election-store.ts";
import type { EpochEnd } from "./storage/raft-log.ts";

/**
 * Follows no leader. A voter starts an election at the deadline; an observer sends fetches to
 * random voters.
 */
export interface Unattached {
  readonly kind: "unattached";
  readonly electionDeadlineMs: number;
  readonly fetching: Fetching;
}

/** Requests pre-votes (KIP-996). This role is not stored, and the epoch does not change. */
export interface Prospective {
  readonly kind: "prospective";
  electionDeadlineMs: number;
  readonly ballot: Ballot;
}

/** Has voted for itself in this epoch and requests votes. */
export interface Candidate {
  readonly kind: "candidate";
  readonly electionDeadlineMs: number;
  readonly ballot: Ballot;
}

/** The state of the BeginQuorumEpoch requests to one voter. */
export interface Announcement {
  /** When the next request is due. */
  nextAtMs: number;
  /** The pause after the last failed request. */
  backoffMs: number;
  /** A request is in flight. */
  pending: boolean;
}

export interface Leader {
  readonly kind: "leader";
  /**
   * Offset of the LeaderChange record. The leader commits nothing until this record is committed.
   */
  readonly epochStartOffset: number;
  readonly sinceMs: number;
  readonly progress: LeaderProgress;
  readonly announcements: Map<number, Announcement>;
  /**
   * When the leader last got closer to a commit. That happens when a voter that lacks committed
   * records, or is needed for the next commit, fetches from a higher offset. Serving a snapshot to
   * a voter also counts, and so does the first append to a fully committed log.
   */
  progressAtMs: number;
  /** When the remaining voters are asked to confirm the read barrier as well. */
  barrierRetryAtMs: number;
  /**
   * When `driveLeader` has work again: an announcement or the check of the quorum. May be early,
   * never late.
   */
  nextCheckAtMs: number;
}

/** The one fetch that a replica has in flight. */
interface Fetching {
  correlationId: number | null;
  /** When the last fetch was sent. */
  sentAtMs: number;
  retryAtMs: number;
}

/**
 * The request by which a follower finds out whether its leader is alive (see `leader-check.ts`).
 */
export interface LeaderCheck {
  /** When the next request is due, unless the leader sends a message before. */
  dueMs: number;
  /** The request in flight; null when there is none. */
  correlationId: number | null;
  sentAtMs: number;
  /** How long the request is unanswered, without the time in which this replica was not running. */
  unansweredMs: number;
  /** When `unansweredMs` is updated next. */
  stepEndMs: number;
}

export interface Follower {
  readonly kind: "follower";
  /** Time of the last response to a fetch, or of the change to this role. */
  fetchedAtMs: number;
  /**
   * When to start an election because the leader has announced its resignation; Infinity without an
   * announcement.
   */
  electionAtMs: number;
  check: LeaderCheck;
  /**
   * The leader has responded in this epoch, so the follower refuses pre-votes for other replicas
   * (KIP-996).
   */
  hasReachedLeader: boolean;
  readonly fetching: Fetching;
}

/** Has led this epoch and must not lead it again (KAFKA-10527). `enterInitialRole` explains why. */
interface Resigned {
  readonly kind: "resigned";
  /** The voter that a requested transfer names. */
  readonly successorId?: number | undefined;
  electionDeadlineMs: number;
}

export type Role = Unattached | Prospective | Candidate | Leader | Follower | Resigned;

export class QuorumState {
  readonly #self: ReplicaKey;
  readonly #store: ElectionStore;
  readonly #onChange: (cause: RoleCause) => void;
  #election: ElectionState;
  #role: Role = {
    kind: "unattached",
    electionDeadlineMs: Number.POSITIVE_INFINITY,
    fetching: { correlationId: null, sentAtMs: 0, retryAtMs: Number.POSITIVE_INFINITY },
  };
  #changes = 0;

  /** `onChange` is called after every change of role, epoch or leader. */
  constructor(self: ReplicaKey, store: ElectionStore, onChange: (cause: RoleCause) => void) {
    this.#self = self;
    this.#store = store;
    this.#onChange = onChange;
    this.#election = store.load() ?? NO_ELECTION;
  }

  get role(): Role {
    return this.#role;
  }

  get epoch(): number {
    return this.#election.leaderEpoch;
  }

  /** -1 while no leader of this epoch is known. */
  get leaderId(): number {
    return this.#election.leaderId;
  }

  get votedId(): number {
    return this.#election.votedId;
  }

  /** A counter that grows with every change of role, epoch or leader. */
  get changes(): number {
    return this.#changes;
  }

  /** See `ElectionState.floor`. */
  get floor(): EpochEnd | null {
    return this.#election.floor;
  }

  clearFloor(): void {
    this.#election = { ...this.#election, floor: null };
    this.#store.save(this.#election);
  }

  hasVotedFor(key: ReplicaKey): boolean {
    return key.id === this.votedId && key.directoryId === this.#election.votedDirectoryId;
  }

  /**
   * Reads the stored epoch. If a newer instance of this Durable Object has taken over the storage,
   * the platform stops the older one at this read, so a message that follows this call cannot come
   * from a stale instance.
   */
  confirmOwnership(): void {
    const stored = this.#store.leaderEpoch();
    assert(
      stored === this.epoch,
      `Cannot continue in epoch ${this.epoch}: epoch ${stored} is stored`,
    );
  }

  /**
   * Enters a higher epoch whose leader is unknown, or stays in the epoch when an observer loses its
   * leader.
   */
  transitionToUnattached(epoch: number, cause: RoleCause, role: Omit<Unattached, "kind">): void {
    const isNewer = epoch > this.epoch;
    assert(isNewer || epoch === this.epoch, `Cannot go back to epoch ${epoch} from ${this.epoch}`);
    const from = this.#role.kind;
    assert(
      isNewer || from === "unattached" || from === "follower",
      `Cannot become unattached from ${from} in epoch ${epoch}`,
    );
    if (isNewer) this.#save({ ...NO_ELECTION, leaderEpoch: epoch });
    this.#enter({ kind: "unattached", ...role }, cause);
  }

  /** Stores the vote of this epoch. A replica votes for one candidate in an epoch. */
  recordVote(candidate: ReplicaKey, role: Omit<Unattached, "kind">): void {
    const from = this.#role.kind;
    assert(
      from === "unattached" || from === "prospective",
      `Cannot vote for ${candidate.id} as ${from}`,
    );
    assert(
      this.hasVotedFor(candidate) || (this.votedId === -1 && this.leaderId === -1),
      `Cannot vote for ${candidate.id} in epoch ${this.epoch}: voted for ${this.votedId}, leader ${this.leaderId}`,
    );
    this.#save(this.#votedFor(this.epoch, candidate.id, candidate.directoryId));
    this.#enter({ kind: "unattached", ...role }, "vote-granted");
  }

  transitionToProspective(cause: RoleCause, role: Omit<Prospective, "kind">): void {
    const from = this.#role.kind;
    assert(
      from === "unattached" || from === "follower" || from === "candidate",
      `Cannot become prospective from ${from}`,
    );
    this.#enter({ kind: "prospective", ...role }, cause);
  }

  /**
   * Votes for itself in the next epoch, or after a restart continues in the epoch of its stored
   * vote for itself.
   */
  transitionToCandidate(epoch: number, role: Omit<Candidate, "kind">): void {
    const from = this.#role.kind;
    const isRestart = epoch === this.epoch && from === "unattached" && this.hasVotedFor(this.#self);
    assert(
      isRestart || (from === "prospective" && epoch === this.epoch + 1),
      `Cannot become candidate of epoch ${epoch} from ${from} in epoch ${this.epoch}`,
    );
    this.#save(this.#votedFor(epoch, this.#self.id, this.#self.directoryId));
    this.#enter({ kind: "candidate", ...role }, isRestart ? "started" : "pre-vote-won");
  }

  transitionToLeader(role: Omit<Leader, "kind">): void {
    assert(this.#role.kind === "candidate", `Cannot become leader from ${this.#role.kind}`);
    assert(this.hasVotedFor(this.#self), "Cannot become leader without its own stored vote");
    this.#save({ ...this.#election, leaderId: this.#self.id });
    this.#enter({ kind: "leader", ...role }, "election-won");
  }

  transitionToFollower(
    epoch: number,
    leaderId: number,
    cause: RoleCause,
    role: Omit<Follower, "kind">,
  ): void {
    assert(leaderId !== this.#self.id, "Cannot follow itself");
    const isNewer = epoch > this.epoch;
    const from = this.#role.kind;
    assert(
      isNewer || (epoch === this.epoch && from !== "leader" && from !== "resigned"),
      `Cannot follow ${leaderId} in epoch ${epoch} as ${from} of epoch ${this.epoch}`,
    );
    assert(
      isNewer || this.leaderId === -1 || this.leaderId === leaderId,
      `Cannot follow ${leaderId} in epoch ${epoch}: ${this.leaderId} leads it`,
    );
    if (isNewer) this.#save({ ...NO_ELECTION, leaderEpoch: epoch, leaderId });
    else if (this.leaderId === -1) this.#save({ ...this.#election, leaderId });
    this.#enter({ kind: "follower", ...role }, cause);
  }

  /**
   * Gives up the leadership of this epoch. A replica that has led the epoch also has this role
   * after a restart.
   */
  transitionToResigned(cause: RoleCause, role: Omit<Resigned, "kind">): void {
    const from = this.#role.kind;
    assert(
      this.leaderId === this.#self.id && (from === "leader" || from === "unattached"),
      `Cannot resign as ${from} of epoch ${this.epoch}`,
    );
    this.#enter({ kind: "resigned", ...role }, cause);
  }

  #votedFor(leaderEpoch: number, votedId: number, votedDirectoryId: Uuid): ElectionState {
    return { ...this.#election, leaderId: -1, leaderEpoch, votedId, votedDirectoryId };
  }

  /** Stores the election. The floor is kept, because it outlasts epochs and votes. */
  #save(change: ElectionState): void {
    assert(change.leaderEpoch >= this.epoch, "Cannot store an earlier epoch");
    const isVoteFree = change.leaderEpoch > this.epoch || this.votedId === -1;
    assert(isVoteFree || change.votedId === this.votedId, "Cannot change the vote of an epoch");
    const election = { ...change, floor: this.#election.floor };
    this.#store.save(election);
    this.#election = election;
  }

  #enter(role: Role, cause: RoleCause): void {
    this.#role = role;
    this.#changes += 1;
    this.#onChange(cause);
  }
}
