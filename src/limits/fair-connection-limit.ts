/**
 * Limits connections whose clients cannot be told apart by a rank. At the limit it evicts the oldest connection of the largest
 * group. A flood therefore ends its own connections, and not those of other clients.
 */

import { FairTree, type Path } from "./fair-tree.ts";
import type { LimitName } from "./limit-counts.ts";

export class FairConnectionLimit<T extends { readonly path: Path }> {
  readonly #maxTotal: number;
  readonly #limit: LimitName;
  readonly #connections = new FairTree<T>();

  /** `limit` is the name under which evictions are counted. */
  constructor(maxTotal: number, limit: LimitName) {
    this.#maxTotal = maxTotal;
    this.#limit = limit;
  }

  /** Adds a connection. Removes and returns the one to evict, if the limit is reached. */
  add(connection: T): { readonly connection: T; readonly limit: LimitName } | null {
    this.#connections.add(connection.path, connection);
    if (this.#connections.size <= this.#maxTotal) return null;
    const [oldest = connection] = this.#connections.ofLargestGroup();
    this.remove(oldest);
    return { connection: oldest, limit: this.#limit };
  }

  remove(connection: T): void {
    this.#connections.delete(connection);
  }
}

/** Like `FairTree.ofLargestGroup`, for a selection of connections or for paths that change. `connections` must not be empty. */
export function ofLargestGroup<T extends { readonly path: Path }>(
  connections: readonly T[],
  level = 0,
): readonly T[] {
  const groups = new Map<string, T[]>();
  for (const connection of connections) {
    const name = connection.path[level];
    if (name === undefined) return connections;
    if (groups.get(name)?.push(connection) === undefined) groups.set(name, [connection]);
  }
  const largest = [...groups.values()].reduce((a, b) => (b.length > a.length ? b : a));
  return ofLargestGroup(largest, level + 1);
}
