/**
 * Prevents clients on Kafka connections from acting as voters: a forged vote or acknowledgement
 * could break consensus. On a controller listener a request in the name of a voter needs the rights
 * of that voter. Hosts without such listeners have an internal link between controllers, and no
 * connection has these rights.
 */

import type { ApiName, RequestOf } from "../../../protocol/apis.ts";
import { soleMetadataPartition } from "../../../raft/metadata-partition.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { ControllerConfig } from "../../config/controller-config.ts";

/**
 * The replica id of an anonymous observer: it gets committed records, and the leader does not track
 * its progress.
 */
const NO_REPLICA_ID = -1;

/** Whether an id belongs to a voter, or is bound to a principal and may become one. */
export function isVoterId(
  { voterPrincipals }: ControllerConfig,
  replica: Pick<Replica, "voters">,
  id: number,
): boolean {
  return voterPrincipals.has(id) || replica.voters().some((voter) => voter.id === id);
}

/**
 * Returns the voter that a request claims to be from, or null. -1 for a malformed election request.
 */
export function claimedVoterId(
  api: ApiName,
  body: object,
  isVoter: (id: number) => boolean,
): number | null {
  switch (api) {
    case "vote":
      return soleMetadataPartition((body as RequestOf<"vote">).topics)?.replicaId ?? NO_REPLICA_ID;
    case "beginQuorumEpoch":
    case "endQuorumEpoch": {
      const { topics } = body as RequestOf<"beginQuorumEpoch">;
      return soleMetadataPartition(topics)?.leaderId ?? NO_REPLICA_ID;
    }
    case "fetch": {
      // Each version has only one of the two fields.
      const { replicaId, replicaState } = body as RequestOf<"fetch">;
      return [replicaId, replicaState.replicaId].find(isVoter) ?? null;
    }
    case "fetchSnapshot":
      return [(body as RequestOf<"fetchSnapshot">).replicaId].find(isVoter) ?? null;
    case "updateRaftVoter":
      return (body as RequestOf<"updateRaftVoter">).voterId;
    default:
      return null;
  }
}

/**
 * Makes a fetch anonymous if it uses a voter's ID. Returns null for APIs that only voters may use.
 */
export function asObserver(
  api: ApiName,
  body: object,
  isVoter: (id: number) => boolean,
): object | null {
  switch (api) {
    case "vote":
    case "beginQuorumEpoch":
    case "endQuorumEpoch":
    case "updateRaftVoter":
      return null;
    case "fetch":
      return fetchAsObserver(body as RequestOf<"fetch">, isVoter);
    case "fetchSnapshot": {
      const { replicaId } = body as RequestOf<"fetchSnapshot">;
      return isVoter(replicaId) ? { ...body, replicaId: NO_REPLICA_ID } : body;
    }
    default:
      return body;
  }
}

function fetchAsObserver(request: RequestOf<"fetch">, isVoter: (id: number) => boolean): object {
  if (!isVoter(request.replicaId) && !isVoter(request.replicaState.replicaId)) return request;
  const replicaState = { ...request.replicaState, replicaId: NO_REPLICA_ID };
  return { ...request, replicaId: NO_REPLICA_ID, replicaState };
}
