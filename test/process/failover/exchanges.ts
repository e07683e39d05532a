/** The requests of HTTP clients with all attempts and responses, on the clock of this process. */

import { Acknowledgements } from "../kill/acknowledgements.ts";
import type { OffsetAndEpoch } from "../kill/history.ts";

/** The result of a single attempt. */
export type AttemptEnd =
  | { readonly kind: "answered"; readonly status: number; readonly message: string }
  /** The connection was refused. */
  | { readonly kind: "refused" }
  /** The connection broke before the response was complete. */
  | { readonly kind: "broken"; readonly reason: string }
  /** The client's timeout expired. */
  | { readonly kind: "given-up" };

export interface Attempt {
  /** The controller whose gateway got the request. */
  readonly controllerId: number;
  readonly invokedAt: number;
  readonly endedAt: number;
  readonly end: AttemptEnd;
}

export interface Request {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Path below the cluster. */
  readonly path: string;
  readonly body?: object;
  /** With quotes, such as `"abc"`. */
  readonly ifMatch?: string;
  /** The Idempotency-Key of all attempts; null for none. */
  readonly key: string | null;
}

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly body: unknown;
  readonly offsetAndEpoch: OffsetAndEpoch | null;
  /** Whether the response was marked as replayed. */
  readonly isReplayed: boolean;
}

/** A request with all its attempts: it is retried until there is a response, or until a retry is not safe. */
export interface Exchange {
  readonly client: number;
  /** The timeout of one attempt of this client. */
  readonly patienceMs: number;
  readonly request: Request;
  readonly attempts: readonly Attempt[];
  /** Null when the outcome is unknown. */
  readonly answer: Answer | null;
  readonly invokedAt: number;
  readonly endedAt: number;
}

export function isWrite({ method }: Request): boolean {
  return method !== "GET";
}

/**
 * Whether an earlier attempt of a change may still take effect, through a slow or frozen gateway. Then the refusal of a
 * later attempt does not tell the outcome. A success does, because a key stands for one change.
 */
export function mayStillTakeEffect({ request, attempts }: Exchange): boolean {
  const earlier = attempts.slice(0, -1);
  return isWrite(request) && earlier.some(({ end }) => leavesOpen(end));
}

function leavesOpen(end: AttemptEnd): boolean {
  if (end.kind === "answered") return !end.message.includes("Nothing was changed.");
  return end.kind !== "refused";
}

/** Whether the log has a new record at the offset of the response. A reset may change nothing. */
export function isChangeAtOffset(request: Request, { status }: Answer): boolean {
  const isReset = request.method === "DELETE" && request.path.includes("/configs/");
  return isWrite(request) && status < 300 && !isReset;
}

export class Exchanges {
  readonly all: Exchange[] = [];
  /** Acknowledged writes. */
  readonly acknowledgements = new Acknowledgements();

  add(exchange: Exchange): void {
    this.all.push(exchange);
    const { request, answer, invokedAt, endedAt } = exchange;
    if (isWrite(request) && answer !== null && answer.status < 300) {
      this.acknowledgements.add(invokedAt, endedAt);
    }
  }

  /** Number of attempts. */
  get attempts(): number {
    return this.all.reduce((sum, { attempts }) => sum + attempts.length, 0);
  }

  /** Number of retries. */
  get retries(): number {
    return this.attempts - this.all.length;
  }

  get replays(): number {
    return this.all.filter(({ answer }) => answer?.isReplayed).length;
  }

  /** Number of attempts by status or error. */
  byEnd(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const { end } of this.all.flatMap(({ attempts }) => attempts)) {
      const name = end.kind === "answered" ? String(end.status) : end.kind;
      counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  }
}
