/**
 * Checks a request to add, remove or move a voter. Raft has its own safety rules for such a change.
 * The checks here keep an operator's mistake from stopping the quorum: a new voter must be
 * registered and respond at its address, and a majority of the new voter set must respond too.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import { Refusal } from "../../../base/refusal.ts";
import { ZERO_UUID } from "../../../base/uuid.ts";
import { isSameAddress } from "../../../raft/membership/peer-endpoints.ts";
import { type Endpoint, endpointOn, type Voter } from "../../../raft/membership/voter-set.ts";
import { majorityOf } from "../../../raft/progress/high-watermark.ts";
import type { LeaderStatus, RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";
import type { VoterChange } from "../../../raft/voter-change.ts";
import { KRAFT_FEATURE } from "../../../state/features/features.ts";
import { VOTER_PRINCIPALS_PROPERTY } from "../../config/properties/voter-principals.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import { isHosted } from "../hosted-quorum.ts";
import type { PeerMessages } from "../peers/peer-messages.ts";
import { checkIdentity } from "./identity-check.ts";

export interface VoterChangeParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & LeaderStatus;
  readonly metadata: LocalMetadata;
  readonly peerMessages: PeerMessages;
}

/**
 * Active controller only: fills in the directory id and the endpoints, which a change over HTTP can
 * leave out.
 */
export function completedChange(
  parts: VoterChangeParts,
  change: VoterChange,
  nowMs: number,
): VoterChange | Refusal {
  const { replica, metadata } = parts;
  const { kind, voter: given } = change;
  const { id } = given;
  // Raft refuses the change in these cases, so return its reason. We must not say "not a voter"
  // while an election or an earlier change could still alter that.
  if (replica.kraftVersion === 0 || !replica.hasCommittedVoters)
    return replica.votersAfter(change, nowMs) as Refusal;
  const listed = replica.voters().find((voter) => voter.id === id);
  if (kind === "remove" && listed === undefined)
    return new Refusal(ErrorCode.VOTER_NOT_FOUND, `Controller ${id} is not a voter.`);
  const [fetching] = replica.progressOf(id).toSorted((a, b) => b.lastFetchMs - a.lastFetchMs);
  const registered = metadata
    .view()
    .controllers()
    .find(({ controllerId }) => controllerId === id);
  const directoryId =
    given.directoryId === ZERO_UUID ? (listed ?? fetching)?.directoryId : given.directoryId;
  const known = (listed ?? registered)?.endpoints.map(({ name, host, port }) => ({
    name,
    host,
    port,
  }));
  const endpoints = given.endpoints.length > 0 ? given.endpoints : known;
  if (directoryId !== undefined && endpoints !== undefined)
    return { kind, voter: { id, directoryId, endpoints } };
  const message = `Controller ${id} does not fetch from the leader. Start it, and retry.`;
  return candidateRefusal(parts, given) ?? new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}

/** Active controller only: the voters after a change, or why it is refused now. */
export function plannedVoters(
  parts: VoterChangeParts,
  change: VoterChange,
  nowMs: number,
): readonly Voter[] | Refusal {
  const next = parts.replica.votersAfter(change, nowMs);
  if (next instanceof Refusal && next.errorCode !== ErrorCode.REQUEST_TIMED_OUT) return next;
  return (change.kind === "add" ? candidateRefusal(parts, change.voter) : null) ?? next;
}

/**
 * Returns the reason why `voter` cannot be added, or null.
 *
 * The leader will send its credentials to the new voter's address, and a broker can forward this
 * request in anyone's name. We therefore accept only an address that the new controller has
 * registered. With `quorate.voter.principals`, a broker can neither register nor fetch as a
 * controller.
 */
