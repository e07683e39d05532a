/**
 * One Kafka connection: splits the byte stream into requests, and sends the responses in the order of the requests,
 * whichever is ready first (https://kafka.apache.org/protocol#protocol_network).
 */

import { allocateBytes } from "../../base/byte-slab.ts";
import { FrameSplitter } from "../../protocol/frame-splitter.ts";
import { ANONYMOUS } from "../../state/model/principal.ts";
import type { VerifiedCredentials } from "../api/request-identity.ts";
import type { ConnectionClient } from "../authorization/callers.ts";
import { clientHost } from "../authorization/client-host.ts";

/** A client with more requests in flight is disconnected. Kafka's own clients have at most 100. */
const MAX_REQUESTS_IN_FLIGHT = 200;
const LOOPBACK = "127.0.0.1";

/** The place of one response in the order of its connection. */
export interface ResponseSlot {
  /** The response with its length prefix; null until it is ready. */
  bytes: Uint8Array | null;
  /** The request stays in memory until then. */
  readonly requestBytes: number;
}

interface KafkaConnectionOptions {
  readonly connectionId: number;
  readonly openedMs: number;
  readonly maxRequestBytes: number;
  /** The address of the client; loopback when it is unknown. */
  readonly host?: string | undefined;
  /** The access token that the connection was opened with; undefined without authentication. */
  readonly credentials?: VerifiedCredentials | undefined;
}

export class KafkaConnection {
  readonly connectionId: number;
  readonly openedMs: number;
  readonly client: ConnectionClient;
  /** Null for a connection without authentication. */
  readonly credentials: VerifiedCredentials | null;
  /** The number of requests that wait to be decoded. Later ones must not overtake them. */
  undecoded = 0;
  /** True once the host is told that this is a connection of a registered broker. */
  isOfBroker = false;
  readonly #splitter: FrameSplitter;
  readonly #slots: ResponseSlot[] = [];

  constructor({
    connectionId,
    openedMs,
    maxRequestBytes,
    host = LOOPBACK,
    credentials,
  }: KafkaConnectionOptions) {
    this.connectionId = connectionId;
    this.#splitter = new FrameSplitter(maxRequestBytes);
    this.openedMs = openedMs;
    this.client = {
      host: clientHost(host),
      listener: null,
      principal: credentials?.principal ?? ANONYMOUS,
      proof: credentials === undefined ? "none" : "access-token",
    };
    this.credentials = credentials ?? null;
  }

  /** The memory of incomplete requests, of those without a response, and of responses that wait for an earlier one. */
  get bufferedBytes(): number {
    let sum = this.#splitter.bufferedBytes;
    for (const { bytes, requestBytes } of this.#slots) sum += bytes?.length ?? requestBytes;
    return sum;
  }

  /** The number of requests whose response is not sent yet. */
  get inFlight(): number {
    return this.#slots.length;
  }

  /** Adds received bytes, and returns the requests that are now complete. Throws MalformedError. */
  receive(bytes: Uint8Array): Uint8Array[] {
    return this.#splitter.push(bytes);
  }

  /** Reserves the place of the next response; null when too many requests are in flight. */
  reserve(requestBytes: number): ResponseSlot | null {
    if (this.#slots.length >= MAX_REQUESTS_IN_FLIGHT) return null;
    const slot: ResponseSlot = { bytes: null, requestBytes };
    this.#slots.push(slot);
    return slot;
  }

  /** Removes and returns the responses that can be sent: those that are ready, up to the first that is not. */
  takeReady(): Uint8Array | null {
    let count = 0;
    let size = 0;
    for (const { bytes } of this.#slots) {
      if (bytes === null) break;
      count += 1;
      size += bytes.length;
    }
    if (count === 0) return null;
    if (count === 1) return this.#slots.shift()?.bytes ?? null;
    const frames = allocateBytes(size);
    let position = 0;
    for (const { bytes } of this.#slots.splice(0, count)) {
      if (bytes === null) continue;
      frames.set(bytes, position);
      position += bytes.length;
    }
    return frames;
  }
}
