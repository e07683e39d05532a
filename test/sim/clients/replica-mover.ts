/**
 * Starts and controls operations that move replicas. After the faults, the last one must end or
 * name its blocker. With uneven topics, one more operation then runs, with one long pause.
 */

import type { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import type {
  RequestedChange,
  RequestedGoal,
} from "../../../src/controller/call-data/operations.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { isInProgress } from "../../../src/state/model/operation-state.ts";
import { describeOperation } from "../../../src/state/operations/operation-status.ts";
import { RISKS } from "../../../src/state/planning/plan.ts";
import { drawUnevenGoal } from "../min-isr/uneven-goals.ts";
import { pick } from "../pick.ts";
import { FIRST_BROKER_ID } from "../plan.ts";
import { GRACE_MS } from "../world/grace.ts";
import { runUntil } from "../world/recovery-phase.ts";
import type { World } from "../world/world.ts";
import { newestView } from "./broker-views.ts";

const CLIENT_ID = 6000;
const PAUSE_MS = 400;
/**
 * An operation that has not changed for this time is blocked. It includes the return of a broker
 * after a lost session.
 */
const QUIET_MS = 20_000;
const MAX_CHANGES = 500;

export class ReplicaMover {
  readonly #world: World;
  readonly #prng: Prng;
  #isCalling = false;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    const { lulls, plan } = this.#world;
    if (plan.hasOperations !== true) return;
    // The copies of uneven topics need time between two pauses.
    const pauseMs = plan.unevenTopics === undefined ? PAUSE_MS : 2 * PAUSE_MS;
    lulls.after(this.#prng.below(2 * pauseMs), () => {
      if (this.#world.isHealed) return;
      this.#send(this.#drawChange());
      this.start();
    });
  }

  /**
   * Lets the last operation run to its end. One that is blocked must name the reason, and is
   * cancelled.
   */
  finish(): void {
    if (this.#world.plan.hasOperations !== true) return;
    this.#world.expandsIsrs = true;
    this.#endOperation();
    if (this.#world.plan.unevenTopics !== undefined) this.#runUnevenOperation();
    this.#world.expandsIsrs = false;
  }

  /** Its copies end during the pause, and so must its hold. */
  #runUnevenOperation(): void {
    const world = this.#world;
    const goal = drawUnevenGoal(this.#prng, newestView(world));
    const operationId = randomUuid(this.#prng);
    const accept = ["rack-spread", "mixed-racks"] as const;
    this.#call({ what: "start", operationId, goal, accept, maxMovesPerBroker: 1 });
    runUntil(world, this.#prng.below(2 * PAUSE_MS), () => false, null);
    this.#call({ what: "pause" });
    runUntil(world, 2 * GRACE_MS, () => false, null);
    world.checker.quiet(world.scheduler.nowMs);
    this.#endOperation();
  }

  #endOperation(): void {
    for (const what of ["resume", "cancel"] as const) {
      this.#call({ what });
      if (this.#runUntilQuiet()) break;
      this.#checkBlocker();
      this.#world.checker.operationStuck();
    }
  }

  /** Returns when the brokers know the outcome. */
  #call(change: RequestedChange): void {
    const world = this.#world;
    this.#send(change);
    runUntil(world, QUIET_MS, () => !this.#isCalling, null);
    const { committedEndOffset } = world;
    const isKnown = () =>
      world.brokers.some(({ image }) => image.appliedOffset + 1 >= committedEndOffset);
    runUntil(world, QUIET_MS, isKnown, null);
  }

  /** Returns whether the operation has ended. */
  #runUntilQuiet(): boolean {
    const text = (): string => JSON.stringify(newestView(this.#world).operation());
    for (let changes = 0; changes < MAX_CHANGES; changes++) {
      const operation = newestView(this.#world).operation();
      if (operation === null || !isInProgress(operation)) return true;
      const before = text();
      runUntil(this.#world, QUIET_MS, () => text() !== before, null);
      if (text() === before) return false;
    }
    return this.#world.stop("operations-end", `the operation keeps changing: ${text()}`);
  }

  #checkBlocker(): void {
    const status = describeOperation(newestView(this.#world), 0);
    const { moves = [], blockers = [], pauseReason = null } = status ?? {};
    const isNamed = moves.length > 0 || blockers.length > 0 || pauseReason !== null;
    if (!isNamed || moves.some(({ stallReason }) => stallReason === null))
      this.#world.stop("operations-end", `no blocker is named: ${JSON.stringify(status)}`);
    this.#world.coverage.count("operation: blocked after the faults");
  }

  #drawChange(): RequestedChange {
    const prng = this.#prng;
    const view = newestView(this.#world);
    const operation = view.operation();
    const rateBytesPerSecond = pick(prng, [0, 1000, 2000, 3000]);
    if (operation !== null && isInProgress(operation) && prng.below(10) > 0) {
      if (operation.state === "paused") return { what: pick(prng, ["resume", "cancel"] as const) };
      const goal = this.#drawGoal(view);
      const isExtension = operation.kind === "decommission" && goal.kind === operation.kind;
      if (isExtension)
        return { what: "start", operationId: randomUuid(prng), goal, accept: [...RISKS] };
      if (prng.below(5) > 0) return { what: "rate", rateBytesPerSecond };
      return { what: pick(prng, ["pause", "cancel"] as const) };
    }
    const brokerIds = view.leavingBrokerIds();
    if (brokerIds.length > 0) return { what: "recommission", brokerIds };
    const limits = { rateBytesPerSecond, maxMovesPerBroker: 1 + prng.below(4) };
    const operationId = randomUuid(prng);
    // The limits decide, so that the other draws of a seed stay the same.
    const accept = limits.maxMovesPerBroker === 1 ? [] : RISKS;
    return { what: "start", operationId, goal: this.#drawGoal(view), accept, ...limits };
  }

  #drawGoal(view: MetadataView): RequestedGoal {
    const prng = this.#prng;
    if (this.#world.plan.unevenTopics !== undefined && prng.below(2) === 0)
      return drawUnevenGoal(prng, view);
    const ids = this.#world.brokers.map(({ id }) => id);
    prng.shuffle(ids);
    const topic = pick(prng, ["unknown", ...view.topics("", 20).map(({ name }) => name)]);
    const replicationFactor = 1 + prng.below(3);
    const partitions = [{ topic, partitionIndex: 0, replicas: ids.slice(0, replicationFactor) }];
    // One broker never leaves, so that clients can create topics after the faults.
    const others = ids.filter((id) => id !== FIRST_BROKER_ID);
    return pick<RequestedGoal>(prng, [
      { kind: "decommission", brokerIds: others.slice(0, 1 + prng.below(ids.length > 4 ? 2 : 1)) },
      { kind: "rebalance" },
      { kind: "repair" },
      { kind: "replication-factor", topic, replicationFactor },
      { kind: "assignments", partitions },
    ]);
  }

  #send(change: RequestedChange): void {
    const { gateway, leader, trace, coverage } = this.#world;
    const request = { kind: "change-operation", sender: null, change } as const;
    this.#isCalling = true;
    gateway.call(CLIENT_ID, leader?.id ?? 1, request, (reply) => {
      this.#isCalling = false;
      trace.log("replica mover", () => `${JSON.stringify(change)}: ${reply?.kind ?? "unknown"}`);
      if (reply?.kind === "operation-changed") coverage.count(`operation: ${change.what}`);
    });
  }
}
