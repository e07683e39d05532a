// Creates, starts and deletes the controller inside a Durable Object. Normally `ControllerObject`
// just calls `ensureRunning`, which starts the controller on first use, or wakes it if it is
// parked.
//
// The rest of this file serves voter changes on Cloudflare. The gateway sends "create" to format a
// new controller before adding it, and "delete" to erase a controller after removing it. A deleted
// controller leaves a tombstone that lists the voters at that time. The tombstone points gateways
// to those voters, and keeps the object stopped until a new "create" request arrives.

import type { Uuid } from "../../src/base/uuid.ts";
import type { ControllerStatus } from "../../src/controller/call-data/controller-status.ts";
import type { ApiReply, ApiRequest } from "../../src/controller/node/call-table.ts";
import { createParkingNode } from "../../src/controller/parking/parking-node.ts";
import { listAsAdded } from "../bindings/added-controllers.ts";
import { RECORD_KEY } from "../bindings/cluster-record.ts";
import type { GatewayReply } from "../bindings/controller-rpc.ts";
import { controllerIdOfName } from "../bindings/controller-stub.ts";
import { clusterKeyOf, type Env } from "../bindings/env.ts";
import { hostOf, isCloudflare } from "../bindings/host.ts";
import { forgetHostFaults } from "../bindings/host-faults.ts";
import {
  EXPECTED_RESTART,
  HOLD_MS,
  type LifecycleReply,
  type LifecycleRequest,
} from "../bindings/lifecycle.ts";
import { controllerLog } from "../bindings/log.ts";
import { placementOf } from "../bindings/placement.ts";
import { learnVoters, type WithView } from "../bindings/voter-view.ts";
import type { ControllerFactories, RunningController } from "./controller-wiring.ts";
import { ParkedObject } from "./parking/parked-object.ts";
import { limitCaches } from "./platform/isolate-memory.ts";
import { regionRanks } from "./region-ranks.ts";
import { startController } from "./start-controller.ts";

type RequestOf<K> = Extract<LifecycleRequest, { kind: K }>;

type State =
  /** Not started in this instance of the object, or parked. */
  | { readonly kind: "stopped" }
  | { readonly kind: "running"; readonly controller: RunningController }
  | { readonly kind: "deleted"; readonly tombstone: WithView };

const TOMBSTONE_KEY = "tombstone";
const REGION_KEY = "region";
/**
 * How long after a wake our replies tell the gateway to keep retrying for longer. It equals the
 * gateway's normal retry time. Calls that arrive later do not need the extension.
 */
const WAKING_MS = 5000;

export class ObjectLifecycle {
  readonly #ctx: DurableObjectState;
  readonly #env: Env;
  readonly #factories: ControllerFactories;
  readonly #controllerId: number;
  readonly #parked: ParkedObject;
  #state: State;
  #wokenMs = Number.NEGATIVE_INFINITY;
  #hold: { readonly directoryId: Uuid; readonly untilMs: number } | null = null;

  constructor(ctx: DurableObjectState, env: Env, factories: ControllerFactories) {
    this.#ctx = ctx;
    this.#env = env;
    this.#factories = isCloudflare(env)
      ? { ...factories, createNode: createParkingNode }
      : factories;
    if (isCloudflare(env)) limitCaches();
    this.#parked = new ParkedObject(ctx, env);
    this.#controllerId = controllerIdOfName(ctx.id.name);
    const tombstone = this.#read<WithView>(TOMBSTONE_KEY);
    this.#state = tombstone === undefined ? { kind: "stopped" } : { kind: "deleted", tombstone };
    learnVoters(tombstone?.view, env);
  }

  /**
   * Starts or wakes the controller if it is not running. Returns null if it was deleted. The
   * constructor does not call this, so that a controller that cannot start can still be deleted.
   */
  ensureRunning(): RunningController | null {
    switch (this.#state.kind) {
      case "stopped":
        return this.#start();
      case "running":
        return this.#state.controller;
      case "deleted":
        return null;
    }
  }

  get isParked(): boolean {
    return this.#state.kind !== "running" && this.#parked.isParked;
  }

  get isWaking(): boolean {
    return Date.now() - this.#wokenMs < WAKING_MS;
  }

  /**
   * Answers calls without waking a parked controller. Returns null if it has to be running for
   * them.
   */
  parkedReplies(requests: readonly ApiRequest[]): Promise<GatewayReply[] | null> {
    return this.#parked.replies(requests);
  }

  /** The reply of a deleted controller to every call. */
  get referral(): GatewayReply {
    const view = this.#state.kind === "deleted" ? this.#state.tombstone.view : undefined;
    return { kind: "not-controller", leaderId: -1, epoch: 0, view };
  }

  handle(request: LifecycleRequest): Promise<LifecycleReply> {
    return request.kind === "create" ? this.#create(request) : this.#delete(request);
  }

