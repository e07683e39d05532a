// Creates stubs of controllers by id. Only this file knows where a controller runs: as a Durable Object of this Worker, in
// another process behind a service binding, or on another machine.

import { logJson } from "../../src/base/log-json.ts";
import { withSecret } from "../gateway/auth/bearer.ts";
import { type ControllerStub, type Env, isControllerId, type Relay } from "./env.ts";
import { hostFaultsOf } from "./host-faults.ts";
import { knownControllers } from "./known-controllers.ts";
import { authenticatedStub } from "./peer-identity.ts";
import { controllerIds, MAX_CONTROLLERS, placementOf } from "./placement.ts";

/** The name of a controller's Durable Object. */
function controllerName(controllerId: number): string {
  if (!isControllerId(controllerId)) throw new Error(`Cannot name controller: id ${controllerId}`);
  return `controller-${controllerId}`;
}

/** The controller id in the name of a Durable Object; NaN for any other name. */
export function controllerIdOfName(name: string | undefined): number {
  const controllerId = Number(name?.match(/^controller-(0|[1-9]\d*)$/)?.[1]);
  return isControllerId(controllerId) ? controllerId : Number.NaN;
}

/** The Durable Object of a controller in this process or on Cloudflare. Any call can create it, so every stub has its placement. */
export function localController(env: Env, controllerId: number): DurableObjectStub {
  const namespace = env[`CONTROLLER_${controllerId}`] ?? env.CONTROLLER;
  if (namespace === undefined)
    throw new Error(`Cannot call controller ${controllerId}: no binding`);
  return namespace.getByName(controllerName(controllerId), placementOf(env, controllerId));
}

/** The ids of the controllers that the gateway calls, ascending. Creates no stub. */
export function deployedIds(env: Env): readonly number[] {
  if (env.CONTROLLER_ID === undefined) return controllerIds(env);
  if (env.DIALER !== undefined) return knownControllers(Number(env.CONTROLLER_ID));
  const peers = Object.keys(env).flatMap((name) => /^PEER_(\d+)$/.exec(name)?.[1] ?? []);
  return [env.CONTROLLER_ID, ...peers].map(Number).sort((a, b) => a - b);
}

/** Any call creates a Durable Object, so an id in a request must not select an arbitrary one. */
function hasController(env: Env, controllerId: number): boolean {
  if (!isControllerId(controllerId)) return false;
  // A process with one controller has no object for the others.
  if (env.CONTROLLER_ID !== undefined) return true;
  if (env.CONTROLLER_IDS !== undefined) return controllerIds(env).includes(controllerId);
  // The voters keep reaching each other if CONTROLLER_COUNT is lowered by mistake.
  return controllerId >= 1 && controllerId <= MAX_CONTROLLERS;
}

/**
 * A new stub of a controller, or null when the deployment has no controller with this id. Use a stub for one call only:
 * after a failure it may stay broken.
 */
export function controllerStub(env: Env, controllerId: number): ControllerStub | null {
  if (!hasController(env, controllerId)) return null;
  const isElsewhere = env.CONTROLLER_ID !== undefined && Number(env.CONTROLLER_ID) !== controllerId;
  if (!isElsewhere) return observedStub(env, controllerId);
  if (env.DIALER !== undefined) return relayedStub(env, controllerId);
  const peer = env[`PEER_${controllerId}`];
  return peer === undefined ? null : authenticatedStub(env, peer);
}

/** A stub of a controller on another machine. Kafka clients connect to its listener, so it forwards no WebSocket. */
function relayedStub(env: Env, controllerId: number): ControllerStub {
  const local = localController(env, Number(env.CONTROLLER_ID)) as unknown as Relay;
  return {
    api: (request) => local.relay(controllerId, { method: "api", request: withSecret(request) }),
    reads: (requests) =>
      local.relay(controllerId, { method: "reads", requests: requests.map(withSecret) }) as Promise<
        unknown[]
      >,
    fetch: () => Promise.reject(new Error(`Controller ${controllerId} runs on another machine`)),
  };
}

/** A stub of a local controller that reports failed calls: only a caller learns that a commit has failed. */
function observedStub(env: Env, controllerId: number): ControllerStub {
  const stub = localController(env, controllerId) as unknown as Required<ControllerStub>;
  const onError = (error: unknown): never => {
    const reason = error instanceof Error ? error.message : "";
    hostFaultsOf(controllerId).onCallFailed(reason, Date.now());
    // If workerd cannot open the database, no code of the object runs. A local host looks the reference up.
    if (env.LOST_STORAGE !== undefined && reason.startsWith("internal error"))
      console.log(logJson({ event: "internal-error", controllerId, reason }));
    throw error;
  };
  return {
    api: (request) => stub.api(request).catch(onError),
    reads: (requests) => stub.reads(requests).catch(onError),
    fetch: (request) => stub.fetch(request).catch(onError),
    resign: () => stub.resign(),
  };
}

/** Whether a request is a WebSocket upgrade. */
export function isUpgrade(headers: Headers): boolean {
  return headers.get("upgrade")?.toLowerCase() === "websocket";
}
