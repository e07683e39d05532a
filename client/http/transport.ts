/**
 * Sends the requests that `Calls` has prepared, with timeouts, retries and failover.
 *
 * `#withRetries` picks a gateway and makes an attempt. After a temporary error it backs off and
 * tries again, if that is safe for the endpoint, until it runs out of time or attempts. If any
 * attempt may have applied a change, the final error has `isOutcomeUnknown` set.
 */

import { AbortTimer, abortable, NoResponse } from "./abort-timer.ts";
import { Addresses, type Fetch } from "./addresses.ts";
import { type ApiResponse, apiResponseOf } from "./api-response.ts";
import { Backoff, jittered, sleep } from "./backoff.ts";
import type { CallOptions } from "./call-options.ts";
import { topicParameter } from "./cluster-path.ts";
import type { Endpoint, RequestParts } from "./endpoint.ts";
import {
  errorOf,
  invalidRequest,
  invalidResponse,
  messageOf,
  QuorateError,
  unreachable,
} from "./quorate-error.ts";
import { type Dial, RequestSocket } from "./request-socket.ts";
import { isReplacedSecret, isTemporary, verdictOf } from "./verdict.ts";

/** An access token, or a function that returns the current one. */
export type TokenSource = string | (() => string | Promise<string>);

interface TransportOptions {
  /** The URLs of the gateways, to which paths are appended. */
  readonly baseUrls: readonly string[];
  readonly token: TokenSource | null;
  readonly fetch: Fetch;
  readonly dial: Dial | null;
  /** The time for all attempts of a call. */
  readonly timeoutMs: number;
  /** The time for one attempt of a call that is retried after any error. */
  readonly tryTimeoutMs: number;
  readonly maxTries: number;
}

/** A response whose body has not been read, and the timer that can abort reading it. */
export interface OpenResponse {
  readonly response: Response;
  readonly timer: AbortTimer;
  /**
   * Whether the client now prefers another gateway, which is ready. Null if there is only one
   * address.
   */
  readonly isSuperseded: (() => Promise<boolean>) | null;
}

type Outcome<T> =
  { readonly value: T } | { readonly error: QuorateError; readonly canRetry: boolean };

interface Request {
  readonly endpoint: Endpoint;
  /** The path and the query. */
  readonly target: string;
  readonly init: RequestInit;
  /** Additional time for the gateway to respond. */
  readonly waitMs: number;
  readonly maxTries: number;
  /**
   * Whether to probe the gateway before each attempt. We do that for requests that cannot be
   * retried freely, and for streams, which take a long time to fail.
   */
  readonly mustConfirm: boolean;
}

const UNAVAILABLE = 503;
const THROTTLED = 429;
/** All clients get the same Retry-After, so it needs jitter too. */
const RETRY_AFTER_JITTER_MS = 100;

