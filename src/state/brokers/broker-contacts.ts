/**
 * What the active controller observes of the connections of brokers, for the failure detector. A stock broker sends its heartbeats
 * on one connection and fetches the metadata log on another. Only the second one is reopened at once when it breaks.
 */

import { SeededMap } from "../../base/seeded-keys.ts";

/**
 * - `client`: the host has seen the client close its socket.
 * - `unknown`: the client or the network has ended the connection, for example with a reset.
 * - `quorate`: a controller has closed it, or the WebSocket of a bridge has ended without a report.
 */
export type EndedBy = "client" | "unknown" | "quorate";

export interface ContactConnection {
  readonly connectionId: number;
  readonly client: { readonly host: string };
  readonly isBridged: boolean;
}

interface ConnectionEnd {
  readonly by: EndedBy;
  readonly atMs: number;
}

/** The newest connection on which a broker has sent one kind of request. */
interface Channel {
  readonly connectionId: number;
  end: ConnectionEnd | null;
}

/** How regularly a broker fetches. */
interface FetchRhythm {
  readonly lastMs: number;
  /** Since when the fetches arrive on one connection, and without a gap. */
  readonly steadySinceMs: number;
  /** The recent peak of the time from a response to the next fetch: the round trip and the delays of both processes. */
  readonly turnaroundMs: number;
}

interface Contact {
  heartbeats?: Channel & { readonly epoch: number };
  fetches?: Channel & FetchRhythm;
  /** When a connection with fetches has last ended, even if the broker has opened another one since. */
  interruptedMs?: number;
}

/** Both connections of a broker have ended. */
export interface Disconnection {
  readonly brokerId: number;
  readonly epoch: number;
  readonly host: string;
  readonly isBridged: boolean;
  readonly heartbeatEnd: ConnectionEnd;
  readonly fetchEnd: ConnectionEnd;
  readonly rhythm: FetchRhythm;
}

/** The longest time for which the fetch of a stock broker waits for records. */
const FETCH_WAIT_MS = 500;
/** Below the 2 s after which a stock broker gives up a request and closes its connection. */
export const MAX_FETCH_GAP_MS = 1500;
/** After an election or a stall, live brokers close connections whose requests have timed out. Their timeout is 2 s. */
export const SETTLING_MS = 2000;
const TURNAROUND_HALF_LIFE_MS = 2000;

/** True when the fetches have arrived regularly for a while, up to `atMs`. */
export function isSteady({ lastMs, steadySinceMs }: FetchRhythm, atMs: number): boolean {
  return atMs - lastMs <= MAX_FETCH_GAP_MS && atMs - steadySinceMs >= SETTLING_MS;
}

export class BrokerContacts {
  readonly #contacts = new SeededMap<number, Contact>();
  /** By connection id, the broker of its last heartbeat or fetch. */
  readonly #brokerIds = new Map<number, number>();
  /** By id, the connections that are still negotiating versions or logging in. */
  readonly #unidentified = new Map<number, { readonly host: string; readonly openedMs: number }>();

  onOpened({ connectionId, client }: ContactConnection, nowMs: number): void {
    this.#unidentified.set(connectionId, { host: client.host, openedMs: nowMs });
  }

  /** The connection has sent a request that shows what kind of client it has. */
  onIdentified(connectionId: number): void {
    this.#unidentified.delete(connectionId);
  }

  /** The request must be authorized, and have the epoch of the registered incarnation. */
  onHeartbeat(connectionId: number, brokerId: number, epoch: number): void {
    this.#contactOf(connectionId, brokerId).heartbeats = { connectionId, epoch, end: null };
  }

  /** The request must be authorized. */
  onFetch(connectionId: number, brokerId: number, nowMs: number): void {
    const contact = this.#contactOf(connectionId, brokerId);
    const previous = contact.fetches;
    const gapMs = nowMs - (previous?.lastMs ?? nowMs);
    const next = { connectionId, end: null, lastMs: nowMs, steadySinceMs: nowMs, turnaroundMs: 0 };
    if (previous?.connectionId === connectionId && gapMs <= MAX_FETCH_GAP_MS) {
      const decayedMs = previous.turnaroundMs * 0.5 ** (gapMs / TURNAROUND_HALF_LIFE_MS);
      next.steadySinceMs = previous.steadySinceMs;
      next.turnaroundMs = Math.max(decayedMs, gapMs - FETCH_WAIT_MS);
    }
    contact.fetches = next;
  }

  /** Returns null unless this was the last of the two connections of a broker. */
  onEnded(connection: ContactConnection, end: ConnectionEnd): Disconnection | null {
    const { connectionId, client, isBridged } = connection;
    const brokerId = this.#brokerIds.get(connectionId) ?? -1;
    this.#brokerIds.delete(connectionId);
    this.#unidentified.delete(connectionId);
    const contact = this.#contacts.get(brokerId);
    if (contact === undefined) return null;
    const { heartbeats, fetches } = contact;
    if (heartbeats?.connectionId === connectionId) heartbeats.end = end;
    if (fetches?.connectionId === connectionId) {
      fetches.end = end;
      contact.interruptedMs = end.atMs;
    }
    if (!heartbeats?.end || !fetches?.end) return null;
    if (heartbeats.end !== end && fetches.end !== end) return null;
    const { epoch, end: heartbeatEnd } = heartbeats;
    const ends = { heartbeatEnd, fetchEnd: fetches.end };
    return { brokerId, epoch, host: client.host, isBridged, ...ends, rhythm: fetches };
  }

  /** True when the broker has sent a heartbeat or a fetch on a new connection. */
  hasReturned({ brokerId, heartbeatEnd, fetchEnd }: Disconnection): boolean {
    const contact = this.#contacts.get(brokerId);
    return contact?.heartbeats?.end !== heartbeatEnd || contact.fetches?.end !== fetchEnd;
  }

  /** True when a new connection from the address of the broker has not identified its client yet. */
  mayBeReturning({ host, rhythm }: Disconnection): boolean {
    for (const connection of this.#unidentified.values()) {
      if (connection.host === host && connection.openedMs >= rhythm.lastMs) return true;
    }
    return false;
  }

  /** True when both connections of the broker are open, and its fetches are steady. */
  isSteadilyConnected(brokerId: number, nowMs: number): boolean {
    const { heartbeats, fetches } = this.#contacts.get(brokerId) ?? {};
    return heartbeats?.end === null && fetches?.end === null && isSteady(fetches, nowMs);
  }

  /** Null for a broker that has never fetched from this active controller. */
  lastFetchMs(brokerId: number): number | null {
    return this.#contacts.get(brokerId)?.fetches?.lastMs ?? null;
  }

  wasInterruptedSince(brokerId: number, sinceMs: number): boolean {
    return (this.#contacts.get(brokerId)?.interruptedMs ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  #contactOf(connectionId: number, brokerId: number): Contact {
    const contact = this.#contacts.get(brokerId) ?? {};
    this.#contacts.set(brokerId, contact);
    this.#brokerIds.set(connectionId, brokerId);
    return contact;
  }
}
