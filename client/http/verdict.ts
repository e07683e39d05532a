/**
 * Tells temporary errors from final ones, for the client, the bridge, the CLI and the console.
 *
 * The HTTP status alone is not enough, because proxies and the platform send their own error pages
 * with any status, even 401 and 404. We trust only a response with an `error_code`, and call its
 * status the cluster's verdict.
 */

import { NOT_MODIFIED, QuorateError } from "./quorate-error.ts";

/** A read replica (`quorate follow`) returns this status for reads that it can never serve. */
const NOT_IMPLEMENTED = 501;

/** The HTTP status with which the cluster has refused a request; null for any other error. */
export function verdictOf(error: unknown): number | null {
  if (!(error instanceof QuorateError)) return null;
  // A 304 cannot have a body, so it counts without an error code.
  return error.errorCode !== null || error.status === NOT_MODIFIED ? error.status : null;
}

/**
 * Whether the same request can succeed later without anything being corrected: there is no verdict,
 * or the cluster reports an overload or a failure of its own.
 */
export function isTemporary(error: unknown): boolean {
  if (!(error instanceof QuorateError)) return false;
  const status = verdictOf(error);
  return status === null || status === 429 || (status >= 500 && status !== NOT_IMPLEMENTED);
}

/** Whether the cluster has refused the token or its permissions. */
export function isDenial(error: unknown): boolean {
  const status = verdictOf(error);
  return status === 401 || status === 403;
}

/**
 * Whether the cluster refused a secret because it has been rotated. Do not send that secret again:
 * the cluster would assume that it was stolen, and revoke the new secret too.
 */
export function isReplacedSecret(error: unknown): boolean {
  return error instanceof QuorateError && isDenial(error) && error.reason === "replaced-secret";
}

/** Whether the cluster has lost the storage of all its controllers, and has to be recovered. */
export function isClusterLost(error: unknown): error is QuorateError {
  return error instanceof QuorateError && error.reason === "cluster-lost";
}

/** Whether the request has failed because of a limit of the Cloudflare account. */
export function isAccountLimit(error: unknown): boolean {
  return error instanceof QuorateError && error.reason === "account-limit";
}

/** Whether Cloudflare Access has stopped the request. The error's message has the remedies. */
export function isStoppedByAccess(error: unknown): boolean {
  return error instanceof QuorateError && error.reason === "cloudflare-access";
}

/**
 * Whether something other than a gateway answered, without reporting a failure or an overload. Such
 * an error counts as temporary, but on a program's first request a wrong URL is more likely.
 */
export function suggestsWrongUrl(error: unknown): boolean {
  if (!(error instanceof QuorateError) || verdictOf(error) !== null) return false;
  if (isAccountLimit(error)) return false;
  return error.status !== null && error.status < 500 && error.status !== 429;
}
