/**
 * Prevents clients on Kafka connections from acting as voters: a forged vote or acknowledgement could break consensus.
 * Voters use the internal link between controllers.
 */

import type { ApiName, RequestOf } from "../../protocol/apis.ts";
import type { Voter } from "../../raft/voter-set.ts";

/** The replica id of an anonymous observer: it gets committed records, and the leader does not track its progress. */
const NO_REPLICA_ID = -1;

/** The request with the replica id of a voter removed, or null for the APIs that only voters may use. */
export function asObserver(api: ApiName, body: object, voters: readonly Voter[]): object | null {
  switch (api) {
    case "vote":
    case "beginQuorumEpoch":
    case "endQuorumEpoch":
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
