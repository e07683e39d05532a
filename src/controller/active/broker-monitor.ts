/**
 * Watches the brokers for the active controller: fences those whose session has expired, and continues what one event has
 * not finished, such as the removal of a broker from very many partitions.
 */

import { withCause } from "../../protocol/batch-cause.ts";
import type { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import {
  type DepartureContext,
  decideFenceStaleBroker,
  decideNextDeparture,
} from "../../state/brokers/decide-broker-departure.ts";
import type { Decision } from "../../state/model/decision.ts";
import { FIRST_PARTITION } from "../../state/model/metadata-view.ts";
import type { DecisionScope } from "./decision-scope.ts";

/** Broker sessions are checked this often within one session timeout, as in Kafka. */
const CHECKS_PER_SESSION = 8;

export class BrokerMonitor {
  readonly #scope: DecisionScope;
  readonly #sessions: BrokerSessions;
  readonly #sessionTimeoutMs: number;
  /** When broker sessions are checked next. */
  #nextCheckMs: number;
  /** A step is queued and has not run yet. */
  #isQueued = false;
  /** The last deadline or step. While a step waits for a long change, deadlines follow each other at once. */
  #lastRunningMs = 0;
  /** The process was paused since the last check. */
  #wasPaused = false;

  /** Gives every unfenced broker a full session. */
  constructor(scope: DecisionScope, nowMs: number) {
    this.#scope = scope;
    this.#sessions = scope.sessions;
    this.#sessionTimeoutMs = scope.settings.config.brokerSessionTimeoutMs;
    this.#sessions.activate(scope.metadata.view().brokers(), nowMs);
    // Finishes the leader elections that the previous active controller left undone.
    this.#sessions.leaderless.restart(FIRST_PARTITION);
    this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
  }

  nextDeadlineMs(): number {
    if (this.#isQueued) return Number.POSITIVE_INFINITY;
    return this.#sessions.hasUnfinishedWork ? 0 : this.#nextCheckMs;
  }

  /** Passes the next step to `queue` if it is due. */
  queueDue(nowMs: number, queue: (run: (nowMs: number) => void) => void): void {
    this.#onRunning(nowMs);
    if (nowMs < this.nextDeadlineMs()) return;
    this.#isQueued = true;
    queue((startedMs) => {
      this.#isQueued = false;
      this.#step(startedMs);
    });
  }

  /** One step at a time, so that heartbeats are handled in between. */
  #step(nowMs: number): void {
    const { metadata, budget, pipeline } = this.#scope;
    const view = metadata.view();
    const isCheckDue = nowMs >= this.#nextCheckMs;
    this.#onRunning(nowMs);
    if (this.#wasPaused) this.#sessions.activate(view.brokers(), nowMs);
    this.#wasPaused = false;
    const context = departureContext(this.#scope, nowMs);
    const fencing = isCheckDue ? decideFenceStaleBroker(view, context) : null;
    // Other sessions may have expired as well, so the next check follows at once.
    if (isCheckDue && fencing === null) {
      this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
    }
    const decision: Pick<Decision<null>, "records" | "cause"> | null =
      this.#sessions.apply(fencing ?? decideNextDeparture(view, context)) ??
      this.#sessions.leaderless.step(view, budget);
    if (decision === null) return;
    pipeline.append(withCause({ records: decision.records, atomic: false }, decision.cause));
  }

  /**
   * After a pause of this process or a step of its clock, sessions look expired although no heartbeat was missed. A shorter
   * delay cannot end the session of a broker that sends two heartbeats within it.
   */
  #onRunning(nowMs: number): void {
    const expectedMs = Math.max(this.#nextCheckMs, this.#lastRunningMs);
    if (nowMs - expectedMs > this.#sessionTimeoutMs / 4) this.#wasPaused = true;
    this.#lastRunningMs = nowMs;
  }
}

export function departureContext(
  { sessions, budget, metadata }: DecisionScope,
  nowMs: number,
): DepartureContext {
  return { sessions, budget, nextOffset: metadata.log.endOffset, nowMs };
}
