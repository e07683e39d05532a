/** Asks controllers which replica they are, before the leader counts on them or writes their address to the log. */

import * as v from "valibot";
import type { Endpoint, ReplicaKey } from "../../raft/membership/voter-set.ts";
import { ID, type MessageKind, type PeerMessages } from "../health/peer-messages.ts";
import type { Settings } from "../quorum/settings.ts";

interface Identity extends ReplicaKey {
  readonly clusterId: string;
}

const IDENTITY: MessageKind<object, Identity> = {
  name: "identity",
  request: v.object({}),
  response: v.object({ id: ID, directoryId: v.string(), clusterId: v.string() }),
};

interface IdentityParts {
  readonly settings: Settings;
  readonly peerMessages: PeerMessages;
}

export function serveIdentity({ settings, peerMessages }: IdentityParts): void {
  const { controllerId: id, membership, document } = settings;
  const identity = { id, directoryId: membership.directoryId, clusterId: document.clusterId };
  peerMessages.serve(
    IDENTITY,
    () => null,
    () => identity,
  );
}

/**
 * Calls `onResult` in a later event: whether `expected` has responded at `endpoint`, or without one at its address as a voter.
 * Takes at most half of the request timeout, because the sender of a change may be a controller that waits for the whole one.
 */
export function checkIdentity(
  { settings, peerMessages }: IdentityParts,
  {
    expected,
    endpoint,
  }: { readonly expected: ReplicaKey; readonly endpoint: Endpoint | undefined },
  onResult: (isConfirmed: boolean) => void,
): void {
  const onResponse = (found: Identity | null): void =>
    onResult(
      found?.clusterId === settings.document.clusterId &&
        found.id === expected.id &&
        found.directoryId === expected.directoryId,
    );
  const timeoutMs = Math.ceil(settings.config.timing.requestTimeoutMs / 2);
  peerMessages.request(endpoint ?? expected.id, IDENTITY, {}, onResponse, timeoutMs);
}
