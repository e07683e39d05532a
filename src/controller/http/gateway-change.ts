/** What all changes of the gateway have in common. */

import { present } from "../../base/assert.ts";
import { ErrorCode, errorName } from "../../base/error-code.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ActiveController } from "../active/active-controller.ts";
import type { Leadership } from "../active/leadership.ts";
import type { ApiReply } from "../api/api.ts";
import { lastCommitted, type OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import type { Responder } from "../quorum/responder.ts";

/** The active controller in the turn of an authenticated HTTP change. */
export function activeOf({ leadership }: { readonly leadership: Leadership }): ActiveController {
  return present(leadership.active, "Only the active controller authenticates a change");
}

/** The responder of a change of the gateway. `replyOf` creates the reply from the response of its decision. */
export function gatewayResponder(
  replica: Replica,
  reply: (reply: ApiReply) => void,
  replyOf: (response: object, at: OffsetAndEpoch) => ApiReply,
): Responder {
  return {
    reply,
    respond(response, asOf) {
      const { offset, epoch } = asOf ?? lastCommitted(replica);
      reply(replyOf(response, { offset, epoch }));
    },
    refuse(error, message, nothingWritten = false) {
      // The gateway takes `not-controller` as proof that nothing was written. A pending write has an unknown outcome.
      if (nothingWritten && error === ErrorCode.NOT_CONTROLLER) reply(notControllerReply(replica));
      else reply({ kind: "refused", error: errorName(error), message });
    },
  };
}
