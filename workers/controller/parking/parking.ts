// Performs the effects of a node that parks (docs/internals/parking.md).

import type { ParkedState } from "../../../src/controller/call-data/parked.ts";
import { findAddedControllers } from "../../bindings/added-controllers.ts";
import { EXPECTED_RESTART } from "../../bindings/lifecycle.ts";
import type { VoterView } from "../../bindings/voter-view.ts";
import type { Connections } from "../connections/connections.ts";
import type { Peers } from "../peers/peers.ts";
import type { ControllerContext } from "../platform/controller-context.ts";
import type { ControllerTimer } from "../platform/controller-timer.ts";
import type { KnownVoters } from "../runtime/known-voters.ts";
import type { PendingCalls } from "../runtime/pending-calls.ts";
import type { Runtime } from "../runtime/runtime.ts";

export interface ParkingOptions {
  /** Whether this start has woken a parked controller. */
  readonly wasParked: boolean;
  /** Called in the turn in which the controller has stopped. */
  onParked(state: ParkedState, view: VoterView | undefined): void;
}

interface ParkingParts {
  runtime(): Runtime;
  readonly timer: ControllerTimer;
  readonly peers: Peers;
  readonly connections: Connections;
  readonly pendingCalls: PendingCalls;
  readonly voters: KnownVoters;
}

export class Parking {
  readonly #context: ControllerContext;
  readonly #options: ParkingOptions;
  readonly #parts: ParkingParts;

  constructor(context: ControllerContext, options: ParkingOptions, parts: ParkingParts) {
    this.#context = context;
    this.#options = options;
    this.#parts = parts;
  }

  /** Causes the event `added-controllers`, unless the list cannot be read. */
  async findAddedControllers(): Promise<void> {
    const ids = await findAddedControllers(this.#context.env, this.#context.controllerId);
    if (ids === null) return;
    const { wasParked } = this.#options;
    this.#parts.runtime().enqueue({ kind: "added-controllers", ids, wasParked });
  }

  /**
   * Closes everything that keeps the object in memory. Pending calls fail, and their retries wake
   * the controller again.
   */
  park(state: ParkedState): void {
    const { runtime, timer, peers, connections, pendingCalls, voters } = this.#parts;
    runtime().stop();
    timer.close();
    peers.close();
    connections.closeAll("the controller parks");
    pendingCalls.close(`${EXPECTED_RESTART}: the controller parks`);
    this.#options.onParked(state, voters.view);
  }
}
