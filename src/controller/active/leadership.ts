/** Follows the role of this controller: creates an `ActiveController` after an election, and drops it when leadership ends. */

import type { Replica } from "../../raft/replica.ts";
import type { ApplyingLog } from "../quorum/applying-log.ts";
import type { EventLog } from "../quorum/event-log.ts";
import type { ActiveController } from "./active-controller.ts";

interface LeadershipParts {
  readonly replica: Pick<Replica, "isLeader" | "takeRoleChanges">;
  readonly log: Pick<ApplyingLog, "isApplied">;
  readonly events: EventLog;
}

export class Leadership {
  readonly #parts: LeadershipParts;
  readonly #create: (nowMs: number) => ActiveController;
  #controller: ActiveController | null = null;

  constructor(parts: LeadershipParts, create: (nowMs: number) => ActiveController) {
    this.#parts = parts;
    this.#create = create;
  }

  /** Null as soon as Raft has lost leadership, even before `update` has handled that. */
  get active(): ActiveController | null {
    return this.#controller?.pipeline.isOpen === true ? this.#controller : null;
  }

  get isActive(): boolean {
    return this.active !== null;
  }

  /** True from the loss of leadership until the next `update`. */
  get isEnding(): boolean {
    return this.#controller !== this.active;
  }

  /** To be called after each event. A new leader becomes active once it has applied its log. */
  update(nowMs: number): void {
    const { replica, log, events } = this.#parts;
    for (const { role, epoch, leaderId, cause, sinceContactMs } of replica.takeRoleChanges()) {
      const contact = sinceContactMs === null ? {} : { sinceLeaderContactMs: sinceContactMs };
      events.add("role-changed", { role, epoch, leaderId, cause, ...contact });
    }
    if (this.isEnding) {
      const ended = this.#controller;
      this.#controller = null;
      ended?.close();
    }
    if (this.#controller === null && replica.isLeader && log.isApplied) {
      this.#controller = this.#create(nowMs);
      this.#controller.activate(nowMs);
    }
  }
}
