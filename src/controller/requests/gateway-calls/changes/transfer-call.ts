/** The call that hands the quorum's leadership to another voter. Kafka has no such request. */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import { int32 } from "../../../../limits/call-input.ts";
import { causeRecord } from "../../../../protocol/batch-cause.ts";
import { type Decision, errorFields } from "../../../../state/model/decision.ts";
import { choosing } from "../../../active/leadership-choice.ts";
import { behind } from "../../../active/leadership-transfer.ts";
import { respondWith } from "../../kafka/handlers/voter-handlers.ts";
import { alterCluster } from "../../reads/queries/read-permissions.ts";
import { changeCall } from "./gateway-change.ts";

/** The response when the requested voter leads, or when we have resigned in its favour. */
const DONE = errorFields(null);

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
    decide({ controllerId: id }, turn): Decision<typeof DONE> | null {
      const { parts, active, cause, responder, nowMs } = turn;
      const successor = parts.replica.voters().find((voter) => voter.id === id);
      const isLeader = successor?.id === parts.settings.controllerId;
      if (isLeader) active.transfer.isLeaderChosen = true;
      if (successor === undefined || isLeader) {
        const notFound = new Refusal(ErrorCode.VOTER_NOT_FOUND, `Controller ${id} is not a voter.`);
        respondWith(active, isLeader ? null : notFound, turn);
      } else if (!parts.replica.keepsUp(successor, nowMs)) {
        respondWith(active, behind(successor), turn);
      } else {
        // Make the successor fetch one more record. In an idle cluster, a voter that has just
        // stopped would otherwise look caught up.
        active.pipeline.append({ records: [causeRecord(choosing(id, cause))], atomic: true });
        active.transfer.begin(successor, nowMs, responder, DONE);
      }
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
