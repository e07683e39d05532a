// Turns the cluster name in a URL into that cluster's `env`, for `entry/serve.ts`. Normally the
// name is in this isolate's cache. Otherwise we ask the registry, or its copy if the registry is
// down. An outdated cache entry grants no access, because a cluster's own Durable Objects know
// whether it has been deleted.
//
// Anyone can send requests for made-up names, so lookups are rate-limited. To keep such requests
// from blocking real ones, each lookup also fetches the names of all clusters. Every name on that
// list has its own rate limit. All other names share one limit, and a single lookup answers all the
// requests that are waiting for them.

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import { RATE } from "../../../src/limits/limits.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { clusterEnv, registryCopyOf, registryOf } from "../../bindings/cluster-env.ts";
import { type ClusterRecord, SCOPE } from "../../bindings/cluster-record.ts";
import { deploymentEnv, isSameDeployment } from "../../bindings/deployment-env.ts";
import type { Env } from "../../bindings/env.ts";
import { logLine } from "../../bindings/log.ts";
import { realTimers, type Timers, wait, withDeadline } from "../../bindings/timers.ts";
import { variableWarnings } from "../../bindings/variables.ts";
import type { WaitUntil } from "../../bindings/wait-until.ts";
import { checkClass } from "../http/binding-error.ts";
import { unavailable } from "../http/kafka-error.ts";

const MAX_CLUSTERS = 1000;
const FRESH_MS = 60_000;
const TIMEOUT_MS = 2000;
/**
 * How long a request waits when it is over the rate limit. That is enough for another request's
 * lookup to time out at the registry and get an answer from the copy.
 */
const MAX_WAIT_MS = 2 * TIMEOUT_MS;
/**
 * A waiting request polls the cache. It cannot just await another request's lookup, because the
 * platform cancels a request that has no timer or IO of its own.
 */
const POLL_MS = 50;
/** The rate limiter's key for all names that are not in the `Listing`. */
const UNLISTED = "";

interface Entry {
  readonly env: Env;
  readonly record: ClusterRecord;
  checkedMs: number;
}

/** The active clusters at one version of the registry. */
interface Listing {
  readonly version: number;
  readonly names: ReadonlySet<string>;
  /** The sequence number of the latest lookup that confirmed this list. */
  readonly lookup: number;
}

export class ClusterResolver {
  /** The bindings for every name that has no active cluster. */
  readonly vacant: Env;
  readonly deployment: Env;
  readonly #waitUntil: WaitUntil;
  readonly #timers: Timers;
  readonly #entries = new BoundedCache<string, Entry>(MAX_CLUSTERS);
  readonly #rate = new RateLimit(RATE.registryLookupsPerSecond);
  #listing: Listing = { version: -1, names: new Set(), lookup: 0 };
  #startedLookups = 0;
  /**
   * Why the last lookup failed, or null. Requests that time out while waiting report this error.
   */
  #lastError: unknown = null;

  constructor(deployment: Env, waitUntil: WaitUntil, timers: Timers = realTimers) {
    this.deployment = deployment;
    this.vacant = clusterEnv(deployment, null);
    this.#waitUntil = waitUntil;
    this.#timers = timers;
    // Some mistakes would otherwise show only much later, such as when a cluster is deleted.
    for (const reason of variableWarnings(deployment)) logLine("configuration-warning", { reason });
  }

