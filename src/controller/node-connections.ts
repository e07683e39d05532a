/** The Kafka connections of a node: turns their bytes into requests, and closes those that are invalid or exceed a limit. */

import { attempt, MalformedError } from "../base/malformed-error.ts";
import { Refusal } from "../base/refusal.ts";
import { WorkCost } from "../base/work-budget.ts";
import { BufferLimit } from "../limits/buffer-limit.ts";
import { isFromBroker } from "./kafka/broker-connections.ts";
import { ConnectionTokens, connectionToken, TOKEN_INVALID } from "./kafka/connection-tokens.ts";
import { KafkaConnection, type ResponseSlot } from "./kafka/kafka-connection.ts";
import { type FrameParts, handleFrame, readFrame } from "./kafka/kafka-requests.ts";
import { UntrustedClients } from "./kafka/untrusted-clients.ts";
import type { NodeEvent } from "./node-event.ts";
import type { NodeOutbox } from "./node-outbox.ts";
import type { ControllerMetrics } from "./quorum/controller-metrics.ts";
import type { Responder } from "./quorum/responder.ts";

interface NodeConnectionsOptions {
  readonly outbox: NodeOutbox;
  readonly metrics: ControllerMetrics;
  /** The memory for all connections. */
  readonly maxBytes: number;
  /** Null until the controller is formatted. */
  readonly parts: () => FrameParts | null;
}

/**
 * The part of the memory that one connection can use. The largest request is an AlterPartition for all partitions of a broker:
 * 72 bytes for each topic with one partition and three replicas.
 */
const SHARE_OF_CONNECTION = 2 / 3;
/** Smaller requests, such as heartbeats and fetches, are decoded even if the work budget is spent. */
const LARGE_REQUEST_BYTES = 1024;

export class NodeConnections {
  readonly #outbox: NodeOutbox;
  readonly #metrics: ControllerMetrics;
  readonly #parts: () => FrameParts | null;
  readonly #maxRequestBytes: number;
  readonly #buffers: BufferLimit<KafkaConnection>;
  readonly #connections = new Map<number, KafkaConnection>();
  readonly #untrusted = new UntrustedClients();
  readonly #connectionTokens = new ConnectionTokens();
  /** Responders without a response, by connection. Raft drops their parked fetches when the connection closes. */
  readonly #responders = new Map<number, Set<Responder>>();
  /** Connections that got a response in this event while they had other requests in flight. */
  readonly #pipelining = new Set<KafkaConnection>();

  constructor({ outbox, metrics, maxBytes, parts }: NodeConnectionsOptions) {
    this.#outbox = outbox;
    this.#metrics = metrics;
    this.#parts = parts;
    this.#maxRequestBytes = Math.floor(maxBytes * SHARE_OF_CONNECTION);
    this.#buffers = new BufferLimit(maxBytes);
  }

  get size(): number {
    return this.#connections.size;
  }

  nextDeadlineMs(): number {
    return this.#connectionTokens.nextDeadlineMs();
  }

  connect(
    { connectionId, host, credentials }: Extract<NodeEvent, { kind: "connected" }>,
    nowMs: number,
  ): void {
    const connection = new KafkaConnection({
      connectionId,
      host,
      credentials,
      openedMs: nowMs,
      maxRequestBytes: this.#maxRequestBytes,
    });
    this.#connections.set(connectionId, connection);
    this.#responders.set(connectionId, new Set());
    this.#connectionTokens.add(connection, nowMs);
  }

  /** To be called after each batch of events: closes connections whose token is invalid, or whose responses pile up. */
  settle(nowMs: number): void {
    for (const connection of this.#pipelining) {
      this.#pipelining.delete(connection);
      this.#limitMemory(connection);
    }
    const parts = this.#parts();
    if (parts === null) return;
    for (const connection of this.#connectionTokens.takeInvalid(parts, nowMs)) {
      this.#close(connection, TOKEN_INVALID);
    }
  }

