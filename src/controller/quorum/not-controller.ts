/**
 * What a controller that is not active responds: to Kafka requests an error, to the gateway an
 * `ApiFailure`. The client is looking for the active controller, perhaps because that has stopped
 * responding, so this one checks whether it is alive.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Steps } from "../../base/steps.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ApiFailure } from "../call-data/api.ts";
import type { Responder } from "./responder.ts";

/** What a controller needs to refer a client to the leader. */
export type LeaderHint = Pick<Replica, "leaderId" | "epoch" | "checkLeader">;

/** Kafka's own text for NOT_CONTROLLER. `leaderId` is -1 while no leader is known. */
export function notControllerMessage(leaderId: number): string {
  if (leaderId === -1) return "No controller appears to be active.";
  return `The active controller appears to be node ${leaderId}.`;
}

/** Refuses a Kafka request because this controller is not active. */
export function refuseAsNotController(replica: LeaderHint, responder: Responder): void {
  replica.checkLeader();
  responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(replica.leaderId));
}

/** The `not-controller` reply, with the leader that the gateway should try next. */
export function notControllerReply(replica: LeaderHint): ApiFailure {
  replica.checkLeader();
  return { kind: "not-controller", leaderId: replica.leaderId, epoch: replica.epoch };
}

/** Refuses a request whose steps are aborted, because this controller is no longer active. */
export function* refusedWhenAborted<T>(
  steps: Steps<T>,
  responder: Pick<Responder, "refuse">,
): Steps<T> {
  let isEnded = false;
  try {
    const result = yield* steps;
    isEnded = true;
    return result;
  } finally {
    if (!isEnded) responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
  }
}
