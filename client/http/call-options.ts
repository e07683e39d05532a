/** Options of the client's methods. */

export interface CallOptions {
  /** Aborts the call, which then fails with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The time for all attempts of this call. Default: `timeoutMs` of the client. */
  readonly timeoutMs?: number | undefined;
  /** The time for one attempt of this call. Default: `tryTimeoutMs` of the client. */
  readonly tryTimeoutMs?: number | undefined;
  /** The maximum number of attempts of this call. Default: `maxTries` of the client. */
  readonly maxTries?: number | undefined;
}

/** Options for reading at an offset. By default, a read is linearizable. */
export interface ReadOptions extends CallOptions {
  /** Reads the state at this offset or a later one, from any controller that has it. */
  readonly minOffset?: number | undefined;
  /** Reads the state at exactly this offset. */
  readonly atOffset?: number | undefined;
}

/** Options for reading a resource that has an ETag. */
export interface ConditionalReadOptions extends ReadOptions {
  /**
   * The `etag` of an earlier response. The call fails with status 304 while the resource is
   * unchanged.
   */
  readonly ifNoneMatch?: string | undefined;
}

export interface PageOptions extends CallOptions {
  /** The maximum number of items per page. It does not limit the list. */
  readonly pageSize?: number | undefined;
}

export interface ListOptions extends ReadOptions, PageOptions {}

export interface WriteOptions extends CallOptions {
  /**
   * 1 to 255 visible ASCII characters. If a principal repeats a change with the same key, even from
   * another client, it is applied only once. Default: a new key for each call.
   */
  readonly idempotencyKey?: string | undefined;
}

/** Options of changes that can depend on the current state of the resource. */
export interface ConditionalWriteOptions extends WriteOptions {
  /**
   * The `etag` of an earlier response. The call fails with status 412 when the resource has changed
   * since.
   */
  readonly ifMatch?: string | undefined;
}
