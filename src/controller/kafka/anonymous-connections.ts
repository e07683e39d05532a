/** Limits the time for which a client without credentials keeps a connection of a controller listener without using it. */

import type { KafkaConnection } from "./kafka-connection.ts";

/** The same as for SASL. Kafka's clients send ApiVersions at once. */
const FIRST_REQUEST_TIMEOUT_MS = 10_000;
/** The default of Kafka's connections.max.idle.ms. Its clients close an idle connection a minute earlier. */
const IDLE_TIMEOUT_MS = 600_000;

export class AnonymousConnections {
  /** The deadlines of the connections without a request, and of the others. Each map is in their order. */
  readonly #unused = new Map<KafkaConnection, number>();
  readonly #used = new Map<KafkaConnection, number>();

  /** Ignores the connections of other clients. */
  add(connection: KafkaConnection, nowMs: number): void {
    const { listener, proof } = connection.client;
    if (listener === null || proof !== "none") return;
    this.#unused.set(connection, nowMs + FIRST_REQUEST_TIMEOUT_MS);
  }

  /** To be called for each complete request. */
  onRequest(connection: KafkaConnection, nowMs: number): void {
    if (this.remove(connection)) this.#used.set(connection, nowMs + IDLE_TIMEOUT_MS);
  }

  /** Returns whether the connection had a deadline. */
  remove(connection: KafkaConnection): boolean {
    return this.#unused.delete(connection) || this.#used.delete(connection);
  }

  nextDeadlineMs(): number {
    const [unusedMs = Number.POSITIVE_INFINITY] = this.#unused.values();
    const [usedMs = Number.POSITIVE_INFINITY] = this.#used.values();
    return Math.min(unusedMs, usedMs);
  }

  /** The connections whose deadline has passed. */
  *expired(nowMs: number): Generator<KafkaConnection> {
    for (const deadlines of [this.#unused, this.#used]) {
      for (const [connection, deadlineMs] of deadlines) {
        if (deadlineMs > nowMs) break;
        yield connection;
      }
    }
  }
}
