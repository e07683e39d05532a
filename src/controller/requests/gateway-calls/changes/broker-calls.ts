/**
 * Three changes that Kafka has no request for: broker maintenance, crash reports, and choosing a
 * partition's leader.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { int32, shortText } from "../../../../limits/call-input.ts";
import {
  decideMaintenance,
  MAINTENANCE_CHANGE,
  RESTART_ADVICE,
} from "../../../../state/brokers/decide-maintenance.ts";
import type { ReportOutcome } from "../../../../state/brokers/failure-detector.ts";
import { type Decision, responseOnly } from "../../../../state/model/decision.ts";
import {
  decideChosenLeader,
  LEADER_CHOICE,
} from "../../../../state/partitions/decide-chosen-leader.ts";
import { idsOfBrokersAhead } from "../../../active/brokers-ahead.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import { alterCluster } from "../../reads/queries/read-permissions.ts";
import { CHANGE_TIMEOUT_MS, changeCall, withReply } from "./gateway-change.ts";

export const brokerCalls = {
  /** Enables or disables the maintenance of a broker. */
  "change-maintenance": changeCall({
    input: { change: MAINTENANCE_CHANGE },
    reply: "maintenance-changed",
    name: ({ change }) => (change.what === "enable" ? "EnableMaintenance" : "DisableMaintenance"),
    resources: ({ change }) => [`Broker:${change.brokerId}`],
    permission: alterCluster,
    *decide({ change }, { parts, active, nowMs }) {
      const { metadata, sessions, apachePeers } = active.scope;
      const decision = yield* decideMaintenance(change, metadata.view(), {
        mixedQuorum: apachePeers.isMixed ? apachePeers.description : null,
        aheadIds: idsOfBrokersAhead(parts, metadata.view(), nowMs),
        isOverdue: (broker) => sessions.isOverdue(broker, nowMs),
        isStuck: (broker) => sessions.isStuck(broker, nowMs),
      });
      // The decision can take many events, so start the timeout now.
      const decidedMs = parts.scheduler.nowMs;
      return {
        ...withReply(decision, (broker) => ({ broker })),
        deadlineMs: decidedMs + CHANGE_TIMEOUT_MS,
        onAppended: () => active.continueMaintenance(decidedMs),
      };
    },
    underApache: {
      // Use an error that clients do not retry. In a mixed quorum, a Quorate leader would refuse to
      // start a maintenance too.
      reply: (): ApiFailure => ({
        kind: "refused",
        error: "POLICY_VIOLATION",
        message: `The active controller is an Apache controller, which does not support broker maintenance. ${RESTART_ADVICE}`,
      }),
    },
  }),
  /** A supervisor reports that a broker's process has exited. */
  "report-crash": changeCall({
    input: { brokerId: int32, incarnationId: shortText },
    reply: "crash-reported",
    name: () => "ReportCrash",
    resources: ({ brokerId }) => [`Broker:${brokerId}`],
    permission: () => null,
    // Only the broker's own supervisor can know that the process has exited. Other brokers could
    // merely guess it. An administrator may unregister the broker, and so may do this too.
    denial({ brokerId }, _parts, _sender, caller) {
      const own = `Broker:${brokerId}`;
      if (caller.principal === own || caller.authorize(alterCluster())) return null;
      const message = `Not authorized: reporting a crash of broker ${brokerId} requires a token with the principal ${own}, or ALTER permission on the cluster. This token's principal is ${caller.principal}.`;
      return new ApiRefusal({ kind: "refused", error: "CLUSTER_AUTHORIZATION_FAILED", message });
    },
    isEssential: () => true,
    isChange: false,
    decide(
      { brokerId, incarnationId },
      { active, responder, nowMs },
    ): Decision<{ outcome: ReportOutcome } | Refusal> | null {
      const broker = active.scope.metadata.view().broker(brokerId);
      if (broker?.incarnationId === incarnationId) {
        active.crashReports.add(broker, responder, nowMs);
        return null;
      }
      const message =
        broker === null
          ? `The report was ignored, because broker ${brokerId} is not registered.`
          : `The report was ignored, because broker ${brokerId} is registered with the incarnation_id ${broker.incarnationId}, not ${incarnationId}. Either another process has already taken over, or the reported process did not register with that incarnation_id.`;
      return responseOnly(new Refusal(ErrorCode.STALE_BROKER_EPOCH, message));
    },
  }),
  /** Makes a broker the leader of offline partitions. */
  "choose-leader": changeCall({
    input: { choice: LEADER_CHOICE },
    reply: "leader-chosen",
    name: ({ choice }) => (choice.acceptsDataLoss ? "ChooseLeaderWithDataLoss" : "ChooseLeader"),
    resources: ({ choice }) => [...new Set(choice.partitions.map(({ topic }) => `Topic:${topic}`))],
    permission: alterCluster,
    *decide({ choice }, { parts, active, caller, nowMs }) {
      const view = active.scope.metadata.view();
      const decision = yield* active.scope.policies.enforcing(view, { caller, nowMs }, (policies) =>
        decideChosenLeader(choice, view, policies),
      );
      const deadlineMs = parts.scheduler.nowMs + CHANGE_TIMEOUT_MS;
      return { ...decision, deadlineMs };
    },
    batch: { recordTypes: ["partitionChange"], results: ({ results }) => results },
  }),
};
