/**
 * Which errors are temporary and which are final, for the client, the bridge, the command and the
 * console. Only a response with an `error_code` is a verdict of the cluster. Proxies and the
 * platform send pages of their own with any status, also 401 and 404.
 */

import { NOT_MODIFIED, QuorateError } from "./quorate-error.ts";

/** `quorate follow` never serves this request. */
const NOT_IMPLEMENTED = 501;

/** The HTTP status with which the cluster has refused a request; null for any other error. */
export function verdictOf(error: unknown): number | null {
  if (!(error instanceof QuorateError)) return null;
  // A 304 cannot have a body.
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
 * Whether the cluster has refused a secret that a rotation has replaced. The secret must not be
 * sent again: the cluster would take that for a theft, and revoke its successor.
 */
export function isReplacedSecret(error: unknown): boolean {
  return error instanceof QuorateError && isDenial(error) && error.reason === "replaced-secret";
}

/**
 * Whether a server that is no gateway has answered, and reports neither a failure nor an overload.
 * The error is temporary, but for the first request of a program a wrong URL is more likely.
 */
export function suggestsWrongUrl(error: unknown): boolean {
  if (!(error instanceof QuorateError) || verdictOf(error) !== null) return false;
  return error.status !== null && error.status < 500 && error.status !== 429;
}
