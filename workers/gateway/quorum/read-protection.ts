/**
 * Finds out which access control is in force. Controllers can get a new deployment later than the
 * gateway, so its own variables do not tell.
 */

import type { QuorumClient } from "./quorum-client.ts";

/**
 * The fields of a response. Each is true only if it holds for the gateway and for every running
 * controller, because any of them can lead next.
 */
export async function readProtection(quorumClient: QuorumClient) {
  const { isRequired, hasAuthorizer = false } = quorumClient.access;
  const replies = await quorumClient.callEach({ kind: "status" });
  const all = [...replies.values()].flatMap((reply) =>
    reply.kind === "status" ? (reply.status.protection ?? []) : [],
  );
  return {
    is_authentication_required: isRequired && all.every((one) => one.requiresToken),
    has_authorizer: hasAuthorizer && all.every((one) => one.hasAuthorizer),
  };
}
