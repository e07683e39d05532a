/**
 * Limits Kafka connections without CLUSTER_ACTION. A request is decoded before its permissions can be checked, and a refusal
 * repeats each of its entries, so a client without any permission could otherwise keep a controller busy.
 */

import { ConnectionRank } from "../../limits/connection-limit.ts";
import type { LimitName } from "../../limits/limit-counts.ts";
import { RateLimit } from "../../limits/rate-limit.ts";
import { Operation } from "../../protocol/acl-vocabulary.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { Callers } from "../authorization/callers.ts";
import type { Settings } from "../quorum/settings.ts";
import type { KafkaConnection } from "./kafka-connection.ts";

/** For the requests of one connection that are incomplete or unanswered. */
const MAX_BYTES = 65_536;
/** For all connections of a principal. A request counts once, and again for each `BYTES_PER_REQUEST` and each further chunk. */
const REQUESTS_PER_SECOND = 100;
const BURST_SECONDS = 5;
const BYTES_PER_REQUEST = 256;
/** For the large responses of a principal. A small request can ask for megabytes. */
const RESPONSE_BYTES_PER_SECOND = 2 * 1024 * 1024;
const LARGE_RESPONSE_BYTES = 16_384;

interface Parts {
  readonly settings: Settings;
  readonly callers: Callers;
}

export class UntrustedClients {
  readonly #rate = new RateLimit(REQUESTS_PER_SECOND, { burstSeconds: BURST_SECONDS });
  readonly #responseBytes = new RateLimit(RESPONSE_BYTES_PER_SECOND, {
    burstSeconds: BURST_SECONDS,
  });

  /** Counts the frames that have just arrived. Returns the limit for which the connection must be closed, or null. */
  exceededLimit(
    parts: Parts,
    connection: KafkaConnection,
    frames: readonly Uint8Array[],
    nowMs: number,
  ): LimitName | null {
    if (isTrusted(parts, connection)) return null;
    const { principal } = connection.client;
    const bytes = frames.reduce((sum, { length }) => sum + length, connection.bufferedBytes);
    if (bytes > MAX_BYTES) return "request-bytes";
    if (frames.length === 0 && this.#rate.take(principal, nowMs) > 0) return "request-rate";
    for (const { length } of frames) {
      if (this.#rate.take(principal, nowMs) > 0) return "request-rate";
      this.#rate.charge(principal, Math.floor(length / BYTES_PER_REQUEST), nowMs);
    }
    return null;
  }

  /** Counts a response, also one whose connection has been closed. */
  onResponse(parts: Parts, connection: KafkaConnection, bytes: number, nowMs: number): void {
    if (bytes < LARGE_RESPONSE_BYTES || connection.rank >= ConnectionRank.BROKER) return;
    if (!isTrusted(parts, connection))
      this.#responseBytes.charge(connection.client.principal, bytes, nowMs);
  }

  /** To be asked in the turn of a request, because the responses of those that waited before it count. */
  mayRespond(parts: Parts, connection: KafkaConnection, nowMs: number): boolean {
    // An ACL can give the same principal CLUSTER_ACTION at another address.
    return (
      this.#responseBytes.allows(connection.client.principal, nowMs) || isTrusted(parts, connection)
    );
  }
}

function isTrusted({ settings, callers }: Parts, { client }: KafkaConnection): boolean {
  if (!settings.config.authorizerEnabled) return true;
  const caller = callers.ofConnection(client, { request: "", clientId: "" });
  return caller.authorize(onCluster(Operation.CLUSTER_ACTION), { quiet: true });
}
