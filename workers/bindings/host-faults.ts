/**
 * Tracks the faults that a controller cannot report itself because they reset its Durable Object,
 * such as a failing disk or a restart loop. They are kept in a module-level map, because the
 * isolate outlives the object.
 *
 * The object reports its starts and aborts here, and its callers report failed calls
 * (`controller-stub.ts`). We need the callers because a write can fail after the object's code has
 * returned, when the platform commits it. Only the pending calls then get the error.
 */

import { BoundedCache } from "../../src/base/bounded-cache.ts";
import type { Damage } from "../../src/base/damage-error.ts";
import { logJson } from "../../src/base/log-json.ts";
import {
  type FaultCounts,
  type FaultReport,
  faultOfError,
} from "../../src/controller/call-data/faults.ts";
import { EventLog } from "../../src/controller/engine/reporting/event-log.ts";
import { Faults } from "../../src/controller/engine/reporting/faults.ts";

/**
 * This many failures within the window count as a restart loop. An eviction looks like a failure
 * too, but cannot happen that often: the platform waits at least 10 s before it evicts an idle
 * object.
 */
const LOOP_FAILURES = 5;
const LOOP_WINDOW_MS = 30_000;
const UNEXPLAINED = "The platform has reset the controller without an error.";

export class HostFaults {
  /** Shared with the node. */
  readonly counts: FaultCounts = {};
  /**
   * True when no object may start in this process any more, because the host has to copy the
   * database first.
   */
  isAwaitingQuarantine = false;
  readonly #controllerId: number;
  readonly #writeLine: (line: string) => void;
  readonly #events = new EventLog();
  readonly #faults = new Faults(this.#events, this.counts);
  #failuresMs: number[] = [];
  #damage: Damage | undefined;
  /** The state of the object's latest instance. It counts as running until we hear of a failure. */
  #object: "none" | "running" | "failed" = "none";

  constructor(controllerId: number, writeLine: (line: string) => void = console.log) {
    this.#controllerId = controllerId;
    this.#writeLine = writeLine;
  }

  /** Whether a call to the object is likely to fail. */
  get isFailing(): boolean {
    return this.#object !== "running" || this.#faults.current.length > 0;
  }

  /** Whether a write has failed for lack of space, and none has succeeded since. */
  get isDiskFull(): boolean {
    return this.#faults.has("disk-full");
  }

  /** Records the start of an object. Returns whether it replaces an earlier one. */
  onStart(nowMs: number): boolean {
    if (this.#object === "running") this.onFailure(UNEXPLAINED, nowMs);
    const isRestart = this.#object !== "none";
    this.#object = "running";
    return isRestart;
  }

  /** Records that the object ends with an error. Returns the message for its callers. */
  onFailure(message: string, nowMs: number): string {
    if (this.#object !== "running" || this.onCallFailed(message, nowMs)) return message;
    this.#object = "failed";
    this.#expireFailures(nowMs);
    this.#failuresMs.push(nowMs);
    if (this.#failuresMs.length >= LOOP_FAILURES || this.#faults.has("restart-loop")) {
      this.#faults.raise("restart-loop", message, nowMs);
    }
    this.#log(nowMs);
    return this.#faults.has("restart-loop") ? `restart-loop: ${message}` : message;
  }

  /**
   * Records the damage that aborts the object. If the object restarts in another isolate, it finds
   * the damage again.
   */
  onDamage({ part, detail }: Damage): void {
    this.#damage = { part, detail };
  }

  /** Returns the damage that aborted the previous instance, if any, and forgets it. */
  takeDamage(): Damage | undefined {
    const damage = this.#damage;
    this.#damage = undefined;
    return damage;
  }

  /**
   * Records the error of a call to the object. Returns whether it is a fault of the disk or of the
   * data on it.
   */
  onCallFailed(message: string, nowMs: number): boolean {
    const name = faultOfError(message);
    if (name === null || name === "restart-loop") return false;
    if (this.#object === "running") this.#object = "failed";
    this.#faults.raise(name, message, nowMs);
    this.#log(nowMs);
    return true;
  }

  /** Called when a write has reached the disk. Clears every fault except a restart loop. */
  onWritten(nowMs: number): void {
    for (const { name } of this.#faults.current) {
      if (name !== "restart-loop") this.#faults.clear(name, nowMs);
    }
    this.#log(nowMs);
  }

  /**
   * Adds the `restart-loop` fault, if it is raised, to a reply that lists faults. Disk faults are
   * not added, because an object that can reply can also write.
   */
  addTo<Reply extends Partial<FaultReport>>(reply: Reply, nowMs: number): Reply {
    if (reply.faults === undefined) return reply;
    this.#expireFailures(nowMs);
    this.#log(nowMs);
    const loop = this.#faults.current.filter(({ name }) => name === "restart-loop");
    return { ...reply, faults: [...reply.faults, ...loop] };
  }

  #expireFailures(nowMs: number): void {
    this.#failuresMs = this.#failuresMs.filter((atMs) => Math.abs(nowMs - atMs) < LOOP_WINDOW_MS);
    if (this.#failuresMs.length === 0) this.#faults.clear("restart-loop", nowMs);
  }

  #log(nowMs: number): void {
    for (const { event, fields } of this.#events.take()) {
      const time = new Date(nowMs).toISOString();
      this.#writeLine(logJson({ event, controllerId: this.#controllerId, ...fields, time }));
    }
  }
}

/**
 * Keyed by cluster key and controller ID. Bounded, because an isolate can serve any number of
 * clusters.
 */
const byController = new BoundedCache<string, HostFaults>(1000);

/** Forgets a parked or deleted controller, so that its next start does not count as a restart. */
export function forgetHostFaults(controllerId: number, clusterKey: string): void {
  byController.delete(`${clusterKey}/${controllerId}`);
}

/** What this isolate knows about a controller. Local hosts have no cluster key. */
export function hostFaultsOf(controllerId: number, clusterKey = ""): HostFaults {
  const key = `${clusterKey}/${controllerId}`;
  return byController.get(key) ?? byController.set(key, new HostFaults(controllerId));
}
