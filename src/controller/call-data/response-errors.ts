/** Reads the outcome of a change from its Kafka response, whatever its API. */

import { ErrorCode, type ErrorName, errorName } from "../../base/error-code.ts";

/** The first error code in a response, at any depth; 0 when there is none. */
export function firstErrorCode(response: object): number {
  for (const code of errorCodes(response)) if (code !== ErrorCode.NONE) return code;
  return ErrorCode.NONE;
}

/**
 * False if the whole request was refused, or every one of its entries. ELECTION_NOT_NEEDED counts
 * as a success. `response` must be fully decoded, so that each entry has an error code.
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

/** The errors after which a client repeats its request with the same idempotency key. */
const TEMPORARY_ERRORS: readonly ErrorName[] = [
  "THROTTLING_QUOTA_EXCEEDED",
  "BROKER_NOT_AVAILABLE",
  "NOT_CONTROLLER",
  "REQUEST_TIMED_OUT",
];

/**
 * Whether a refusal can be stored under an idempotency key: none of its errors is temporary, and
 * not all are about a missing permission.
 */
export function isStorableRefusal(response: object): boolean {
  const errors = [...new Set(errorCodes(response))].map(errorName);
  if (errors.some((name) => TEMPORARY_ERRORS.includes(name))) return false;
  return errors.some((name) => name !== "NONE" && !name.endsWith("_AUTHORIZATION_FAILED"));
}

function* errorCodes(part: unknown): Generator<number> {
  if (part === null || typeof part !== "object" || part instanceof Uint8Array) return;
  for (const [name, value] of Object.entries(part)) {
    if (name === "errorCode") yield Number(value);
    else yield* errorCodes(value);
  }
}
