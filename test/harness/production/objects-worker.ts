/**
 * The isolate with the Durable Objects, and the network that leads to them. All delays run in the
 * requests of `Network`, so the imitation adds no timer to an object: that would change its clock,
 * and keep it from hibernating.
 */

import { WorkerEntrypoint } from "cloudflare:workers";
import * as quorate from "../../../workers/index.ts";
import { countStart, meterObjects, takeUsage } from "../deployment/meter.ts";
import {
  beginAwake,
  endAwake,
  forgetAwake,
  observeTimers,
  realNow,
  takeActivity,
  unobservedWait,
  whileAwake,
} from "./activity.ts";
import {
  bindingsOf,
  type Caller,
  Connections,
  type NetworkRpc,
  type PlatformEnv,
  ROUTE_HEADER,
  type Route,
  useHostedClock,
} from "./bindings.ts";
import { type Control, HOSTED, type ObjectUsage } from "./conditions.ts";

const MAX_DEPTH = 16;
const KV_CACHE_MS = 60_000;
/** The codes that only describe how a WebSocket has ended, and cannot be sent (RFC 6455). */
const UNSENDABLE_CODES = [1005, 1006];

/** Outlasts the instances of its object. */
interface Place extends Caller, Pick<Route, "namespace" | "name"> {
  /** When the last write is durable. */
  flushedMs: number;
}

interface PlatformStub extends Fetcher {
  receive(method: string, args: unknown[]): Promise<unknown>;
}

let conditions = HOSTED;
let refusedCalls = 0;
let registryCalls = 0;
/** By the id of the object. */
const places = new Map<string, Place>();
const keys = new Map<string, string>();
const cachedKeys = new Map<string, { readonly text: string | null; readonly untilMs: number }>();

useHostedClock();
observeTimers(() => conditions.waitsInTimer !== "none");
const { accept: acceptUnobserved } = WebSocket.prototype;
meterObjects(quorate.ControllerObject.prototype);
const { accept, close } = WebSocket.prototype;
WebSocket.prototype.accept = function (this: WebSocket) {
  accept.call(this);
  beginAwake(this);
  for (const type of ["close", "error"] as const) this.addEventListener(type, () => endAwake(this));
};
// Cloudflare replies to a Close frame by itself (`web_socket_auto_reply_to_close`). The old workerd
// does not, so the side that closes a link would never get its event.
WebSocket.prototype.close = function (this: WebSocket, ...args) {
  close.apply(this, args);
  endAwake(this);
};

/**
 * Gives a new instance its name, which the old workerd lacks, its late alarms, its slow flushes,
 * the timing of its waits and its bindings.
 */
function settle(ctx: DurableObjectState, env: PlatformEnv) {
  const id = ctx.id.toString();
  const place = places.get(id)!;
  Object.defineProperty(ctx, "id", { value: { name: place.name, toString: () => id } });
  countStart(ctx.storage);
  const setAlarm = ctx.storage.setAlarm.bind(ctx.storage);
  ctx.storage.setAlarm = (atMs) => setAlarm(Number(atMs) + conditions.alarmDelayMs);
  const block = ctx.blockConcurrencyWhile.bind(ctx);
  ctx.blockConcurrencyWhile = (run) => (conditions.waitsInTimer === "all" ? run() : block(run));
  const { sql } = ctx.storage;
  const exec = sql.exec.bind(sql);
  sql.exec = (query, ...values) => {
    const cursor = exec<never>(query, ...values);
    if (cursor.rowsWritten > 0) place.flushedMs = realNow() + conditions.flushMs;
    return cursor;
  };
  const connections = new Connections();
  return bindingsOf(env, place, () => connections);
}

function receive(object: object, ctx: DurableObjectState, method: string, args: unknown[]) {
  const spin = (): void => void setTimeout(spin, 0);
  if (method === "restart") return ctx.abort("restarted by a test");
  if (method === "stop-clock") return spin();
  return whileAwake(() => Reflect.get(object, method).apply(object, args));
}

export class ControllerObject extends quorate.ControllerObject {
  constructor(ctx: DurableObjectState, env: PlatformEnv) {
    super(ctx, settle(ctx, env));
  }

  receive(method: string, args: unknown[]) {
    return receive(this, this.ctx, method, args);
  }

  override alarm(): Promise<void> {
    places.get(this.ctx.id.toString())!.depth = 1;
    return whileAwake(() => super.alarm());
  }

  override webSocketMessage(socket: WebSocket, data: ArrayBuffer | string): void {
    void whileAwake(() => super.webSocketMessage(socket, data));
  }
}

export class RegistryObject extends quorate.RegistryObject {
  constructor(ctx: DurableObjectState, env: PlatformEnv) {
    super(ctx, settle(ctx, env));
  }

  receive(method: string, args: unknown[]) {
    return receive(this, this.ctx, method, args);
  }
}

export class Network extends WorkerEntrypoint<PlatformEnv> implements NetworkRpc {
  async call(route: Route, method: string, args: unknown[]): Promise<unknown> {
    const { place, stub } = await this.#reach(route);
    const result = await stub.receive(method, args);
    await waitUntil(arrivalMs(place, route.fromId));
    return result;
  }