export class Transport {
  readonly #options: TransportOptions;
  readonly #addresses: Addresses;
  /** A token that the cluster refused because it has been rotated. See `isReplacedSecret`. */
  #replaced: { readonly token: string | null; readonly error: QuorateError } | null = null;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#addresses = new Addresses(options.baseUrls, options.fetch, options.tryTimeoutMs);
  }

  /** The base URL to which the next request goes. */
  async baseUrl(): Promise<string> {
    return this.#addresses.known(false) ?? (await this.#addresses.search()).url;
  }

  /**
   * The current access token without surrounding white space; null if the client has none. Rejects
   * with a QuorateError if the token's function fails, or has not returned when `signal` aborts.
   */
  async token(signal?: AbortSignal): Promise<string | null> {
    const source = this.#options.token;
    if (source === null) return null;
    try {
      const pending = Promise.resolve(typeof source === "string" ? source : source());
      const token = (await (signal ? abortable(pending, signal) : pending)).trim();
      // Check this ourselves, because the error that `Headers` throws would quote the secret.
      if (/[^ -~]/.test(token)) throw new Error("it must be one line of ASCII");
      return token;
    } catch (error) {
      throw invalidRequest(`no usable access token (${messageOf(error)})`, error);
    }
  }

  /** Makes a call. `take` reads the body; an error while reading counts as a failed attempt. */
  async call<T>(
    endpoint: Endpoint,
    input: RequestParts,
    options: CallOptions,
    take: (response: Response, timer: AbortTimer) => Promise<T>,
  ): Promise<ApiResponse<T>> {
    const request = this.#request(endpoint, input);
    return this.#withRetries(request, options, async ({ response, timer }) => {
      try {
        // In Node, reading a body may never end after an abort (nodejs/undici#4089).
        return apiResponseOf(response, await abortable(take(response, timer), timer.signal));
      } finally {
        timer.end();
      }
    });
  }

  /**
   * Makes a call whose body is a stream. Only `timeoutMs` limits the attempts. The caller must end
   * the timer.
   */
  async open(endpoint: Endpoint, input: RequestParts, options: CallOptions): Promise<OpenResponse> {
    const request = {
      ...this.#request(endpoint, input),
      maxTries: Number.POSITIVE_INFINITY,
      mustConfirm: true,
    };
    return this.#withRetries(request, options, async (opened) => {
      if (!opened.response.headers.get("Content-Type")?.startsWith("text/html")) return opened;
      throw invalidResponse("The response is a web page.", opened.response);
    });
  }

  /**
   * Makes one attempt to open a WebSocket at the gateway in use. `signal` closes it. Null if this
   * client has no WebSockets.
   */
  async openSocket(target: string, signal: AbortSignal): Promise<RequestSocket | null> {
    const { dial } = this.#options;
    if (dial === null) return null;
    const url = (await this.baseUrl()) + target;
    return RequestSocket.open(dial, { url, token: await this.#tokenToSend(signal) }, signal);
  }

  /** Returns the token. If it was already refused as rotated, throws that error again instead. */
  async #tokenToSend(signal: AbortSignal): Promise<string | null> {
    const token = await this.token(signal);
    if (this.#replaced?.token === token) throw this.#replaced.error;
    return token;
  }

  async #withRetries<T>(
    request: Request,
    options: CallOptions,
    use: (opened: OpenResponse) => Promise<T>,
  ): Promise<T> {
    const { signal, timeoutMs = this.#options.timeoutMs } = options;
    const deadlineMs = performance.now() + timeoutMs + request.waitMs;
    const backoff = new Backoff();
    let previous: QuorateError | null = null;
    for (let tries = 1; ; tries += 1) {
      signal?.throwIfAborted();
      const base =
        this.#addresses.known(request.mustConfirm) ?? (await this.#search(signal, deadlineMs));
      const leftMs = deadlineMs - performance.now();
      const outcome: Outcome<T> =
        typeof base === "string"
          ? await this.#attempt(request, options, { base, leftMs, use })
          : { error: base, canRetry: true };
      if ("value" in outcome) return outcome.value;
      const error: QuorateError = errorAfter(previous, outcome.error);
      previous = error;
      const { retryAfterMs } = outcome.error;
      const askedMs = retryAfterMs === null ? 0 : retryAfterMs + jittered(RETRY_AFTER_JITTER_MS);
      const delayMs = Math.max(backoff.nextMs(), askedMs);
      const isLate = performance.now() + delayMs >= deadlineMs;
      const isLast = tries >= (options.maxTries ?? request.maxTries) || isLate;
      if (isLast || !outcome.canRetry) throw error;
      await sleep(delayMs, signal);
      // The timer was late, and has left no time for another attempt.
      if (!signal?.aborted && performance.now() >= deadlineMs) throw error;
    }
  }

  /** The base URL of a gateway that responds, or the error if there is none. */
  async #search(
    signal: AbortSignal | undefined,
    deadlineMs: number,
  ): Promise<string | QuorateError> {
    const timer = new AbortTimer(signal);
    timer.restart(deadlineMs - performance.now());
    try {
      return (await abortable(this.#addresses.search(), timer.signal)).url;
    } catch (cause) {
      signal?.throwIfAborted();
      if (cause instanceof QuorateError) return cause;
      const failures = this.#addresses.all.map((url) => ({ url, cause }));
      return unreachable(failures, false);
    } finally {
      timer.end();
    }
  }

  async #attempt<T>(
    { endpoint, target, init, waitMs }: Request,
    { signal, tryTimeoutMs = this.#options.tryTimeoutMs }: CallOptions,
    {
      base,
      leftMs,
      use,
    }: { base: string; leftMs: number; use: (opened: OpenResponse) => Promise<T> },
  ): Promise<Outcome<T>> {
    const isChange = endpoint.method !== "GET";
    const isRepeatable = endpoint.retryOn === "any-error";
    const timer = new AbortTimer(signal);
    timer.restart(isRepeatable ? Math.min(tryTimeoutMs + waitMs, leftMs) : leftMs);
    try {
      const token = await this.#tokenToSend(timer.signal);
      const headers = new Headers(init.headers);
      if (token !== null) headers.set("Authorization", `Bearer ${token}`);
      const sent = { ...init, headers, signal: timer.signal };
      const response = await abortable(this.#options.fetch(base + target, sent), timer.signal);
      const isSuperseded = this.#addresses.all.length > 1 ? () => this.#isSuperseded(base) : null;
      if (response.ok) return { value: await use({ response, timer, isSuperseded }) };
      const error = await abortable(errorOf(response, isChange), timer.signal);
      timer.end();
      if (isReplacedSecret(error)) this.#replaced = { token, error };
      return this.#failure(endpoint, base, error);
    } catch (thrown) {
      // After an abort, some fetch implementations throw their own error, not the signal's reason.
      const reason: unknown = timer.signal.aborted ? timer.signal.reason : thrown;
      timer.end();
      signal?.throwIfAborted();
      if (!(thrown instanceof QuorateError))
        return this.#failure(endpoint, base, unreachable([{ url: base, cause: reason }], isChange));
      if (thrown.status === null) return { error: thrown, canRetry: false };
      // An invalid body can be the truncated response to a change that was applied.
      const isUnknown = isChange && verdictOf(thrown) === null;
      return this.#failure(endpoint, base, isUnknown ? thrown.withUnknownOutcome() : thrown);
    }
  }

  #failure(endpoint: Endpoint, base: string, error: QuorateError): Outcome<never> {
    // Switching gateways does not help a throttled client, because the limit applies everywhere.
    if (isTemporary(error) && verdictOf(error) !== THROTTLED) this.#addresses.markFailed(base);
    return { error, canRetry: isTemporary(error) && isSafeToRepeat(endpoint, error) };
  }

  async #isSuperseded(base: string): Promise<boolean> {
    const choice = await this.#addresses.search().catch(() => null);
    return choice?.isReady === true && choice.url !== base;
  }

  /** Builds the request. Throws when it is invalid, which a retry would not change. */
  #request(endpoint: Endpoint, input: RequestParts): Request {
    try {
      return this.#build(endpoint, input);
    } catch (error) {
      if (error instanceof QuorateError) throw error;
      throw invalidRequest(messageOf(error), error);
    }
  }

  #build(endpoint: Endpoint, input: RequestParts): Request {
    const headers = headersOf(input);
    // Do not follow redirects: fetch drops the token for another origin, and can turn POST into
    // GET.
    const init: RequestInit = { method: endpoint.method, headers, redirect: "manual" };
    if (input.body !== undefined) {
      headers.set("Content-Type", "application/json");
      init.body = JSON.stringify(input.body);
    }
    const target = `${pathOf(endpoint, input)}${queryOf(input)}`;
    const mustConfirm = endpoint.retryOn !== "any-error";
    const { maxTries } = this.#options;
    return { endpoint, target, init, waitMs: input.waitMs ?? 0, maxTries, mustConfirm };
  }
}

