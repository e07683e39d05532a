/**
 * Decides which task the scheduler runs next. Tasks wait in five lanes, and within each lane the
 * principals take turns. Raft's messages and routine heartbeats bypass this queue, so they never
 * wait for a task.
 *
 * A long task is interrupted when the work budget runs out, and continues in a later event. Unless
 * it is divisible, no other change starts while a change is interrupted, so it sees the same state
 * as if it had run in one go. Reads use committed metadata, and can run in between.
 */

import type { Steps } from "../../../base/steps.ts";
import { DEFAULT_UNITS, type WorkBudget, WorkCost } from "../../../base/work-budget.ts";
import { FairQueue, type Share } from "../../../limits/fair-queue.ts";
import { WORK } from "../../../limits/limits.ts";

/**
 * - `broker`: registrations, and heartbeats that change something. These go first, because sessions
 *   depend on them. If they take a lot of work, `client` gets an equal share.
 * - `client`: all other requests that change metadata.
 * - `background`: fencing, partition leader elections and periodic tasks. Alternates with `client`.
 * - `read`: reads of committed metadata.
 * - `receipt`: decoding a request, which takes one step. Alternates with `read`, even while a read
 *   is interrupted.
 */
type Lane = "broker" | "client" | "background" | "read" | "receipt";

export interface Task {
  readonly lane: Lane;
  /**
   * The principal or access token that is charged for the work. Absent for work of the controller
   * itself.
   */
  readonly owner?: string;
  /** Called instead of `run` if the task has waited too long behind its owner's expensive tasks. */
  readonly onOverload?: (() => void) | undefined;
  /**
   * Other changes may run whenever this one is interrupted: it appends its records in parts, and
   * each part is consistent.
   */
  readonly isDivisible?: boolean;
  /**
   * Returns the remaining steps of a long task. They are ended with `return` when the task is
   * aborted.
   */
  run(nowMs: number): Steps<void> | undefined;
}

interface Entry {
  readonly task: Task;
  /** Null until the task has started. */
  readonly steps: Steps<void> | null;
  readonly addedMs: number;
}

interface Turn {
  readonly item: Entry;
  readonly share: Share<Entry>;
}

const QUANTUM = DEFAULT_UNITS / 4;
/** A task counts as expensive from this much work. Below it, the transport costs about as much. */
const EXPENSIVE_UNITS = 100;
/**
 * An owner is overloaded after this much work without a pause, if its tasks wait for
 * `WORK.readBacklogMs`.
 */
const OVERLOAD_UNITS = 10 * DEFAULT_UNITS;

type Kind = "change" | "read";

