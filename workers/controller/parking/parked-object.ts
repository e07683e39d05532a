// The Durable Object of a controller while it is parked. It has one stored value, and no timer,
// alarm or socket.

import type { ParkedState } from "../../../src/controller/call-data/parked.ts";
import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { ParkedController } from "../../../src/controller/parking/parked-controller.ts";
import { sqlStores } from "../../../src/controller/storage/node-stores.ts";
import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import { controllerProperties, type Env } from "../../bindings/env.ts";
import { isCloudflare } from "../../bindings/host.ts";
import type { WithView } from "../../bindings/voter-view.ts";
import { durableSql } from "../platform/durable-sql.ts";
import { controllerLog } from "../platform/log.ts";
import { findAddedControllers } from "./added-controllers.ts";

const KEY = "parked";

interface Stored extends WithView {
  readonly state: ParkedState;
}

export class ParkedObject {
  readonly #ctx: DurableObjectState;
  readonly #env: Env;
  /** The controller of the stored state, once a call has shown that this state can be used. */
  #verified: ParkedController | null = null;

  constructor(ctx: DurableObjectState, env: Env) {
    this.#ctx = ctx;
    this.#env = env;
  }

  get isParked(): boolean {
    return this.#load() !== undefined;
  }

  park(state: ParkedState, view: WithView["view"]): void {
    this.#ctx.storage.kv.put(KEY, { state, view } satisfies Stored);
  }

  /** To be called in the turn that starts the controller. Returns whether it was parked. */
  wake(): boolean {
    const status = this.#load()?.state.status;
    if (status === undefined) return false;
    this.#ctx.storage.kv.delete(KEY);
    this.#verified = null;
    const log = controllerLog(status.controllerId, this.#env);
    log("woken", { epoch: status.epoch });
    return true;
  }

  /** Null if one of the calls wakes the controller, or if it is not parked any more. */
  async replies(requests: readonly ApiRequest[]): Promise<GatewayReply[] | null> {
    const stored = this.#load();
    if (stored === undefined) return null;
    const { state, view } = stored;
    const controller = this.#verified ?? this.#open(state);
    const replies: GatewayReply[] = [];
    for (const request of requests) {
      const reply = controller.reply(request, Date.now());
      if (reply === null) return null;
      replies.push({ ...reply, view });
    }
    const { controllerId, voters, epoch } = state.status;
    const isVerified = controller === this.#verified;
    // A sole voter is a majority, so no other reply would reveal an older copy. A status must not
    // wait: that check asks for it.
    if (!isVerified && voters.length === 1) {
      if (replies.every(({ kind }) => kind === "status")) return replies;
      if ((await findAddedControllers(this.#env, controllerId))?.length !== 0) return null;
      if (this.#load()?.state.status.epoch !== epoch) return this.replies(requests);
    }
    this.#verified = controller;
    return replies;
  }

  #open(state: ParkedState): ParkedController {
    const sql = durableSql(this.#ctx.storage.sql, state.status.controllerId);
    const requiresToken = controllerConfig(
      controllerProperties(this.#env),
    ).httpAuthenticationRequired;
    return new ParkedController({ state, requiresToken, openStores: () => sqlStores(sql) });
  }

  /** Reads the storage each time, so that the platform stops an instance that it has replaced. */
  #load(): Stored | undefined {
    try {
      return isCloudflare(this.#env) ? this.#ctx.storage.kv.get<Stored>(KEY) : undefined;
    } catch {
      // The runtime reports a damaged database.
      return undefined;
    }
  }
}
