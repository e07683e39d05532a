/**
 * Limits the open connections, in total and for each address. At a limit, a new connection evicts the one with the oldest
 * response among those of the lowest rank, so that idle connections cannot lock out other clients.
 */

import type { LimitName } from "./limit-counts.ts";

/** The order in which connections are evicted. Those of the first and of the last rank have limits of their own. */
export const ConnectionRank = {
  /** On a listener with SASL, before the authentication. */
  UNAUTHENTICATED: -1,
  ANONYMOUS: 0,
  AUTHENTICATED: 1,
  BROKER: 2,
  VOTER: 3,
} as const;

interface LimitedConnection {
  /** Null when it is unknown; such connections count towards the total only. */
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

/** The default of max.connections.per.ip. */
export const MAX_CONNECTIONS_PER_ADDRESS = 500;

export class ConnectionLimit<T extends LimitedConnection> {
  readonly #maxTotal: number;
  readonly #maxPerAddress: number;
  readonly #all = new Set<T>();
  readonly #byAddress = new Map<string | null, Set<T>>();
  readonly #candidatesOf: (all: readonly T[]) => readonly T[];

  /** `candidatesOf` selects the connections that can be evicted at the total limit, at least one. */
  constructor(maxTotal: number, maxPerAddress: number, candidatesOf = (all: readonly T[]) => all) {
    this.#candidatesOf = candidatesOf;
    this.#maxTotal = maxTotal;
    this.#maxPerAddress = maxPerAddress;
  }

  /** Adds a connection. Removes and returns the one to evict, if a limit is reached. */
  add(connection: T): Eviction<T> | null {
    const { address } = connection;
    const ofAddress = this.#byAddress.get(address) ?? new Set();
    let eviction: Eviction<T> | null = null;
    if (address !== null && ofAddress.size >= this.#maxPerAddress) {
      eviction = this.#evict([...ofAddress], "connections-per-address");
    } else if (this.#all.size >= this.#maxTotal)
      eviction = this.#evict(this.#candidatesOf([...this.#all]), "connections");
    this.#all.add(connection);
    this.#byAddress.set(address, ofAddress.add(connection));
    return eviction;
  }

  remove(connection: T): void {
    this.#all.delete(connection);
    const ofAddress = this.#byAddress.get(connection.address);
    ofAddress?.delete(connection);
    if (ofAddress?.size === 0) this.#byAddress.delete(connection.address);
  }

  #evict(candidates: readonly T[], limit: LimitName): Eviction<T> {
    const connection = candidates.reduce((a, b) => {
      const order = (b.rank ?? 0) - (a.rank ?? 0) || b.lastResponseAt - a.lastResponseAt;
      return order < 0 ? b : a;
    });
    this.remove(connection);
    return { connection, limit };
  }
}
