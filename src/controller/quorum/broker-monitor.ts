/**
 * Watches the brokers for the active controller: fences those whose session has expired, and continues what one event has
 * not finished, such as the removal of a broker from very many partitions.
 */

import type { WorkBudget } from "../../base/work-budget.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import type { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import {
  type DepartureContext,
  decideFenceStaleBroker,
  decideNextDeparture,
} from "../../state/brokers/decide-broker-departure.ts";
import type { Decision } from "../../state/model/decision.ts";
import { FIRST_PARTITION, type MetadataView } from "../../state/model/metadata-view.ts";
import type { ControllerConfig } from "./controller-config.ts";

/** Broker sessions are checked this often within one session timeout, as in Kafka. */
const CHECKS_PER_SESSION = 8;

/** The controller whose brokers are watched. */
interface MonitoredQuorum {
  readonly sessions: BrokerSessions;
  readonly budget: WorkBudget;
  readonly config: Pick<ControllerConfig, "brokerSessionTimeoutMs">;
  readonly log: { readonly endOffset: number };
  view(): MetadataView;
  append(decision: Pick<Decision<unknown>, "records" | "atomic">, nowMs: number): unknown;
}

export class BrokerMonitor {
  readonly #quorum: MonitoredQuorum;
  readonly #sessions: BrokerSessions;
  readonly #sessionTimeoutMs: number;
  /** When broker sessions are checked next. */
  #nextCheckMs = Number.POSITIVE_INFINITY;
  /** A step is queued and has not run yet. */
  #isQueued = false;

  constructor(quorum: MonitoredQuorum) {
    this.#quorum = quorum;
    this.#sessions = quorum.sessions;
    this.#sessionTimeoutMs = quorum.config.brokerSessionTimeoutMs;
  }

  /** Gives every unfenced broker a full session. */
  start(nowMs: number): void {
    const brokers = this.#quorum.view().brokers();
    this.#sessions.activate(brokers, nowMs);
    // Finishes the leader elections that the previous active controller left undone.
    this.#sessions.leaderless.restart(FIRST_PARTITION);
    this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
  }

  stop(): void {
    this.#nextCheckMs = Number.POSITIVE_INFINITY;
    this.#isQueued = false;
    this.#sessions.clear();
  }

  nextDeadlineMs(): number {
    if (this.#isQueued) return Number.POSITIVE_INFINITY;
    return this.#sessions.hasUnfinishedWork ? 0 : this.#nextCheckMs;
  }

  /** Passes the next step to `queue` if it is due. */
  queueDue(nowMs: number, queue: (run: (nowMs: number) => void) => void): void {
    if (nowMs < this.nextDeadlineMs()) return;
    this.#isQueued = true;
    queue((startedMs) => {
      this.#isQueued = false;
      this.#step(startedMs);
    });
  }

  /** One step at a time, so that heartbeats are handled in between. */
  #step(nowMs: number): void {
    const quorum = this.#quorum;
    const isCheckDue = nowMs >= this.#nextCheckMs;
    if (isCheckDue && this.#wasPaused(nowMs)) {
      this.#sessions.activate(quorum.view().brokers(), nowMs);
    }
    const context = departureContext(quorum, nowMs);
    const fencing = isCheckDue ? decideFenceStaleBroker(quorum.view(), context) : null;
    // Other sessions may have expired as well, so the next check follows at once.
    if (isCheckDue && fencing === null) {
      this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
    }
    const decision: Pick<Decision<null>, "records" | "cause"> | null =
      this.#sessions.apply(fencing ?? decideNextDeparture(quorum.view(), context)) ??
      this.#sessions.leaderless.step(quorum.view(), quorum.budget);
    if (decision === null) return;
    quorum.append(withCause({ records: decision.records, atomic: false }, decision.cause), nowMs);
  }

  /** After a long pause of this process every session looks expired, because no heartbeat could be received. */
  #wasPaused(nowMs: number): boolean {
    return nowMs - this.#nextCheckMs > this.#sessionTimeoutMs / 2;
  }
}

export function departureContext(
  { sessions, budget, log }: Pick<MonitoredQuorum, "sessions" | "budget" | "log">,
  nowMs: number,
): DepartureContext {
  return { sessions, budget, nextOffset: log.endOffset, nowMs };
}
