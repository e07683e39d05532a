/** The response of an endpoint: its body, and the position in the log at which it is valid. */

export interface ApiResponse<T> {
  readonly value: T;
  /**
   * The offset in the metadata log at which the body is valid; null when the gateway itself has
   * responded.
   */
  readonly offset: number | null;
  /** The leader epoch at that offset; null when the gateway itself has responded. */
  readonly epoch: number | null;
  /** For `ifMatch` and `ifNoneMatch`; null when the resource has none. */
  readonly etag: string | null;
  /** The id of the request in the gateway's log. */
  readonly requestId: string | null;
  /**
   * True when an earlier request with the same idempotency key has made the change, or has created
   * the same cluster.
   */
  readonly replayed: boolean;
  /** The most that the data can be out of date. Only a read replica (`quorate follow`) sets it. */
  readonly stalenessMs?: number;
}

/** Combines a parsed body with the headers of its response. */
export function apiResponseOf<T>({ headers }: Response, value: T): ApiResponse<T> {
  const stalenessMs = integerHeader(headers, "Quorate-Staleness-Ms");
  return {
    value,
    offset: integerHeader(headers, "Quorate-Offset"),
    epoch: integerHeader(headers, "Quorate-Epoch"),
    etag: headers.get("ETag"),
    requestId: headers.get("X-Request-Id"),
    replayed: headers.get("Idempotency-Replayed") === "true",
    ...(stalenessMs !== null && { stalenessMs }),
  };
}

/** The same response with a converted value. */
export function mapValue<T, U>(response: ApiResponse<T>, change: (value: T) => U): ApiResponse<U> {
  return { ...response, value: change(response.value) };
}

export function integerHeader(headers: Headers, name: string): number | null {
  const text = headers.get(name);
  const value = Number(text);
  return text !== null && Number.isSafeInteger(value) ? value : null;
}
