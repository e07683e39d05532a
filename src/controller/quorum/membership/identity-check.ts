/**
 * Asks controllers which replica they are, before the leader counts on them or writes their address
 * to the log.
 */

import * as v from "valibot";
import { isUuid, ZERO_UUID } from "../../../base/uuid.ts";
import { confirmationIn, confirmationRequest } from "../../../raft/kafka-substitutes.ts";
import type { Endpoint, ReplicaKey } from "../../../raft/membership/voter-set.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { Settings } from "../../config/settings.ts";
import { isHosted } from "../hosted-quorum.ts";
import {
  ENDPOINT,
  ID,
  type MessageKind,
  type PeerMessages,
  type Receiver,
} from "../peers/peer-messages.ts";

export interface Identity extends ReplicaKey {
  readonly clusterId: string;
  /** The advertised listeners. */
  readonly endpoints: readonly Endpoint[];
}

const IDENTITY: MessageKind<object, Identity> = {
  name: "identity",
  request: v.object({}),
  response: v.object({
    id: ID,
    directoryId: v.pipe(v.string(), v.check(isUuid), v.notValue(ZERO_UUID)),
    clusterId: v.string(),
    endpoints: v.optional(v.array(ENDPOINT), []),
  }),
};

interface IdentityParts {
  readonly settings: Settings;
  readonly peerMessages: PeerMessages;
}

interface LeaderParts extends IdentityParts {
  readonly replica: Pick<Replica, "epoch" | "voters" | "ownEndpoints">;
}

export function ownIdentity({ controllerId: id, membership, document }: Settings): Identity {
  const { directoryId, endpoints } = membership;
  return { id, directoryId, clusterId: document.clusterId, endpoints };
}

export function serveIdentity({ settings, peerMessages }: IdentityParts): void {
  const identity = ownIdentity(settings);
  peerMessages.serve(
    IDENTITY,
    () => null,
    () => identity,
  );
}

/**
 * Calls `onResult` in a later event: with the controller at an endpoint or at the address of a
 * voter, or with null if none of this cluster responds. Takes at most half of the request timeout,
 * because the sender of a change may be a controller that waits for the whole one.
 */
export function askIdentity(
  { settings, peerMessages }: IdentityParts,
  to: Receiver,
  onResult: (found: Identity | null) => void,
): void {
  const onResponse = (found: Identity | null): void =>
    onResult(found?.clusterId === settings.document.clusterId ? found : null);
  const timeoutMs = Math.ceil(settings.config.timing.requestTimeoutMs / 2);
  peerMessages.requestShared(to, IDENTITY, onResponse, timeoutMs);
}

/**
 * Leader only: whether `expected` responds at `endpoint`, or without one at its address as a voter.
 */
export function checkIdentity(
  parts: LeaderParts,
  {
    expected,
    endpoint,
  }: { readonly expected: ReplicaKey; readonly endpoint: Endpoint | undefined },
  onResult: (isConfirmed: boolean) => void,
): void {
  // A hosted quorum finds its controllers by their ids.
  const voterId = isHosted(parts.settings.document) ? expected.id : -1;
  const to = endpoint === undefined ? expected.id : { voterId, endpoint };
  const { apachePeers } = parts.peerMessages;
  const isVoter = parts.replica.voters().some(({ id }) => id === expected.id);
  if (isVoter ? apachePeers.has(expected.id) : apachePeers.isRegistered(expected.id)) {
    checkApache(parts, { expected, to }, onResult);
    return;
  }
  askIdentity(parts, to, (found) =>
    onResult(found?.id === expected.id && found.directoryId === expected.directoryId),
  );
}

/**
 * An Apache controller names neither of its ids, but refuses the announcement of a leader that is
 * meant for other ones.
 */
function checkApache(
  { settings, replica, peerMessages }: LeaderParts,
  { expected, to }: { readonly expected: ReplicaKey; readonly to: Receiver },
  onResult: (isConfirmed: boolean) => void,
): void {
  const { controllerId: leaderId, document } = settings;
  const request = confirmationRequest(
    { leaderId, leaderEpoch: replica.epoch, voterDirectoryId: expected.directoryId },
    { clusterId: document.clusterId, voterId: expected.id },
    replica.ownEndpoints,
  );
  peerMessages.requestKafka(to, "beginQuorumEpoch", request, (response) =>
    onResult(response !== null && confirmationIn(response).leaderId === leaderId),
  );
}
