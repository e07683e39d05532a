/** The messages to and from the thread that generates HTTP load. */

export interface HttpJob {
  readonly port: number;
  /** An access token. */
  readonly token?: string;
  /** Requested in turn. */
  readonly paths: readonly string[];
  /** One for each path. Without them the method is GET, otherwise POST. */
  readonly bodies?: readonly string[];
  /** Each connection stays open and sends its next request after the response to the last one. */
  readonly connections: number;
  readonly warmUpMs: number;
  /** Null requests each path once, and needs at least as many paths as connections. */
  readonly durationMs: number | null;
}

export interface HttpLoadResult {
  readonly requestsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Size of the body. */
  readonly bytes: number;
  /** Share of time in which the thread was busy, from 0 to 1. */
  readonly generatorShare: number;
}
