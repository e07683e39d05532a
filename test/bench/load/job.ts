/** The job of the load generator, and its result. */

/** A server with TLS: its name, and the authority of its certificate in PEM. */
export interface TlsServer {
  readonly host: string;
  readonly ca: string;
}

/** Each client has one connection and one request in flight. */
export interface LoadJob {
  readonly wire: "create-topics" | "etcd-put";
  readonly port: number;
  /** Without it the port is on 127.0.0.1. */
  readonly tls?: TlsServer;
  readonly clients: number;
  readonly durationMs: number;
  /** Prefix of all created names; unique for each job. */
  readonly prefix: string;
  readonly replicationFactor: number;
  /**
   * Leaves the connections open for the next job with this port. Opening hundreds would dominate a
   * short job.
   */
  readonly keepsConnections?: boolean;
}

export interface LoadResult {
  readonly elapsedMs: number;
  /** Number of answered requests of each client. */
  readonly requests: readonly number[];
  /** One per response, unordered. */
  readonly latenciesMs: Float64Array;
  /** Share of a core that the generator used: near 1, it measures itself. */
  readonly generatorShare: number;
}
