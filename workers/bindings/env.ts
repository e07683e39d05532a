// The type of the Worker's `env`, and functions that read it. The public bindings are documented in
// `worker.d.ts`. The variables that local hosts set are in `host.ts`.

import {
  type ClusterRecord,
  type RegistryCopyRpc,
  type RegistryRpc,
  SCOPE,
} from "./cluster-record.ts";
import type { ControllerObjectRpc } from "./controller-rpc.ts";
import type { QuorateEnv } from "./worker.d.ts";

/** The cluster to which bindings are restricted (`cluster-env.ts`). */
export interface ClusterScope {
  /** The bindings of the Worker. */
  readonly deployment: Env;
  /** Null for a name without an active cluster. */
  readonly record: ClusterRecord | null;
  /** Set when an object has replied that its cluster does not exist. */
  isStale: boolean;
}

/**
 * A binding whose objects implement `Methods`. `DurableObjectNamespace<T>` maps each request and
 * reply recursively, which exceeds the depth that the compiler allows (TS2589).
 */
export interface ObjectNamespace<Methods> extends DurableObjectNamespace {
  getByName(...args: Parameters<DurableObjectNamespace["getByName"]>): Methods & DurableObjectStub;
  jurisdiction(jurisdiction: DurableObjectJurisdiction): ObjectNamespace<Methods>;
}

/** The Worker's bindings. A local host has only one cluster, and therefore no REGISTRY. */
export interface Env extends Partial<Omit<QuorateEnv, "CONTROLLER" | "REGISTRY">> {
  CONTROLLER?: ObjectNamespace<ControllerObjectRpc>;
  REGISTRY?: ObjectNamespace<RegistryRpc & RegistryCopyRpc>;
  /** Not a real binding. `clusterEnv` adds this field. */
  [SCOPE]?: ClusterScope;
}

/**
 * The props of a socket for Kafka connections. They come from the configuration of workerd, so no
 * client can set them.
 */
export interface KafkaSocketProps {
  readonly controllerId: number;
  /**
   * Whether the connections come from the front of `quorate controller`, and begin with a
   * `ConnectionHeader`.
   */
  readonly isBehindFront: boolean;
}

/** The prefix of the names of the cluster's objects. Empty on local hosts. */
export function clusterKeyOf(env: Env): string {
  return env[SCOPE]?.record?.key ?? "";
}

/** The field that names the cluster in log lines; none without a registry. */
export function clusterField(env: Env): { readonly cluster?: string } {
  const name = env[SCOPE]?.record?.name;
  return name === undefined ? {} : { cluster: name };
}

/** Whether a number is a node id: a non-negative int32. */
export function isControllerId(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value < 2 ** 31;
}
