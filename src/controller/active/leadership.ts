/**
 * Follows the role of this controller: creates an `ActiveController` after an election, and drops
 * it when leadership ends.
 */

import { encodeRecord } from "../../protocol/metadata-record.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ApplyingLog } from "../engine/metadata/applying-log.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import type { ActiveController } from "./active-controller.ts";

interface LeadershipParts {
  readonly replica: Pick<Replica, "isLeader" | "leaderId" | "takeRoleChanges" | "append">;
  readonly log: Pick<ApplyingLog, "isApplied" | "hasOpenTransaction">;
  readonly events: EventLog;
}

/** How long `whenLeaderIsKnown` waits. An election among running voters takes less. */
const MAX_LEADER_WAIT_MS = 2000;
const MAX_WAITING = 100;
/**
 * Ends the metadata transaction that an Apache leader has left open, with Kafka's text (KIP-868).
 */
const ABORT = {
  key: null,
  value: encodeRecord({
    type: "abortTransaction",
    version: 0,
    data: { reason: "Controller failover" },
  }),
};

export class Leadership {
  /** The `PropertyKeeper`, if there is one. */
  keeper: { isAsking(nowMs: number): boolean; write(nowMs: number): void } | null = null;
  readonly #parts: LeadershipParts;
  readonly #create: (nowMs: number) => ActiveController;
  #controller: ActiveController | null = null;
  /** Oldest first. */
  readonly #waiting: { readonly deadlineMs: number; readonly run: () => void }[] = [];

  constructor(parts: LeadershipParts, create: (nowMs: number) => ActiveController) {
    this.#parts = parts;
    this.#create = create;
  }

  /** Null as soon as Raft has lost leadership, even before `settle` has handled that. */
  get active(): ActiveController | null {
    return this.#controller?.pipeline.isOpen === true ? this.#controller : null;
  }

  get isActive(): boolean {
    return this.active !== null;
  }

  /** True from the loss of leadership until the next `settle`. */
  get isEnding(): boolean {
    return this.#controller !== this.active;
  }

  /**
   * Calls `run` once a leader is known, or the wait times out. If too many are waiting, calls it
   * now.
   */
  whenLeaderIsKnown(nowMs: number, run: () => void): void {
    if (this.#parts.replica.leaderId >= 0 || this.#waiting.length >= MAX_WAITING) run();
    else this.#waiting.push({ deadlineMs: nowMs + MAX_LEADER_WAIT_MS, run });
  }

  nextDeadlineMs(): number {
    return this.#waiting[0]?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }

  /** To be called after each event. A new leader becomes active once it has applied its log. */
  settle(nowMs: number): void {
    const { replica, log, events } = this.#parts;
    for (const { role, epoch, leaderId, cause, sinceContactMs } of replica.takeRoleChanges()) {
      const contact = sinceContactMs === null ? {} : { sinceLeaderContactMs: sinceContactMs };
      events.addChange("role-changed", { role, epoch, leaderId, cause, ...contact });
    }
    if (this.isEnding) {
      const ended = this.#controller;
      this.#controller = null;
      ended?.close();
    }
    if (replica.isLeader && log.hasOpenTransaction) replica.append([ABORT], nowMs);
    const isDue = this.#controller === null && replica.isLeader && log.isApplied;
    if (isDue && !this.keeper?.isAsking(nowMs)) {
      this.#controller = this.#create(nowMs);
      this.#controller.activate(nowMs);
      this.keeper?.write(nowMs);
    }
    while (this.#waiting[0] && (replica.leaderId >= 0 || nowMs >= this.#waiting[0].deadlineMs))
      this.#waiting.shift()?.run();
  }
}
