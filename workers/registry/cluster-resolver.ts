// Finds the bindings of a cluster by its name: in this isolate, then in Workers KV, and only then in the registry. What it finds
// can be out of date. That gives no access, because the objects of a cluster know themselves whether it is deleted.

import { BoundedCache } from "../../src/base/bounded-cache.ts";
import { RATE } from "../../src/limits/limits.ts";
import { RateLimit } from "../../src/limits/rate-limit.ts";
import { clusterEnv, registryOf } from "../bindings/cluster-env.ts";
import type { ClusterRecord } from "../bindings/cluster-record.ts";
import type { Env } from "../bindings/env.ts";
import { unavailable } from "../gateway/http/kafka-error.ts";
import { realTimers, withDeadline } from "../gateway/http/timers.ts";
import { hasRegistry, readPublished } from "./published-records.ts";

const MAX_CLUSTERS = 1000;
const FRESH_MS = 60_000;
const TIMEOUT_MS = 2000;

interface Entry {
  readonly env: Env;
  readonly record: ClusterRecord;
  checkedMs: number;
}

class ClusterResolver {
  /** The bindings for every name that has no active cluster. */
  readonly vacant: Env;
  readonly deployment: Env;
  readonly #entries = new BoundedCache<string, Entry>(MAX_CLUSTERS);
  readonly #lookups = new RateLimit(RATE.registryLookupsPerSecond);

  constructor(deployment: Env) {
    this.deployment = deployment;
    this.vacant = clusterEnv(deployment, null);
  }

  /** Throws 503 if this isolate does not know the name, and neither KV nor the registry can tell. */
  async resolve(name: string): Promise<Env> {
    const known = this.#entries.get(name);
    const isStale = known?.env.CLUSTER?.isStale === true;
    if (known !== undefined) {
      if (!isStale && Math.abs(Date.now() - known.checkedMs) < FRESH_MS) return known.env;
      known.checkedMs = Date.now();
    }
    try {
      const record = await (isStale ? this.#askRegistry(name) : this.#find(name));
      if (record !== null) return this.learn(record);
      if (this.#entries.get(name) === known) this.#entries.delete(name);
      return this.vacant;
    } catch {
      if (known !== undefined) return known.env;
      throw unavailable(`Cannot look up cluster ${name}. Nothing was changed.`);
    }
  }

  /** Returns the bindings for the newest known record with this name. */
  learn(record: ClusterRecord): Env {
    const known = this.#entries.get(record.name);
    if (known !== undefined && known.record.version >= record.version) {
      if (known.env.CLUSTER !== undefined) known.env.CLUSTER.isStale = false;
      return known.env;
    }
    if (record.state !== "active") {
      this.#entries.delete(record.name);
      return this.vacant;
    }
    const env = clusterEnv(this.deployment, record);
    return this.#entries.set(record.name, { env, record, checkedMs: Date.now() }).env;
  }

  async #find(name: string): Promise<ClusterRecord | null> {
    const { deployment } = this;
    const published = await timed(readPublished(deployment, name)).catch(() => undefined);
    if (published === undefined) return this.#askRegistry(name);
    if (published !== null) return published;
    return (await timed(hasRegistry(deployment))) ? this.#askRegistry(name) : null;
  }

  async #askRegistry(name: string): Promise<ClusterRecord | null> {
    // Invented names must not use up the rate of the known ones.
    const group = this.#entries.get(name) === undefined ? "unknown" : "known";
    if (this.#lookups.take(group, Date.now()) > 0) throw new Error("too many lookups");
    return timed(registryOf(this.deployment).find(name));
  }
}

function timed<T>(work: Promise<T>): Promise<T> {
  return withDeadline(realTimers, TIMEOUT_MS, work);
}

let resolver: ClusterResolver | undefined;

/** The resolver of this isolate. The platform passes the same `env` object with each request. */
export function resolverOf(env: Env): ClusterResolver {
  const deployment = env.CLUSTER?.deployment ?? env;
  if (resolver?.deployment !== deployment) resolver = new ClusterResolver(deployment);
  return resolver;
}
