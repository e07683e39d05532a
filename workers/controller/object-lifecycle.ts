// Creates, starts and deletes the controller in a Durable Object. A deleted one keeps a tombstone with the voters at that time: it
// leads gateways to them, and keeps the object from being formatted by anything but a new request to add its id.

import type { Uuid } from "../../src/base/uuid.ts";
import type { ControllerStatus } from "../../src/controller/api/controller-status.ts";
import type { ApiReply } from "../../src/controller/call-table.ts";
import type { GatewayCall } from "../../src/controller/node-event.ts";
import { createParkingNode } from "../../src/controller/parking/parking-node.ts";
import { RECORD_KEY } from "../bindings/cluster-record.ts";
import { controllerIdOfName } from "../bindings/controller-stub.ts";
import { clusterField, clusterKeyOf, type Env } from "../bindings/env.ts";
import { hostOf, isCloudflare } from "../bindings/host.ts";
import { forgetHostFaults } from "../bindings/host-faults.ts";
import {
  EXPECTED_RESTART,
  HOLD_MS,
  type LifecycleReply,
  type LifecycleRequest,
} from "../bindings/lifecycle.ts";
import { placementOf } from "../bindings/placement.ts";
import { learnVoters, type WithView } from "../bindings/voter-view.ts";
import { findAddedControllers, listAsAdded } from "./parking/added-controllers.ts";
import { limitCaches } from "./platform/isolate-memory.ts";
import { logLine } from "./log.ts";
import { ParkedObject } from "./parking/parked-object.ts";
import type { Runtime, RuntimeFactories } from "./runtime/runtime.ts";
import { startRuntime } from "./start-runtime.ts";

type RequestOf<K> = Extract<LifecycleRequest, { kind: K }>;

const TOMBSTONE_KEY = "tombstone";
const REGION_KEY = "region";
/** The time after which a gateway would give up a call that came with the wake. Later calls have enough time of their own. */
const WAKING_MS = 5000;

export class ObjectLifecycle {
  readonly #ctx: DurableObjectState;
  readonly #env: Env;
  readonly #factories: RuntimeFactories;
  readonly #controllerId: number;
  readonly #parked: ParkedObject;
  #runtime: Runtime | null = null;
  #wokenMs = Number.NEGATIVE_INFINITY;
  #tombstone: WithView | undefined;
  #hold: { readonly directoryId: Uuid; readonly untilMs: number } | null = null;

