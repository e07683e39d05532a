/**
 * Finds out whether tokens and ACLs are really enforced. The gateway's own settings are not enough
 * to tell, because the controllers may still be running an earlier deployment.
 */

import type { QuorumClient } from "./quorum-client.ts";

/**
 * Returns the two response fields. Each is true only if it holds for the gateway and for every
 * running controller, because any of them could be the next leader.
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
