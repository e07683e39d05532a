/** The call that hands the quorum's leadership to another voter. Kafka has no such request. */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { int32 } from "../../../../limits/call-input.ts";
import { causeRecord } from "../../../../protocol/batch-cause.ts";
import { errorFields, responseOnly } from "../../../../state/model/decision.ts";
import { choosing } from "../../../active/leadership-choice.ts";
import { notControllerMessage } from "../../../quorum/not-controller.ts";
import { alterCluster } from "../../reads/queries/read-permissions.ts";
import { changeCall } from "./gateway-change.ts";

/** The response when the requested voter leads, or when we have resigned in its favour. */
const DONE: { errorCode: number; errorMessage: string | null } = {
  errorCode: ErrorCode.NONE,
  errorMessage: null,
};

export const transferCalls = {
  /**
   * Replies as soon as we have resigned, so the caller must find out who has won the election. A
   * retry at the winner would hand over again if the voter has lost. If the voter cannot catch up,
   * the reply has REQUEST_TIMED_OUT, and we keep leading.
   */
  "transfer-leadership": changeCall({
    input: { controllerId: int32 },
    reply: "leadership",
    name: () => "TransferLeadership",
    resources: ({ controllerId }) => [`Controller:${controllerId}`],
    permission: alterCluster,
    isChange: false,
    decide({ controllerId: id }, { parts, active, cause, responder, nowMs }) {
      const successor = parts.replica.voters().find((voter) => voter.id === id);
      if (successor === undefined || id === parts.settings.controllerId) {
        const notFound = new Refusal(ErrorCode.VOTER_NOT_FOUND, `Controller ${id} is not a voter.`);
        const response: typeof DONE = successor === undefined ? errorFields(notFound) : DONE;
        if (successor !== undefined) active.transfer.isLeaderChosen = true;
        return { ...responseOnly(response), deadlineMs: 0 };
      }
      const lag = active.transfer.lagRefusal(successor, nowMs);
      if (lag === null) {
        // Make the successor fetch one more record. In an idle cluster, a voter that has just
        // stopped would otherwise look caught up.
        active.pipeline.append({ records: [causeRecord(choosing(id, cause))], atomic: true });
        active.transfer.begin(successor, nowMs, responder, () => responder.respond(DONE, null));
      } else if (active.isNew(nowMs)) {
        // We were only just elected, and may not know the voter's progress yet. Have the gateway
        // retry.
        responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
      } else responder.respond(errorFields(lag), null);
      return null;
    },
    underApache: {
      permission: alterCluster(),
      reply: (leader, { controllerId }, at) =>
        at !== null && controllerId === leader.id
          ? { kind: "leadership" as const, ...DONE, ...at }
          : leader.refusal(),
    },
  }),
};
