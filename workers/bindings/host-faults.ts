/**
 * The faults of a controller that its node cannot see, because they end the object. The isolate
 * outlives the object and remembers them. A write that fails when the platform commits the turn
 * resets the object without an exception: only the pending calls get the error.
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
 * So many failures within the window are a loop. The platform evicts an idle object after 10 s at
 * the earliest.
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
  /** The latest object of the controller. It counts as running until a failure of it is known. */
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

  /** The damage that has aborted the previous object, once. */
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

  /** Ends the faults of the disk: a write of the object is durable. */
  onWritten(nowMs: number): void {
    for (const { name } of this.#faults.current) {
      if (name !== "restart-loop") this.#faults.clear(name, nowMs);
    }
    this.#log(nowMs);
  }

  /**
   * Adds a restart loop to a reply that reports faults. An object that can reply can also write.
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

/** By cluster key and controller id. An isolate can meet any number of clusters. */
const byController = new BoundedCache<string, HostFaults>(1000);

/** Forgets a controller that is parked or deleted, so that its next start is no restart. */
export function forgetHostFaults(controllerId: number, clusterKey: string): void {
  byController.delete(`${clusterKey}/${controllerId}`);
}

/** What this isolate knows about a controller. Local hosts have no cluster key. */
export function hostFaultsOf(controllerId: number, clusterKey = ""): HostFaults {
  const key = `${clusterKey}/${controllerId}`;
  return byController.get(key) ?? byController.set(key, new HostFaults(controllerId));
}
