/** Calls from a gateway to a controller. A failed call has an unknown outcome. */

import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { ControllerInstance } from "../world/controller-instance.ts";
import type { World } from "../world/world.ts";

interface Pending {
  readonly callee: ControllerInstance;
  /** Gets null when the call failed. */
  readonly done: (reply: ApiReply | null) => void;
}

/** Default timeout of a gateway. */
const TIMEOUT_MS = 8000;

export class GatewayCalls {
  readonly #world: World;
  readonly #pending = new Map<number, Pending>();
  #callId = 0;

  constructor(world: World) {
    this.#world = world;
  }

  call(
    clientId: number,
    controllerId: number,
    request: ApiRequest,
    onReply: (reply: ApiReply | null) => void,
    timeoutMs = TIMEOUT_MS,
  ): void {
    const { scheduler, network } = this.#world;
    let isOpen = true;
    const done = (reply: ApiReply | null): void => {
      if (!isOpen) return;
      isOpen = false;
      scheduler.cancel(timeout);
      onReply(reply);
    };
    const timeout = scheduler.after(timeoutMs, () => done(null));
    if (this.#world.shouldInject("loss")) return;
    scheduler.after(network.delayMs(clientId, controllerId), () => {
      const parked = this.#world.parking.reply(this.#world.host(controllerId), request);
      const callee = parked === null ? this.#world.calleeAt(controllerId, "the gateway") : null;
      if (callee === null) {
        scheduler.after(network.delayMs(controllerId, clientId), () => done(parked));
        return;
      }
      const callId = this.#callId++;
      const pending: Pending = { callee, done };
      this.#pending.set(callId, pending);
      callee.onEnd.set(pending, () => {
        this.#pending.delete(callId);
        scheduler.after(network.delayMs(controllerId, clientId), () => done(null));
      });
      callee.host.deliver(callee, { kind: "api", callId, request });
    });
  }

  reply(callee: ControllerInstance, callId: number, reply: ApiReply): void {
    const pending = this.#pending.get(callId);
    if (pending === undefined || pending.callee !== callee) {
      this.#world.stop(
        "one-response-per-request",
        `controller ${callee.host.id} answers call ${callId} twice`,
      );
    }
    this.#pending.delete(callId);
    callee.onEnd.delete(pending);
    if (this.#world.shouldInject("loss")) return;
    const failed = this.#world.shouldInject("appliedButFailed");
    const delayMs = this.#world.network.delayMs(callee.host.id, 0);
    this.#world.scheduler.after(delayMs, () => pending.done(failed ? null : reply));
  }
}
