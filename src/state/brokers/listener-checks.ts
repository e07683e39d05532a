/**
 * Schedules test connections to the brokers' ports, and keeps the results for the failure detector.
 * The core does no IO, so this controller's host or the broker's bridge connects, and reports back
 * through `onReport`.
 *
 * A refused connection proves a crash only if the port used to accept connections from the same
 * machine (`listener-history.ts`). Every controller therefore runs routine checks, even while it is
 * not active. After a failover it would be too late to start.
 */

import { once } from "../../base/once.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import type { BrokerState, Endpoint, MetadataView } from "../model/metadata-view.ts";
import {
  type ListenerReport,
  type ListenerRequest,
  ROUTINE_MS,
  SUSPICION_MS,
} from "./listener-history.ts";

export interface ListenerCheck {
  readonly request: ListenerRequest;
  /** The connection ID of the bridge that should make the check, or null for our own host. */
  readonly bridgeId: number | null;
}

interface CheckingHost {
  /** The host name at which brokers reach this controller. */
  readonly advertisedHost: string;
}

interface Entry {
  readonly epoch: number;
  bridgeId: number | null;
  isOpen: boolean;
  closedMs: number;
  /**
   * When a proof from our host becomes too old to use. A bridge's proof never does, because we
   * cannot ask the bridge again once the broker's connections are gone.
   */
  staleMs?: number | undefined;
  dueMs: number;
  pauseMs: number;
}

/** Whether several brokers have registered an address. */
type IsShared = (endpoint: Endpoint) => boolean;

/**
 * How often we look for checks that are due. It is also the first pause after a failed check, which
 * is normal at first: a stock broker opens its ports only after it is unfenced.
 */
const SCAN_MS = 500;
/** How long a proof stays fresh. At twice the default grace period, one check is usually enough. */
const FRESH_MS = 100;
const MAX_CHECKS_PER_SCAN = 50;
const MAX_ADDRESSES = 16;
const LOOPBACK = /^(|localhost|127\.[\d.]+|0\.0\.0\.0|\[?[0:]+1?\]?)$/i;
const NEVER = Number.NEGATIVE_INFINITY;

export class ListenerChecks {
  /** Null if only bridges make checks. */
  readonly host: CheckingHost | null;
  /** The checks that the node has not passed on yet. */
  readonly requested: ListenerCheck[] = [];
  /** The latest results, by broker ID. */
  readonly #entries = new SeededMap<number, Entry>();
  #scanMs = NEVER;

  constructor(host: CheckingHost | null) {
    this.host = host;
  }

