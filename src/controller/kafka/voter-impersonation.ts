/**
 * Prevents clients on Kafka connections from acting as voters: a forged vote or acknowledgement could break consensus. On a
 * controller listener a request in the name of a voter needs the rights of that voter. Hosts without such listeners have an
 * internal link between controllers, and no connection has these rights.
 */

import type { ApiName, RequestOf } from "../../protocol/apis.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";
import { soleMetadataPartition } from "../../raft/metadata-partition.ts";

/** The replica id of an anonymous observer: it gets committed records, and the leader does not track its progress. */
const NO_REPLICA_ID = -1;

/** The id of the voter in whose name a request is sent, or null. An invalid request for an election has the id -1. */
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

/** The request with the replica id of a voter removed, or null for the APIs that only voters may use. */
export function asObserver(api: ApiName, body: object, voters: readonly Voter[]): object | null {
  switch (api) {
    case "vote":
    case "beginQuorumEpoch":
    case "endQuorumEpoch":
    case "updateRaftVoter":
      return null;
    case "fetch":
      return fetchAsObserver(body as RequestOf<"fetch">, voters);
    case "fetchSnapshot": {
      const { replicaId } = body as RequestOf<"fetchSnapshot">;
      return voters.some(({ id }) => id === replicaId)
        ? { ...body, replicaId: NO_REPLICA_ID }
        : body;
    }
    default:
      return body;
  }
}

function fetchAsObserver(request: RequestOf<"fetch">, voters: readonly Voter[]): object {
  const isVoter = voters.some(
    ({ id }) => id === request.replicaId || id === request.replicaState.replicaId,
  );
  if (!isVoter) return request;
  const replicaState = { ...request.replicaState, replicaId: NO_REPLICA_ID };
  return { ...request, replicaId: NO_REPLICA_ID, replicaState };
}