/**
 * The error to report after another failed attempt. A 503 can take most of a call's time, and the
 * retry then times out. We keep the 503, because "Cannot reach" would blame the address.
 */
function errorAfter(previous: QuorateError | null, latest: QuorateError): QuorateError {
  if (previous === null) return latest;
  const keepsPrevious = previous.status === UNAVAILABLE && latest.cause instanceof NoResponse;
  const error = keepsPrevious ? previous : latest;
  return previous.isOutcomeUnknown || latest.isOutcomeUnknown ? error.withUnknownOutcome() : error;
}

function isSafeToRepeat({ retryOn }: Endpoint, { status }: QuorateError): boolean {
  if (retryOn === "any-error" || status === THROTTLED) return true;
  return retryOn === "unavailable" && status === UNAVAILABLE;
}

/**
 * Rejects empty headers: fetch or a proxy may drop them, and a change would be made without its
 * precondition.
 */
function headersOf({ headers = {} }: RequestParts): Headers {
  const empty = Object.entries(headers).find(([, value]) => value === "");
  if (empty !== undefined) throw invalidRequest(`${empty[0]} is ""`);
  return new Headers(headers);
}

function pathOf({ path }: Endpoint, { params = {} }: RequestParts): string {
  return path.replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const text = String(params[name] ?? "");
    const isTopic = name === "topic_name";
    // The request would address another resource: URL normalization removes the first three, and
    // `~` stands for the topic "-".
    if (text === "" || text === "." || text === ".." || (isTopic && text === "~")) {
      throw invalidRequest(`${name} is ${JSON.stringify(text)}`);
    }
    return encodeURIComponent(isTopic ? topicParameter(text) : text);
  });
}

function queryOf({ query = {} }: RequestParts): string {
  const given = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) given.set(name, String(value));
  }
  const text = given.toString();
  return text === "" ? "" : `?${text}`;
}