  constructor(ctx: DurableObjectState, env: Env, factories: RuntimeFactories) {
    this.#ctx = ctx;
    this.#env = env;
    this.#factories = isCloudflare(env)
      ? { ...factories, createNode: createParkingNode }
      : factories;
    if (isCloudflare(env)) limitCaches();
    this.#parked = new ParkedObject(ctx, env);
    this.#controllerId = controllerIdOfName(ctx.id.name);
    this.#tombstone = this.#read(TOMBSTONE_KEY);
    learnVoters(this.#tombstone?.view, env);
  }

  /** Null for a deleted controller. The first use starts or wakes it, so that one which cannot start can still be deleted. */
  get runtime(): Runtime | null {
    if (this.#tombstone !== undefined) return null;
    this.#runtime ??= this.#start();
    return this.#runtime;
  }

  get isParked(): boolean {
    return this.#runtime === null && this.#parked.isParked;
  }

  get isWaking(): boolean {
    return Date.now() - this.#wokenMs < WAKING_MS;
  }

  /** The replies of a parked controller; null if it has to handle the calls as a running one. */
  parkedReplies(requests: readonly GatewayCall[]): Promise<(ApiReply & WithView)[] | null> {
    return this.#parked.replies(requests);
  }

  /** The reply of a deleted controller to every call. */
  get referral(): ApiReply & WithView {
    return { kind: "not-controller", leaderId: -1, epoch: 0, view: this.#tombstone?.view };
  }

  handle(request: LifecycleRequest): Promise<LifecycleReply> {
    return request.kind === "create" ? this.#create(request) : this.#delete(request);
  }

  /** Completes a removal whose request was interrupted, or came from Kafka's tool. */
  async deleteIfRemoved(runtime: Runtime): Promise<void> {
    const { view } = runtime;
    if (view === undefined || hostOf(this.#env).kind === "machine") return;
    if (view.endpoints.some(({ id }) => id === this.#controllerId)) return;
    if ((await statusOf(runtime)).isRemoved !== true) return;
    await this.#delete({ kind: "delete", view });
  }

  #start(): Runtime {
    const env = this.#env;
    const wasParked = this.#parked.wake();
    if (wasParked) this.#wokenMs = Date.now();
    return startRuntime(this.#ctx, env, {
      ...this.#factories,
      findAdded: async () => {
        const ids = await findAddedControllers(env, this.#controllerId);
        return ids && { kind: "added-controllers", ids, wasParked };
      },
      onParked: (state) => {
        this.#parked.park(state, this.#runtime?.view);
        this.#runtime = null;
        forgetHostFaults(this.#controllerId, clusterKeyOf(env));
      },
    });
  }

  async #create({ document, region }: RequestOf<"create">): Promise<LifecycleReply> {
    await listAsAdded(this.#env, this.#controllerId);
    const { kv } = this.#ctx.storage;
    const location = this.#region();
    const exists = this.#tombstone !== undefined || this.#read(REGION_KEY) !== undefined;
    if (exists && region !== undefined && region !== location) {
      const message = `The object of controller ${this.#controllerId} exists${location && ` in ${location}`}, and cannot move to ${region}. Use an id that this cluster has never had.`;
      return { kind: "refused", message };
    }
    if (!exists) kv.put(REGION_KEY, region ?? location);
    if (this.#tombstone !== undefined) {
      kv.delete(TOMBSTONE_KEY);
      this.#tombstone = undefined;
    }
    const runtime = this.runtime as Runtime;
    // A controller that is formatted or recovers refuses this.
    await runtime.api({ kind: "format", document });
    const { document: own, isRemoved } = await statusOf(runtime);
    if (own?.node === undefined || own.joining === undefined || isRemoved)
      return { kind: "occupied" };
    const { directoryId } = own.node;
    this.#hold = { directoryId, untilMs: Date.now() + HOLD_MS };
    return { kind: "joining", directoryId, host: own.joining.host, port: own.joining.port };
  }

  /** Aborts a controller that runs, so its sender has to repeat the request. */
  async #delete({ directoryId, view }: RequestOf<"delete">): Promise<LifecycleReply> {
    if (this.#tombstone !== undefined) return { kind: "deleted", hadStorage: false };
    const hold = this.#hold;
    if (hold !== null && hold.directoryId !== directoryId && Date.now() < hold.untilMs)
      return { kind: "held" };
    const { storage } = this.#ctx;
    const region = this.#region();
    await this.#ctx.blockConcurrencyWhile(async () => {
      this.#tombstone = { view };
      const record = this.#read(RECORD_KEY);
      await storage.deleteAll();
      if (record !== undefined) storage.kv.put(RECORD_KEY, record);
      storage.kv.put(TOMBSTONE_KEY, this.#tombstone);
      storage.kv.put(REGION_KEY, region);
      await storage.sync();
      learnVoters(view, this.#env);
      forgetHostFaults(this.#controllerId, clusterKeyOf(this.#env));
      logLine("controller-deleted", {
        controllerId: this.#controllerId,
        ...clusterField(this.#env),
      });
      if (this.#runtime !== null)
        this.#ctx.abort(`${EXPECTED_RESTART}: controller ${this.#controllerId} is deleted`);
    });
    return { kind: "deleted", hadStorage: true };
  }

  /** The location hint with which the object was created; empty without one. */
  #region(): string {
    return this.#read(REGION_KEY) ?? placementOf(this.#env, this.#controllerId)?.locationHint ?? "";
  }

  #read<T>(key: string): T | undefined {
    try {
      return this.#ctx.storage.kv.get<T>(key);
    } catch {
      // The runtime reports a damaged database.
      return undefined;
    }
  }
}

async function statusOf(runtime: Runtime): Promise<ControllerStatus> {
  const reply = await runtime.api({ kind: "status" });
  return (reply as Extract<ApiReply, { kind: "status" }>).status;
}
