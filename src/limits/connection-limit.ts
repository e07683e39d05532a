/**
 * Limits the open connections, in total and per address. At a limit, a new connection evicts an
 * existing one, so that idle connections cannot lock out other clients. If all the existing ones
 * have a higher rank, the new connection is refused instead.
 */

import type { LimitName } from "./limit-counts.ts";

/** Lower ranks are evicted first. Unauthenticated connections and voters have separate limits. */
export const ConnectionRank = {
  /** On a listener with SASL, before the authentication. */
  UNAUTHENTICATED: -1,
  ANONYMOUS: 0,
  AUTHENTICATED: 1,
  BROKER: 2,
  VOTER: 3,
} as const;

interface LimitedConnection {
  /** The client's address. If it is unknown (null), only the total limit applies. */
  readonly address: string | null;
  /** Increases with each response; 0 before the first one. */
  readonly lastResponseAt: number;
  /** A `ConnectionRank`; ANONYMOUS by default. */
  readonly rank?: number;
}

interface Eviction<T> {
  readonly connection: T;
  readonly limit: LimitName;
}

export class ConnectionLimit<T extends LimitedConnection> {
  readonly #maxTotal: number;
  readonly #maxPerAddress: number;
  readonly #maxByAddress: ReadonlyMap<string, number>;
  readonly #all = new Set<T>();
  readonly #byAddress = new Map<string | null, Set<T>>();

  /** `maxByAddress` replaces `maxPerAddress` for single addresses. */
  constructor(
    maxTotal: number,
    maxPerAddress = Number.POSITIVE_INFINITY,
    maxByAddress: ReadonlyMap<string, number> = new Map(),
  ) {
    this.#maxTotal = maxTotal;
    this.#maxPerAddress = maxPerAddress;
    this.#maxByAddress = maxByAddress;
  }

  /**
   * Adds a connection. If that exceeds a limit, it removes and returns the connection to close,
   * which can be the new one.
   */
  add(connection: T): Eviction<T> | null {
    const { address } = connection;
    const ofAddress = this.#byAddress.get(address) ?? new Set();
    this.#all.add(connection);
    this.#byAddress.set(address, ofAddress.add(connection));
    if (
      address !== null &&
      ofAddress.size > (this.#maxByAddress.get(address) ?? this.#maxPerAddress)
    )
      return this.#evict(ofAddress, connection, "connections-per-address");
    return this.#all.size > this.#maxTotal
      ? this.#evict(this.#all, connection, "connections")
      : null;
  }

  remove(connection: T): void {
    this.#all.delete(connection);
    const ofAddress = this.#byAddress.get(connection.address);
    ofAddress?.delete(connection);
    if (ofAddress?.size === 0) this.#byAddress.delete(connection.address);
  }

  #evict(candidates: ReadonlySet<T>, added: T, limit: LimitName): Eviction<T> {
    let connection = added;
    for (const candidate of candidates) {
      if (candidate === added || (candidate.rank ?? 0) > (added.rank ?? 0)) continue;
      if (connection === added || this.#compare(candidate, connection) < 0) connection = candidate;
    }
    this.remove(connection);
    return { connection, limit };
  }

  /**
   * The order of eviction: the lowest rank, then the address with the most connections, then the
   * oldest response.
   */
  #compare(a: T, b: T): number {
    const countAt = ({ address }: T): number => this.#byAddress.get(address)?.size ?? 0;
    return (
      (a.rank ?? 0) - (b.rank ?? 0) ||
      countAt(b) - countAt(a) ||
      a.lastResponseAt - b.lastResponseAt
    );
  }
}
