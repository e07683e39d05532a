/**
 * The leader changes the voters (KIP-853), one at a time. Suppose that it went from {1, 2, 3} to
 * {1, 2, 3, 4, 5} in one step. Voters 1 and 2 are a majority of the old set, and 3, 4 and 5 of the
 * new one, so each group could elect a leader. If two sets differ by one voter, their majorities
 * always overlap.
 *
 * A change is pending until its record is committed, even if its client has got a timeout. No
 * second change is accepted meanwhile.
 */

import { assert } from "../base/assert.ts";
import { ErrorCode } from "../base/error-code.ts";
import { Refusal } from "../base/refusal.ts";
import { encodeControlRecord } from "../protocol/control-record.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import { appendAsLeader, voterSetRecords, votersRecord } from "./leading.ts";
import { isReplicaOf, type ReplicaKey, type Voter } from "./membership/voter-set.ts";
import { majorityOf } from "./progress/high-watermark.ts";
import type { Leader } from "./quorum-state.ts";

/** "update" replaces the endpoints of a voter. "remove" ignores the endpoints. */
export interface VoterChange {
  readonly kind: "add" | "remove" | "update";
  readonly voter: Voter;
}

/**
 * Whether this replica leads, and has committed both its voter set and a record of its own epoch.
 * The second condition matters because another voter may hold an uncommitted change of an earlier
 * leader. Until this epoch has a commit, that voter can still be elected, with a set that differs
 * from this leader's next one by two voters.
 */
export function hasCommittedVoters(core: Core): boolean {
  const { role } = core.quorumState;
  return role.kind === "leader" && exposedHighWatermark(core, role) > core.voters.sourceOffset;
}

/**
 * Leader only: the voters after a change. Error codes, in this order: UNSUPPORTED_VERSION (static
 * quorum), REQUEST_TIMED_OUT (another change is pending), DUPLICATE_VOTER, VOTER_NOT_FOUND,
 * REQUEST_TIMED_OUT (replicas are behind).
 */
