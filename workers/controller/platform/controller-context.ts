// Which controller runs in which Durable Object.

import type { Env } from "../../bindings/env.ts";
import type { HostFaults } from "../../bindings/host-faults.ts";
import type { Log } from "../../bindings/log.ts";

export interface ControllerContext {
  readonly ctx: DurableObjectState;
  /** The bindings of the controller's cluster. */
  readonly env: Env;
  readonly controllerId: number;
  /** Outlasts the object. */
  readonly faults: HostFaults;
  readonly log: Log;
}
