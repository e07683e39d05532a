// The bindings as one cluster sees them. Code that gets them can address only the objects of that
// cluster.

import {
  type ClusterRecord,
  DEFAULT_CLUSTER,
  type RegistryCopyRpc,
  type RegistryRpc,
} from "./cluster-record.ts";
import type { Env } from "./env.ts";
import { controllerIds, stubOptions } from "./placement.ts";
import { realTimers, withDeadline } from "./timers.ts";

/**
 * Above the time for two deliveries of a record, and below the 10 s after which the client repeats
 * a request.
 */
const REGISTRY_TIMEOUT_MS = 9000;

/**
 * `deployment` are the bindings of the Worker. Without a record, the result reaches no controller.
 */
export function clusterEnv(deployment: Env, record: ClusterRecord | null): Env {
  const CLUSTER = { deployment, record, isStale: false };
  if (record === null) return { ...deployment, CLUSTER };
  // Brokers know the secret of delegation tokens, so clusters must not share it.
  const { DELEGATION_TOKEN_SECRET_KEY: _, ...shared } = deployment;
  const isDefault = record.name === DEFAULT_CLUSTER;
  return {
    ...(isDefault ? deployment : shared),
    CLUSTER,
    CONTROLLER_IDS: record.controllerIds.join(),
    CONTROLLER_LOCATIONS: record.regions.join(),
    CONTROLLER_PROPERTIES: {
      ...deployment.CONTROLLER_PROPERTIES,
      ...(isDefault ? {} : { "delegation.token.secret.key": "" }),
      ...record.properties,
    },
  };
}

/**
 * A new stub of the registry. The first call creates its object, in the region of the first
 * controller. Calls reject after a timeout.
 */
export function registryOf(env: Env): RegistryRpc {
  const stub = registryObject(env, "registry", 0);
  const timed = <T>(call: Promise<T>) => withDeadline(realTimers, REGISTRY_TIMEOUT_MS, call);
  return {
    find: (name) => timed(stub.find(name)),
    lookUp: (name, knownVersion) => timed(stub.lookUp(name, knownVersion)),
    list: (after, limit) => timed(stub.list(after, limit)),
    change: (name, change) => timed(stub.change(name, change)),
  };
}

/**
 * The copy is in the region of the second controller, so that clusters stay reachable while any one
 * region is down.
 */
export function registryCopyOf(env: Env): RegistryCopyRpc {
  return registryObject(env, "registry-copy", 1);
}

function registryObject(
  env: Env,
  name: string,
  controllerIndex: number,
): RegistryRpc & RegistryCopyRpc {
  const deployment = env.CLUSTER?.deployment ?? env;
  if (deployment.REGISTRY === undefined) throw new Error("Cannot call the registry: no binding");
  const ids = controllerIds(deployment);
  const options = stubOptions(deployment, ids[controllerIndex] ?? ids[0] ?? 0);
  return deployment.REGISTRY.getByName(name, options);
}