export function votersAfter(core: Core, change: VoterChange): readonly Voter[] | Refusal {
  const { role } = core.quorumState;
  assert(role.kind === "leader", `Cannot change the voters as ${role.kind}`);
  if (core.voters.kraftVersion === 0) {
    const message =
      "The voters of a static quorum (kraft.version 0) cannot be changed. Upgrade that feature to 1 first.";
    return new Refusal(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  if (!hasCommittedVoters(core)) {
    const message = "The last election or change of the voters is not committed yet. Retry later.";
    return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
  }
  const next = applied(core.voters.voters, change);
  return next instanceof Refusal ? next : (lagRefusal(core, change, next) ?? next);
}

/**
 * Leader only: appends the new voters, which take effect at once, or returns the refusal of
 * `votersAfter`.
 *
 * A leader does not remove itself. It returns NOT_CONTROLLER and has to hand over, so that its
 * successor removes it. Suppose that leader 1 of {1, 2} appended its own removal and restarted
 * before voter 2 had the record. Replica 1 would no longer be a candidate. Voter 2 would still need
 * its vote, and be refused for its shorter log.
 */
export function changeVoters(core: Core, change: VoterChange): Refusal | null {
  const next = votersAfter(core, change);
  if (next instanceof Refusal) return next;
  if (!next.some(({ id }) => id === core.self.id)) {
    return new Refusal(
      ErrorCode.NOT_CONTROLLER,
      "The active controller cannot remove itself. Retry when another voter leads.",
    );
  }
  assert(Math.abs(next.length - core.voters.voters.length) <= 1, "Cannot change several voters");
  const role = core.quorumState.role as Leader;
  const { kind, voter } = change;
  if (kind === "add")
    role.announcements.set(voter.id, { nextAtMs: core.nowMs, backoffMs: 0, pending: false });
  if (kind === "remove") role.announcements.delete(voter.id);
  role.nextCheckAtMs = core.nowMs;
  appendAsLeader(core, [encodeControlRecord(votersRecord(next, core.kraftVersionRange))], true);
  return null;
}

/**
 * Leader of a static quorum only, with `hasCommittedVoters`: appends kraft.version 1 and the same
 * voters with their directory ids. The node ids stay, so the majorities of both sets overlap.
 */
export function upgradeVoters(core: Core, voters: readonly Voter[]): void {
  const { role } = core.quorumState;
  assert(role.kind === "leader" && hasCommittedVoters(core), "Cannot upgrade before a commit");
  const isSame =
    voters.length === core.voters.voters.length && voters.every((one) => core.voters.has(one));
  assert(core.voters.kraftVersion === 0 && isSame, "Only the static voters can be upgraded");
  for (const voter of voters) role.progress.rekey(core.voters.keyOf(voter), voter.directoryId);
  appendAsLeader(
    core,
    voterSetRecords(voters, core.kraftVersionRange).map(encodeControlRecord),
    true,
  );
}

function applied(voters: readonly Voter[], { kind, voter }: VoterChange): Voter[] | Refusal {
  const present = voters.find(({ id }) => id === voter.id);
  if (kind === "add") {
    if (present === undefined) return [...voters, voter];
    const message = `The voter id ${voter.id} is already in the set of voters ${listed(voters)}.`;
    return new Refusal(ErrorCode.DUPLICATE_VOTER, message);
  }
  const notFound = (reason: string): Refusal =>
    new Refusal(ErrorCode.VOTER_NOT_FOUND, `Cannot ${kind} voter ${listed([voter])}: ${reason}.`);
  if (present === undefined || !isReplicaOf(present, voter))
    return notFound(`the voters are ${listed(voters)}`);
  if (kind === "update") return voters.map((one) => (one === present ? voter : one));
  if (voters.length === 1) return notFound("it is the only voter");
  return voters.filter((one) => one !== present);
}

/** Whether this replica leads, and another one had its committed log within the fetch timeout. */
export function keepsUp(
  { quorumState: { role }, timeouts, nowMs }: Core,
  other: ReplicaKey,
): boolean {
  const progress = role.kind === "leader" ? role.progress.get(other) : undefined;
  return (progress?.hadCommittedAtMs ?? -1) >= nowMs - timeouts.fetchTimeoutMs;
}

/**
 * Whether this replica leads, and an observer is a removed voter that no longer runs: it has not
 * fetched within the fetch timeout, or the voter that has its id now has fetched after it.
 */
export function hasLeft(core: Core, observer: ReplicaKey): boolean {
  const { role } = core.quorumState;
  if (role.kind !== "leader" || !core.voters.wasRemoved(observer)) return false;
  const lastFetchOf = (key: ReplicaKey): number => role.progress.get(key)?.lastFetchMs ?? -1;
  const lastFetchMs = lastFetchOf(observer);
  const successor = core.voters.byId(observer.id);
  if (successor !== undefined && lastFetchOf(successor) > lastFetchMs) return true;
  return lastFetchMs < core.nowMs - core.timeouts.fetchTimeoutMs;
}

/**
 * Refuses a change if the new voter, or a majority of the new set, is not caught up. The new set
 * takes effect at once and has to commit its own record, so without a caught-up majority all
 * commits would stop. A new voter that is behind can also raise the size of the majority without
 * helping to reach it.
 */
function lagRefusal(
  core: Core,
  { kind, voter }: VoterChange,
  next: readonly Voter[],
): Refusal | null {
  const behind = next.filter((one) => one.id !== core.self.id && !keepsUp(core, one));
  if (kind === "add" && behind.includes(voter)) {
    const message = `Controller ${listed([voter])} has not caught up with the leader. Check that it runs with this directory id, and retry.`;
    return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
  }
  if (next.length - behind.length >= majorityOf(next.length)) return null;
  const message = `The new voters would have no majority: ${listed(behind)} must run and catch up first.`;
  return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}

function listed(voters: readonly Voter[]): string {
  return voters.map(({ id, directoryId }) => `${id} (directory ${directoryId})`).join(", ");
}
