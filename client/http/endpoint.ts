/** Endpoints of the HTTP API and the requests for them. */

/** What the OpenAPI document says about an endpoint. */
export interface EndpointDeclaration {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** `{name}` stands for a parameter. */
  readonly path: string;
  /** Whether it accepts an Idempotency-Key. */
  readonly takesKey?: boolean;
  /** Whether it accepts min_offset and at_offset. */
  readonly takesOffset?: boolean;
  /** The highest page_size; absent without pagination. */
  readonly maxPageSize?: number;
}

export interface Endpoint extends EndpointDeclaration {
  /**
   * When the client may retry:
   * - "any-error": after any temporary error, because the endpoint is idempotent.
   * - "unavailable": after 429 or 503, when the change was not made or not completed.
   * - "throttled": only after 429, when the request was not processed.
   */
  readonly retryOn: "any-error" | "unavailable" | "throttled";
}

/** The variable parts of a request. */
export interface RequestParts {
  readonly params?: Readonly<Record<string, string | number>>;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * The time for which the gateway is asked to wait before it responds. It is added to the
   * timeouts.
   */
  readonly waitMs?: number;
}
