/**
 * Decides when a broker counts as failed: now, on proof that its process has ended; at the end of
 * its session, as in Kafka; or later, because all brokers have fallen silent together.
 * docs/operating/broker-failures.md explains the rules.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import { BrokerContacts } from "./broker-contacts.ts";
import type { ExpiryCause } from "./broker-departures.ts";
import type { BrokerSessions } from "./broker-sessions.ts";
import type { ListenerChecks } from "./listener-checks.ts";
import { SUSPICION_MS } from "./listener-history.ts";

interface DetectorConfig {
  readonly brokerSessionTimeoutMs: number;
  /** 0 switches early fencing off. */
  readonly brokerDisconnectGraceMs: number;
  /** 0 switches the hold off. */
  readonly brokerSilenceHoldMs: number;
}

/** Why a broker without connections keeps its session. */
type Doubt = "no-proof" | "several-brokers" | "flapping";

/** A broker has no connection to this controller. */
interface Suspicion {
  readonly epoch: number;
  readonly sinceMs: number;
  /** False for a broker that has not reached this controller since its election. */
  readonly wasConnected: boolean;
  dueMs: number;
  hasAskedOthers?: true;
}

/**
 * The first pause between two checks of a suspect, and the interval at which the other brokers are
 * awaited.
 */
const POLL_MS = 20;
/**
 * More suspects are not checked, because they prevent each other's fencing. After an election all
 * brokers are suspects.
 */
const MAX_CHECKED_SUSPECTS = 4;
/** Three times the wait of the fetch of a stock broker. */
const MAX_FETCH_GAP_MS = 1500;
/** How long the other brokers are held after the first one has returned. */
const RETURN_WAIT_MS = 30_000;
/** The longest time for which a sleeping controller does not check the sessions. */
export const MAX_SLEEP_MS = 10_000;
/** With more brokers, the messages that wake a controller cost about as much as its sleep saves. */
const MAX_SLEEP_BROKERS = 20;
/** The silence of one broker does not suggest a lost link, and its fencing moves no leadership. */
const MIN_HELD_BROKERS = 2;
const NEVER = Number.NEGATIVE_INFINITY;

export class FailureDetector {
  readonly contacts = new BrokerContacts();
  readonly #config: DetectorConfig;
  readonly #sessions: BrokerSessions;
  readonly #listeners: ListenerChecks;
  /** By broker id. */
  readonly #suspicions = new SeededMap<number, Suspicion>();
  /**
   * Set when the waiting fetches of brokers should be answered, so that their next ones show that
   * they run.
   */
  needsFetches = false;
  #lastEarlyFencingMs = NEVER;
  /** The last time at which all unfenced brokers were silent. */
  #allSilentMs = NEVER;
  /** The last time at which a registration has ended a hold. */
  #releasedMs = NEVER;
  /**
   * The end of the last sleep. A silence that is found then may be a stall of this process, with
   * heartbeats waiting to be read.
   */
  wokenMs = NEVER;

  constructor(config: DetectorConfig, sessions: BrokerSessions, listeners: ListenerChecks) {
    this.#config = config;
    this.#sessions = sessions;
    this.#listeners = listeners;
  }

