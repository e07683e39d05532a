/** The claimed identity of a request: its credentials and address. The controllers verify it. */

import type { RequestIdentity } from "../../../src/controller/call-data/request-identity.ts";
import {
  clientHost,
  UNKNOWN_HOST,
} from "../../../src/controller/requests/authorization/client-host.ts";
import { isDev } from "../../bindings/host.ts";
import type { Access } from "./access.ts";
import { credentialsOf, missingToken } from "./bearer.ts";

export const LOOPBACK = "127.0.0.1";

/**
 * The client's address in the trusted header of the deployment; null when there is none. Other
 * headers are ignored, because clients can forge them.
 */
export function clientAddress(
  headers: Headers,
  { addressHeader }: Pick<Access, "addressHeader">,
): string | null {
  const address = addressHeader === null ? null : headers.get(addressHeader);
  return address === null ? null : clientHost(address);
}

/**
 * The host for ACLs and logs. A request without an address comes from this machine or from a
 * service binding, unless Cloudflare has received it from the internet.
 */
export function requestHost(request: Request, access: Pick<Access, "addressHeader">): string {
  return clientAddress(request.headers, access) ?? (isFromEdge(request) ? UNKNOWN_HOST : LOOPBACK);
}

/** Describes what is lost if a request from the internet lacks its address; otherwise null. */
export function addressProblem(request: Request, { addressHeader }: Access): string | null {
  if (addressHeader === null || request.headers.has(addressHeader) || !isFromEdge(request))
    return null;
  return `Requests from the internet lack the header ${addressHeader}. ACLs that allow or deny a single host do not match them, and failed logins are not limited. Turn off "Remove visitor IP headers" for this domain.`;
}

/** Cloudflare names the data centre that has received a request. Miniflare makes one up. */
function isFromEdge(request: Request): boolean {
  return !isDev() && (request as { cf?: { colo?: unknown } }).cf?.colo !== undefined;
}

/** The id and the host of a request. */
type RequestSource = Pick<RequestIdentity, "requestId" | "host">;

/**
 * Returns the claimed identity of a request. Throws 401 for a malformed token, and for a missing
 * one when authentication is required.
 */
export async function requestIdentity(
  headers: Headers,
  origin: RequestSource,
  { isRequired }: Access,
): Promise<RequestIdentity> {
  const credentials = await credentialsOf(headers);
  if (credentials === null && isRequired) throw missingToken();
  return { ...origin, credentials };
}
