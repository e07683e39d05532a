/**
 * Limits the connections that have not authenticated yet. They evict only each other: first the oldest one of the network that
 * has the most, so that a flood from a few addresses does not interrupt the authentication of other clients.
 */

import type { LimitName } from "./limit-counts.ts";

export class UnauthenticatedLimit<T extends { readonly network: string }> {
  readonly #maxTotal: number;
  /** Each in order of arrival. */
  readonly #byNetwork = new Map<string, Set<T>>();
  #size = 0;

  constructor(maxTotal: number) {
    this.#maxTotal = maxTotal;
  }

  /** Adds a connection. Removes and returns the one to evict, if the limit is reached. */
  add(connection: T): { readonly connection: T; readonly limit: LimitName } | null {
    const { network } = connection;
    this.#byNetwork.set(network, (this.#byNetwork.get(network) ?? new Set()).add(connection));
    this.#size += 1;
    if (this.#size <= this.#maxTotal) return null;
    const [oldest = connection] = [...this.#byNetwork.values()].reduce((a, b) =>
      b.size > a.size ? b : a,
    );
    this.remove(oldest);
    return { connection: oldest, limit: "unauthenticated" };
  }

  remove(connection: T): void {
    const ofNetwork = this.#byNetwork.get(connection.network);
    if (ofNetwork?.delete(connection) !== true) return;
    this.#size -= 1;
    if (ofNetwork.size === 0) this.#byNetwork.delete(connection.network);
  }
}
