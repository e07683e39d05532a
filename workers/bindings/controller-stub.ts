// Creates stubs of the controllers that run as Durable Objects, in this process or on Cloudflare.

import { logJson } from "../../src/base/log-json.ts";
import { faultOfError } from "../../src/controller/call-data/faults.ts";
import { SCOPE } from "./cluster-record.ts";
import type { ControllerObjectRpc, ControllerStub } from "./controller-rpc.ts";
import { clusterKeyOf, type Env, isControllerId, type ObjectNamespace } from "./env.ts";
import { hostOf, isCloudflare } from "./host.ts";

import { hostFaultsOf } from "./host-faults.ts";
import { knownControllers } from "./known-controllers.ts";
import { controllerIds, stubOptions } from "./placement.ts";
import { newestVoterIds } from "./voter-view.ts";

/** The name of a controller's Durable Object. */
function controllerName(controllerId: number): string {
  if (!isControllerId(controllerId)) throw new Error(`Cannot name controller: id ${controllerId}`);
  return `controller-${controllerId}`;
}

/** The controller id in the name of a Durable Object; NaN for any other name. */
export function controllerIdOfName(name: string | undefined): number {
  const controllerId = Number(name?.match(/^(?:\w+\/)?controller-(0|[1-9]\d*)$/)?.[1]);
  return isControllerId(controllerId) ? controllerId : Number.NaN;
}

/** The cluster key in the name of a Durable Object; empty without one. */
export function clusterKeyOfName(name: string | undefined): string {
  return name?.match(/^(\w+)\//)?.[1] ?? "";
}

/** The full name of one of the cluster's objects. Throws for bindings without a cluster. */
export function objectName(env: Env, name: string): string {
  if (env[SCOPE]?.record === null) throw new Error("Cannot name object: no cluster");
  const key = clusterKeyOf(env);
  return key === "" ? name : `${key}/${name}`;
}

/** The Durable Object of a controller in this process or on Cloudflare. */
export function localController(
  env: Env,
  controllerId: number,
  region?: string,
): ControllerObjectRpc & DurableObjectStub {
  const name = objectName(env, controllerName(controllerId));
  return namespaceOf(env).getByName(name, stubOptions(env, controllerId, region));
}

/** The Durable Objects of the controllers, in the jurisdiction of the cluster. */
export function namespaceOf(env: Env): ObjectNamespace<ControllerObjectRpc> {
  const namespace = env.CONTROLLER;
  if (namespace === undefined) throw new Error("Cannot call a controller: no binding");
  const jurisdiction = env[SCOPE]?.record?.jurisdiction;
  return jurisdiction ? namespace.jurisdiction(jurisdiction) : namespace;
}

/** The ids of the controllers that the gateway calls, ascending. Creates no stub. */
export function deployedIds(env: Env): readonly number[] {
  const host = hostOf(env);
  if (host.kind === "machine") return knownControllers(host.controllerId);
  return newestVoterIds(env) ?? controllerIds(env);
}

function hasController(env: Env, controllerId: number): boolean {
  const host = hostOf(env);
  return "controllerId" in host ? controllerId === host.controllerId : isControllerId(controllerId);
}

/**
 * A new stub of a controller, or null when no object of this Worker has this id. Use a stub for one
 * call only: after a failure it may stay broken. Any call creates a Durable Object, so an id from a
 * request must be among `deployedIds`.
 */
export function controllerStub(env: Env, controllerId: number): ControllerStub | null {
  return hasController(env, controllerId) ? observedStub(env, controllerId) : null;
}

/**
 * Wraps a local controller's stub so that failed calls are recorded in `HostFaults`. If the
 * platform cannot commit an object's writes, only the callers see the error, and not the object
 * itself.
 */
function observedStub(env: Env, controllerId: number): ControllerStub {
  const stub = localController(env, controllerId);
  const onError = (error: unknown): never => {
    const reason = error instanceof Error ? error.message : "";
    // Calls also fail when a controller parks. That must not create a `HostFaults` entry, because
    // the isolate has just forgotten that controller.
    if (faultOfError(reason) !== null)
      hostFaultsOf(controllerId, clusterKeyOf(env)).onCallFailed(reason, Date.now());
    // If workerd cannot open the database, the object never runs, and all we get is "internal
    // error" with a reference. Log it, so that the local host can look up that reference.
    if (!isCloudflare(env) && reason.startsWith("internal error"))
      console.log(logJson({ event: "internal-error", controllerId, reason }));
    throw error;
  };
  return {
    api: (request) => stub.api(request).catch(onError),
    reads: (requests) => stub.reads(requests).catch(onError),
    fetch: (request) => stub.fetch(request).catch(onError),
    resign: () => stub.resign(),
    untilReset: () => stub.untilReset().catch(onError),
  };
}

/** Whether a request is a WebSocket upgrade. */
export function isUpgrade(headers: Headers): boolean {
  return headers.get("upgrade")?.toLowerCase() === "websocket";
}
