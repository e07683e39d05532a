/** Handlers for Raft and for the description and registration of controllers. */

import { WorkCost } from "../../../../base/work-budget.ts";
import type { RequestOf } from "../../../../protocol/apis.ts";
import { decideControllerRegistration } from "../../../../state/brokers/decide-controller-registration.ts";
import { errorFields, responseOnly } from "../../../../state/model/decision.ts";
import { clusterOperations } from "../../authorization/authorization.ts";
import { controllerRegistrationRefusal } from "../../authorization/voter-rights.ts";
import type { Declarations, ErrorFields } from "./declaration.ts";
import { describeCluster } from "./describe-cluster.ts";
import { consensus, localRead, nodeMutation } from "./handler.ts";

const describeQuorum = consensus("describeQuorum");

const describeClusterNow = localRead<"describeCluster">(
  (view, request, { version, caller, listenerName }, { settings, replica }) =>
    describeCluster(request, version, view, {
      clusterId: settings.document.clusterId,
      leaderId: replica.leaderId,
      listenerName,
      authorizedOperations: () => clusterOperations(caller),
    }),
);

const RAFT = { permission: "CLUSTER_ACTION", lane: "at-once" } as const;

export const QUORUM_APIS = {
  fetch: { ...RAFT, errorBody: fetchError, handle: consensus("fetch") },
  vote: { ...RAFT, handle: consensus("vote") },
  beginQuorumEpoch: { ...RAFT, handle: consensus("beginQuorumEpoch") },
  endQuorumEpoch: { ...RAFT, handle: consensus("endQuorumEpoch") },
  describeQuorum: {
    permission: "DESCRIBE",
    lane: "read",
    errorBody: (_request, error, version) =>
      version >= 2 ? error : { errorCode: error.errorCode },
    hasGenericErrorText: true,
    handle(parts, request, context) {
      parts.budget.spend(WorkCost.REPLICA * parts.replica.trackedReplicaCount);
      return describeQuorum(parts, request, context);
    },
  },
  fetchSnapshot: { ...RAFT, handle: consensus("fetchSnapshot") },
  describeCluster: {
    permission: "ALTER",
    lane: "read",
    // Wait for an election to finish. If the response names no leader, Kafka's admin client does
    // not ask again, and hangs until it times out.
    handle(parts, request, context): undefined {
      parts.leadership.whenLeaderIsKnown(context.nowMs, () =>
        describeClusterNow(parts, request, context),
      );
    },
  },
  controllerRegistration: {
    permission: "CLUSTER_ACTION",
    lane: "client",
    resources: ({ controllerId }) => [`Controller:${controllerId}`],
    hasGenericErrorText: true,
    handle: nodeMutation((view, request, { caller }, { settings }) => {
      const refusal = controllerRegistrationRefusal(settings, caller, request.controllerId);
      if (refusal !== null) return responseOnly(errorFields(refusal));
      return decideControllerRegistration(request, view);
    }),
  },
} satisfies Declarations;

const FIRST_FETCH_WITH_ERROR = 7;
const FIRST_FETCH_WITH_IDS = 13;

/**
 * Fetches with topic names have the error in each partition; fetches with topic ids (KIP-516) have
 * it at the top.
 */
function fetchError(request: RequestOf<"fetch">, { errorCode }: ErrorFields, version: number) {
  const { sessionId, topics } = request;
  if (version >= FIRST_FETCH_WITH_IDS) return { errorCode, sessionId };
  const responses = topics.map(({ topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1n,
      records: new Uint8Array(0),
    })),
  }));
  return version >= FIRST_FETCH_WITH_ERROR ? { errorCode, sessionId, responses } : { responses };
}
