/** What the errors of its requests mean for a broker session. */

import { QuorateError } from "../http/quorate-error.ts";
import { isTemporary } from "../http/verdict.ts";

const STALE_BROKER_EPOCH = 40903;
const DUPLICATE_REGISTRATION = 40904;

/** Whether a request of the start can succeed later. */
export function canSucceedLater(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false;
  return error.errorCode === DUPLICATE_REGISTRATION || isTemporary(error);
}

/** An error that is not from a request comes from a listener of the program. */
export function isFinal(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return true;
  return error.errorCode === STALE_BROKER_EPOCH;
}

/** Adds to the refusal of a broker's watch what its operator has to know. */
export function aheadError(error: QuorateError): QuorateError {
  return new QuorateError(
    `${error.message} This broker keeps serving, but gets no further metadata. Before you restart it, read docs/reference/broker-protocol.md#after-a-restore.`,
    error,
  );
}