  /**
   * Requests the routine checks that are due. It needs no deadline, because a controller with
   * brokers has events all the time.
   */
  scan(viewOf: () => MetadataView, bridgeOf: (id: number) => number | null, nowMs: number): void {
    if (nowMs < this.#scanMs) return;
    this.#scanMs = nowMs + SCAN_MS;
    const view = viewOf();
    const isShared = sharedAddresses(view);
    for (const [brokerId, { epoch }] of [...this.#entries])
      if (view.broker(brokerId)?.epoch !== epoch) this.#entries.delete(brokerId);
    for (const broker of view.brokers()) {
      if (broker.fenced || this.requested.length >= MAX_CHECKS_PER_SCAN) continue;
      const entry = this.#entryOf(broker);
      const bridgeId = bridgeOf(broker.brokerId);
      if (bridgeId !== entry.bridgeId) Object.assign(entry, unchecked(bridgeId));
      if (nowMs < entry.dueMs) continue;
      entry.dueMs = nowMs + entry.pauseMs;
      entry.pauseMs = Math.min(2 * entry.pauseMs, ROUTINE_MS);
      this.#request(broker, isShared, { bridgeId, isSuspected: false });
    }
  }

  /** Asks the host to check a suspect's ports now. */
  requestProof(view: MetadataView, broker: BrokerState): void {
    this.#request(broker, sharedAddresses(view), { bridgeId: null, isSuspected: true });
  }

  #request(
    { brokerId, epoch, endpoints }: BrokerState,
    isShared: IsShared,
    { bridgeId, isSuspected }: { bridgeId: number | null; isSuspected: boolean },
  ): void {
    if (bridgeId === null && this.host === null) return;
    // A proof must cover every listener, so a broker with too many gets no check.
    const addresses = (endpoints.length > MAX_ADDRESSES ? [] : endpoints)
      // A bridge serves only its own machine, so it has the same loopback addresses as its broker.
      .filter((endpoint) => bridgeId !== null || this.#reachesBroker(endpoint, isShared))
      .map(({ host, port }) => ({ host, port }));
    this.requested.push({ request: { brokerId, epoch, addresses, isSuspected }, bridgeId });
  }

  /**
   * Records the result of a check. The caller must ensure that it comes from the host, or from a
   * client that may act as a broker.
   */
  onReport(
    view: MetadataView,
    { brokerId, epoch, state }: ListenerReport,
    isFromHost: boolean,
    nowMs: number,
  ): void {
    const broker = view.broker(brokerId);
    if (broker?.epoch !== epoch) return;
    const entry = this.#entryOf(broker);
    if (state === "closed") {
      entry.closedMs = nowMs;
      entry.staleMs = isFromHost ? nowMs + FRESH_MS : undefined;
      // Put off the next routine check. It would fail, and `ListenerHistory` would then stop
      // treating refusals as proof, although we may need to repeat this proof.
      entry.dueMs = nowMs + SUSPICION_MS;
    } else if (state === "open") entry.dueMs = nowMs + ROUTINE_MS;
    else if (entry.isOpen) {
      entry.dueMs = nowMs + SCAN_MS;
      entry.pauseMs = SCAN_MS;
    }
    entry.isOpen = state === "open";
  }

  /** True if the last check has shown that a crash of the broker could be proven. */
  isOpen(broker: BrokerState): boolean {
    return this.#entryOf(broker).isOpen;
  }

  /** The time of the last proof that the process has ended; -Infinity without one. */
  closedMs(broker: BrokerState): number {
    return this.#entryOf(broker).closedMs;
  }

  /** Whether the host's last proof is so old that the ports may be open again. */
  isStale(broker: BrokerState, nowMs: number): boolean {
    return nowMs > (this.#entryOf(broker).staleMs ?? nowMs);
  }

  /**
   * Whether connecting to this address would reach the broker. A loopback address does only if this
   * controller advertises one too, and no other broker has registered the same address.
   */
  #reachesBroker(endpoint: Endpoint, isShared: IsShared): boolean {
    if (!LOOPBACK.test(endpoint.host)) return true;
    return LOOPBACK.test(this.host?.advertisedHost ?? "") && !isShared(endpoint);
  }

  #entryOf({ brokerId, epoch }: BrokerState): Entry {
    const known = this.#entries.get(brokerId);
    if (known?.epoch === epoch) return known;
    const entry = { epoch, closedMs: NEVER, ...unchecked(null) };
    this.#entries.set(brokerId, entry);
    return entry;
  }
}

/** Returns a test for shared addresses. It is lazy, because only loopback addresses need it. */
function sharedAddresses(view: MetadataView): IsShared {
  const addressOf = ({ host, port }: Endpoint): string => `${host}:${port}`;
  const brokerCounts = once(() => {
    const counts = new SeededMap<string, number>();
    for (const { endpoints } of view.brokers()) {
      for (const address of new SeededSet(endpoints.map(addressOf)))
        counts.set(address, (counts.get(address) ?? 0) + 1);
    }
    return counts;
  });
  return (endpoint) => brokerCounts().get(addressOf(endpoint)) !== 1;
}

function unchecked(bridgeId: number | null) {
  return { bridgeId, isOpen: false, dueMs: NEVER, pauseMs: SCAN_MS };
}
