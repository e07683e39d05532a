/** Starts and controls the operation that moves replicas. Kafka has no such requests. */

import { Refusal } from "../../../../base/refusal.ts";
import type { Steps } from "../../../../base/steps.ts";
import { type Decision, responseOnly } from "../../../../state/model/decision.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import {
  decideOperationChange,
  type OperationContext,
} from "../../../../state/operations/decide-operation-change.ts";
import { APACHE_ADVICE } from "../../../../state/operations/operation.ts";
import type { OperationStatus } from "../../../../state/operations/operation-status.ts";
import { REQUESTED_CHANGE, type RequestedChange } from "../../../call-data/operations.ts";
import type { Caller } from "../../authorization/caller.ts";
import {
  mayDescribe,
  resolvingTopics,
  visibleOperation,
} from "../../reads/queries/read-operations.ts";
import { alterCluster } from "../../reads/queries/read-permissions.ts";
import { changeCall, withReply } from "./gateway-change.ts";

/** What the requests are called in the audit log. */
const REQUEST_NAMES: Readonly<Record<RequestedChange["what"], string>> = {
  start: "StartOperation",
  pause: "PauseOperation",
  resume: "ResumeOperation",
  cancel: "CancelOperation",
  rate: "SetOperationRate",
  recommission: "RecommissionBroker",
};

export const operationCalls = {
  "change-operation": changeCall({
    input: { change: REQUESTED_CHANGE },
    reply: "operation-changed",
    name: ({ change }) => REQUEST_NAMES[change.what],
    resources({ change }) {
      const subject = change.what === "start" ? change.goal : change;
      if ("brokerIds" in subject) return subject.brokerIds.map((id) => `Broker:${id}`);
      if ("partitions" in subject)
        return [...new Set(subject.partitions.map(({ topic }) => `Topic:${topic}`))];
      return [`Topic:${"topic" in subject ? subject.topic : "any"}`];
    },
    // The permission of AlterPartitionReassignments.
    permission: alterCluster,
    isValidation: ({ change }) => change.what === "start" && change.validateOnly === true,
    *decide({ change }, { parts, active, caller, cause, nowMs }) {
      const { metadata, clock, replica, peerMessages } = parts;
      const { isMixed, description } = peerMessages.apachePeers;
      const view = metadata.view();
      const context: OperationContext = {
        principal: cause.principal,
        timeMs: clock.timeMs(nowMs),
        epoch: replica.epoch,
        mixedQuorum: isMixed ? description : null,
        mayDescribe: (topic) => mayDescribe(caller, topic),
      };
      const decision = yield* active.scope.policies.enforcing(view, { caller, nowMs }, (policies) =>
        deciding(change, view, caller, { ...context, policies }),
      );
      return withReply(decision, (status) => ({
        operation: visibleOperation(status, caller),
      }));
    },
    underApache: { reply: (leader) => leader.refusal(APACHE_ADVICE) },
  }),
};

function* deciding(
  change: RequestedChange,
  view: MetadataView,
  caller: Caller,
  context: OperationContext,
): Steps<Decision<OperationStatus | Refusal>> {
  if (change.what !== "start") return yield* decideOperationChange(change, view, context);
  const goal =
    change.goal.kind === "assignments"
      ? change.goal
      : yield* resolvingTopics(view, change.goal, caller);
  if (goal instanceof Refusal) return responseOnly(goal);
  const decision = yield* decideOperationChange({ ...change, goal }, view, context);
  return change.validateOnly === true ? responseOnly(decision.response) : decision;
}