  onBytes(connectionId: number, bytes: Uint8Array, nowMs: number): void {
    const connection = this.#connections.get(connectionId);
    // Bytes that a client sent before it noticed that its connection was closed.
    if (connection === undefined) return;
    // Its previous request may be answered, and must not make the next one look old.
    if (connection.bufferedBytes === 0) this.#buffers.remove(connection);
    const frames = attempt(() => connection.receive(bytes));
    if (frames instanceof MalformedError) {
      this.#close(connection, frames.message);
      return;
    }
    const parts = this.#parts();
    const limit = parts && this.#untrusted.exceededLimit(parts, connection, frames, nowMs);
    if (limit !== null) {
      this.#metrics.exceededLimits[limit] += 1;
      this.#close(connection, `limit exceeded without CLUSTER_ACTION: ${limit}`);
      return;
    }
    for (const frame of frames) {
      this.#onFrame(connection, frame, nowMs);
      if (!this.#connections.has(connectionId)) return;
    }
    this.#limitMemory(connection);
  }

  #limitMemory(connection: KafkaConnection): void {
    const isTooLarge = connection.inFlight > 1 && connection.bufferedBytes > this.#maxRequestBytes;
    for (const evicted of isTooLarge ? [connection] : this.#buffers.update(connection)) {
      this.#metrics.exceededLimits["request-bytes"] += 1;
      this.#close(evicted, "the requests of clients occupy too much memory");
    }
  }

  #onFrame(connection: KafkaConnection, frame: Uint8Array, nowMs: number): void {
    const parts = this.#parts();
    if (parts === null) {
      this.#close(connection, "this controller is not formatted");
      return;
    }
    const slot = connection.reserve(frame.length);
    if (slot === null) {
      this.#close(connection, "too many requests are waiting for responses");
      return;
    }
    const { budget, scheduler } = parts;
    // The largest requests are decoded in parts, which count for themselves.
    const cost =
      frame.length < LARGE_REQUEST_BYTES
        ? 0
        : Math.min((WorkCost.REQUEST_KILOBYTE * frame.length) / 1024, budget.units / 2);
    // A token is checked against every change of tokens and permissions that was acknowledged before.
    const needsState = connection.credentials !== null && scheduler.isAdmissionBehind;
    const mustWait = connection.undecoded > 0 || (cost > 0 && (needsState || budget.isSpent));
    const run = (startedMs: number): undefined => {
      connection.undecoded -= 1;
      budget.spend(cost);
      this.#onRequest(connection, frame, slot, startedMs);
    };
    connection.undecoded += 1;
    if (mustWait) scheduler.schedule({ lane: "read", run });
    else if (needsState) scheduler.afterAdmissionChange(run);
    else run(nowMs);
  }

  #onRequest(
    connection: KafkaConnection,
    frame: Uint8Array,
    slot: ResponseSlot,
    nowMs: number,
  ): void {
    const parts = this.#parts();
    // The connection may have been closed since the request arrived.
    if (parts === null || !this.#connections.has(connection.connectionId)) return;
    const token = connectionToken(parts, connection, nowMs);
    if (token instanceof Refusal) {
      this.#close(connection, token.message ?? TOKEN_INVALID);
      return;
    }
    const responders = this.#responders.get(connection.connectionId);
    let responder: Responder | null = null;
    const reply = (bytes: Uint8Array): void => {
      slot.bytes = bytes;
      if (responder !== null) responders?.delete(responder);
      if (!this.#connections.has(connection.connectionId)) return;
      this.#outbox.markReady(connection);
      if (connection.inFlight > 1) this.#pipelining.add(connection);
    };
    const request = attempt(() => readFrame(frame));
    if (request instanceof MalformedError) {
      this.#close(connection, request.message);
      return;
    }
    const sender = { kind: "connection", ...connection.client, ...token } as const;
    responder = handleFrame(parts, request, { sender, reply });
    if (responder !== null && slot.bytes === null) responders?.add(responder);
    if (!connection.isOfBroker && isFromBroker(parts, request, sender)) {
      connection.isOfBroker = true;
      this.#outbox.push({ kind: "broker-connection", connectionId: connection.connectionId });
    }
  }

  #close(connection: KafkaConnection, reason: string): void {
    const { connectionId } = connection;
    const bytes = connection.takeReady();
    if (bytes !== null) this.#outbox.push({ kind: "write", connectionId, bytes });
    this.#outbox.push({ kind: "close", connectionId, reason });
    this.remove(connectionId);
  }

  remove(connectionId: number): void {
    const connection = this.#connections.get(connectionId);
    if (connection === undefined) return;
    this.#connectionTokens.remove(connection);
    this.#outbox.remove(connection);
    this.#buffers.remove(connection);
    this.#pipelining.delete(connection);
    for (const responder of this.#responders.get(connectionId) ?? []) {
      this.#parts()?.replica.cancelRequest(responder);
    }
    this.#connections.delete(connectionId);
    this.#responders.delete(connectionId);
  }
}