export class TaskQueue {
  readonly #budget: WorkBudget;
  readonly #waiting: Record<Lane, FairQueue<Entry>> = {
    broker: new FairQueue(QUANTUM),
    client: new FairQueue(QUANTUM),
    background: new FairQueue(QUANTUM),
    read: new FairQueue(QUANTUM),
    receipt: new FairQueue(QUANTUM),
  };
  readonly #interrupted: Record<Kind, Turn | null> = { change: null, read: null };
  /** What runs next if both kinds are waiting. */
  #nextKind: Kind = "change";
  #isBackgroundNext = false;
  #isReceiptNext = true;
  /** How much more work the `broker` lane has done than `client` since clients began to wait. */
  #brokerLeadUnits = 0;
  /** The expensive work since the last deadline. */
  #expensiveUnits = 0;
  /** When the `client` lane last moved, or stopped being empty. */
  #clientTurnMs = 0;
  /** While true, no change starts. */
  holdsChanges = false;

  constructor(budget: WorkBudget) {
    this.#budget = budget;
  }

  /** True when no task waits or is interrupted. */
  get isEmpty(): boolean {
    return !this.#has("change") && !this.#has("read");
  }

  /**
   * True once expensive work has used a whole budget since the last deadline. Tasks then wait for
   * the next deadline. If each new request got a fresh budget, for itself or for a long task that
   * is under way, a burst would pile up in the platform's queue instead of ours. That queue is
   * neither fair nor able to refuse anything, and the followers' fetches wait in it too.
   */
  get isPaused(): boolean {
    return this.#expensiveUnits >= DEFAULT_UNITS;
  }

  /**
   * Since when the `client` lane has been stuck, or null if it is empty. A long queue that keeps
   * moving gives a recent time.
   */
  get blockedSinceMs(): number | null {
    return this.#waiting.client.size === 0 ? null : this.#clientTurnMs;
  }

  /**
   * Counts a client's work towards `isPaused`. For work that is done outside this queue, or is too
   * small to count as expensive.
   */
  charge(units: number): void {
    this.#expensiveUnits += units;
  }

  chargeIfExpensive(units: number): void {
    if (units >= EXPENSIVE_UNITS) this.charge(units);
  }

  onDeadline(): void {
    this.#expensiveUnits = 0;
  }

  /** True when a change or read has started and continues in a later event. */
  isInterrupted(kind: Kind): boolean {
    return this.#interrupted[kind] !== null;
  }

  add(task: Task, nowMs: number): void {
    if (this.#waiting.client.size === 0) {
      this.#clientTurnMs = nowMs;
      this.#brokerLeadUnits = 0;
    }
    this.#waiting[task.lane].add(task.owner ?? "", {
      task,
      steps: null,
      addedMs: nowMs,
    });
  }

  /**
   * Runs the next task until it ends or the budget is spent. Returns false when there is none.
   * Without `allowChanges` only reads are considered.
   */
  runNext(nowMs: number, allowChanges: boolean): boolean {
    const hasChange = allowChanges && this.#has("change");
    const hasRead = this.#has("read");
    if (!hasChange && !hasRead) return false;
    const kind = hasChange && (!hasRead || this.#nextKind === "change") ? "change" : "read";
    this.#nextKind = kind === "change" ? "read" : "change";
    const waitingClients = this.#waiting.client.size;
    const receipt = kind === "read" ? this.#takeReceipt() : null;
    const turn = receipt ?? this.#interrupted[kind] ?? this.#take(kind);
    if (this.#waiting.client.size < waitingClients) this.#clientTurnMs = nowMs;
    if (receipt === null) this.#interrupted[kind] = null;
    if (turn === null) return false;
    const { lane } = turn.item.task;
    const { spent } = this.#budget;
    this.#run(turn, kind, nowMs);
    const units = this.#budget.spent - spent + WorkCost.STEP;
    turn.share.spent += units;
    if (lane === "broker") this.#brokerLeadUnits += units;
    if (lane === "client") this.#brokerLeadUnits = Math.max(this.#brokerLeadUnits - units, 0);
    this.chargeIfExpensive(units);
    return true;
  }

  /**
   * Aborts the changes that have started, because this controller is no longer active. Changes that
   * have not started will notice that when they run.
   */
  abortChanges(): void {
    const aborted = [this.#interrupted.change?.item.steps];
    this.#interrupted.change = null;
    for (const lane of ["broker", "client", "background"] as const) {
      const started = this.#waiting[lane].remove(({ steps }) => steps !== null);
      aborted.push(...started.map(({ steps }) => steps));
    }
    for (const steps of aborted) steps?.return();
  }

  #has(kind: Kind): boolean {
    if (this.#interrupted[kind] !== null) return true;
    const { broker, client, background, read, receipt } = this.#waiting;
    if (kind === "read") return read.size > 0 || receipt.size > 0;
    return !this.holdsChanges && (broker.size > 0 || client.size > 0 || background.size > 0);
  }

  #run({ item: { task, steps: started, addedMs }, share }: Turn, kind: Kind, nowMs: number): void {
    const isOverloaded =
      started === null && share.spent > OVERLOAD_UNITS && nowMs - addedMs > WORK.readBacklogMs;
    if (isOverloaded && task.onOverload !== undefined) {
      task.onOverload();
      return;
    }
    const steps = started ?? task.run(nowMs);
    if (steps === undefined) return;
    do {
      this.#budget.spend(WorkCost.STEP);
      if (steps.next().done === true) return;
    } while (!this.#budget.isSpent);
    const item = { task, steps, addedMs };
    if (task.isDivisible === true) this.#waiting[task.lane].add(share.owner, item);
    else this.#interrupted[kind] = { item, share };
  }

  #takeReceipt(): Turn | null {
    const { read, receipt } = this.#waiting;
    const isDue = this.#isReceiptNext || (this.#interrupted.read === null && read.size === 0);
    const turn = isDue ? receipt.take() : null;
    this.#isReceiptNext = turn === null;
    return turn;
  }

  #take(kind: Kind): Turn | null {
    const { broker, client, background, read } = this.#waiting;
    if (kind === "read") return read.take();
    // Never run the background lane while a heartbeat waits, or it could fence that broker.
    const isClientDue = client.size > 0 && this.#brokerLeadUnits >= DEFAULT_UNITS;
    if (broker.size > 0) return isClientDue ? client.take() : broker.take();
    const isBackground = client.size === 0 || (this.#isBackgroundNext && background.size > 0);
    this.#isBackgroundNext = !isBackground;
    return isBackground ? background.take() : client.take();
  }
}
