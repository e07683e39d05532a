/**
 * The bindings that the unchanged Worker gets. They lead through the imitated network, in place of
 * the direct ones of workerd.
 */

import type { Env } from "../../../workers/bindings/env.ts";

export type NamespaceName = "CONTROLLER" | "REGISTRY";

export interface Route {
  readonly namespace: NamespaceName;
  readonly name: string;
  /** The id of the calling controller; 0 for any other caller. */
  readonly fromId: number;
  /** The length of the chain of calls, including this one. */
  readonly depth: number;
  /**
   * How many calls the request of a gateway has made, including this one. Absent for the calls of
   * objects.
   */
  readonly callCount?: number | undefined;
}

export interface NetworkRpc {
  call(route: Route, method: string, args: unknown[]): Promise<unknown>;
  /** Opens a WebSocket. `ROUTE_HEADER` has its route. */
  fetch(request: Request): Promise<Response>;
  readKey(key: string, isCached: boolean): Promise<string | null>;
  writeKey(key: string, text: string | null): Promise<void>;
}

export interface PlatformEnv extends Env {
  readonly NETWORK: NetworkRpc;
  /** The bindings of Workers KV that wrangler.toml declares. */
  readonly KV_BINDINGS: readonly string[];
}

/** An object, or a gateway. */
export interface Caller {
  readonly id: number;
  /** That of its newest request, which a new stub inherits. */
  depth: number;
  readonly isGateway?: true;
  /** Counts a call of the current request, and returns its `callCount`. */
  countCall?(): number;
}

export const ROUTE_HEADER = "Platform-Route";

/** Gives the Worker the clock of the hosted platform. */
export function useHostedClock(): void {
  Date.now = () => Math.floor(performance.now());
}

/**
 * Six calls of a request or an object can wait for their responses, and further ones are queued.
 * Cloudflare does not say whether calls to objects count, so this assumes the worse case.
 */
export class Connections {
  readonly #queue: (() => void)[] = [];
  #free = 6;

  async use<T>(send: () => Promise<T>): Promise<T> {
    if (this.#free-- <= 0) await new Promise<void>((resolve) => this.#queue.push(resolve));
    try {
      return await send();
    } finally {
      this.#free += 1;
      this.#queue.shift()?.();
    }
  }
}

export function bindingsOf(env: PlatformEnv, caller: Caller, connections: () => Connections): Env {
  const { NETWORK: network } = env;
  const namespaceOf = (namespace: NamespaceName) => ({
    getByName: (name: string) =>
      stubOf(network, caller, connections, {
        namespace,
        name,
        fromId: caller.id,
        depth: caller.depth + 1,
      }),
  });
  const stores = env.KV_BINDINGS.map((name) => [name, storeOf(network, caller)]);
  const namespaces = { CONTROLLER: namespaceOf("CONTROLLER"), REGISTRY: namespaceOf("REGISTRY") };
  return { ...env, ...Object.fromEntries(stores), ...namespaces };
}

function stubOf(
  network: NetworkRpc,
  caller: Caller,
  connections: () => Connections,
  route: Route,
): object {
  const counted = (): Route => ({ ...route, callCount: caller.countCall?.() });
  const fetch = (request: Request) => {
    const routed = new Request(request);
    routed.headers.set(ROUTE_HEADER, JSON.stringify(counted()));
    return connections().use(() => network.fetch(routed));
  };
  const call =
    (method: string) =>
    async (...args: unknown[]) =>
      connections().use(() => network.call(counted(), method, args));
  return new Proxy({}, { get: (_, method: string) => (method === "fetch" ? fetch : call(method)) });
}

/** The gateways share a data centre, and so its cache. The objects write from elsewhere. */
function storeOf(network: NetworkRpc, { isGateway }: Caller) {
  return {
    async get(key: string, type?: "json") {
      const text = await network.readKey(key, isGateway === true);
      return type === "json" && text !== null ? JSON.parse(text) : text;
    },
    put: (key: string, text: string) => network.writeKey(key, text),
    delete: (key: string) => network.writeKey(key, null),
  };
}
