// Adds to a node's replies what the node cannot observe itself: the `restart-loop` fault, the delay
// of the controller's timer, and the time that this timer has reached. If that time stops
// advancing, the gateway reports `timers-stopped`.

import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import type { HostFaults } from "../../bindings/host-faults.ts";
import type { ControllerTimer } from "../platform/controller-timer.ts";

export class FaultReports {
  readonly #faults: HostFaults;
  readonly #timer: ControllerTimer;

  constructor(faults: HostFaults, timer: ControllerTimer) {
    this.#faults = faults;
    this.#timer = timer;
  }

  /** Adds the host's faults and the `TimerReport` to the kinds of reply that carry them. */
  addTo(reply: ApiReply, call: ApiRequest): GatewayReply {
    return this.addTimersTo(this.#faults.addTo(this.#withDelay(reply), Date.now()), call);
  }

  /** Adds only the `TimerReport`. */
  addTimersTo(reply: ApiReply, request: ApiRequest | undefined): GatewayReply {
    const requiresProgress = request?.kind === "read" && request.requiresProgress === true;
    if (!requiresProgress && !("faults" in reply)) return reply;
    return { ...reply, timersMs: this.#timer.reachedMs };
  }

  #withDelay(reply: ApiReply): ApiReply {
    if (reply.kind !== "metrics") return reply;
    const runtime = { ...reply.facts.runtime, timerDelayMs: this.#timer.delayMs };
    return { ...reply, facts: { ...reply.facts, runtime } };
  }
}