  override async fetch(request: Request): Promise<Response> {
    const route: Route = JSON.parse(request.headers.get(ROUTE_HEADER) ?? "");
    const { place, stub } = await this.#reach(route);
    const response = await stub.fetch(request);
    const { webSocket: toObject } = response;
    if (toObject === null) return response;
    const { 0: client, 1: toCaller } = new WebSocketPair();
    const isDropped = () =>
      route.fromId === 0 ? conditions.isolatesGateways : conditions.dropsPeerMessages;
    relay(toCaller, toObject, () => arrivalMs(senderOf(route), place.id), isDropped);
    relay(toObject, toCaller, () => arrivalMs(place, route.fromId), isDropped);
    await waitUntil(arrivalMs(place, route.fromId));
    return new Response(null, { status: 101, webSocket: client });
  }

  async readKey(key: string, isCached: boolean): Promise<string | null> {
    const text = keys.get(key) ?? null;
    if (!isCached) return text;
    if ((cachedKeys.get(key)?.untilMs ?? 0) < realNow())
      cachedKeys.set(key, { text, untilMs: realNow() + KV_CACHE_MS });
    return cachedKeys.get(key)!.text;
  }

  async writeKey(key: string, text: string | null): Promise<void> {
    if (text === null) keys.delete(key);
    else keys.set(key, text);
  }

  async #reach(route: Route) {
    const { namespace, name, depth, callCount = 0 } = route;
    if (depth > MAX_DEPTH) {
      refusedCalls += 1;
      throw new Error("Subrequest depth limit exceeded.");
    }
    if (callCount > conditions.maxCallsPerRequest) {
      refusedCalls += 1;
      throw new Error("Too many subrequests.");
    }
    if (callCount > 0 && conditions.isolatesGateways) throw new Error("Network connection lost.");
    if (conditions.callError !== null) throw new Error(conditions.callError);
    if (namespace === "REGISTRY") registryCalls += 1;
    const objectId = this.env[namespace]!.idFromName(name).toString();
    const id = Number(/controller-(\d+)$/.exec(name)?.[1] ?? 0);
    const place = places.get(objectId) ?? { id, namespace, name, depth, flushedMs: 0 };
    places.set(objectId, place);
    if (conditions.lostIds.some((lostId) => lostId === id || lostId === route.fromId))
      throw new Error("Network connection lost.");
    while (conditions.hungId === id || conditions.hungId === route.fromId)
      await unobservedWait(100);
    await waitUntil(arrivalMs(senderOf(route), id));
    place.depth = depth;
    return { place, stub: stubOf(this.env, place) };
  }
}

function stubOf(env: PlatformEnv, { namespace, name }: Place): PlatformStub {
  return env[namespace]!.getByName(name) as unknown as PlatformStub;
}

/** A controller calls only the objects of its own cluster, whose names have the same prefix. */
function senderOf({ name, fromId }: Route): Pick<Place, "id" | "flushedMs"> {
  const senderName = name.replace(/[^/]+$/, `controller-${fromId}`);
  return [...places.values()].find((one) => one.name === senderName) ?? { id: 0, flushedMs: 0 };
}

/**
 * When a message that is sent now arrives: after the output gate of the sender, and the distance.
 */
function arrivalMs(sender: Pick<Place, "id" | "flushedMs">, receiverId: number): number {
  const oneWayMs = conditions.oneWayMs[[sender.id, receiverId].sort().join("-")] ?? 0;
  return Math.max(realNow(), sender.flushedMs) + oneWayMs;
}

async function waitUntil(dueMs: number): Promise<void> {
  while (realNow() < dueMs) await unobservedWait(dueMs - realNow());
}

/** Passes on the messages and the end of `from`, in order. */
function relay(from: WebSocket, to: WebSocket, dueMs: () => number, isDropped: () => boolean) {
  let last = Promise.resolve();
  const deliver = (send: () => void): void => {
    const atMs = dueMs();
    // Sending fails if the other side has ended meanwhile.
    last = last.then(() => waitUntil(atMs).then(send)).catch(() => undefined);
  };
  acceptUnobserved.call(from);
  from.addEventListener("message", ({ data }) => {
    if (!isDropped()) deliver(() => to.send(data));
  });
  from.addEventListener("close", ({ code }) =>
    deliver(() => (UNSENDABLE_CODES.includes(code) ? to.close() : to.close(code))),
  );
  from.addEventListener("error", () => deliver(() => to.close(1011)));
}

async function control(request: Control, env: PlatformEnv): Promise<ObjectUsage | null> {
  if (request.kind === "conditions") conditions = { ...conditions, ...request.conditions };
  else if (request.kind === "usage") {
    const usage = { ...takeUsage(), ...takeActivity(), refusedCalls, registryCalls };
    registryCalls = 0;
    refusedCalls = 0;
    return usage;
  } else {
    const { kind, controllerId } = request;
    if (controllerId === undefined) forgetAwake();
    const chosen = [...places.values()].filter(({ id }) => id === (controllerId ?? id));
    // The call that restarts an object fails with it.
    await Promise.allSettled(chosen.map((place) => stubOf(env, place).receive(kind, [])));
  }
  return null;
}

export default {
  fetch: async (request, env) => Response.json(await control(await request.json(), env)),
} satisfies ExportedHandler<PlatformEnv>;
