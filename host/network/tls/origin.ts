// Groups the connections of one thread for all its queues and limits. Equal shares for all addresses would give a flood from
// a thousand addresses a thousand shares. So the outermost group depends on what an address has done before.

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import { addressPath, canonicalIp, siteOf } from "../../../src/base/ip-address.ts";
import type { Path } from "../../../src/limits/fair-tree.ts";

const MAX_KNOWN_ADDRESSES = 20_000;
const MAX_COUNTED_ADDRESSES = 100_000;
/** Enough to authenticate. An HTTP connection can stay open without that. */
export const FIRST_CONNECTION_MS = 10_000;

/** What a thread remembers of the addresses of its peers. It only orders their work, and grants nothing. */
export class AddressHistory {
  /** Those that have authenticated, and their sites. Other clients cannot displace them. */
  readonly known = new BoundedCache<string, true>(MAX_KNOWN_ADDRESSES);
  readonly connectionCounts = new BoundedCache<string, number>(MAX_COUNTED_ADDRESSES);

  addKnown(host: string): void {
    for (const key of [host, siteOf(host)]) this.known.set(key, true);
  }
}

export const addressHistory = new AddressHistory();

/** The address that Node reports for a peer, in the form of `canonicalIp`. Null for a connection that is closed. */
export function hostOfPeer(address: string | undefined): string | null {
  return canonicalIp(address?.replace(/%.*/, "") ?? "");
}

/** The owner of work that takes turns. */
export interface Owner {
  readonly path: Path;
  readonly isAuthenticated: boolean;
}

/** Where one accepted connection comes from. */
export class Origin implements Owner {
  readonly #host: string;
  readonly #history: AddressHistory;
  readonly #acceptedMs = performance.now();
  #path: Path;

  /** Counts a connection of `host`, an address in the form of `canonicalIp`. */
  constructor(host: string, history = addressHistory) {
    this.#host = host;
    this.#history = history;
    const count = (history.connectionCounts.get(host) ?? 0) + 1;
    history.connectionCounts.set(host, count);
    const site = siteOf(host);
    // A new leader does not know the brokers yet, but they are usually in the site of a voter.
    const distance = history.known.get(site) ? "near" : "far";
    // The magnitude of the count separates a client that retries from a flood in its own site.
    const group = `${site} ${Math.floor(Math.log2(count))}`;
    this.#path = history.known.get(host)
      ? ["known", ...addressPath(host)]
      : [count === 1 ? "first" : "repeated", distance, group, ...addressPath(host)];
  }

  /** Begins with "authenticated", "known" (an earlier connection of the address was), "first" (of its address) or "repeated". */
  get path(): Path {
    if (this.#path[0] === "first" && performance.now() - this.#acceptedMs > FIRST_CONNECTION_MS)
      this.#path = ["repeated", ...this.#path.slice(1)];
    return this.#path;
  }

  get isAuthenticated(): boolean {
    return this.#path[0] === "authenticated";
  }

  /** To be called when the client has proved its identity. */
  onAuthenticated(): void {
    if (this.isAuthenticated) return;
    this.#history.addKnown(this.#host);
    this.#path = ["authenticated", ...addressPath(this.#host)];
  }
}