function candidateRefusal(parts: VoterChangeParts, voter: Voter): Refusal | null {
  const { settings, metadata } = parts;
  const { id } = voter;
  const view = metadata.view();
  const { voterPrincipals } = settings.config;
  if (view.broker(id) !== null) return invalid(`Node ${id} is a broker, and cannot be a voter.`);
  if (voterPrincipals.size > 0 && !voterPrincipals.has(id)) {
    return invalid(
      `Controller ${id} is not in ${VOTER_PRINCIPALS_PROPERTY}. Add it on all controllers, and restart them one at a time.`,
    );
  }
  const registered = view.controllers().find(({ controllerId }) => controllerId === id);
  if (isHosted(settings.document)) return hostedRefusal(parts, voter, registered?.endpoints ?? []);
  if (registered === undefined) {
    const message = `Controller ${id} is not registered. Start it, wait until it has caught up, and retry.`;
    return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
  }
  const range = registered.features.find(({ name }) => name === KRAFT_FEATURE);
  if (range === undefined || range.maxVersion < 1)
    return invalid(`Controller ${id} does not support ${KRAFT_FEATURE} 1.`);
  const unknown = voter.endpoints.find(
    (endpoint) => !isSameAddress(endpoint, endpointOn(endpoint.name, registered)),
  );
  if (unknown === undefined) return null;
  const advertised = registered.endpoints.map(endpointText).join();
  return invalid(`Controller ${id} advertises ${advertised}, not ${endpointText(unknown)}.`);
}

/**
 * The checks for a hosted quorum, where the gateway has just created the controller. A registration
 * with a different address is left over from an earlier controller with the same ID.
 */
function hostedRefusal(
  { replica }: VoterChangeParts,
  { id, endpoints: [endpoint] }: Voter,
  [registered]: readonly Endpoint[],
): Refusal | null {
  const retry = (message: string) => new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
  const owner = replica.voters().find((voter) => isSameAddress(voter.endpoints[0], endpoint));
  if (owner !== undefined) return retry(`Controller ${owner.id} has taken this port. Retry.`);
  if (registered !== undefined && isSameAddress(registered, endpoint)) return null;
  return retry(`Controller ${id} has not caught up with the leader yet.`);
}

/**
 * Checks that a majority of `next` responds, including any new or moved voter. Calls `onResult`
 * once, with null or a REQUEST_TIMED_OUT refusal. A recent fetch is not proof enough, because the
 * voter may have stopped since.
 */
export function confirmVoters(
  parts: VoterChangeParts,
  { kind, voter }: VoterChange,
  next: readonly Voter[],
  onResult: (refusal: Refusal | null) => void,
): void {
  const { controllerId, membership } = parts.settings;
  const others = next.filter(({ id }) => id !== controllerId);
  const silent = new Set(others);
  let pendingCount = others.length;
  let isDecided = false;
  const decide = (): void => {
    const isMissing = kind !== "remove" && silent.has(voter);
    const isConfirmed = !isMissing && next.length - silent.size >= majorityOf(next.length);
    if (isDecided || (!isConfirmed && pendingCount > 0)) return;
    isDecided = true;
    onResult(isConfirmed ? null : silenceRefusal(isMissing ? [voter] : [...silent]));
  };
  for (const expected of others) {
    const endpoint = expected === voter ? endpointOn(membership.listenerName, voter) : undefined;
    checkIdentity(parts, { expected, endpoint }, (isAlive) => {
      pendingCount -= 1;
      if (isAlive) silent.delete(expected);
      decide();
    });
  }
  decide();
}

function silenceRefusal(silent: readonly Voter[]): Refusal {
  const sentences = silent.map(
    ({ id, endpoints }) => `Controller ${id} does not respond at ${endpoints.map(endpointText)}.`,
  );
  const message = `${sentences.join(" ")} The voters are unchanged. Check the active controller's log for the cause.`;
  return new Refusal(ErrorCode.REQUEST_TIMED_OUT, message);
}

function invalid(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}

function endpointText({ name, host, port }: Endpoint): string {
  return `${name}://${host.includes(":") ? `[${host}]` : host}:${port}`;
}
