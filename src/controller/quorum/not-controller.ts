/**
 * What a controller that is not active responds: to Kafka requests an error, to the gateway an `ApiFailure`. The client is
 * looking for the active controller, perhaps because that has stopped responding, so this one checks whether it is alive.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ApiFailure } from "../api/api.ts";
import type { Responder } from "./responder.ts";

/** Kafka's own text for NOT_CONTROLLER. `leaderId` is -1 while no leader is known. */
export function notControllerMessage(leaderId: number): string {
  if (leaderId === -1) return "No controller appears to be active.";
  return `The active controller appears to be node ${leaderId}.`;
}

/** Refuses a Kafka request because this controller is not active. */
export function refuseAsNotController(replica: Replica, responder: Responder): void {
  replica.checkLeader();
  responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(replica.leaderId));
}

/** The `not-controller` reply, with the leader that the gateway should try next. */
export function notControllerReply(replica: Replica): ApiFailure {
  replica.checkLeader();
  return { kind: "not-controller", leaderId: replica.leaderId, epoch: replica.epoch };
}
