/**
 * A hosted quorum is one whose host creates the controllers: a deployment on Cloudflare, or
 * `quorate start`. Its first voters share one format document, and each later one has its own. They
 * have no listeners, and reach each other by their ids.
 */

import type { Uuid } from "../../base/uuid.ts";
import { FIRST_BOOTSTRAP_ID } from "../../raft/membership/peer-endpoints.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import type { ControllerEndpoint } from "../call-data/controller-facts.ts";
import type { FormatDocument, InitialVoter } from "../call-data/format-document.ts";

export function isHosted({ node, joining }: FormatDocument): boolean {
  return node === undefined || joining !== undefined;
}

/** The first voters of a hosted quorum; none for any other. */
export function bootstrapEndpointsOf(document: FormatDocument): readonly ControllerEndpoint[] {
  if (document.node !== undefined) return document.joining?.bootstrapEndpoints ?? [];
  return document.controllers.map(({ id, host, port }) => ({ id, host, port }));
}

/**
 * Builds the format document for a controller that joins, from any other controller's document
 * (`source`). It keeps the first access token, which identifies the administrator, and whose secret
 * must never trigger a revocation.
 */
export function joiningDocument(
  source: FormatDocument,
  { id, directoryId, host, port }: ControllerEndpoint & { readonly directoryId: Uuid },
  voters: readonly InitialVoter[],
): FormatDocument {
  return {
    ...source,
    node: { id, directoryId },
    joining: { host, port, bootstrapEndpoints: bootstrapEndpointsOf(source) },
    controllers: voters.filter((voter) => voter.id !== id),
  };
}

/**
 * Returns the node ID to send a call to. Raft gives bootstrap servers negative IDs, but a hosted
 * quorum routes by node ID, so we look the server up in a joining controller's document.
 */
export function receiverId(voterId: number, document: FormatDocument | null | undefined): number {
  if (voterId >= 0 || document?.joining === undefined) return voterId;
  return document.controllers[FIRST_BOOTSTRAP_ID - voterId]?.id ?? voterId;
}

/**
 * Reconstructs the format document that a voter has lost, from another controller's document and
 * voter list. Null if it is not among those voters, or the quorum is not hosted.
 */
export function documentOfVoter(
  controllerId: number,
  source: FormatDocument,
  voters: readonly Voter[],
): FormatDocument | null {
  const listed = voters.flatMap(({ id, directoryId, endpoints }) =>
    endpoints.slice(0, 1).map(({ host, port }) => ({ id, directoryId, host, port })),
  );
  const self = listed.find(({ id }) => id === controllerId);
  if (self === undefined || !isHosted(source)) return null;
  const isFirstVoter = source.controllers.some((one) => one.directoryId === self.directoryId);
  return source.node === undefined && isFirstVoter ? source : joiningDocument(source, self, listed);
}
