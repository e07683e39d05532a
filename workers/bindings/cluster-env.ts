// One deployment can serve many clusters. To keep them apart, the gateway and the controllers work
// with a copy of the Worker's `env` that is restricted to one cluster. It contains that cluster's
// settings, and the stubs created from it lead only to that cluster's controllers. This file builds
// that copy, and also creates the stubs for the registry.

import {
  type ClusterRecord,
  type RegistryCopyRpc,
  type RegistryRpc,
  SCOPE,
} from "./cluster-record.ts";
import type { Env } from "./env.ts";
import { controllerIds, stubOptions } from "./placement.ts";
import { realTimers, withDeadline } from "./timers.ts";

/**
 * Long enough for the registry to deliver a record to the controllers twice, but shorter than the
 * 10 s after which the client retries its request.
 */
const REGISTRY_TIMEOUT_MS = 9000;

/**
 * Restricts the Worker's bindings (`deployment`) to the cluster in `record`. If the record is null,
 * the result cannot reach any controller.
 */
export function clusterEnv(deployment: Env, record: ClusterRecord | null): Env {
  const scope = { deployment, record, isStale: false };
  if (record === null) return { ...deployment, [SCOPE]: scope };
  return {
    ...deployment,
    [SCOPE]: scope,
    CONTROLLER_IDS: record.controllerIds.join(),
    CONTROLLER_LOCATIONS: record.regions.join(),
  };
}

/**
 * Creates a stub for the registry, whose calls reject after `REGISTRY_TIMEOUT_MS`. The very first
 * call creates the Durable Object, in the first region that the deployment names, or else near that
 * caller.
 */
export function registryOf(env: Env): RegistryRpc {
  const stub = registryObject(env, "registry", 0);
  const timed = <T>(call: Promise<T>) => withDeadline(realTimers, REGISTRY_TIMEOUT_MS, call);
  return {
    find: (name) => timed(stub.find(name)),
    lookUp: (name, knownVersion) => timed(stub.lookUp(name, knownVersion)),
    list: (after, limit) => timed(stub.list(after, limit)),
    change: (name, change) => timed(stub.change(name, change)),
    recordClusterId: (name, key, clusterId) => timed(stub.recordClusterId(name, key, clusterId)),
  };
}

/**
 * Creates a stub for the registry's copy. The copy is placed in `region`, or else in the second
 * region that the deployment names, so that clusters can still be looked up while the registry's
 * region is down.
 */
export function registryCopyOf(env: Env, region?: string): RegistryCopyRpc {
  return registryObject(env, "registry-copy", 1, region);
}

function registryObject(
  env: Env,
  name: string,
  controllerIndex: number,
  region?: string,
): RegistryRpc & RegistryCopyRpc {
  const deployment = env[SCOPE]?.deployment ?? env;
  if (deployment.REGISTRY === undefined) throw new Error("Cannot call the registry: no binding");
  const ids = controllerIds(deployment);
  const options = stubOptions(deployment, ids[controllerIndex] ?? ids[0] ?? 0, region);
  return deployment.REGISTRY.getByName(name, options);
}
