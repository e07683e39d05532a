/**
 * The client's methods make their requests through `Calls`. It adds the cluster ID, the idempotency
 * key and the read offsets, passes the request to `Transport`, and parses the response.
 */

import type { AbortTimer } from "../http/abort-timer.ts";
import { type ApiResponse, mapValue } from "../http/api-response.ts";
import { slowText } from "../http/body.ts";
import type {
  CallOptions,
  ConditionalReadOptions,
  ConditionalWriteOptions,
  ListOptions,
  ReadOptions,
} from "../http/call-options.ts";
import { clusterParameter } from "../http/cluster-path.ts";
import type { RequestParts } from "../http/endpoint.ts";
import {
  invalidResponse,
  isLostHistory,
  QuorateError,
  requireField,
} from "../http/quorate-error.ts";
import type { OpenResponse, Transport } from "../http/transport.ts";
import { verdictOf } from "../http/verdict.ts";
import { type EndpointId, endpointOf, type ListId, type Responses } from "./endpoints.ts";
import { HeartbeatSocket } from "./heartbeat-socket.ts";
import { Listing } from "./listing.ts";

type EndpointOptions = ConditionalReadOptions & ConditionalWriteOptions;

const SILENCE_MS = 10_000;
const KEY_BYTES = 16;
/** A quorum with Apache controllers refuses idempotency keys. */
const KEY_UNSUPPORTED = 42202;
/** An access token has the form kr_<id>_<secret>. */
const TOKEN_ID_START = 3;
const TOKEN_ID_END = 15;

export class Calls {
  readonly #transport: Transport;
  readonly #readsOwnWrites: boolean;
  #clusterId: string | null;
  /** The offset of the newest change made with this client. */
  #writtenOffset: number | null = null;

  constructor(
    transport: Transport,
    options: {
      readonly clusterId: string | null;
      readonly readsOwnWrites: boolean;
    },
  ) {
    this.#transport = transport;
    this.#clusterId = options.clusterId;
    this.#readsOwnWrites = options.readsOwnWrites;
  }

  /** Calls an endpoint whose response is JSON or empty. */
  call<I extends EndpointId>(
    id: I,
    input: RequestParts = {},
    options: EndpointOptions = {},
  ): Promise<ApiResponse<Responses[I]>> {
    const take = async (response: Response) =>
      jsonOf<Responses[I]>(await response.text(), response);
    return this.#call(id, input, { options, take });
  }

  /** Like `call`, but for large responses: it does not time out while bytes keep arriving. */
  download<I extends EndpointId>(
    id: I,
    input: RequestParts,
    options: CallOptions,
  ): Promise<ApiResponse<Responses[I]>> {
    const take = async (response: Response, timer: AbortTimer) =>
      jsonOf<Responses[I]>(await slowText(response, timer, SILENCE_MS), response);
    return this.#call(id, input, { options, take });
  }

  text(id: EndpointId, input: RequestParts, options: CallOptions): Promise<ApiResponse<string>> {
    return this.#call(id, input, { options, take: (response) => response.text() });
  }

  bytes<T>(
    id: EndpointId,
    input: RequestParts,
    options: CallOptions,
    take: (response: Response) => Promise<T>,
  ): Promise<ApiResponse<T>> {
    return this.#call(id, input, { options, take });
  }

  /** A list whose pages are requested as they are consumed. */
  list<I extends ListId>(
    id: I,
    input: RequestParts = {},
    { pageSize, ...options }: ListOptions & ConditionalReadOptions = {},
  ): Listing<Responses[I]> {
    // Without a size, the first response would be the complete list.
    const size = pageSize ?? endpointOf(id).maxPageSize;
    return new Listing((pageToken) => {
      const query = { ...input.query, page_size: size, page_token: pageToken };
      return this.call(id, { ...input, query }, options);
    });
  }

  /**
   * Revokes an access token. If a response is lost, the retry gets 404, or 401 if the client has
   * revoked its own token. Both mean that the token is gone, so they count as success.
   */
  async revoke(tokenId: string, options: CallOptions): Promise<ApiResponse<null>> {
    try {
      return await this.call("revokeAccessToken", { params: { token_id: tokenId } }, options);
    } catch (error) {
      if (!(error instanceof QuorateError) || !error.isOutcomeUnknown) throw error;
      const refused = verdictOf(error) === 401 ? await this.#transport.token(options.signal) : null;
      const isGone =
        verdictOf(error) === 404 || refused?.slice(TOKEN_ID_START, TOKEN_ID_END) === tokenId;
      if (!isGone) throw error;
      const { requestId } = error;
      return { value: null, offset: null, epoch: null, etag: null, requestId, replayed: false };
    }
  }

