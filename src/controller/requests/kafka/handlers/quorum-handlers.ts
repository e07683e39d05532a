/** Handlers for Raft and for the description and registration of controllers. */

import { WorkCost } from "../../../../base/work-budget.ts";
import { decideControllerRegistration } from "../../../../state/brokers/decide-controller-registration.ts";
import { errorFields, responseOnly } from "../../../../state/model/decision.ts";
import { clusterOperations } from "../../authorization/authorization.ts";
import { controllerRegistrationRefusal } from "../../authorization/voter-rights.ts";
import { describeCluster } from "./describe-cluster.ts";
import { consensus, type Handlers, localRead, mutation } from "./handler.ts";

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

export const QUORUM_HANDLERS = {
  fetch: consensus("fetch"),
  vote: consensus("vote"),
  beginQuorumEpoch: consensus("beginQuorumEpoch"),
  endQuorumEpoch: consensus("endQuorumEpoch"),
  describeQuorum(parts, request, context) {
    parts.budget.spend(WorkCost.REPLICA * parts.replica.trackedReplicaCount);
    return describeQuorum(parts, request, context);
  },
  fetchSnapshot: consensus("fetchSnapshot"),
  // Wait for an election to finish. If the response names no leader, Kafka's admin client does not
  // ask again, and hangs until it times out.
  describeCluster(parts, request, context): undefined {
    parts.leadership.whenLeaderIsKnown(context.nowMs, () =>
      describeClusterNow(parts, request, context),
    );
  },
  controllerRegistration: mutation((view, request, { caller }, { settings }) => {
    const refusal = controllerRegistrationRefusal(settings, caller, request.controllerId);
    if (refusal !== null) return responseOnly(errorFields(refusal));
    return decideControllerRegistration(request, view);
  }),
} satisfies Handlers;
