// The copies of the active clusters' records in Workers KV. Gateways read them in place of the registry.

import type { ClusterRecord } from "../bindings/cluster-record.ts";
import type { Env } from "../bindings/env.ts";

/** Without this key no request of an anonymous client calls the registry, which would create its object. */
const REGISTRY_KEY = "registry-created";

const keyOf = (name: string): string => `cluster/${name}`;

/** Null for a cluster that is not active. Up to a minute old. */
export async function readPublished(env: Env, name: string): Promise<ClusterRecord | null> {
  return (await env.DEPLOYMENT?.get<ClusterRecord>(keyOf(name), "json")) ?? null;
}

export async function publish({ DEPLOYMENT: store }: Env, record: ClusterRecord): Promise<void> {
  if (record.state === "active") await store?.put(keyOf(record.name), JSON.stringify(record));
  else await store?.delete(keyOf(record.name));
}

export async function hasRegistry({ DEPLOYMENT: store }: Env): Promise<boolean> {
  return store === undefined || (await store.get(REGISTRY_KEY)) !== null;
}

export async function announceRegistry(env: Env): Promise<void> {
  if (!(await hasRegistry(env))) await env.DEPLOYMENT?.put(REGISTRY_KEY, "true");
}
