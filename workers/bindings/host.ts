// The host on which the Worker runs (docs/internals/hosts.md). The local hosts describe themselves
// with variables, which only this file reads. On Cloudflare they are never read, because a Worker
// that embeds Quorate may use the same names for its own bindings.

import { assert, present } from "../../src/base/assert.ts";
import type { Damage } from "../../src/base/damage-error.ts";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import type { Salvaged } from "../../src/controller/node/part-event.ts";

/** The variable in which a local host names itself. No identifier can have this name. */
export const HOST_VARIABLE = "quorate:host";
/**
 * The key, for `Symbol.for`, of a global that `quorate dev` sets. A variable would not do, because
 * it could also be set on Cloudflare.
 */
export const DEV_GLOBAL = "quorate.dev";

export type Host =
  /** Cloudflare, or Miniflare in its place. Only this host has a registry and parks controllers. */
  | { readonly kind: "cloudflare" }
  /** `quorate start`: one local process runs all controllers and the gateway. */
  | {
      readonly kind: "single-process";
      readonly storage: LocalStorage;
      readonly localToken: LocalToken | null;
    }
  | MachineHost
  | MachineGatewayHost;

/** The secret that a loopback HTTP API can require in place of access tokens (`local-token.ts`). */
export interface LocalToken {
  /** The file from which clients read it. */
  readonly path: string;
  readonly text: string;
}

/** The process of `quorate controller` or `quorate follow` with its one controller. */
export interface MachineHost {
  readonly kind: "machine";
  readonly controllerId: number;
  readonly storage: LocalStorage;
  /** The controller's properties, which may contain secrets. */
  readonly properties: Readonly<Record<string, string>>;
  /** Opens Kafka connections to the other controllers. */
  readonly dialer: Dialer;
  /** See `NodeOptions.document`. */
  readonly document: FormatDocument | undefined;
  /** Warnings about listeners that are exposed to the network, for `quorate doctor`. */
  readonly networkWarnings: readonly string[];
}

/**
 * The gateway of `quorate controller` or `quorate follow`. It runs in Node, without Durable
 * Objects.
 */
interface MachineGatewayHost {
  readonly kind: "machine-gateway";
  readonly isReadReplica: boolean;
}

/**
 * What a local host did to the databases before it started this process. The maps are keyed by
 * controller ID.
 */
export interface LocalStorage {
  /** Why a database was replaced with an empty one. */
  readonly lost: Readonly<Record<number, string>>;
  /** See `NodeOptions.salvaged`. */
  readonly salvaged: Readonly<Record<number, Salvaged>>;
  /** The damage for which a database was just copied into quarantine. */
  readonly quarantined: Readonly<Record<number, Omit<Damage, "part">>>;
  /** `NodeOptions.isStorageComplete`, for the first start of the controller in this process. */
  readonly isComplete: boolean;
}

/**
 * Returns the local host's service for checking a broker's listeners. It answers a
 * `ListenerRequest` with a `ListenerReport`. Undefined on hosts that leave these checks to the
 * bridges.
 */
export function listenerCheckerOf(env: object): HostVariables["LISTENER_CHECKER"] {
  return isCloudflare(env) ? undefined : (env as HostVariables).LISTENER_CHECKER;
}

/** Connects to the host's dialer. workerd ignores `address`, and uses its configured socket. */
export interface Dialer {
  connect(address: string): Socket;
}

/**
 * The bindings that local hosts set. Structured values are JSON text. An unset binding can be null.
 */
interface HostVariables {
  readonly [HOST_VARIABLE]?: "single-process" | "machine" | "gateway" | "replica-gateway";
  /** No local host has this binding. */
  readonly REGISTRY?: unknown;
  readonly SECRET_PROPERTIES?: string;
  readonly LOCAL_TOKEN?: string;
  readonly CONTROLLER_ID?: string;
  readonly DIALER?: Dialer;
  readonly LISTENER_CHECKER?: { fetch(url: string, init: RequestInit): Promise<Response> };
  readonly FORMAT_DOCUMENT?: string;
  readonly NETWORK_WARNINGS?: readonly string[];
  readonly LOST_STORAGE?: string | null;
  readonly SALVAGED?: string | null;
  readonly QUARANTINED_LOGS?: string | null;
  readonly IS_STORAGE_COMPLETE?: string | null;
}

const hosts = new WeakMap<object, Host>();

/** Parses the bindings of the Worker once. */
export function hostOf(env: object): Host {
  const host = hosts.get(env) ?? parseHost(env);
  hosts.set(env, host);
  return host;
}

export function isCloudflare(env: object): boolean {
  return hostOf(env).kind === "cloudflare";
}

/** Whether `quorate dev` runs the Worker. The kind of its host is "cloudflare". */
export function isDev(): boolean {
  return Symbol.for(DEV_GLOBAL) in globalThis;
}

/** Like `hostOf`, but asserts that this is the workerd process of a self-hosted controller. */
export function machineOf(env: object): MachineHost {
  const host = hostOf(env);
  assert(host.kind === "machine", "this code runs only in the controller of a machine");
  return host;
}

/** Returns undefined on Cloudflare, and in a gateway process, which has no databases. */
export function localStorageOf(env: object): LocalStorage | undefined {
  const host = hostOf(env);
  return "storage" in host ? host.storage : undefined;
}

function parseHost(variables: HostVariables): Host {
  const kind = variables.REGISTRY === undefined ? variables[HOST_VARIABLE] : undefined;
  if (kind === undefined) return { kind: "cloudflare" };
  if (kind === "gateway" || kind === "replica-gateway")
    return { kind: "machine-gateway", isReadReplica: kind === "replica-gateway" };
  const storage = {
    lost: JSON.parse(variables.LOST_STORAGE ?? "{}"),
    salvaged: JSON.parse(variables.SALVAGED ?? "{}"),
    quarantined: JSON.parse(variables.QUARANTINED_LOGS ?? "{}"),
    isComplete: variables.IS_STORAGE_COMPLETE === "true",
  };
  if (kind === "single-process")
    return { kind, storage, localToken: JSON.parse(variables.LOCAL_TOKEN ?? "null") };
  const { DIALER: dialer, FORMAT_DOCUMENT: document } = variables;
  return {
    kind: "machine",
    controllerId: Number(variables.CONTROLLER_ID),
    storage,
    properties: JSON.parse(variables.SECRET_PROPERTIES ?? "{}"),
    dialer: present(dialer, "a machine has a dialer"),
    document: document === undefined ? undefined : JSON.parse(document),
    networkWarnings: variables.NETWORK_WARNINGS ?? [],
  };
}
