/**
 * Chooses a gateway for `Transport` when the client has several URLs.
 *
 * A gateway can hang, or respond although its controller is cut off from the quorum. We therefore
 * probe `/readyz` before sending a real request, and take the first gateway that is ready. It
 * normally stays in use until a request fails. A client with a single URL never probes.
 */

import { AbortTimer, abortable } from "./abort-timer.ts";
import { type QuorateError, unreachable } from "./quorate-error.ts";

/** The part of the fetch API that the client uses. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

interface Choice {
  readonly url: string;
  /** False if the search found no ready gateway. Calls that need no leader can still succeed. */
  readonly isReady: boolean;
}

type Probe = (Choice & { readonly isGateway: boolean }) | { readonly failure: unknown };

/** The next address is probed after this time, or as soon as a probe fails (as in RFC 8305). */
const STAGGER_MS = 200;
/**
 * After this time the search accepts a gateway that is not ready. Such a gateway responds within
 * 1.5 s.
 */
const PREFER_READY_MS = 2000;

/**
 * Parses an array or a comma-separated list of base URLs. Throws a `TypeError` if the list is
 * empty, or if a URL is not HTTP or HTTPS.
 */
export function baseUrlsOf(given: string | readonly string[]): string[] {
  const texts = typeof given === "string" ? given.split(",") : given;
  if (texts.length === 0) throw new TypeError("The list of URLs is empty.");
  return texts.map((text) => {
    const url = new URL(text);
    if (url.protocol !== "http:" && url.protocol !== "https:") {
      throw new TypeError(`Cannot use the URL ${text}: it must begin with http:// or https://.`);
    }
    return `${url.origin}${url.pathname.replace(/\/+$/, "")}`;
  });
}

export class Addresses {
  readonly #fetch: Fetch;
  readonly #probeTimeoutMs: number;
  /** The addresses, in the order in which the next search will probe them. */
  #urls: readonly string[];
  /** The address in use; null before the first search and after a failure. */
  #chosen: string | null = null;
  /** Concurrent calls share one search. */
  #search: Promise<Choice> | null = null;

  constructor(urls: readonly string[], fetch: Fetch, probeTimeoutMs: number) {
    this.#urls = [...new Set(urls)];
    this.#fetch = fetch;
    this.#probeTimeoutMs = probeTimeoutMs;
  }

  get all(): readonly string[] {
    return this.#urls;
  }

  /**
   * Returns the address to use, or null if the caller has to `search` first. With several
   * addresses, `mustConfirm` forces a search.
   */
  known(mustConfirm: boolean): string | null {
    if (this.#urls.length === 1) return this.#urls[0] ?? null;
    return mustConfirm ? null : this.#chosen;
  }

  /**
   * Finds a gateway, preferably the one in use. Rejects with a QuorateError if no address responds.
   */
  search(): Promise<Choice> {
    this.#search ??= findGateway(this.#urls, this.#fetch, this.#probeTimeoutMs)
      .then((choice) => {
        this.#chosen = choice.url;
        this.#urls = [choice.url, ...this.#urls.filter((url) => url !== choice.url)];
        return choice;
      })
      .finally(() => {
        this.#search = null;
      });
    return this.#search;
  }

  /** The next request searches again, and tries this address last. */
  markFailed(failed: string): void {
    if (this.#chosen !== failed) return;
    this.#chosen = null;
    this.#urls = [...this.#urls.filter((url) => url !== failed), failed];
  }
}

function findGateway(urls: readonly string[], fetch: Fetch, timeoutMs: number): Promise<Choice> {
  const probes = new Map<string, Probe>();
  const waiting = [...urls];
  const timer = new AbortTimer(undefined);
  let stagger: ReturnType<typeof setTimeout> | undefined;
  let isLate = false;
  let isOver = false;
  return new Promise((resolve, reject) => {
    const patience = setTimeout(() => {
      isLate = true;
      decide();
    }, PREFER_READY_MS);
    const decide = (): void => {
      const best = bestOf(urls.map((url) => probes.get(url)));
      const isComplete = probes.size === urls.length;
      if (!isComplete && (best === undefined || !(best.isReady || isLate))) return;
      isOver = true;
      clearTimeout(stagger);
      clearTimeout(patience);
      timer.end();
      if (best === undefined) reject(noneReachable(urls, probes));
      else resolve(best);
    };
    const probeNext = (): void => {
      clearTimeout(stagger);
      const url = isOver ? undefined : waiting.shift();
      if (url === undefined) return;
      stagger = setTimeout(probeNext, STAGGER_MS);
      void probe(url, fetch, timer.signal).then((result) => {
        if (isOver) return;
        probes.set(url, result);
        decide();
        probeNext();
      });
    };
    timer.restart(timeoutMs);
    probeNext();
  });
}

async function probe(url: string, fetch: Fetch, signal: AbortSignal): Promise<Probe> {
  try {
    signal.throwIfAborted();
    const response = await fetch(`${url}/readyz`, { method: "GET", redirect: "manual", signal });
    await abortable(response.arrayBuffer(), signal);
    // A proxy responds even if the gateway behind it is down, but it sends no request ID.
    return { url, isReady: response.ok, isGateway: response.headers.has("X-Request-Id") };
  } catch (thrown) {
    return { failure: signal.aborted ? signal.reason : thrown };
  }
}

function bestOf(probes: readonly (Probe | undefined)[]): Choice | undefined {
  const responses = probes.filter((one) => one !== undefined && "url" in one);
  return (
    responses.find(({ isReady }) => isReady) ??
    responses.find(({ isGateway }) => isGateway) ??
    responses[0]
  );
}

function noneReachable(urls: readonly string[], probes: ReadonlyMap<string, Probe>): QuorateError {
  const failures = urls.flatMap((url) => {
    const result = probes.get(url);
    return result !== undefined && "failure" in result ? { url, cause: result.failure } : [];
  });
  return unreachable(failures, false);
}
