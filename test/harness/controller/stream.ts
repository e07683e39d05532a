/** A Kafka connection to a controller of a `Cluster`. */

import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import { ConnectionRank } from "../../../src/limits/connection-limit.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { FrameSplitter } from "../../../src/protocol/frame-splitter.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { Cluster } from "./cluster.ts";

/** The client side of a Kafka connection. */
export class Stream {
  readonly #cluster: Cluster;
  readonly #controllerId: number;
  readonly connectionId: number;
  readonly #splitter = new FrameSplitter(64 * 1024 * 1024);
  readonly frames: Uint8Array[] = [];
  closeReason: string | null = null;
  /** The last `ConnectionRank` that the controller has announced. */
  rank: number | null = null;
  #correlationId = 0;

  constructor(cluster: Cluster, controllerId: number, connectionId: number) {
    this.#cluster = cluster;
    this.#controllerId = controllerId;
    this.connectionId = connectionId;
  }

  received(bytes: Uint8Array): void {
    this.frames.push(...this.#splitter.push(bytes));
  }

  closed(reason: string): void {
    this.closeReason = reason;
  }

  /** True when the controller has recognized a registered broker. */
  get isOfBroker(): boolean {
    return this.rank === ConnectionRank.BROKER;
  }

  /** Sends raw bytes. */
  send(bytes: Uint8Array): void {
    const { connectionId } = this;
    this.#cluster.deliver(this.#controllerId, { kind: "bytes", connectionId, bytes });
  }

  /** Sends a request without waiting. Its response is added to `frames`. */
  post<N extends ApiName>(api: N, body: RequestInit<N>, version?: number): void {
    this.#cluster.deliver(this.#controllerId, this.event(api, body, version));
  }

  /** The event of a request that arrives at the controller. */
  event<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version: number = APIS[api].request.maxVersion,
  ): NodeEvent {
    const correlationId = this.#correlationId++;
    const request = encodeRequest({ api, version, correlationId, clientId: "client", body });
    const bytes = new Uint8Array(4 + request.length);
    new DataView(bytes.buffer).setInt32(0, request.length);
    bytes.set(request, 4);
    return { kind: "bytes", connectionId: this.connectionId, bytes };
  }

  /** Sends a request and advances the time until it has a response. */
  call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version: number = APIS[api].request.maxVersion,
  ): ResponseOf<N> {
    this.post(api, body, version);
    this.#cluster.runUntil(() => this.frames.length > 0, `${api} has a response`);
    return decodeResponse(api, version, this.frames.shift() ?? new Uint8Array(0)).body;
  }
}
