/** An HTTP client that records each attempt of its requests. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Prng } from "../../../../src/base/prng.ts";
import {
  type Answer,
  type Attempt,
  type AttemptEnd,
  type Exchange,
  isWrite,
  leavesOpen,
  type Request,
} from "../checks/exchanges.ts";
import { drawGateway, failureOf, urlOf } from "./gateways.ts";
import type { Records } from "./records.ts";

const MAX_ATTEMPTS = 30;
const MAX_PATIENCE_MS = 20_000;
/** Delay before the next attempt after an error response. */
const BACKOFF_MS = 50;

interface HttpClientOptions {
  readonly number: number;
  /** The timeout of the first attempt. */
  readonly patienceMs: number;
  /**
   * Whether the client follows the recommendations of the documentation: it stays with one gateway
   * until that fails, and retries when that is safe. Otherwise it sends each request once, to a
   * random gateway.
   */
  readonly retries: boolean;
}

interface Sent {
  readonly end: AttemptEnd;
  readonly answer: Answer | null;
  readonly body: unknown;
  readonly isReplayed: boolean;
}

export class HttpClient {
  readonly options: HttpClientOptions;
  readonly records: Records;
  readonly prng: Prng;
  #gatewayId: number | null = null;
  #keys = 0;

  constructor(records: Records, options: HttpClientOptions) {
    this.records = records;
    this.options = options;
    this.prng = records.run.newPrng();
  }

  /** An Idempotency-Key that was not used before. */
  newKey(): string {
    this.#keys += 1;
    return `client-${this.options.number}-${this.#keys}`;
  }

  /** Sends a request. The body of the response is not recorded, because a long run has too many. */
  async send(request: Request): Promise<{ exchange: Exchange; body: unknown }> {
    const { number: client, patienceMs, retries } = this.options;
    const attempts: Attempt[] = [];
    const invokedAt = performance.now();
    for (;;) {
      const controllerId = await this.#gateway(attempts.at(-1)?.controllerId);
      const attemptedAt = performance.now();
      // The timeout doubles with each attempt, otherwise an impatient client might never get a
      // response.
      const timeoutMs = Math.min(patienceMs * 2 ** attempts.length, MAX_PATIENCE_MS);
      const { end, answer, body } = await this.#attempt(controllerId, request, timeoutMs);
      const endedAt = performance.now();
      attempts.push({ controllerId, invokedAt: attemptedAt, endedAt, end });
      this.#gatewayId = retries && answer !== null ? controllerId : null;
      const isSafe = !isWrite(request) || request.key !== null || !leavesOpen(end);
      if (answer !== null || !retries || !isSafe || attempts.length === MAX_ATTEMPTS) {
        const exchange = { client, patienceMs, request, attempts, answer, invokedAt, endedAt };
        this.#record(exchange);
        return { exchange, body };
      }
      if (end.kind === "answered") await sleep(BACKOFF_MS);
    }
  }

  #record(exchange: Exchange): void {
    const { request, attempts, answer, invokedAt, endedAt } = exchange;
    const { writes, findings } = this.records.run;
    this.records.exchanges.push(exchange);
    if (isWrite(request) && answer !== null && answer.status < 300) writes.add(invokedAt, endedAt);
    findings.count("HTTP retries", attempts.length - 1);
    for (const { end } of attempts) {
      findings.count(`HTTP attempt ${end.kind === "answered" ? end.status : end.kind}`);
    }
  }

  async #gateway(failedId: number | undefined): Promise<number> {
    const { quorate } = this.records.run;
    const id = this.#gatewayId;
    if (id !== null && quorate.controller(id).pid !== null) return id;
    return drawGateway(quorate, this.prng, failedId);
  }

  async #attempt(controllerId: number, request: Request, timeoutMs: number): Promise<Sent> {
    const { quorate, findings } = this.records.run;
    const sent = await sendOnce(urlOf(quorate, controllerId, request.path), request, { timeoutMs });
    if (sent.isReplayed) findings.count("HTTP replayed responses");
    return sent;
  }
}

/** One attempt of a request. */
export async function sendOnce(
  url: string,
  request: Request,
  { timeoutMs, token }: { readonly timeoutMs: number; readonly token?: string },
): Promise<Sent> {
  const signal = AbortSignal.timeout(timeoutMs);
  let response: Response;
  let text: string;
  try {
    response = await fetch(url, {
      method: request.method,
      headers: { ...headersOf(request), ...(token && { Authorization: `Bearer ${token}` }) },
      body: request.body === undefined ? null : JSON.stringify(request.body),
      signal,
    });
    text = await response.text();
  } catch (error) {
    const end: AttemptEnd = signal.aborted ? { kind: "given-up" } : failureOf(error);
    return { end, answer: null, body: null, isReplayed: false };
  }
  const { status, headers } = response;
  return {
    end: { kind: "answered", status, message: status < 400 ? "" : text },
    answer: status < 500 ? answerOf(response) : null,
    body: text === "" ? null : JSON.parse(text),
    isReplayed: headers.get("idempotency-replayed") === "true",
  };
}

function headersOf({ key, ifMatch, body }: Request): Record<string, string> {
  return {
    ...(key !== null && { "Idempotency-Key": key }),
    ...(ifMatch !== undefined && { "If-Match": ifMatch }),
    ...(body !== undefined && { "Content-Type": "application/json" }),
  };
}

function answerOf({ status, headers }: Response): Answer {
  const offset = headers.get("quorate-offset");
  const epoch = headers.get("quorate-epoch");
  const offsetAndEpoch =
    offset === null || epoch === null ? null : { offset: Number(offset), epoch: Number(epoch) };
  return { status, etag: headers.get("etag"), offsetAndEpoch };
}
