// The Kafka connections of one controller, by id. Limits their number and their unsent bytes, for TCP and WebSocket alike.

import type { ControllerConfig } from "../../src/controller/quorum/controller-config.ts";
import { BufferLimit, UNCOUNTED_BYTES } from "../../src/limits/buffer-limit.ts";
import { ConnectionLimit, ConnectionRank } from "../../src/limits/connection-limit.ts";
import type { LimitName } from "../../src/limits/limit-counts.ts";

/** An open connection over TCP or WebSocket. */
export interface Connection {
  /** Bytes that are queued and not sent yet. */
  readonly unsentBytes: number;
  /** Queues bytes for the client; never blocks. */
  write(bytes: Uint8Array): void;
  /** Closes the connection after the queued bytes. */
  close(reason: string): void;
  /** Closes the connection, and drops the queued bytes if the transport can. */
  abort(reason: string): void;
}

class Entry {
  readonly id: number;
  readonly connection: Connection;
  readonly address: string | null;
  lastResponseAt = 0;
  rank: number = ConnectionRank.ANONYMOUS;

  constructor(id: number, connection: Connection, address: string | null) {
    this.id = id;
    this.connection = connection;
    this.address = address;
  }

  get bufferedBytes(): number {
    return this.connection.unsentBytes;
  }
}

type Limits = Pick<ControllerConfig, "clientBufferBytes" | "maxConnectionsPerAddress">;
type OnEvicted = (connectionId: number, limit: LimitName) => void;

const MAX_CONNECTIONS = 1000;
/** A connection with more unsent bytes gets no further response. */
const MAX_UNSENT_BYTES = 4 * 1024 * 1024;

/** A bounded table of open connections. */
export class Connections {
  readonly #entries = new Map<number, Entry>();
  readonly #count: ConnectionLimit<Entry>;
  readonly #unsent: BufferLimit<Entry>;
  readonly #onEvicted: OnEvicted;
  #nextId = 1;

  /** `onEvicted` is called when a limit has closed and removed a connection. */
  constructor({ clientBufferBytes, maxConnectionsPerAddress }: Limits, onEvicted: OnEvicted) {
    this.#count = new ConnectionLimit(MAX_CONNECTIONS, maxConnectionsPerAddress);
    this.#unsent = new BufferLimit(clientBufferBytes / 2);
    this.#onEvicted = onEvicted;
  }

  /** Adds a connection and returns its id. */
  add(connection: Connection, address: string | null, isAuthenticated = false): number {
    const entry = new Entry(this.#nextId++, connection, address);
    if (isAuthenticated) entry.rank = ConnectionRank.AUTHENTICATED;
    this.#entries.set(entry.id, entry);
    const eviction = this.#count.add(entry);
    if (eviction !== null) this.#evict(eviction.connection, eviction.limit);
    return entry.id;
  }

  /** Evicts this connection only after all that are not of a broker. */
  markAsBroker(connectionId: number): void {
    const entry = this.#entries.get(connectionId);
    if (entry !== undefined) entry.rank = ConnectionRank.BROKER;
  }

  /** Whether the connection is open. */
  has(connectionId: number): boolean {
    return this.#entries.has(connectionId);
  }

  /** Removes and returns a connection; null when it was removed before. Its unsent bytes count until they are sent. */
  remove(connectionId: number): Connection | null {
    const entry = this.#entries.get(connectionId);
    if (entry === undefined) return null;
    this.#entries.delete(connectionId);
    this.#count.remove(entry);
    if (entry.bufferedBytes === 0) this.#unsent.remove(entry);
    return entry.connection;
  }

  /** Writes to a connection; drops the bytes when it was removed. */
  write(connectionId: number, bytes: Uint8Array, nowMs: number): void {
    const entry = this.#entries.get(connectionId);
    if (entry === undefined) return;
    const { bufferedBytes } = entry;
    if (bufferedBytes > MAX_UNSENT_BYTES) {
      this.#evict(entry, "unsent-bytes");
      return;
    }
    // A client that has read its responses starts again as the youngest.
    if (bufferedBytes <= UNCOUNTED_BYTES) this.#unsent.remove(entry);
    entry.lastResponseAt = nowMs;
    entry.connection.write(bytes);
    for (const slow of this.#unsent.update(entry)) this.#evict(slow, "unsent-bytes");
  }

  #evict({ id, connection }: Entry, limit: LimitName): void {
    connection.abort(`limit exceeded: ${limit}`);
    if (this.remove(id) !== null) this.#onEvicted(id, limit);
  }
}
