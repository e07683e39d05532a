/** The state and the services with which the gateway looks for a cluster's leader. */

import type { Timers } from "../../bindings/timers.ts";
import type { ControllerTransport } from "./controller-transport.ts";
import type { SearchBackoff } from "./search-backoff.ts";

/** What the gateway remembers between requests. An outdated leader only costs another attempt. */
export interface LeaderCache {
  leaderId: number | null;
  /** The cluster ID, which never changes once the cluster exists. */
  clusterId: string | null;
  /** The committed offset in the last reply that had one. */
  offset?: number;
  /** When each controller last failed to serve a read that names an offset (`read-order.ts`). */
  failedReadsMs?: Map<number, number>;
}

/** What all calls to one cluster share. */
export interface SearchContext {
  readonly transport: ControllerTransport;
  readonly cache: LeaderCache;
  readonly timers: Timers;
  readonly backoff: SearchBackoff;
}
