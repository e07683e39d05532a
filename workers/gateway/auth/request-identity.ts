/** The claimed identity of a request: its credentials and address. The controllers verify it. */

import type { RequestIdentity } from "../../../src/controller/call-data/request-identity.ts";
import { clientHost } from "../../../src/controller/requests/authorization/client-host.ts";
import type { Access } from "./access.ts";
import { credentialsOf, missingToken } from "./bearer.ts";

const LOOPBACK = "127.0.0.1";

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

/** The host for ACLs and logs. Requests without an address come from this machine. */
export function hostOrLoopback(address: string | null): string {
  return address ?? LOOPBACK;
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
