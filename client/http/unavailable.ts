/**
 * Lets the status commands and the console carry on when a read fails. A 503 is expected while the
 * cluster has no active controller. After other failures, they say what they could not check.
 */

import { messageOf, QuorateError } from "./quorate-error.ts";
import { isAccountLimit, isTemporary, verdictOf } from "./verdict.ts";

export interface FailedRead {
  /** Completes the sentence "Cannot check". */
  readonly subject: string;
  readonly error: unknown;
}

/** The subject of a failed read of the quorum's members. */
export const MEMBERS_SUBJECT = "for faults and overdue backups";

/**
 * Returns the call's result, or null if it fails with 503. Throws if the reason is a limit of the
 * Cloudflare account, because the advice for failed controllers would then mislead.
 */
export function unlessUnavailable<T>(call: Promise<T>): Promise<T | null> {
  return call.catch((error: unknown) => {
    if (isUnavailable(error) && !isAccountLimit(error)) return null;
    throw error;
  });
}

/**
 * The message of a readiness check that fails with 503, and otherwise null. Another failure, such
 * as a proxy that hides the route, is added to `failedReads`.
 */
export function outageOf(
  check: Promise<unknown>,
  failedReads: FailedRead[],
): Promise<string | null> {
  const onFailure = noteFailure(failedReads, "whether changes can be committed");
  return check.then(
    () => null,
    (error: unknown) => (isUnavailable(error) ? error.message : (onFailure(error) ?? null)),
  );
}

/**
 * Returns a function for `catch` that adds the error to `failedReads`. It rethrows errors that
 * concern every request, such as an invalid token or a limit of the account.
 */
export function noteFailure(failedReads: FailedRead[], subject: string) {
  return (error: unknown): undefined => {
    if (!isTemporary(error) || isAccountLimit(error)) throw error;
    failedReads.push({ subject, error });
  };
}

/** Says why a read has failed, without quoting the web page of a proxy. */
export function failureSentence(error: unknown): string {
  if (error instanceof QuorateError && error.status !== null && verdictOf(error) === null)
    return `The response has the status ${error.status}, and is not from Quorate. Check any proxy in between.`;
  return messageOf(error);
}

function isUnavailable(error: unknown): error is QuorateError {
  return verdictOf(error) === 503;
}
