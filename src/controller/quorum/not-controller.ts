/**
 * The responses of a controller that is not active: NOT_CONTROLLER for Kafka clients, and an
 * `ApiFailure` for the gateway. The client may have come to us because the leader has stopped
 * responding, so we also check that the leader is alive.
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

/**
 * Runs `steps`, and responds with NOT_CONTROLLER if they are aborted because leadership was lost.
 */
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
