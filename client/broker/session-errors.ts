/** Decides whether a broker session retries or ends after an error. */

import { QuorateError } from "../http/quorate-error.ts";
import { isTemporary } from "../http/verdict.ts";

const STALE_BROKER_EPOCH = 40903;
const DUPLICATE_REGISTRATION = 40904;

/**
 * Whether a failed startup request is worth retrying. A duplicate registration is, because the
 * previous process's session may still expire.
 */
export function canSucceedLater(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false;
  return error.errorCode === DUPLICATE_REGISTRATION || isTemporary(error);
}

/**
 * Whether the error ends the session: either the broker's epoch is stale, or one of its callbacks
 * threw. Requests throw `QuorateError`, so any other error comes from a callback.
 */
export function isFinal(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return true;
  return error.errorCode === STALE_BROKER_EPOCH;
}

/** Adds advice for the operator of a broker whose metadata is ahead of the cluster's. */
export function aheadError(error: QuorateError): QuorateError {
  return new QuorateError(
    `${error.message} This broker keeps serving, but gets no further metadata. Before you restart it, read docs/reference/broker-protocol.md#after-a-restore.`,
    error,
  );
}

export function reusedIncarnationError(brokerId: number, incarnationId: string): Error {
  return new Error(
    `Cannot start broker ${brokerId}: its previous process already had the incarnationId ${incarnationId}. Choose a new UUID for each start.`,
  );
}