  /**
   * To be called when the last connection of a broker has ended, or with `wasConnected` false for
   * each broker after an election.
   */
  suspect({ brokerId, epoch }: BrokerState, wasConnected: boolean, nowMs: number): void {
    if (this.#config.brokerDisconnectGraceMs === 0) return;
    this.#suspicions.set(brokerId, { epoch, sinceMs: nowMs, wasConnected, dueMs: nowMs });
  }

  /** To be called when `ListenerChecks` has got a proof. */
  onProof(brokerId: number): void {
    const suspicion = this.#suspicions.get(brokerId);
    if (suspicion !== undefined) suspicion.dueMs = 0;
  }

  /** When a suspect is examined next; Infinity without one. */
  nextDeadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    for (const { dueMs } of this.#suspicions.values()) deadlineMs = Math.min(deadlineMs, dueMs);
    return deadlineMs;
  }

  /**
   * Examines the suspects that are due. Returns an unfenced broker whose process is gone, or null.
   */
  takeGoneBroker(view: MetadataView, nowMs: number): BrokerState | null {
    for (const [brokerId, suspicion] of [...this.#suspicions]) {
      const broker = view.broker(brokerId);
      const isCurrent = broker?.epoch === suspicion.epoch && this.#isAway(broker, suspicion, nowMs);
      if (!isCurrent) this.#suspicions.delete(brokerId);
      if (!isCurrent || nowMs < suspicion.dueMs) continue;
      const doubt = this.#doubtAbout(broker, suspicion, view, nowMs);
      suspicion.dueMs = suspicion.sinceMs + this.#config.brokerDisconnectGraceMs;
      if (doubt !== null) this.#postpone(broker, suspicion, doubt, view, nowMs);
      if (doubt !== null || nowMs < suspicion.dueMs) continue;
      this.#suspicions.delete(brokerId);
      this.#sessions.onGone(broker);
      if (broker.fenced) continue;
      this.#lastEarlyFencingMs = nowMs;
      return broker;
    }
    return null;
  }

  /**
   * Whether a crash of the broker could be proven; null if it is fenced or has no Kafka connection,
   * and without early fencing.
   */
  canCheck(broker: BrokerState): boolean | null {
    const isOff = this.#config.brokerDisconnectGraceMs === 0 || broker.fenced;
    if (isOff || this.contacts.heartbeatsOf(broker.brokerId) === null) return null;
    return this.#listeners.isOpen(broker) && !this.#sessions.wasGone(broker);
  }

  /** The number of brokers that would be fenced early if one of them crashed now. */
  monitoredCount(view: MetadataView, nowMs: number): number {
    const unfenced = unfencedBrokers(view);
    if (this.#hasFencedLately(nowMs) || unfenced.some((one) => this.#isOverdue(one, nowMs)))
      return 0;
    return unfenced.filter((broker) => this.canCheck(broker)).length;
  }

  /**
   * Whether the next check can wait for a message of a broker. That needs brokers that all fetch
   * steadily. If some of them fail, the others keep the checks going. If all fail together, the
   * hold outlasts the sleep, so no fencing is late. Only that of the last broker can be, and no
   * other one waits for its partitions.
   */
  canSleep(view: MetadataView, nowMs: number): boolean {
    if (this.#config.brokerSilenceHoldMs < MAX_SLEEP_MS || this.#suspicions.size > 0) return false;
    const unfenced = unfencedBrokers(view);
    const isHealthy = (broker: BrokerState): boolean =>
      this.contacts.hasFetchedSince(broker.brokerId, nowMs - MAX_FETCH_GAP_MS) &&
      !this.#isOverdue(broker, nowMs);
    return unfenced.length > 0 && unfenced.length <= MAX_SLEEP_BROKERS && unfenced.every(isHealthy);
  }

  /**
   * Begins or continues a hold if several brokers are unfenced, and none was heard for half a
   * session. To be called before each check of the sessions.
   */
  observeSilence(view: MetadataView, nowMs: number): void {
    if (this.#config.brokerSilenceHoldMs === 0) return;
    const sinceMs = nowMs - this.#config.brokerSessionTimeoutMs / 2;
    const isHeard = (broker: BrokerState): boolean =>
      this.#sessions.lastContactMs(broker) > sinceMs || this.#isFetching(broker, nowMs);
    const unfenced = unfencedBrokers(view);
    const mayRun = unfenced.filter((broker) => !this.#sessions.isGone(broker));
    if (mayRun.length >= MIN_HELD_BROKERS && !unfenced.some(isHeard)) this.#allSilentMs = nowMs;
  }

  /** True while a broker stays unfenced although its session has expired. */
  isHeld(broker: BrokerState, nowMs: number): boolean {
    const { brokerSilenceHoldMs, brokerSessionTimeoutMs } = this.#config;
    const contactMs = this.#sessions.lastContactMs(broker);
    const expiryMs = contactMs + brokerSessionTimeoutMs;
    // A link that returns can deliver an old heartbeat, while the broker backs off for a whole
    // session before the next one.
    const isAwaited = this.#isSilentWithAll(broker) || this.#isFetching(broker, nowMs);
    if (broker.fenced || !isAwaited || contactMs <= this.#releasedMs) return false;
    const endMs = Math.min(expiryMs + brokerSilenceHoldMs, this.#allSilentMs + RETURN_WAIT_MS);
    return expiryMs <= nowMs && nowMs < endMs;
  }

  /** Why a broker with an expired session is fenced; null while it is held, and at `wokenMs`. */
  expiryCause(broker: BrokerState, nowMs: number): ExpiryCause | null {
    if (this.isHeld(broker, nowMs) || nowMs === this.wokenMs) return null;
    return this.#isSilentWithAll(broker) ? "hold-ended" : "session-expired";
  }

  /**
   * True from the start of a hold, or from its next check after a sleep, until the first of its
   * brokers returns, or the last one is fenced.
   */
  isAllSilent(view: MetadataView): boolean {
    if (this.#allSilentMs <= this.wokenMs) return false;
    const unfenced = unfencedBrokers(view).filter((broker) => !this.#sessions.isGone(broker));
    return unfenced.length > 0 && unfenced.every((broker) => this.#isSilentWithAll(broker));
  }

  /** Ends the hold, because a new process shows that the network works. */
  release(nowMs: number): void {
    this.#releasedMs = nowMs;
  }

  #isFetching({ brokerId }: BrokerState, nowMs: number): boolean {
    const fetchMs = this.contacts.lastFetchMs(brokerId) ?? NEVER;
    return nowMs - fetchMs < this.#config.brokerSessionTimeoutMs / 2;
  }

  #isSilentWithAll(broker: BrokerState): boolean {
    if (broker.fenced || this.#sessions.isGone(broker)) return false;
    return this.#sessions.lastContactMs(broker) < this.#allSilentMs;
  }

  /** False when the broker has returned, also over HTTP, or has no session any more. */
  #isAway(broker: BrokerState, { sinceMs, epoch }: Suspicion, nowMs: number): boolean {
    if (this.contacts.isConnected(broker.brokerId)) return false;
    if (this.#sessions.lastHeartbeatMs(broker) > sinceMs) return false;
    return this.#sessions.hasValidSession(broker.brokerId, epoch, nowMs);
  }

  #doubtAbout(
    broker: BrokerState,
    { sinceMs }: Suspicion,
    view: MetadataView,
    nowMs: number,
  ): Doubt | null {
    // The report of a bridge can precede the end of the last connection, or the election.
    const oldestMs = Math.max(sinceMs - SUSPICION_MS, this.#sessions.lastHeartbeatMs(broker));
    if (this.#listeners.closedMs(broker) < oldestMs) return "no-proof";
    if (broker.fenced) return null;
    if (this.#sessions.wasGone(broker)) return "flapping";
    if (this.#hasFencedLately(nowMs)) return "several-brokers";
    // Kafka fences in the order of the failures. Another order could leave the last ISR to a broker
    // that has failed earlier.
    const isHeard = (other: BrokerState): boolean =>
      !this.#suspicions.has(other.brokerId) &&
      (this.#sessions.lastHeartbeatMs(other) > sinceMs ||
        this.contacts.hasFetchedSince(other.brokerId, sinceMs));
    const others = unfencedBrokers(view).filter(({ brokerId }) => brokerId !== broker.brokerId);
    if (!others.every(isHeard)) return "several-brokers";
    // A firewall or a shared proxy can refuse all brokers for a moment, and one of them is the last
    // to reconnect.
    return this.#listeners.isStale(broker, nowMs) ? "no-proof" : null;
  }

  /** Examines a suspect again later, or leaves the decision to its session. */
  #postpone(
    broker: BrokerState,
    suspicion: Suspicion,
    doubt: Doubt,
    view: MetadataView,
    nowMs: number,
  ): void {
    const { sinceMs, wasConnected } = suspicion;
    const endMs = sinceMs + this.#config.brokerDisconnectGraceMs + SUSPICION_MS;
    if (nowMs >= endMs || doubt === "flapping") {
      this.#suspicions.delete(broker.brokerId);
      if (!broker.fenced && (wasConnected || doubt !== "no-proof"))
        this.#sessions.events.onDisconnected(broker, doubt);
    } else if (doubt === "several-brokers") {
      suspicion.dueMs = nowMs + POLL_MS;
      this.needsFetches ||= !suspicion.hasAskedOthers;
      suspicion.hasAskedOthers = true;
    } else if (this.#listeners.host === null) suspicion.dueMs = endMs;
    else {
      // The system closes the sockets of a process one after the other, so the first check can come
      // too early.
      suspicion.dueMs = Math.min(nowMs + Math.max(nowMs - sinceMs, POLL_MS), endMs);
      if (this.#suspicions.size <= MAX_CHECKED_SUSPECTS) this.#listeners.requestProof(view, broker);
    }
  }

  #hasFencedLately(nowMs: number): boolean {
    return nowMs - this.#lastEarlyFencingMs < this.#config.brokerSessionTimeoutMs;
  }

  /** A broker that has sent no heartbeat to this controller counts as overdue. */
  #isOverdue(broker: BrokerState, nowMs: number): boolean {
    const ageMs = nowMs - this.#sessions.lastHeartbeatMs(broker);
    return ageMs > this.#config.brokerSessionTimeoutMs / 2;
  }
}

function unfencedBrokers(view: MetadataView): BrokerState[] {
  return view.brokers().filter(({ fenced }) => !fenced);
}