  /**
   * Returns the cluster's `env`, or `vacant` if no active cluster has this name. With `skipsCache`,
   * asks the registry even if the cache entry is fresh, as far as the rate limit allows. Throws 503
   * if the name is not cached, and neither the registry nor its copy can answer.
   */
  async resolve(name: string, skipsCache = false): Promise<Env> {
    const known = this.#entries.get(name);
    if (known === undefined) {
      return this.#find(name).catch((error: unknown) => {
        checkClass("REGISTRY", error);
        throw unavailable(`Cannot look up cluster ${name}. Nothing was changed.`, error);
      });
    }
    const nowMs = this.#timers.nowMs();
    const isFresh = !known.env[SCOPE]?.isStale && Math.abs(nowMs - known.checkedMs) < FRESH_MS;
    if ((isFresh && !skipsCache) || this.#rate.take(name, nowMs) > 0) return known.env;
    known.checkedMs = nowMs;
    return this.#keptAlive(this.#askRegistry(name).catch(() => known.env));
  }

  /**
   * Updates the cache with a record, unless it has a newer one. Returns the `env` for that name.
   */
  learn(record: ClusterRecord): Env {
    const known = this.#entries.get(record.name);
    if (known !== undefined && known.record.version >= record.version) {
      if (known.env[SCOPE] !== undefined) known.env[SCOPE].isStale = false;
      return known.env;
    }
    if (record.state !== "active") {
      this.#entries.delete(record.name);
      return this.vacant;
    }
    const env = clusterEnv(this.deployment, record);
    return this.#entries.set(record.name, { env, record, checkedMs: this.#timers.nowMs() }).env;
  }

  /**
   * Looks up a name that is not cached. We conclude that it does not exist only from a lookup that
   * began after this request. A cluster can therefore be used from any isolate as soon as it is
   * created.
   */
  async #find(name: string): Promise<Env> {
    const earlierLookups = this.#startedLookups;
    for (let waitedMs = 0; waitedMs <= MAX_WAIT_MS; waitedMs += POLL_MS) {
      const isListed = this.#listing.names.has(name);
      if (!isListed && this.#listing.lookup > earlierLookups) return this.vacant;
      if (this.#rate.take(isListed ? name : UNLISTED, this.#timers.nowMs()) === 0)
        return this.#keptAlive(
          this.#askRegistry(name).catch((error: unknown) => this.#askCopy(name, error)),
        );
      await wait(this.#timers, POLL_MS);
      const learned = this.#entries.get(name);
      if (learned !== undefined) return learned.env;
    }
    throw this.#lastError ?? new Error("no lookup has succeeded");
  }

  async #askRegistry(name: string): Promise<Env> {
    const lookup = ++this.#startedLookups;
    const known = this.#entries.get(name);
    const before = this.#listing;
    const { record, version, names } = await this.#timed(
      registryOf(this.deployment).lookUp(name, before.version),
    );
    this.#lastError = null;
    if (lookup > this.#listing.lookup)
      this.#listing = { version, names: names === null ? before.names : new Set(names), lookup };
    if (record !== null) return this.learn(record);
    if (this.#entries.get(name) === known) this.#entries.delete(name);
    return this.vacant;
  }

  /**
   * Falls back on the registry's copy. The copy may lack a new cluster, so it cannot prove that a
   * name does not exist. We still add its names to our list, so that they get their own rate
   * limits.
   */
  async #askCopy(name: string, registryError: unknown): Promise<Env> {
    this.#lastError = registryError;
    const { record, names } = await this.#timed(registryCopyOf(this.deployment).lookUp(name, -1));
    const listed = new Set([...this.#listing.names, ...(names ?? [])]);
    this.#listing = { ...this.#listing, names: listed, version: -1 };
    if (record === null) throw registryError;
    return this.learn(record);
  }

  #timed<T>(call: Promise<T>): Promise<T> {
    return withDeadline(this.#timers, TIMEOUT_MS, call);
  }

  /**
   * Lets a lookup finish even if this client disconnects, because other requests may be waiting for
   * it.
   */
  #keptAlive(lookup: Promise<Env>): Promise<Env> {
    this.#waitUntil(lookup.catch(() => undefined));
    return lookup;
  }
}

/** An embedding Worker may alternate between envs, such as a plain and an instrumented one. */
const MAX_RESOLVERS = 4;
let resolvers: readonly ClusterResolver[] = [];

/**
 * Returns this isolate's resolver for the deployment. Everything that the gateway remembers about a
 * cluster is tied to the bindings that the resolver returns.
 */
export function resolverOf(env: Env, waitUntil: WaitUntil): ClusterResolver {
  const deployment = env[SCOPE]?.deployment ?? env;
  const resolver =
    resolvers.find((known) => isSameDeployment(known.deployment, deployment)) ??
    new ClusterResolver(deploymentEnv(deployment), waitUntil);
  const others = resolvers.filter((known) => known !== resolver);
  resolvers = [resolver, ...others].slice(0, MAX_RESOLVERS);
  return resolver;
}
