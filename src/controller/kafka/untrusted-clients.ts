/**
 * Limits Kafka connections without CLUSTER_ACTION. A request is decoded before its permissions can be checked, and a refusal
 * repeats each of its entries, so a client without any permission could otherwise keep a controller busy.
 */

import type { LimitName } from "../../limits/limit-counts.ts";
import { RateLimit } from "../../limits/rate-limit.ts";
import { Operation } from "../../protocol/acl-vocabulary.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { Callers } from "../authorization/callers.ts";
import type { Settings } from "../quorum/settings.ts";
import type { KafkaConnection } from "./kafka-connection.ts";

/** For the requests of one connection that are incomplete or unanswered. */
const MAX_BYTES = 65_536;
/** For all connections of a principal. A request counts once, and again for each `BYTES_PER_REQUEST`. */
const REQUESTS_PER_SECOND = 100;
const BURST_SECONDS = 5;
const BYTES_PER_REQUEST = 256;

export class UntrustedClients {
  readonly #rate = new RateLimit(REQUESTS_PER_SECOND, { burstSeconds: BURST_SECONDS });

  /** Counts the frames that have just arrived. Returns the limit for which the connection must be closed, or null. */
  exceededLimit(
    { settings, callers }: { readonly settings: Settings; readonly callers: Callers },
    connection: KafkaConnection,
    frames: readonly Uint8Array[],
    nowMs: number,
  ): LimitName | null {
    if (!settings.config.authorizerEnabled) return null;
    const caller = callers.ofConnection(connection.client, { request: "", clientId: "" });
    if (caller.authorize(onCluster(Operation.CLUSTER_ACTION), { quiet: true })) return null;
    const bytes = frames.reduce((sum, { length }) => sum + length, connection.bufferedBytes);
    if (bytes > MAX_BYTES) return "request-bytes";
    for (const { length } of frames) {
      if (this.#rate.take(caller.principal, nowMs) > 0) return "request-rate";
      this.#rate.charge(caller.principal, Math.floor(length / BYTES_PER_REQUEST), nowMs);
    }
    return null;
  }
}
