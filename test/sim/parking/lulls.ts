/**
 * In a plan that parks, the clients and the brokers stop from time to time, while health checks and
 * strangers continue.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { holdMsOf } from "../fencing/fencing-plan.ts";
import { pick } from "../pick.ts";
import type { Item } from "../world/scheduler.ts";
import type { World } from "../world/world.ts";

export const CLIENT_ID = 5000;
const CHECK: ApiRequest = { kind: "read", sender: null, read: { what: "cluster" } };
const STRANGER = { requestId: "stranger", host: "192.0.2.1", credentials: null };
/** These must neither wake a cluster nor keep it running. */
const PASSIVE: readonly ApiRequest[] = [
  { kind: "status" },
  { kind: "metrics", sender: STRANGER },
  { kind: "read", sender: STRANGER, read: { what: "brokers" } },
];
const CHECK_PAUSE_MS = 600;
/** Long enough for the sessions of the brokers to end, also after an election. */
const LONGEST_MS = 20_000;

export class Lulls {
  readonly #world: World;
  readonly #prng: Prng;
  /** The end of the current lull; null outside of one. */
  #end: Item | null = null;
  readonly #waiting: (() => void)[] = [];
  #calmUntilMs = 0;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  /**
   * True while no fault may begin: each election would renew the sessions of the brokers that have
   * stopped.
   */
  get isCalm(): boolean {
    return this.#world.scheduler.nowMs < this.#calmUntilMs;
  }

  start(): void {
    if (this.#world.plan.parkIdleMs === undefined) return;
    this.#world.scheduler.after(2500, () => this.#begin());
    this.#check();
  }

  /** Runs the next step of a client after `delayMs`, or at the end of the lull. */
  after(delayMs: number, act: () => void): void {
    this.#world.scheduler.after(delayMs, () => {
      if (this.#end === null) act();
      else this.#waiting.push(act);
    });
  }

  /**
   * A controller has parked. The lull ends soon, and sometimes so soon that requests meet the
   * others as they park.
   */
  onParked(controllerId: number): void {
    const { scheduler, coverage, faults } = this.#world;
    this.#calmUntilMs = 0;
    // For longer than the others wait for it after a wake, so that it misses their next records.
    if (this.#world.allowsFaults && this.#prng.below(12) === 0)
      faults.inject({ kind: "crash", target: controllerId, downMs: 7000 + this.#prng.below(7000) });
    if (this.#end === null) return;
    const isAtOnce = this.#prng.below(6) === 0;
    if (isAtOnce) coverage.count("parking: requests while the cluster parks");
    const atMs = Math.min(this.#end.atMs, scheduler.nowMs + this.#prng.below(isAtOnce ? 5 : 5000));
    scheduler.cancel(this.#end);
    this.#end = scheduler.at(atMs, () => this.end());
  }

  end(): void {
    const { scheduler, brokers, isHealed } = this.#world;
    if (this.#end === null) return;
    scheduler.cancel(this.#end);
    this.#end = null;
    // After each run of the brokers, the cluster waits for the end of their sessions.
    const hasBrokers = this.#prng.below(10) === 0;
    if (hasBrokers) for (const broker of brokers) broker.start();
    for (const act of this.#waiting.splice(0)) scheduler.after(this.#prng.below(20), act);
    const busyMs = (hasBrokers ? 1000 : 20) + this.#prng.below(400);
    if (!isHealed) scheduler.after(busyMs, () => this.#begin());
  }

  #begin(): void {
    const { scheduler, brokers, plan, trace, isHealed } = this.#world;
    if (isHealed) return;
    if (scheduler.events < (plan.eventsBeforeLulls ?? 0)) {
      scheduler.after(CHECK_PAUSE_MS, () => this.#begin());
      return;
    }
    const longestMs = LONGEST_MS + holdMsOf(plan);
    if (brokers.some(({ isUp }) => isUp)) this.#calmUntilMs = scheduler.nowMs + longestMs;
    for (const broker of brokers) broker.crash(false);
    // A short lull ends while the leader asks the voters.
    const isShort = !this.isCalm && this.#prng.below(4) === 0;
    const forMs = isShort ? (plan.parkIdleMs ?? 0) + this.#prng.below(700) : longestMs;
    trace.log("lull", () => `for up to ${forMs} ms`);
    this.#end = scheduler.after(forMs, () => this.end());
  }

  /**
   * Asks all controllers as the gateway does for a health check, and one of them for something
   * else.
   */
  #check(): void {
    const world = this.#world;
    const { scheduler, gateway, hosts, committedEndOffset } = world;
    scheduler.after(this.#prng.below(2 * CHECK_PAUSE_MS), () => this.#check());
    const replies = new (world.host(1).build.parkingCode.ParkedReplies)();
    for (const { id } of hosts) {
      gateway.call(CLIENT_ID, id, CHECK, (reply) => {
        const agreed = replies.add(id, reply, scheduler.nowMs);
        if (agreed?.kind !== "result") return;
        world.coverage.count("parking: health check of a parked cluster");
        if (agreed.offset + 1 >= committedEndOffset) return;
        const fact = `a parked cluster answers at ${agreed.offset}, committed up to ${committedEndOffset}`;
        world.stop("parked-replies-are-current", fact);
      });
    }
    // Only the controller that gets this read knows that the cluster is in use.
    const isUsed = !world.isHealed && this.#prng.below(12) === 0;
    const request = isUsed
      ? { ...CHECK, read: { what: "brokers" as const } }
      : pick(this.#prng, PASSIVE);
    gateway.call(CLIENT_ID, pick(this.#prng, hosts).id, request, () => undefined);
  }
}
