/**
 * The role changes of a replica with their causes, and the last change of the leader as this
 * replica has seen it.
 */

/** Why a replica has changed its role, or lost its leader. */
export type RoleCause =
  /** The replica has started and continues from its stored state. */
  | "started"
  /** The leader has not responded to a check (see `leader-check.ts`). */
  | "leader-silent"
  /** The leader has not answered a fetch within the fetch timeout. */
  | "fetch-timeout"
  /** The connection to the leader has failed. */
  | "leader-unreachable"
  /** The leader has announced that it resigns, or no longer leads its epoch. */
  | "leader-resigned"
  /** Leader: a majority of the voters has stopped fetching. */
  | "no-majority"
  /** Leader: the voters fetch, but no majority accepts its records. */
  | "commit-stalled"
  /** The replica cannot apply an uncommitted record of the leader. */
  | "record-rejected"
  /** Leader: it hands over its leadership as requested. */
  | "transfer"
  /** A message contained a higher epoch. */
  | "higher-epoch"
  /** A message named the leader of the current epoch. */
  | "leader-found"
  /** The leader has answered while this replica was looking for votes. */
  | "leader-alive"
  /** No result within the election timeout. */
  | "election-timeout"
  /** Another voter got this replica's vote. */
  | "vote-granted"
  /** A majority has granted its pre-vote. */
  | "pre-vote-won"
  | "election-won"
  /** Too many voters refused their vote. */
  | "election-lost";

export interface RoleChange {
  readonly role: "unattached" | "prospective" | "candidate" | "leader" | "follower" | "resigned";
  readonly epoch: number;
  /** -1 while no leader of the epoch is known. */
  readonly leaderId: number;
  readonly cause: RoleCause;
  /**
   * Milliseconds since the last message of the previous leader; null if there was none, or if this
   * replica led.
   */
  readonly sinceContactMs: number | null;
}

export interface EpochLeader {
  readonly id: number;
  readonly epoch: number;
}

export interface LeaderChange {
  readonly leaderId: number;
  readonly epoch: number;
  /** Why this replica lost the previous leader. */
  readonly cause: RoleCause;
  readonly timestampMs: number;
  /**
   * Milliseconds between the last message of the previous leader and its loss; null as in
   * `RoleChange`.
   */
  readonly sinceContactMs: number | null;
}

/**
 * A safety limit. The caller takes the role changes after every event, and one event causes only a
 * few.
 */
const MAX_UNTAKEN = 100;

export class RoleHistory {
  #untaken: RoleChange[] = [];
  #last: RoleChange | null = null;
  /** The change by which the replica lost its leader; null while it has one. */
  #loss: Pick<RoleChange, "cause" | "sinceContactMs"> | null = null;
  #leaderEpoch = -1;
  #lastLeaderChange: LeaderChange | null = null;
  readonly #causeCounts = new Map<RoleCause, number>();

  /** The last change of the leader; null until a leader is known. */
  get lastLeaderChange(): LeaderChange | null {
    return this.#lastLeaderChange;
  }

  /** The number of leader changes by cause. */
  get causeCounts(): ReadonlyMap<RoleCause, number> {
    return this.#causeCounts;
  }

  record(change: RoleChange, nowMs: number): void {
    if (this.#last !== null && isSame(change, this.#last)) return;
    this.#last = change;
    if (this.#untaken.length < MAX_UNTAKEN) this.#untaken.push(change);
    const hasLeader = change.role === "leader" || change.role === "follower";
    if (!hasLeader) this.#loss ??= change;
    else this.#onLeader(change, nowMs);
  }

  /** Removes and returns the changes since the last call. */
  take(): readonly RoleChange[] {
    if (this.#untaken.length === 0) return this.#untaken;
    const taken = this.#untaken;
    this.#untaken = [];
    return taken;
  }

  #onLeader(change: RoleChange, timestampMs: number): void {
    const { cause, sinceContactMs } = this.#loss ?? change;
    this.#loss = null;
    const { leaderId, epoch } = change;
    if (epoch === this.#leaderEpoch) return;
    this.#leaderEpoch = epoch;
    this.#lastLeaderChange = { leaderId, epoch, cause, timestampMs, sinceContactMs };
    this.#causeCounts.set(cause, (this.#causeCounts.get(cause) ?? 0) + 1);
  }
}

function isSame(a: RoleChange, b: RoleChange): boolean {
  return a.role === b.role && a.epoch === b.epoch && a.leaderId === b.leaderId;
}
