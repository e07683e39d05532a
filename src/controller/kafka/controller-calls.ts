/** Serves ControllerCall on a controller listener. It needs no metadata, so it also works while the controller recovers. */

import { ErrorCode } from "../../base/error-code.ts";
import type { Refusal } from "../../base/refusal.ts";
import {
  type ControllerCall,
  type ControllerIdentity,
  encodeCallError,
  encodeCallResponse,
} from "../../protocol/controller-call.ts";
import type { RelayedCallEffect } from "../api/relayed-call.ts";

/** What the node contributes. */
export interface CallHandlers {
  identity(): Omit<ControllerIdentity, "refusal">;
  /**
   * The response to a ConfirmLeader request or a peer message, which is empty after a failure. Null for other bytes: a request
   * of Raft must pass the check of the voter that it names.
   */
  respondToOwnMessage(request: Uint8Array, nowMs: number): Uint8Array | null;
}

interface CallContext {
  readonly connectionId: number;
  /** Why the client must not act as the controller `senderId`; null if it may. */
  readonly refusal: Refusal | null;
  readonly nowMs: number;
}

/** Returns the response with its length prefix, or the effect by which the host executes a call of a gateway. */
export function serveControllerCall(
  handlers: CallHandlers,
  { correlationId, kind, payload }: ControllerCall,
  { connectionId, refusal, nowMs }: CallContext,
): Uint8Array | RelayedCallEffect {
  const reason = refusal && (refusal.message ?? "");
  if (kind === "identify") {
    // Brokers learn both ids too. A controller at a wrong address needs them to name its mistake.
    const identity: ControllerIdentity = { ...handlers.identity(), refusal: reason };
    return encodeCallResponse(correlationId, new TextEncoder().encode(JSON.stringify(identity)));
  }
  if (refusal !== null) return encodeCallError(correlationId, refusal.errorCode, reason ?? "");
  if (kind === "gateway") return { kind: "relayed-call", connectionId, correlationId, payload };
  const response = handlers.respondToOwnMessage(payload, nowMs);
  if (response !== null) return encodeCallResponse(correlationId, response);
  return encodeCallError(correlationId, ErrorCode.INVALID_REQUEST, "The message is unknown.");
}
