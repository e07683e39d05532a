// The type of the Worker's `env`, and functions that read it. The public bindings are documented in
// `worker.d.ts`. The variables that local hosts set are in `host.ts`.

import type { ClusterRecord, RegistryCopyRpc, RegistryRpc } from "./cluster-record.ts";
import type { ControllerObjectRpc } from "./controller-rpc.ts";
import { isCloudflare, isDev } from "./host.ts";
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
  CLUSTER?: ClusterScope;
  /** More properties, as a JSON object that may contain secrets. The gateway does not read them. */
  SECRET_PROPERTIES?: string;
}

/** A valid BACKUP_COUNT is 1 to 999, because one page of R2's list has up to 1,000 keys. */
export const BACKUP_COUNT_PATTERN = /^[1-9]\d{0,2}$/;
/** A valid DELETION_GRACE_SECONDS. */
export const GRACE_SECONDS_PATTERN = /^\d{1,9}$/;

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
  return env.CLUSTER?.record?.key ?? "";
}

/** The field that names the cluster in log lines; none without a registry. */
export function clusterField(env: Env): { readonly cluster?: string } {
  const name = env.CLUSTER?.record?.name;
  return name === undefined ? {} : { cluster: name };
}

/** Whether a number is a node id: a non-negative int32. */
export function isControllerId(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value < 2 ** 31;
}

/**
 * Brokers reach Cloudflare over the internet. If they all go quiet at once, the network is the
 * likely cause, so we wait 15 minutes before fencing them. This does not apply to `quorate dev`,
 * which runs locally.
 */
const CLOUDFLARE_DEFAULTS = { "quorate.broker.silence.hold.ms": "900000" };

/** The Kafka properties of a controller, including secrets. */
export function controllerProperties(env: Env): Record<string, string> {
  const secret = env.DELEGATION_TOKEN_SECRET_KEY;
  const properties = {
    ...(isCloudflare(env) && !isDev(env) && CLOUDFLARE_DEFAULTS),
    ...env.CONTROLLER_PROPERTIES,
    ...JSON.parse(env.SECRET_PROPERTIES ?? "{}"),
  };
  if (secret === undefined) return properties;
  return { ...properties, "delegation.token.secret.key": secret };
}
