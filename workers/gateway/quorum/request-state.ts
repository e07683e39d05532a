/** What the gateway learns about one HTTP request while it serves it. */

import type { Consistency } from "../../../src/controller/call-data/api.ts";
import type { Idempotency } from "../../../src/controller/call-data/idempotency.ts";
import type { OffsetAndEpoch } from "../../../src/controller/call-data/offset-and-epoch.ts";
import type { Staleness } from "../../../src/controller/call-data/read-replica.ts";
import type { RequestIdentity } from "../../../src/controller/call-data/request-identity.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import { newUuid } from "../http/kafka-uuid.ts";

/** When the Worker received a request, if it has waited before the application saw it. */
export const EARLIER_ARRIVALS = new WeakMap<Request, number>();

/**
 * The middleware fills in what the calls to controllers need. Those calls then fill in what the
 * response headers and the log line need.
 */
export class RequestState {
  readonly id: string = newUuid();
  /** When the gateway received the request, on its own clock. */
  readonly arrivalMs: number;
  /** The part of the path that names the cluster; empty without one. */
  basePath = "";
  /** Null before authentication and on routes that need none. */
  identity: RequestIdentity | null = null;
  /**
   * Whether the request has the bootstrap token, which authorizes only creating and managing
   * clusters.
   */
  hasBootstrapToken = false;
  /** The client's idempotency key; null when the request has none. */
  idempotency: Idempotency | null = null;
  /** The consistency that the request asks for. */
  consistency: Consistency = { kind: "committed" };
  /** On Cloudflare, the region that is nearest to the client, if that is known. */
  region: string | undefined;
  /** The offset and epoch of the last reply. */
  asOf: OffsetAndEpoch | null = null;
  /** The highest `Staleness` of the replies; null unless they come from `quorate follow`. */
  stalenessMs: number | null = null;
  /** Whether the reply is the stored response to an earlier request with the same key. */
  isReplayed = false;
  /** The pattern of the route, for the log and the metrics; empty without one. */
  route = "";
  /**
   * For the log: the error of the platform behind a 503, or why a WebSocket was refused. The
   * messages of other routes can quote the request, so they are not logged.
   */
  refusal: string | undefined;
  /**
   * `FaultObserver.lastRejection` when this request began. Only a later failure can explain its
   * 503.
   */
  earlierRejection: object | null = null;
  /**
   * Whether a success gets no log line. Clients repeat such a request every few seconds, and
   * Cloudflare bills for logs.
   */
  isRoutine = false;

  constructor(arrivalMs: number) {
    this.arrivalMs = arrivalMs;
  }

  noteStaleness(reply: ApiReply & Staleness): void {
    const { stalenessMs } = reply;
    if (stalenessMs != null) this.stalenessMs = Math.max(stalenessMs, this.stalenessMs ?? 0);
  }

  /** Pins further reads of this request to the offset of the last reply. */
  pinReadOffset(): void {
    if (this.asOf === null) throw new Error("Cannot pin the read offset: no reply was received");
    this.consistency = { kind: "at-offset", offset: this.asOf.offset, anywhere: false };
  }
}
