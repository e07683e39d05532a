/**
 * Monitors the brokers for the active controller: fences those that the failure detector names, and
 * continues what one event has not finished, such as the removal of a broker from very many
 * partitions.
 */

import type { Steps } from "../../base/steps.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import type { ContactConnection } from "../../state/brokers/broker-contacts.ts";
import type { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import {
  type DepartureContext,
  decideFenceGoneBroker,
  decideFenceStaleBroker,
  decideNextDeparture,
} from "../../state/brokers/decide-broker-departure.ts";
import { MAX_SLEEP_MS } from "../../state/brokers/failure-detector.ts";
import type { BrokerDecision } from "../../state/brokers/session-change.ts";
import type { Decision } from "../../state/model/decision.ts";
import {
  type BrokerState,
  FIRST_PARTITION,
  type MetadataView,
} from "../../state/model/metadata-view.ts";
import { firstBlockingReplicas } from "../../state/partitions/replica-problems.ts";
import type { DecisionScope } from "./decision-scope.ts";

/** Broker sessions are checked this often within one session timeout, as in Kafka. */
const CHECKS_PER_SESSION = 8;

export class BrokerMonitor {
  readonly #scope: DecisionScope;
  readonly #sessions: BrokerSessions;
  readonly #sessionTimeoutMs: number;
  readonly #answerFetches: () => void;
  /** When broker sessions are checked next. */
  #nextCheckMs: number;
  /** A step is queued and has not run yet. */
  #isQueued = false;
  /**
   * The last deadline or step. While a step waits for a long change, deadlines follow each other at
   * once.
   */
  #lastRunningMs = 0;
  /** The process was paused since the last check. */
  #wasPaused = false;
  /**
   * The brokers that stayed unfenced beyond their sessions at the last check, because all have
   * fallen silent together.
   */
  heldBrokers: readonly BrokerState[] = [];
  /** The brokers whose metadata offset was stuck at the last check. */
  stuckBrokers: readonly BrokerState[] = [];
  /** Brokers whose emptied replicas kept a partition offline at the last check. */
  emptiedBrokers: readonly { readonly brokerId: number }[] = [];
  /**
   * The registered brokers that had the node ID of a Quorate voter at the last check. An Apache
   * voter may share its ID with a broker, because one process can have both roles.
   */
  conflictingBrokers: readonly BrokerState[] = [];

  /** Gives every unfenced broker a full session. */
  constructor(scope: DecisionScope, answerFetches: () => void, nowMs: number) {
    this.#scope = scope;
    this.#answerFetches = answerFetches;
    this.#sessions = scope.sessions;
    this.#sessionTimeoutMs = scope.settings.config.brokerSessionTimeoutMs;
    // A broker may have crashed together with the previous active controller.
    for (const broker of scope.metadata.view().brokers())
      if (!broker.fenced) scope.detector.suspect(broker, false, nowMs);
    this.#sessions.activate(scope.metadata.view().brokers(), nowMs);
    // Finishes the leader elections that the previous active controller left undone.
    this.#sessions.leaderless.restart(FIRST_PARTITION);
    this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
  }

  nextDeadlineMs(): number {
    if (this.#isQueued) return Number.POSITIVE_INFINITY;
    if (this.#sessions.hasUnfinishedWork) return 0;
    return Math.min(this.#nextCheckMs, this.#scope.detector.nextDeadlineMs());
  }

  onConnectionEnded(connection: ContactConnection, nowMs: number): void {
    const { detector, metadata } = this.#scope;
    const brokerId = detector.contacts.onEnded(connection);
    const broker = brokerId === null ? null : metadata.view().broker(brokerId);
    if (broker !== null) detector.suspect(broker, true, nowMs);
  }

  /** See `FailureDetector.canSleep`. */
  canSleep(nowMs: number): boolean {
    return this.#scope.detector.canSleep(this.#scope.metadata.view(), nowMs);
  }

  /**
   * Unlike after a pause, the sessions continue. After a short pause during the sleep, the waiting
   * heartbeats are read before any broker is fenced.
   */
  onSleepEnd(nowMs: number): void {
    this.#scope.detector.wokenMs = nowMs;
    if (nowMs - this.#nextCheckMs <= MAX_SLEEP_MS) this.#lastRunningMs = nowMs;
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
    const { metadata, budget, pipeline, detector } = this.#scope;
    const view = metadata.view();
    this.#onRunning(nowMs);
    if (this.#wasPaused) {
      // A new session would refuse the next process of a held broker, and change the order of
      // fencing.
      const notHeld = view.brokers().filter((broker) => !detector.isHeld(broker, nowMs));
      this.#sessions.activate(notHeld, nowMs);
    }
    this.#wasPaused = false;
    const context = departureContext(this.#scope, nowMs);
    const gone = detector.takeGoneBroker(view, nowMs);
    if (detector.needsFetches) this.#answerFetches();
    detector.needsFetches = false;
    const fencing = gone ? decideFenceGoneBroker(view, gone, context) : this.#check(view, context);
    const decision: Pick<Decision<null>, "records" | "cause"> | null =
      this.#sessions.apply(fencing ?? decideNextDeparture(view, context)) ??
      this.#sessions.leaderless.step(view, budget) ??
      this.#sessions.awaitingSurvivor.step(view, budget);
    if (decision === null) return;
    pipeline.append(withCause({ records: decision.records, atomic: false }, decision.cause));
  }

  /**
   * Checks the sessions if that is due. As in Kafka, one broker is fenced after the other: their
   * order decides the last ISR and ELR.
   */
  #check(view: MetadataView, context: DepartureContext): BrokerDecision<null> | null {
    const { detector } = this.#scope;
    const { nowMs } = context;
    if (nowMs < this.#nextCheckMs || this.#sessions.departures.hasExpiry) return null;
    detector.observeSilence(view, nowMs);
    const fencing = decideFenceStaleBroker(view, context, (one) =>
      detector.expiryCause(one, nowMs),
    );
    // Other sessions may have expired as well, so the next check follows at once.
    if (fencing !== null) return fencing;
    this.#nextCheckMs = nowMs + this.#sessionTimeoutMs / CHECKS_PER_SESSION;
    this.heldBrokers = view.brokers().filter((broker) => detector.isHeld(broker, nowMs));
    this.stuckBrokers = view.brokers().filter((broker) => this.#sessions.isStuck(broker, nowMs));
    this.emptiedBrokers = firstBlockingReplicas(view);
    const { quorateVoters } = this.#scope.apachePeers;
    this.conflictingBrokers = quorateVoters.flatMap(({ id }) => view.broker(id) ?? []);
    return null;
  }

  /**
   * After a pause of this process or a step of its clock, sessions look expired although no
   * heartbeat was missed. A shorter delay cannot end the session of a broker that sends two
   * heartbeats within it.
   */
  #onRunning(nowMs: number): void {
    const expectedMs = Math.max(this.#nextCheckMs, this.#lastRunningMs);
    if (nowMs - expectedMs > this.#sessionTimeoutMs / 4) this.#wasPaused = true;
    this.#lastRunningMs = nowMs;
  }
}

/**
 * Fences the held brokers in the order of their last heartbeats, and then calls `register`. Kafka
 * would have fenced them long before that registration, whose effect on the ISR and the ELR depends
 * on it (KIP-966).
 */
export function* afterEndingHold<T>(
  scope: DecisionScope,
  nowMs: number,
  register: () => T,
): Steps<T> {
  const { detector, sessions, metadata, pipeline } = scope;
  detector.release(nowMs);
  for (;;) {
    const view = metadata.view();
    const context = departureContext(scope, nowMs);
    const decision = sessions.apply(
      decideNextDeparture(view, context) ??
        decideFenceStaleBroker(view, context, (one) => detector.expiryCause(one, nowMs)),
    );
    if (decision === null) return register();
    pipeline.append(withCause({ records: decision.records, atomic: false }, decision.cause));
    yield;
  }
}

export function departureContext(
  { sessions, budget, metadata }: DecisionScope,
  nowMs: number,
): DepartureContext {
  return { sessions, budget, nextOffset: metadata.log.endOffset, nowMs };
}
