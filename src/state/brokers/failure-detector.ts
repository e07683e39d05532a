/**
 * Decides when a broker counts as failed: now, because its process has closed its connections; at the end of its session, as in
 * Kafka; or later, because all brokers have fallen silent together. docs/operating/broker-failures.md explains the rules.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import {
  BrokerContacts,
  type ContactConnection,
  type Disconnection,
  type EndedBy,
  isSteady,
  MAX_FETCH_GAP_MS,
  SETTLING_MS,
} from "./broker-contacts.ts";
import type { ExpiryCause } from "./broker-departures.ts";
import type { BrokerSessions } from "./broker-sessions.ts";

interface DetectorConfig {
  readonly brokerSessionTimeoutMs: number;
  /** 0 switches early fencing off. */
  readonly brokerDisconnectGraceMs: number;
  /** 0 switches the hold off. */
  readonly brokerSilenceHoldMs: number;
}

/** Why a broker without connections keeps its session. */
type Doubt = "not-closed-by-broker" | "unsteady" | "several-brokers" | "flapping" | "reconnecting";

interface Suspicion {
  readonly disconnection: Disconnection;
  dueMs: number;
}

/** A broker may ask another voter before it returns, with TCP, TLS, ApiVersions and SASL. */
const RECONNECT_ROUND_TRIPS = 8;
/** How long early fencing stays off for an incarnation that has survived one. */
const MISTAKE_MEMORY_MS = 600_000;
/** How long the other brokers are held after the first one has returned. */
const RETURN_WAIT_MS = 30_000;
/** The longest time for which a sleeping controller does not check the sessions. */
export const MAX_SLEEP_MS = 10_000;
/** With more brokers, the messages that wake a controller cost about as much as its sleep saves. */
const MAX_SLEEP_BROKERS = 20;
const NEVER = Number.NEGATIVE_INFINITY;

export class FailureDetector {
  readonly contacts = new BrokerContacts();
  readonly #config: DetectorConfig;
  readonly #sessions: BrokerSessions;
  /** By broker id. */
  readonly #suspicions = new SeededMap<number, Suspicion>();
  /** By broker id: until when a further disconnection of the incarnation counts as flapping. */
  readonly #flapping = new SeededMap<number, { epoch: number; untilMs: number }>();
  #lastEarlyFencingMs = NEVER;
  /** The last time at which all unfenced brokers were silent. */
  #allSilentMs = NEVER;
  /** The last time at which a registration has ended a hold. */
  #releasedMs = NEVER;
  /** The end of the last sleep. A silence that is found then may be a stall of this process, with heartbeats waiting to be read. */
  wokenMs = NEVER;

  constructor(config: DetectorConfig, sessions: BrokerSessions) {
    this.#config = config;
    this.#sessions = sessions;
  }

  /** Starts the grace period if a broker has lost its last connection. */
  onConnectionEnded(connection: ContactConnection, by: EndedBy, nowMs: number): void {
    const disconnection = this.contacts.onEnded(connection, { by, atMs: nowMs });
    const graceMs = this.#config.brokerDisconnectGraceMs;
    if (disconnection === null || graceMs === 0) return;
    const { brokerId, isBridged, fetchEnd, rhythm } = disconnection;
    const earlier = this.#suspicions.get(brokerId)?.disconnection;
    if (earlier !== undefined) this.#distrust(earlier, nowMs + this.#config.brokerSessionTimeoutMs);
    const waitMs = Math.max(graceMs, Math.ceil(RECONNECT_ROUND_TRIPS * rhythm.turnaroundMs));
    // A bridge has waited for a new connection before its report.
    const endMs = fetchEnd.atMs + (isBridged ? waitMs / 2 : waitMs);
    this.#suspicions.set(brokerId, { disconnection, dueMs: Math.max(endMs, nowMs + graceMs / 5) });
  }

