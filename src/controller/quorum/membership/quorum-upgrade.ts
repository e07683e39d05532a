/**
 * Prepares the upgrade of a static quorum to kraft.version 1 (KIP-853). Kafka's voters report their
 * directory ids to each leader with UpdateRaftVoter. Here the leader asks for them when it needs
 * them.
 */

import { type Endpoint, endpointOn, type Voter } from "../../../raft/membership/voter-set.ts";
import { askIdentity, type Identity, ownIdentity } from "./identity-check.ts";
import type { VoterChangeParts } from "./voter-changes.ts";

/**
 * Calls `onResult` once: with the static voters and their directory ids, or with the reason why
 * they are unknown.
 */
export function identifyStaticVoters(
  parts: VoterChangeParts,
  onResult: (voters: readonly Voter[] | string) => void,
): void {
  const { settings, replica } = parts;
  const { apachePeers } = parts.peerMessages;
  if (apachePeers.isMixed) {
    onResult(`${apachePeers.description}. Replace them first, and then retry the upgrade.`);
    return;
  }
  const listed = replica.voters();
  const identities = new Map<number, Identity>();
  let pendingCount = listed.length;
  for (const { id } of listed) {
    const onIdentity = (found: Identity | null): void => {
      if (found?.id === id) identities.set(id, found);
      pendingCount -= 1;
      if (pendingCount === 0) onResult(identifiedVoters(parts, listed, identities));
    };
    if (id === settings.controllerId) onIdentity(ownIdentity(settings));
    else askIdentity(parts, id, onIdentity);
  }
}

function identifiedVoters(
  parts: VoterChangeParts,
  listed: readonly Voter[],
  identities: ReadonlyMap<number, Identity>,
): Voter[] | string {
  const voters: Voter[] = [];
  for (const voter of listed) {
    const identity = identities.get(voter.id);
    if (identity === undefined)
      return `Controller ${voter.id} does not respond, and the upgrade needs all voters.`;
    const isLeader = voter.id === parts.settings.controllerId;
    const endpoints = isLeader ? leaderEndpoints(parts, voter, identities) : voter.endpoints;
    voters.push(withIdentity({ ...voter, endpoints }, identity));
  }
  return voters;
}

/**
 * Only the followers know which of the leader's addresses works. We trust the one that fetched
 * last, because a follower that cannot reach us may be trying the wrong address.
 */
function leaderEndpoints(
  { replica }: VoterChangeParts,
  { id }: Voter,
  identities: ReadonlyMap<number, Identity>,
): readonly Endpoint[] {
  const lastFetchMs = (one: Identity): number => replica.progressOf(one.id)[0]?.lastFetchMs ?? -1;
  const [follower] = [...identities.values()]
    .filter(({ leader }) => leader?.id === id)
    .sort((a, b) => lastFetchMs(b) - lastFetchMs(a));
  return follower?.leader === undefined ? replica.ownEndpoints : [follower.leader.endpoint];
}

/**
 * Adds a voter's directory ID, and its other listeners, which brokers may use. We keep the known
 * address because it demonstrably works. A voter that advertises a different address will report it
 * after the upgrade.
 */
function withIdentity(voter: Voter, { directoryId, endpoints }: Identity): Voter {
  const further = endpoints.filter(({ name }) => endpointOn(name, voter) === undefined);
  return { id: voter.id, directoryId, endpoints: [...voter.endpoints, ...further] };
}
