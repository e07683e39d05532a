// Stands in for a controller while it is parked (docs/internals/parking.md). When a controller
// parks, `ObjectLifecycle` stores a summary of its state here. Calls such as health checks and
// metrics scrapes are then answered from that summary, so that they do not wake the cluster.
// Meanwhile the object has no timer, alarm or socket.

import type { ParkedState } from "../../../src/controller/call-data/parked.ts";
import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { ParkedController } from "../../../src/controller/parking/parked-controller.ts";
import { sqlStores } from "../../../src/controller/storage/node-stores.ts";
import { findAddedControllers } from "../../bindings/added-controllers.ts";
import { controllerProperties } from "../../bindings/cluster-properties.ts";
import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import type { Env } from "../../bindings/env.ts";
import { isCloudflare } from "../../bindings/host.ts";
import { controllerLog } from "../../bindings/log.ts";
import type { WithView } from "../../bindings/voter-view.ts";
import { durableSql } from "../platform/durable-sql.ts";

const KEY = "parked";

interface Stored extends WithView {
  readonly state: ParkedState;
}

export class ParkedObject {
  readonly #ctx: DurableObjectState;
  readonly #env: Env;
  /**
   * Answers from the summary. It is kept here once `replies` has checked that the summary is
   * usable.
   */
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

  /**
   * Deletes the summary, and returns whether there was one. Start the controller right afterwards,
   * without an `await` in between.
   */
  wake(): boolean {
    const status = this.#load()?.state.status;
    if (status === undefined) return false;
    this.#ctx.storage.kv.delete(KEY);
    this.#verified = null;
    const log = controllerLog(status.controllerId, this.#env);
    log("woken", { epoch: status.epoch });
    return true;
  }

  /**
   * Answers the calls from the summary. Returns null if the controller has to wake up for any of
   * them, or is no longer parked.
   */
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
    // Our storage could be an old copy. Normally the gateway would notice, because it compares the
    // replies of a majority, but a sole voter is a majority by itself. So check first that no other
    // controller was added. Status calls skip the check: the check itself makes status calls, so
    // two controllers could otherwise wait for each other.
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

  /**
   * Reads the summary. It is not cached, because a storage access is what makes the platform stop
   * an instance that it has already replaced.
   */
  #load(): Stored | undefined {
    try {
      return isCloudflare(this.#env) ? this.#ctx.storage.kv.get<Stored>(KEY) : undefined;
    } catch {
      // The database may be damaged. Starting the controller will run into that and report it.
      return undefined;
    }
  }
}
