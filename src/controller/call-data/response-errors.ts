/** Reads the outcome of a change from its Kafka response, whatever its API. */

import { ErrorCode } from "../../base/error-code.ts";

/** The first error code in a response, at any depth; 0 when there is none. */
export function firstErrorCode(response: object): number {
  for (const code of errorCodes(response)) if (code !== ErrorCode.NONE) return code;
  return ErrorCode.NONE;
}

/**
 * False when the request as a whole was refused, or each of its entries. An election that is not
 * needed is a success. `response` is decoded, so each entry has its error code.
 */
export function isSuccess(response: object): boolean {
  const { errorCode = ErrorCode.NONE, ...entries } = response as { errorCode?: number };
  if (errorCode !== ErrorCode.NONE) return false;
  let hasRefusal = false;
  for (const code of errorCodes(entries)) {
    if (code === ErrorCode.NONE || code === ErrorCode.ELECTION_NOT_NEEDED) return true;
    hasRefusal = true;
  }
  return !hasRefusal;
}

function* errorCodes(part: unknown): Generator<number> {
  if (part === null || typeof part !== "object" || part instanceof Uint8Array) return;
  for (const [name, value] of Object.entries(part)) {
    if (name === "errorCode") yield Number(value);
    else yield* errorCodes(value);
  }
}
