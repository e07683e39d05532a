/** Explains a 503 by the error with which the platform has rejected a call to a Durable Object. */

import { errorText } from "../../bindings/log.ts";
import { HttpError, reasonHeader } from "./kafka-error.ts";

/** Cloudflare's errors have no code. Each key is a part of their message. */
const ACCOUNT_LIMITS = Object.entries({
  "Durable Objects free tier":
    "The Cloudflare account has used up a limit of the Free plan for Durable Objects. Change to the Workers Paid plan, or wait until the daily limits are reset at 00:00 UTC.",
  "spending cap":
    "The Cloudflare account has reached its spending limit for Durable Objects. Raise the limit in Cloudflare's dashboard.",
});

/**
 * If the error was caused by a limit of the Cloudflare account, returns our advice. Otherwise null.
 */
export function accountLimitOf(cause: unknown): string | null {
  const message = errorText(cause);
  return ACCOUNT_LIMITS.find(([part]) => message.includes(part))?.[1] ?? null;
}

/**
 * Adds that advice to an error response. Any other cause goes only to the log, because the client
 * may not be authenticated.
 */
export function withAccountLimit(error: HttpError, cause: unknown): HttpError {
  const sentence = accountLimitOf(cause);
  if (sentence === null) return error;
  const headers = { ...error.headers, ...reasonHeader("account-limit") };
  const message = `${sentence} ${error.message}`;
  return new HttpError(error.status, error.errorCode, message, headers, error.errorName);
}
