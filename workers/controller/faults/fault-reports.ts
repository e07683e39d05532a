// Completes the replies of a node with what it cannot observe itself: that it restarts in a loop,
// and how far its timer has come. From the latter the gateway concludes `timers-stopped`.

import type { FaultReport, TimerReport } from "../../../src/controller/call-data/faults.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { GatewayCall, GatewayReply } from "../../../src/controller/node/node-event.ts";
import type { HostFaults } from "../../bindings/host-faults.ts";
import type { Deadline } from "../platform/deadline.ts";

export class FaultReports {
  readonly #faults: HostFaults;
  readonly #deadline: Deadline;

  constructor(faults: HostFaults, deadline: Deadline) {
    this.#faults = faults;
    this.#deadline = deadline;
  }

  /** Adds the host's faults and the `TimerReport` to a reply, if it is one that has them. */
  addTo(reply: GatewayReply, call: GatewayCall): GatewayReply {
    return this.addTimersTo(this.#faults.addTo(reply as FaultReport, Date.now()), call);
  }

  /** Adds only the `TimerReport`. */
  addTimersTo(reply: object, call: GatewayCall): TimerReport {
    const request = call as ApiRequest | null;
    const requiresProgress = request?.kind === "read" && request.requiresProgress === true;
    if (!requiresProgress && !("faults" in reply)) return reply;
    return { ...reply, timersMs: this.#deadline.reachedMs };
  }
}
