/**
 * What the active controller observes of the connections of brokers, for the failure detector. A
 * stock broker sends its heartbeats on one connection and fetches the metadata log on another.
 */

import { SeededMap } from "../../base/seeded-keys.ts";

export interface ContactConnection {
  readonly connectionId: number;
  readonly isBridged: boolean;
}

interface Contact {
  /** The newest connection with each kind of request; null after its end. */
  heartbeats: ContactConnection | null;
  fetches: ContactConnection | null;
  lastFetchMs: number | null;
  /**
   * The broker has sent a heartbeat since the first fetch on this connection. Until then the
   * fetches may be those of its next process, which fetches before it can register.
   */
  areFetchesConfirmed: boolean;
}

export class BrokerContacts {
  readonly #contacts = new SeededMap<number, Contact>();
  /** By connection id, the broker of its last heartbeat or fetch. */
  readonly #brokerIds = new Map<number, number>();

  /** The request must be authorized, and have the epoch of the registered incarnation. */
  onHeartbeat(connection: ContactConnection, brokerId: number): void {
    const contact = this.#contactOf(connection, brokerId);
    contact.heartbeats = connection;
    contact.areFetchesConfirmed = true;
  }

  /** The request must be authorized. */
  onFetch(connection: ContactConnection, brokerId: number, nowMs: number): void {
    const contact = this.#contactOf(connection, brokerId);
    if (contact.fetches !== connection) contact.areFetchesConfirmed = false;
    contact.fetches = connection;
    contact.lastFetchMs = nowMs;
  }

  /**
   * Returns the id of the broker if this was the last of its two connections, and otherwise null.
   */
  onEnded(connection: ContactConnection): number | null {
    const brokerId = this.#brokerIds.get(connection.connectionId) ?? -1;
    this.#brokerIds.delete(connection.connectionId);
    const contact = this.#contacts.get(brokerId);
    if (contact === undefined || !this.isConnected(brokerId)) return null;
    if (contact.heartbeats === connection) contact.heartbeats = null;
    if (contact.fetches === connection) contact.fetches = null;
    return this.isConnected(brokerId) ? null : brokerId;
  }

  isConnected(brokerId: number): boolean {
    const contact = this.#contacts.get(brokerId);
    return (contact?.heartbeats ?? contact?.fetches ?? null) !== null;
  }

  /** The open connection with the heartbeats of the broker, or null. */
  heartbeatsOf(brokerId: number): ContactConnection | null {
    return this.#contacts.get(brokerId)?.heartbeats ?? null;
  }

  /** Null for a broker that has never fetched from this active controller. */
  lastFetchMs(brokerId: number): number | null {
    return this.#contacts.get(brokerId)?.lastFetchMs ?? null;
  }

  /** True if both connections are open, and the registered process has fetched after `sinceMs`. */
  hasFetchedSince(brokerId: number, sinceMs: number): boolean {
    const contact = this.#contacts.get(brokerId);
    if (!contact?.heartbeats || !contact.fetches || !contact.areFetchesConfirmed) return false;
    return (contact.lastFetchMs ?? sinceMs) > sinceMs;
  }

  #contactOf({ connectionId }: ContactConnection, brokerId: number): Contact {
    const contact = this.#contacts.get(brokerId) ?? {
      heartbeats: null,
      fetches: null,
      lastFetchMs: null,
      areFetchesConfirmed: false,
    };
    this.#contacts.set(brokerId, contact);
    this.#brokerIds.set(connectionId, brokerId);
    return contact;
  }
}
