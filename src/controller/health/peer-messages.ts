/**
 * Rare requests between controllers that are not part of Raft. They also work while a controller has no usable log. A request
 * begins with the API key -2, which Kafka connections reject, so only the channel between controllers can carry it.
 *
 *     request: API key int16 | JSON { kind, body, attachment }
 *     response: JSON { ...body, attachment }, or no bytes if the receiver does not serve this kind
 */

import type { Endpoint } from "../../raft/voter-set.ts";

/** A request to another controller. Results in exactly one `peer-response` or `peer-failure`. */
export interface PeerCall {
  kind: "peer-call";
  /** The node id. Below -1 it stands for an entry of controller.quorum.bootstrap.servers, whose node id is unknown. */
  voterId: number;
  /** The advertised endpoint, which can change between calls. Null if it is unknown: a host that needs it fails the call. */
  endpoint: Endpoint | null;
  correlationId: number;
  bytes: Uint8Array;
  timeoutMs: number;
}

/** A call before the node has added the endpoint. */
export type UnaddressedCall = Omit<PeerCall, "endpoint">;

/** The name of a message. The type parameters are the bodies of its request and response, which must be JSON objects. */
export type MessageKind<Request extends object, Response extends object> = string & {
  readonly bodies?: [Request, Response];
};

const KEY = [0xff, 0xfe] as const;
/** Raft's correlation ids are below this one. */
const FIRST_CORRELATION_ID = 2 ** 31;
const NO_RESPONSE = new Uint8Array(0);

type Handler<Body, Result> = (body: Body, nowMs: number) => Result;

/** Whether a request of a peer is such a message. */
export function isPeerMessage(bytes: Uint8Array): boolean {
  return bytes[0] === KEY[0] && bytes[1] === KEY[1];
}

export class PeerMessages {
  readonly #send: (call: UnaddressedCall) => void;
  readonly #timeoutMs: number;
  readonly #handlers = new Map<string, Handler<never, object>>();
  /** By correlation id. */
  readonly #pending = new Map<number, Handler<never, void>>();
  #sent = 0;
  #attachment: object | undefined;
  #onAttachment: Handler<never, void> | undefined;

  constructor(send: (call: UnaddressedCall) => void, timeoutMs: number) {
    this.#send = send;
    this.#timeoutMs = timeoutMs;
  }

  /** Sets the handler for the requests of a kind. */
  serve<Request extends object, Response extends object>(
    kind: MessageKind<Request, Response>,
    handler: Handler<Request, Response>,
  ): void {
    this.#handlers.set(kind, handler);
  }

  /** Adds `own` to every request and response, and passes what other controllers have added to `onReceived`. */
  attach<Attachment extends object>(
    own: Attachment,
    onReceived: Handler<Partial<Attachment>, void>,
  ): void {
    this.#attachment = own;
    this.#onAttachment = onReceived;
  }

  /** Calls `onResult` once, in a later event: with null if the call fails or the voter does not serve this kind. */
  request<Request extends object, Response extends object>(
    voterId: number,
    kind: MessageKind<Request, Response>,
    body: Request,
    onResult: Handler<Response | null, void>,
  ): void {
    const correlationId = FIRST_CORRELATION_ID + (this.#sent++ % FIRST_CORRELATION_ID);
    this.#pending.set(correlationId, onResult);
    const bytes = Uint8Array.of(...KEY, ...this.#encode({ kind, body }));
    this.#send({ kind: "peer-call", voterId, correlationId, bytes, timeoutMs: this.#timeoutMs });
  }

  /** The response to a request. */
  respond(request: Uint8Array, nowMs: number): Uint8Array {
    const { kind = "", body = {} } = (this.#decode(request.subarray(KEY.length), nowMs) ?? {}) as {
      kind?: string;
      body?: object;
    };
    const handler = this.#handlers.get(kind);
    return handler === undefined ? NO_RESPONSE : this.#encode(handler(body as never, nowMs));
  }

  /** Handles a response, or with null a failure. False if the call is not one of these messages. */
  onResult(correlationId: number, response: Uint8Array | null, nowMs: number): boolean {
    const onResult = this.#pending.get(correlationId);
    if (onResult === undefined) return false;
    this.#pending.delete(correlationId);
    onResult((response && this.#decode(response, nowMs)) as never, nowMs);
    return true;
  }

  #encode(message: object): Uint8Array {
    return new TextEncoder().encode(JSON.stringify({ ...message, attachment: this.#attachment }));
  }

  #decode(bytes: Uint8Array, nowMs: number): object | null {
    const decoded: { attachment?: unknown } | null = decode(bytes);
    if (decoded === null) return null;
    const { attachment, ...message } = decoded;
    if (attachment != null) this.#onAttachment?.(attachment as never, nowMs);
    return message;
  }
}

function decode(bytes: Uint8Array): object | null {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return typeof value === "object" ? value : null;
  } catch {
    return null;
  }
}
