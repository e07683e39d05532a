/**
 * Lets the status commands and the console carry on when a read fails with 503, as it does while
 * the cluster has no active controller. Other errors are rethrown.
 */

import type { QuorateError } from "./quorate-error.ts";
import { verdictOf } from "./verdict.ts";

/** Returns the call's result, or null if it fails with 503. */
export function unlessUnavailable<T>(call: Promise<T>): Promise<T | null> {
  return call.catch((error: unknown) => {
    if (isUnavailable(error)) return null;
    throw error;
  });
}

/** The message of a call that fails with 503; null if it succeeds. */
export async function whyUnavailable(call: Promise<unknown>): Promise<string | null> {
  try {
    await call;
    return null;
  } catch (error) {
    if (isUnavailable(error)) return error.message;
    throw error;
  }
}

function isUnavailable(error: unknown): error is QuorateError {
  return verdictOf(error) === 503;
}
