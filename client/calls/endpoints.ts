/** The endpoints of the HTTP API, with the errors after which each one can be retried. */

import { ENDPOINTS, type Responses } from "../generated/endpoints.ts";
import type { Endpoint } from "../http/endpoint.ts";

export type { Responses };

export type EndpointId = keyof Responses;

/** Endpoints whose response is a page of a list. */
export type ListId = {
  [I in EndpointId]: Responses[I] extends {
    readonly data: readonly unknown[];
    readonly kind: string;
  }
    ? I
    : never;
}[EndpointId];

/** The POST and PATCH endpoints that are safe to retry without an idempotency key. */
const REPEATABLE: readonly EndpointId[] = [
  "createSnapshot",
  "startVerification",
  "updateCluster",
  "undeleteCluster",
  "sendHeartbeat",
  "reportCrash",
  "changeIsrs",
  "assignDirectories",
  "allocateProducerIds",
];

export function endpointOf(id: EndpointId): Endpoint {
  return { ...ENDPOINTS[id], retryOn: retryOn(id) };
}

function retryOn(id: EndpointId): Endpoint["retryOn"] {
  // A 503 can leave a cluster half created, and a retry completes it. After a lost response,
  // however, a retry could fail with 409 because the cluster now exists.
  if (id === "createCluster") return "unavailable";
  if (REPEATABLE.includes(id)) return "any-error";
  const { method, takesKey } = ENDPOINTS[id];
  const isIdempotent = takesKey === true || (method !== "POST" && method !== "PATCH");
  // Without a key, a retry after a lost response could create a second access token.
  return isIdempotent ? "any-error" : "throttled";
}
