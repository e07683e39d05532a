/**
 * Carries Quorate's own messages between controllers, such as clock comparisons and recovery
 * reports. They are rare, are not part of Raft, and work even while a controller has no usable log.
 * A part defines a `MessageKind`, answers it with `serve`, and sends it with `request`.
 *
 * The format is:
 * - Request: the int16 -2, which is not a Kafka API key, then JSON `{ kind, body, attachment }`. On
 *   a Kafka connection, this is the payload of a ControllerCall.
 * - Response: JSON `{ ...body, attachment }`, or no bytes if the request is unknown or refused.
 */

import * as v from "valibot";
import { parseClientJson } from "../../../base/client-json.ts";
import { attempt, MalformedError } from "../../../base/malformed-error.ts";
import { APIS, type ApiName, type RequestInit, type ResponseOf } from "../../../protocol/apis.ts";
import { decodePeerResponse, encodeRequest } from "../../../protocol/request-frame.ts";
import type { Endpoint } from "../../../raft/membership/voter-set.ts";
import { ApachePeers } from "../apache-peers.ts";

/** A request to another controller. Results in exactly one `peer-response` or `peer-failure`. */
export interface PeerCall {
  kind: "peer-call";
  /**
   * The node id. Negative if it is unknown: -1 for a call to an address, less for an entry of
   * controller.quorum.bootstrap.servers.
   */
  voterId: number;
  /**
   * The advertised endpoint, which can change between calls. Null if it is unknown: a host that
   * needs it fails the call.
   */
  endpoint: Endpoint | null;
  correlationId: number;
  bytes: Uint8Array;
  timeoutMs: number;
  /**
   * True if the receiver will answer at once, even though the request may be a Fetch. The host must
   * not queue it behind a fetch that is waiting for records.
   */
  isImmediate?: boolean;
}

/**
 * A call whose endpoint the node still has to look up, unless the caller gave an explicit address.
 */
export type UnaddressedCall = Omit<PeerCall, "endpoint"> & { readonly endpoint?: Endpoint };

/** A voter, or a controller at an address. The `voterId` is then as in `PeerCall`. */
export type Receiver = number | { readonly voterId: number; readonly endpoint: Endpoint };

/**
 * A kind of message. Its bodies can come from the network, so we validate them with these schemas
 * before a handler sees them.
 */
export interface MessageKind<Request extends object, Response extends object> {
  readonly name: string;
  readonly request: v.GenericSchema<unknown, Request>;
  readonly response: v.GenericSchema<unknown, Response>;
}

/** An offset, a time or a counter. */
export const COUNT = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** A node id or an epoch. */
export const ID = v.pipe(COUNT, v.maxValue(2 ** 31 - 1));
export const ENDPOINT = v.object({ name: v.string(), host: v.string(), port: ID });

const ENVELOPE = v.object({ kind: v.string(), body: v.unknown() });
const KEY = [0xff, 0xfe] as const;
/** Parsing is not charged to the work budget, so messages must be small. */
const MAX_MESSAGE_BYTES = 262_144;
const MAX_OBSERVER_REQUEST_BYTES = 8192;
/** Raft's correlation ids are below this one. */
const FIRST_CORRELATION_ID = 2 ** 31;
const NO_RESPONSE = new Uint8Array(0);

type Handler<Body, Result> = (body: Body, nowMs: number) => Result;
/**
 * `version` is set if a Kafka response has a different version from the request that we encoded.
 */
type OnResponse = (response: Uint8Array | null, nowMs: number, version?: number) => void;
type Server = (body: unknown, senderId: number | null, nowMs: number) => object | null;

/** Whether a peer's request is one of Quorate's own messages. */
export function isPeerMessage(bytes: Uint8Array): boolean {
  return bytes[0] === KEY[0] && bytes[1] === KEY[1];
}

