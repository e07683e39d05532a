/**
 * Limits connections whose clients cannot be told apart by a rank. At the limit it evicts the oldest connection of the address
 * that has the most, in the network that has the most. A flood therefore ends its own connections, and not those of other clients.
 */

import type { LimitName } from "./limit-counts.ts";

interface Source {
  /** Null when it is unknown. */
  readonly address: string | null;
  /** See `networkOf`. */
  readonly network: string;
}

interface Network<T> {
  size: number;
  /** Each in order of arrival. */
  readonly byAddress: Map<string | null, Set<T>>;
}

export class FairConnectionLimit<T extends Source> {
  readonly #maxTotal: number;
  readonly #limit: LimitName;
  readonly #networks = new Map<string, Network<T>>();
  #size = 0;

  /** `limit` is the name under which evictions are counted. */
  constructor(maxTotal: number, limit: LimitName) {
    this.#maxTotal = maxTotal;
    this.#limit = limit;
  }

  /** Adds a connection. Removes and returns the one to evict, if the limit is reached. */
  add(connection: T): { readonly connection: T; readonly limit: LimitName } | null {
    const { address, network: key } = connection;
    const network: Network<T> = this.#networks.get(key) ?? { size: 0, byAddress: new Map() };
    this.#networks.set(key, network);
    network.byAddress.set(address, (network.byAddress.get(address) ?? new Set()).add(connection));
    network.size += 1;
    this.#size += 1;
    if (this.#size <= this.#maxTotal) return null;
    const [oldest = connection] = largest(largest(this.#networks.values()).byAddress.values());
    this.remove(oldest);
    return { connection: oldest, limit: this.#limit };
  }

  remove(connection: T): void {
    const { address, network: key } = connection;
    const network = this.#networks.get(key);
    const ofAddress = network?.byAddress.get(address);
    if (network === undefined || ofAddress?.delete(connection) !== true) return;
    network.size -= 1;
    this.#size -= 1;
    if (ofAddress.size === 0) network.byAddress.delete(address);
    if (network.size === 0) this.#networks.delete(key);
  }
}

/** The connections of the address that has the most, in the network that has the most. `connections` must not be empty. */
export function ofLargestSource<T extends Source>(connections: readonly T[]): T[] {
  return [...largestGroup(largestGroup(connections, "network"), "address")];
}

function largestGroup<T extends Source>(connections: Iterable<T>, field: keyof Source): Set<T> {
  const groups = new Map<string | null, Set<T>>();
  for (const connection of connections)
    groups.set(connection[field], (groups.get(connection[field]) ?? new Set<T>()).add(connection));
  return largest(groups.values());
}

function largest<Group extends { readonly size: number }>(groups: Iterable<Group>): Group {
  return [...groups].reduce((a, b) => (b.size > a.size ? b : a));
}
