/**
 * Prepares the upgrade of a static quorum to kraft.version 1 (KIP-853). Kafka's voters report their
 * directory ids to each leader with UpdateRaftVoter. Here the leader asks for them when it needs
 * them.
 */

import { endpointOn, type Voter } from "../../../raft/membership/voter-set.ts";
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
  // For ourselves, use the address that we have announced, since the followers fetch from there.
  const listed = replica
    .voters()
    .map((one) =>
      one.id === settings.controllerId ? { ...one, endpoints: replica.ownEndpoints } : one,
    );
  const identified = new Map<number, Voter>();
  let pendingCount = listed.length;
  for (const voter of listed) {
    const onIdentity = (found: Identity | null): void => {
      if (found?.id === voter.id) identified.set(voter.id, withIdentity(voter, found));
      pendingCount -= 1;
      if (pendingCount > 0) return;
      const silent = listed.find(({ id }) => !identified.has(id));
      if (silent === undefined) onResult(listed.flatMap(({ id }) => identified.get(id) ?? []));
      else onResult(`Controller ${silent.id} does not respond, and the upgrade needs all voters.`);
    };
    if (voter.id === settings.controllerId) onIdentity(ownIdentity(settings));
    else askIdentity(parts, voter.id, onIdentity);
  }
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