  /**
   * Deletes this controller if it has been removed from the voters. Normally the gateway does that,
   * but its request may have been interrupted, or the removal may have come from Kafka's own tool.
   */
  async deleteIfRemoved(controller: RunningController): Promise<void> {
    const { view } = controller.voters;
    if (view === undefined || hostOf(this.#env).kind === "machine") return;
    if (view.endpoints.some(({ id }) => id === this.#controllerId)) return;
    if ((await statusOf(controller)).isRemoved !== true) return;
    await this.#delete({ kind: "delete", view });
  }

  #start(): RunningController {
    const wasParked = this.#parked.wake();
    if (wasParked) this.#wokenMs = Date.now();
    const controller = startController(this.#ctx, this.#env, {
      ...this.#factories,
      wasParked,
      regionRanks: regionRanks(this.#env, this.#controllerId, () => this.region()),
      onParked: (state, view) => {
        this.#parked.park(state, view);
        if (this.#state.kind === "running") this.#state = { kind: "stopped" };
        forgetHostFaults(this.#controllerId, clusterKeyOf(this.#env));
      },
    });
    this.#state = { kind: "running", controller };
    return controller;
  }

  async #create({ document, region, hint }: RequestOf<"create">): Promise<LifecycleReply> {
    await listAsAdded(this.#env, this.#controllerId);
    const { kv } = this.#ctx.storage;
    const location = this.region();
    const exists = this.#state.kind === "deleted" || this.#read(REGION_KEY) !== undefined;
    if (exists && region !== undefined && region !== location) {
      const message = `The object of controller ${this.#controllerId} exists${location && ` in ${location}`}, and cannot move to ${region}. Use an id that this cluster has never had.`;
      return { kind: "refused", message };
    }
    if (!exists) kv.put(REGION_KEY, region ?? hint ?? location);
    if (this.#state.kind === "deleted") {
      kv.delete(TOMBSTONE_KEY);
      this.#state = { kind: "stopped" };
    }
    const controller = this.#state.kind === "running" ? this.#state.controller : this.#start();
    // A controller that is already formatted, or is recovering, refuses to be formatted. We ignore
    // the reply, because the status tells us whether the controller is ready to join.
    await controller.calls.api({ kind: "format", document });
    const { document: own, isRemoved } = await statusOf(controller);
    if (own?.node === undefined || own.joining === undefined || isRemoved)
      return { kind: "occupied" };
    const { directoryId } = own.node;
    this.#hold = { directoryId, untilMs: Date.now() + HOLD_MS };
    return { kind: "joining", directoryId, host: own.joining.host, port: own.joining.port };
  }

  /**
   * Erases the storage and leaves a tombstone. If the controller is running, this aborts the
   * object, so the call fails and the sender has to retry it to get a reply.
   */
  async #delete({ directoryId, view }: RequestOf<"delete">): Promise<LifecycleReply> {
    if (this.#state.kind === "deleted") return { kind: "deleted", hadStorage: false };
    const hold = this.#hold;
    if (hold !== null && hold.directoryId !== directoryId && Date.now() < hold.untilMs)
      return { kind: "held" };
    const { storage } = this.#ctx;
    const region = this.region();
    await this.#ctx.blockConcurrencyWhile(async () => {
      const wasRunning = this.#state.kind === "running";
      const tombstone = { view };
      this.#state = { kind: "deleted", tombstone };
      const record = this.#read(RECORD_KEY);
      await storage.deleteAll();
      if (record !== undefined) storage.kv.put(RECORD_KEY, record);
      storage.kv.put(TOMBSTONE_KEY, tombstone);
      storage.kv.put(REGION_KEY, region);
      await storage.sync();
      learnVoters(view, this.#env);
      forgetHostFaults(this.#controllerId, clusterKeyOf(this.#env));
      const log = controllerLog(this.#controllerId, this.#env);
      log("controller-deleted");
      if (wasRunning)
        this.#ctx.abort(`${EXPECTED_RESTART}: controller ${this.#controllerId} is deleted`);
    });
    return { kind: "deleted", hadStorage: true };
  }

  /** The location hint with which the object was created; empty without one. */
  region(): string {
    return this.#read(REGION_KEY) ?? placementOf(this.#env, this.#controllerId)?.locationHint ?? "";
  }

  #read<T>(key: string): T | undefined {
    try {
      return this.#ctx.storage.kv.get<T>(key);
    } catch {
      // The database may be damaged. Starting the controller will run into that and report it.
      return undefined;
    }
  }
}

async function statusOf({ calls }: RunningController): Promise<ControllerStatus> {
  const reply = await calls.api({ kind: "status" });
  return (reply as Extract<ApiReply, { kind: "status" }>).status;
}
