/** The requests of HTTP clients with all attempts and responses, on the clock of this process. */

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
  readonly etag: string | null;
  /** From the headers; null when they are missing. */
  readonly offsetAndEpoch: { readonly offset: number; readonly epoch: number } | null;
}

/**
 * A request with all its attempts: it is retried until there is a response, or until a retry is not
 * safe.
 */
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
 * Whether an earlier attempt of a change may still take effect, through a slow or frozen gateway.
 * Then the refusal of a later attempt does not tell the outcome. A success does, because a key
 * stands for one change.
 */
export function mayStillTakeEffect({ request, attempts }: Exchange): boolean {
  const earlier = attempts.slice(0, -1);
  return isWrite(request) && earlier.some(({ end }) => leavesOpen(end));
}

/** Whether an attempt of a change that failed may have taken effect. */
export function leavesOpen(end: AttemptEnd): boolean {
  if (end.kind === "answered") return !end.message.includes("Nothing was changed.");
  return end.kind !== "refused";
}