  /** Calls an endpoint whose response is a stream. */
  async open(id: EndpointId, input: RequestParts, options: ReadOptions): Promise<OpenResponse> {
    const full = await this.#complete(id, input, options);
    return this.#transport.open(endpointOf(id), full, options).catch((error) => {
      this.#forgetLostWrite(error, full);
      throw error;
    });
  }

  heartbeatSocket(brokerId: number, signal: AbortSignal): HeartbeatSocket {
    const target = async (): Promise<string> => {
      const query = { cluster_id: await this.clusterId({ signal }), broker_id: String(brokerId) };
      return `/controllers/active/heartbeats?${new URLSearchParams(query)}`;
    };
    return new HeartbeatSocket(this.#transport, target, signal);
  }

  baseUrl(): Promise<string> {
    return this.#transport.baseUrl();
  }

  /** Returns the cluster ID. Unless it was given in the options, it is fetched and cached. */
  async clusterId(options: CallOptions = {}): Promise<string> {
    if (this.#clusterId !== null) return this.#clusterId;
    const { value } = await this.call("getMetadataId", {}, options);
    requireField(value, "id", "string");
    this.#clusterId ??= value.id;
    return this.#clusterId;
  }

  async #call<T>(
    id: EndpointId,
    input: RequestParts,
    {
      options,
      take,
    }: { options: EndpointOptions; take: (response: Response, timer: AbortTimer) => Promise<T> },
  ): Promise<ApiResponse<T>> {
    const endpoint = endpointOf(id);
    const full = await this.#complete(id, input, options);
    const response = await this.#transport.call(endpoint, full, options, take).catch((error) => {
      this.#forgetLostWrite(error, full);
      const isKeyRefused = error instanceof QuorateError && error.errorCode === KEY_UNSUPPORTED;
      if (!isKeyRefused || error.isOutcomeUnknown || options.idempotencyKey !== undefined)
        throw error;
      // The quorum refused the key that we generated, so send the change without it. It is then no
      // longer safe to retry after an error that leaves the outcome unknown.
      const { "Idempotency-Key": _, ...headers } = full.headers ?? {};
      const once = { ...endpoint, retryOn: "throttled" } as const;
      return this.#transport.call(once, { ...full, headers }, options, take);
    });
    if (endpoint.method !== "GET" && response.offset !== null) {
      this.#writtenOffset = Math.max(this.#writtenOffset ?? 0, response.offset);
    }
    return response;
  }

  /**
   * Adds the common parts of a request. The idempotency key is created here, so that all attempts
   * share it.
   */
  async #complete(
    id: EndpointId,
    input: RequestParts,
    options: EndpointOptions,
  ): Promise<RequestParts> {
    const endpoint = endpointOf(id);
    const needsClusterId = endpoint.path.includes("{cluster_id}");
    const cluster = needsClusterId
      ? { cluster_id: clusterParameter(await this.clusterId(options)) }
      : {};
    const key = endpoint.takesKey
      ? { "Idempotency-Key": options.idempotencyKey ?? newKey() }
      : undefined;
    const { ifMatch, ifNoneMatch } = options;
    const guard = ifMatch === undefined ? undefined : { "If-Match": ifMatch };
    const known = ifNoneMatch === undefined ? undefined : { "If-None-Match": ifNoneMatch };
    const offsets = endpoint.takesOffset ? this.#offsets(options) : undefined;
    return {
      ...input,
      params: { ...cluster, ...input.params },
      query: { ...input.query, ...offsets },
      headers: { ...input.headers, ...key, ...guard, ...known },
    };
  }

  /**
   * If the cluster has lost this client's last change, every read that asks for its offset would
   * fail. Forget the offset after the first failure, so that reads are linearizable until the
   * client's next change.
   */
  #forgetLostWrite(error: unknown, { query }: RequestParts): void {
    if (isLostHistory(error) && query?.min_offset === this.#writtenOffset)
      this.#writtenOffset = null;
  }

  #offsets({ minOffset, atOffset }: ReadOptions): RequestParts["query"] {
    if (atOffset !== undefined) return { at_offset: atOffset, min_offset: minOffset };
    const written = this.#readsOwnWrites ? this.#writtenOffset : null;
    if (written === null) return { min_offset: minOffset };
    return { min_offset: Math.max(minOffset ?? 0, written) };
  }
}

/** Parses a JSON body; null when it is empty. */
function jsonOf<T>(text: string, response: Response): T {
  if (text === "") return null as T;
  try {
    return JSON.parse(text) as T;
  } catch {
    throw invalidResponse("The response is not JSON.", response);
  }
}

function newKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** The failures in the response of a batch; empty when there are none. */
export async function failuresOf<F>(
  response: Promise<ApiResponse<{ readonly failures: readonly F[] } | null>>,
): Promise<ApiResponse<readonly F[]>> {
  return mapValue(await response, (value) => value?.failures ?? []);
}