export class PeerMessages {
  /** The Apache controllers, which understand none of these messages. */
  readonly apachePeers = new ApachePeers();
  readonly #send: (call: UnaddressedCall) => void;
  readonly #timeoutMs: number;
  readonly #handlers = new Map<string, Server>();
  readonly #forObservers = new Map<string, () => object>();
  /** By correlation id. */
  readonly #pending = new Map<number, OnResponse>();
  /** The callers of `requestShared`, by kind and receiver. */
  readonly #shared = new Map<string, Handler<never, void>[]>();
  #sent: number;
  #attachment: object | undefined;
  #onAttachment: Handler<never, void> | undefined;

  /** `firstMessage` is the number from which the correlation ids count. */
  constructor(send: (call: UnaddressedCall) => void, timeoutMs: number, firstMessage = 0) {
    this.#sent = firstMessage;
    this.#send = send;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Sets the handler for the requests of a kind. `senderOf` returns the only controller that may
   * send a request, or null if any may.
   */
  serve<Request extends object, Response extends object>(
    kind: MessageKind<Request, Response>,
    senderOf: (request: Request) => number | null,
    handler: Handler<Request, Response>,
  ): void {
    this.#handlers.set(kind.name, (body, senderId, nowMs) => {
      const request = checked(kind.request, body);
      return request && isFrom(senderOf(request), senderId) ? handler(request, nowMs) : null;
    });
  }

  /**
   * Also answers `kind` for observers, which may read the log but not act as voters. The request
   * body is ignored.
   */
  serveObservers<Response extends object>(
    kind: MessageKind<object, Response>,
    response: () => Response,
  ): void {
    this.#forObservers.set(kind.name, response);
  }

  /**
   * Answers an observer, without our attachment. Null unless `serveObservers` covers the request.
   */
  respondToObserver(request: Uint8Array): Uint8Array | null {
    if (request.length > MAX_OBSERVER_REQUEST_BYTES) return null;
    const message =
      isPeerMessage(request) && checked(ENVELOPE, decode(request.subarray(KEY.length)));
    const response = message && this.#forObservers.get(message.kind)?.();
    return response ? new TextEncoder().encode(JSON.stringify(response)) : null;
  }

  /**
   * Adds `own` to every request and response, and passes what other controllers have added to
   * `onReceived`.
   */
  attach<Attachment extends { readonly controllerId: number }>(
    own: Attachment,
    onReceived: Handler<Partial<Attachment>, void>,
  ): void {
    this.#attachment = own;
    this.#onAttachment = onReceived;
  }

  /**
   * Calls `onResult` once, in a later event: with null if the call fails or the receiver does not
   * serve this kind.
   */
  request<Request extends object, Response extends object>(
    to: Receiver,
    kind: MessageKind<Request, Response>,
    body: Request,
    onResult: Handler<Response | null, void>,
    timeoutMs = this.#timeoutMs,
  ): void {
    const receiver = typeof to === "number" ? { voterId: to } : to;
    const senderId = receiver.voterId < 0 ? null : receiver.voterId;
    const correlationId = this.#begin((response, nowMs) => {
      onResult(response && checked(kind.response, this.#decode(response, senderId, nowMs)), nowMs);
    });
    const bytes = Uint8Array.of(...KEY, ...this.#encode({ kind: kind.name, body }));
    this.#send({ kind: "peer-call", ...receiver, correlationId, bytes, timeoutMs });
  }

  /**
   * Like `request`, for a message without a body. If the same request is already pending, we share
   * its response, so that clients cannot make us flood a peer.
   */
  requestShared<Response extends object>(
    to: Receiver,
    kind: MessageKind<object, Response>,
    onResult: Handler<Response | null, void>,
    timeoutMs: number,
  ): void {
    const key = `${kind.name} ${JSON.stringify(to)}`;
    const waiting = this.#shared.get(key) ?? [];
    this.#shared.set(key, waiting);
    waiting.push(onResult);
    if (waiting.length > 1) return;
    const onResponse = (response: Response | null, nowMs: number): void => {
      this.#shared.delete(key);
      for (const handler of waiting) handler(response as never, nowMs);
    };
    this.request(to, kind, {}, onResponse, timeoutMs);
  }

  /**
   * Like `request`, but sends a Kafka request. It must be one that the receiver answers without a
   * long poll.
   */
  requestKafka<N extends ApiName>(
    to: Receiver,
    api: N,
    body: RequestInit<N>,
    onResult: Handler<ResponseOf<N> | null, void>,
  ): void {
    const { maxVersion: version } = APIS[api].request;
    const correlationId = this.#begin((bytes, nowMs, negotiated = version) => {
      const response = bytes && attempt(() => decodePeerResponse(api, negotiated, bytes));
      onResult(
        response === null || response instanceof MalformedError ? null : response.body,
        nowMs,
      );
    });
    const bytes = encodeRequest({ api, version, correlationId: 0, clientId: "quorate", body });
    const receiver = typeof to === "number" ? { voterId: to } : to;
    this.#send({
      kind: "peer-call",
      ...receiver,
      correlationId,
      bytes,
      timeoutMs: this.#timeoutMs,
      isImmediate: true,
    });
  }

  #begin(onResponse: OnResponse): number {
    const correlationId = FIRST_CORRELATION_ID + (this.#sent++ % FIRST_CORRELATION_ID);
    this.#pending.set(correlationId, onResponse);
    return correlationId;
  }

  /** Whether there is a handler for the kind of a request. */
  serves(request: Uint8Array): boolean {
    const message = checked(ENVELOPE, decode(request.subarray(KEY.length)));
    return message !== null && this.#handlers.has(message.kind);
  }

  /** Whether one of these messages waits for the result with this id. */
  isPending(correlationId: number): boolean {
    return this.#pending.has(correlationId);
  }

  /**
   * Answers a request from controller `senderId`. A null `senderId` is trusted to send anything.
   */
  respond(request: Uint8Array, senderId: number | null, nowMs: number): Uint8Array {
    const message = checked(ENVELOPE, this.#decode(request.subarray(KEY.length), senderId, nowMs));
    const response = message && this.#handlers.get(message.kind)?.(message.body, senderId, nowMs);
    return response == null ? NO_RESPONSE : this.#encode(response);
  }

  /** Delivers a response, or null for a failed call. Returns false if the call was not ours. */
  onResult(
    correlationId: number,
    response: Uint8Array | null,
    nowMs: number,
    version?: number,
  ): boolean {
    const onResult = this.#pending.get(correlationId);
    if (onResult === undefined) return false;
    this.#pending.delete(correlationId);
    onResult(response, nowMs, version);
    return true;
  }

  #encode(message: object): Uint8Array {
    return new TextEncoder().encode(JSON.stringify({ ...message, attachment: this.#attachment }));
  }

  #decode(bytes: Uint8Array, senderId: number | null, nowMs: number): object | null {
    const decoded: { attachment?: { controllerId?: unknown } | null } | null = decode(bytes);
    if (decoded === null) return null;
    const { attachment, ...message } = decoded;
    const isOwn = attachment != null && isFrom(attachment.controllerId ?? -1, senderId);
    if (isOwn) this.#onAttachment?.(attachment as never, nowMs);
    return message;
  }
}

function isFrom(requiredId: unknown, senderId: number | null): boolean {
  return requiredId === null || senderId === null || requiredId === senderId;
}

function decode(bytes: Uint8Array): object | null {
  if (bytes.length > MAX_MESSAGE_BYTES) return null;
  try {
    const value: unknown = parseClientJson(new TextDecoder().decode(bytes));
    return typeof value === "object" ? value : null;
  } catch {
    return null;
  }
}

function checked<Body>(schema: v.GenericSchema<unknown, Body>, value: unknown): Body | null {
  const result = v.safeParse(schema, value, { abortEarly: true });
  return result.success ? result.output : null;
}