  /** The end of the next grace period; Infinity without one. */
  nextDeadlineMs(): number {
    let deadlineMs = Number.POSITIVE_INFINITY;
    for (const { dueMs } of this.#suspicions.values()) deadlineMs = Math.min(deadlineMs, dueMs);
    return deadlineMs;
  }

  /** Ends the grace periods that are due. Returns an unfenced broker whose process is gone, or null. */
  takeGoneBroker(view: MetadataView, nowMs: number): BrokerState | null {
    for (const [brokerId, suspicion] of [...this.#suspicions]) {
      if (nowMs < suspicion.dueMs) continue;
      const { disconnection } = suspicion;
      const broker = view.broker(brokerId);
      const verdict = this.#judge(suspicion, view, nowMs);
      if (verdict === "undecided") {
        suspicion.dueMs = nowMs + this.#config.brokerDisconnectGraceMs / 2;
        continue;
      }
      this.#suspicions.delete(brokerId);
      const memoryMs = verdict === "gone" ? MISTAKE_MEMORY_MS : this.#config.brokerSessionTimeoutMs;
      this.#distrust(disconnection, nowMs + memoryMs);
      if (broker === null || verdict === "obsolete") continue;
      if (verdict === "gone") this.#sessions.onGone(broker);
      if (broker.fenced) continue;
      if (verdict === "gone") {
        this.#lastEarlyFencingMs = nowMs;
        return broker;
      }
      this.#sessions.events.onDisconnected(broker, verdict);
    }
    return null;
  }

  /** The number of unfenced brokers that would count as gone if they closed their connections now. */
  watchedCount(view: MetadataView, nowMs: number): number {
    const unfenced = unfencedBrokers(view);
    if (this.#config.brokerDisconnectGraceMs === 0 || this.#hasOtherFailure(unfenced, nowMs, nowMs))
      return 0;
    const isWatched = (broker: BrokerState): boolean =>
      this.contacts.isSteadilyConnected(broker.brokerId, nowMs) && !this.#isFlapping(broker, nowMs);
    return unfenced.filter(isWatched).length;
  }

  /**
   * Whether the next check can wait for a message of a broker. That needs brokers that all fetch steadily. If some of them fail,
   * the others keep the checks going. If all fail together, the hold outlasts the sleep, so no fencing is late.
   */
  canSleep(view: MetadataView, nowMs: number): boolean {
    if (this.#config.brokerSilenceHoldMs < MAX_SLEEP_MS || this.#suspicions.size > 0) return false;
    const unfenced = unfencedBrokers(view);
    const isHealthy = (broker: BrokerState): boolean =>
      this.contacts.isSteadilyConnected(broker.brokerId, nowMs) && !this.#isOverdue(broker, nowMs);
    return unfenced.length > 0 && unfenced.length <= MAX_SLEEP_BROKERS && unfenced.every(isHealthy);
  }

  /** Begins or continues a hold if no unfenced broker was heard for half a session. To be called before each check of the sessions. */
  observeSilence(view: MetadataView, nowMs: number): void {
    if (this.#config.brokerSilenceHoldMs === 0) return;
    const sinceMs = nowMs - this.#config.brokerSessionTimeoutMs / 2;
    const isHeard = (broker: BrokerState): boolean =>
      this.#sessions.lastContactMs(broker) > sinceMs || this.#isFetching(broker, nowMs);
    const unfenced = unfencedBrokers(view);
    if (unfenced.length > 0 && !unfenced.some(isHeard)) this.#allSilentMs = nowMs;
  }

  /** True while a broker stays unfenced although its session has expired. */
  isHeld(broker: BrokerState, nowMs: number): boolean {
    const { brokerSilenceHoldMs, brokerSessionTimeoutMs } = this.#config;
    const contactMs = this.#sessions.lastContactMs(broker);
    const expiryMs = contactMs + brokerSessionTimeoutMs;
    // A link that returns can deliver an old heartbeat, while the broker backs off for a whole session before the next one.
    const isAwaited = this.#isSilentWithAll(broker) || this.#isFetching(broker, nowMs);
    if (broker.fenced || !isAwaited || contactMs <= this.#releasedMs) return false;
    const endMs = Math.min(expiryMs + brokerSilenceHoldMs, this.#allSilentMs + RETURN_WAIT_MS);
    return expiryMs <= nowMs && nowMs < endMs;
  }

  /** Why a broker with an expired session is fenced; null while it is held. */
  expiryCause(broker: BrokerState, nowMs: number): ExpiryCause | null {
    if (this.isHeld(broker, nowMs)) return null;
    return this.#isSilentWithAll(broker) ? "hold-ended" : "session-expired";
  }

  /** True from the start of a hold, or from its next check after a sleep, until the first of its brokers returns, or the last one is fenced. */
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

  #judge(
    { disconnection, dueMs }: Suspicion,
    view: MetadataView,
    nowMs: number,
  ): Doubt | "gone" | "undecided" | "obsolete" {
    const { brokerId, epoch, heartbeatEnd, fetchEnd, rhythm } = disconnection;
    const broker = view.broker(brokerId);
    if (broker?.epoch !== epoch || this.contacts.hasReturned(disconnection)) return "obsolete";
    // Heartbeats can also arrive over HTTP.
    const isRenewed = this.#sessions.lastContactMs(broker) > heartbeatEnd.atMs;
    if (isRenewed || !this.#sessions.hasValidSession(brokerId, epoch, nowMs)) return "obsolete";
    if (heartbeatEnd.by !== "client" || fetchEnd.by === "quorate") return "not-closed-by-broker";
    if (!isSteady(rhythm, fetchEnd.atMs)) return "unsteady";
    const doubt = broker.fenced ? null : this.#doubtAboutFencing(disconnection, view, nowMs);
    if (doubt !== null) return doubt;
    if (this.contacts.mayBeReturning(disconnection))
      return nowMs - fetchEnd.atMs < MAX_FETCH_GAP_MS ? "undecided" : "reconnecting";
    // A controller that has stalled may not have read a new connection yet.
    return nowMs - dueMs > this.#config.brokerDisconnectGraceMs / 2 ? "undecided" : "gone";
  }

  #doubtAboutFencing(
    disconnection: Disconnection,
    view: MetadataView,
    nowMs: number,
  ): Doubt | null {
    const { brokerId, heartbeatEnd, fetchEnd } = disconnection;
    // A process that ends closes both connections at once. Its host can delay the report by the grace period.
    const apartMs = Math.abs(heartbeatEnd.atMs - fetchEnd.atMs);
    if (apartMs > this.#config.brokerDisconnectGraceMs + MAX_FETCH_GAP_MS / 2) return "unsteady";
    if (this.#isFlapping(disconnection, nowMs)) return "flapping";
    const others = unfencedBrokers(view).filter((other) => other.brokerId !== brokerId);
    return this.#hasOtherFailure(others, fetchEnd.atMs, nowMs) ? "several-brokers" : null;
  }

  #isFlapping(
    { brokerId, epoch }: Pick<BrokerState, "brokerId" | "epoch">,
    nowMs: number,
  ): boolean {
    const flapping = this.#flapping.get(brokerId);
    return flapping?.epoch === epoch && nowMs < flapping.untilMs;
  }

  /** True after a recent early fencing, and when one of `brokers` is overdue or has lost a connection around `endMs`. */
  #hasOtherFailure(brokers: readonly BrokerState[], endMs: number, nowMs: number): boolean {
    if (nowMs - this.#lastEarlyFencingMs < this.#config.brokerSessionTimeoutMs) return true;
    return brokers.some(
      (broker) =>
        this.contacts.wasInterruptedSince(broker.brokerId, endMs - SETTLING_MS) ||
        this.#isOverdue(broker, nowMs),
    );
  }

  /**
   * Fetches alone prove nothing, because the next process of a dead broker fetches before it can register. A broker that has sent no
   * heartbeat to this controller may have failed together with the previous one.
   */
  #isOverdue(broker: BrokerState, nowMs: number): boolean {
    const fetchMs = this.contacts.lastFetchMs(broker.brokerId);
    if (fetchMs !== null && nowMs - fetchMs > MAX_FETCH_GAP_MS) return true;
    const ageMs = this.#sessions.maxHeartbeatAgeMs(broker, nowMs);
    return ageMs > this.#config.brokerSessionTimeoutMs / 2;
  }

  #distrust({ brokerId, epoch }: Disconnection, untilMs: number): void {
    const known = this.#flapping.get(brokerId);
    if (known?.epoch !== epoch || known.untilMs < untilMs)
      this.#flapping.set(brokerId, { epoch, untilMs });
  }
}

function unfencedBrokers(view: MetadataView): BrokerState[] {
  return view.brokers().filter(({ fenced }) => !fenced);
}
