// Holds a controller's open Kafka connections, over both TCP and WebSocket. The node knows a
// connection only by its ID, and the runtime looks it up here to write to it or close it.
//
// This is also where we limit the number of connections and the bytes that wait to be sent on them.
// When a limit is exceeded, a connection is evicted. Voters have separate limits, so that clients
// cannot cut the quorum's own connections.

import type { ControllerConfig } from "../../../src/controller/config/controller-config.ts";
import { BufferLimit, UNCOUNTED_BYTES } from "../../../src/limits/buffer-limit.ts";
import { ConnectionLimit, ConnectionRank } from "../../../src/limits/connection-limit.ts";
import type { LimitName } from "../../../src/limits/limit-counts.ts";
import { CONNECTIONS } from "../../../src/limits/limits.ts";
import { type IsolateMemory, MemoryBudget } from "../../../src/limits/memory-budget.ts";
import type { ListenerRequest } from "../../../src/state/brokers/listener-history.ts";
import type { WakeRequest } from "./hibernation.ts";

/** An open connection over TCP or WebSocket. */
export interface Connection {
  /** Bytes that are queued and not sent yet. */
  readonly unsentBytes: number;
  /** Only for a hibernatable WebSocket. */
  readonly wake?: WakeRequest | undefined;
  /** Queues bytes for the client; never blocks. */
  write(bytes: Uint8Array): void;
  /** Closes the connection after the queued bytes. */
  close(reason: string): void;
  /** Closes the connection, and drops the queued bytes if the transport can. */
  abort(reason: string): void;
  /** Tells a bridge that the voters have changed. */
  announceVoters?(): void;
  /** Asks a bridge to check the listeners of its broker. */
  requestCheck?(request: ListenerRequest): void;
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

type Limits = Pick<ControllerConfig, "clientBufferBytes" | "connections">;
type OnEvicted = (connectionId: number, limit: LimitName) => void;

/**
 * Fetch responses to observers are sized to fill at most this fraction of the memory for unsent
 * responses. That leaves room for responses of the minimum size, and for other kinds of response.
 */
const SHARE_OF_CHUNKS = 1 / 2;
/** The fraction of the remaining room that a single fetch response may take. */
const SHARE_OF_ONE_CHUNK = 1 / 8;
/**
 * A client that has not read its last response after this time counts as stalled, since a broker
 * gives up on a fetch after 2 s. We do not shrink other clients' responses on its account, because
 * it will be the first to be evicted.
 */
const STALLED_AFTER_MS = 5000;

/** A bounded table of open connections. */
export class Connections {
  readonly #entries = new Map<number, Entry>();
  readonly #clients: ConnectionLimit<Entry>;
  /**
   * Separate from `#clients`, so that a broker can log in while clients occupy all their
   * connections.
   */
  readonly #logins: ConnectionLimit<Entry>;
  readonly #voters = new ConnectionLimit<Entry>(CONNECTIONS.ofVoters);
  readonly #unsent: BufferLimit<Entry>;
  readonly #unsentOfVoters: BufferLimit<Entry>;
  readonly #onEvicted: OnEvicted;
  #nextId = 1;

  /** `onEvicted` is called when a limit has closed and removed a connection. */
  constructor(
    { clientBufferBytes, connections }: Limits,
    onEvicted: OnEvicted,
    isolate?: IsolateMemory,
  ) {
    const { maxTotal, maxPerAddress, maxByAddress } = connections;
    this.#clients = new ConnectionLimit(maxTotal, maxPerAddress, maxByAddress);
    this.#logins = new ConnectionLimit(CONNECTIONS.logins, maxPerAddress, maxByAddress);
    const memory = new MemoryBudget(clientBufferBytes, isolate);
    this.#unsent = new BufferLimit(memory.share("unsentResponseBytes"));
    this.#unsentOfVoters = new BufferLimit(memory.share("raftResponseBytes"));
    this.#onEvicted = onEvicted;
  }

  /** Adds a connection and returns its id. `rank` is a `ConnectionRank`. */
  add(
    connection: Connection,
    address: string | null,
    rank: number = ConnectionRank.ANONYMOUS,
  ): number {
    const entry = new Entry(this.#nextId++, connection, address);
    entry.rank = rank;
    this.#entries.set(entry.id, entry);
    this.#admit(entry);
    return entry.id;
  }

  /**
   * Sets the `ConnectionRank` of a connection, which decides what it can evict and what can evict
   * it.
   */
  setRank(connectionId: number, rank: number): void {
    const entry = this.#entries.get(connectionId);
    if (entry === undefined) return;
    const before = this.#limitOf(entry);
    entry.rank = rank;
    if (this.#limitOf(entry) === before) return;
    before.remove(entry);
    this.#unsent.remove(entry);
    this.#admit(entry);
  }

  /** The `ConnectionRank` of a connection. A removed connection has the lowest rank. */
  rankOf(connectionId: number): number {
    return this.#entries.get(connectionId)?.rank ?? ConnectionRank.UNAUTHENTICATED;
  }

  #limitOf({ rank }: Entry): ConnectionLimit<Entry> {
    if (rank === ConnectionRank.UNAUTHENTICATED) return this.#logins;
    return rank === ConnectionRank.VOTER ? this.#voters : this.#clients;
  }

  #unsentLimitOf({ rank }: Entry): BufferLimit<Entry> {
    return rank === ConnectionRank.VOTER ? this.#unsentOfVoters : this.#unsent;
  }

  #admit(entry: Entry): void {
    const eviction = this.#limitOf(entry).add(entry);
    if (eviction !== null) this.#evict(eviction.connection, eviction.limit);
  }

  /** Whether the connection is open. */
  has(connectionId: number): boolean {
    return this.#entries.has(connectionId);
  }

  /**
   * Removes and returns a connection; null when it was removed before. Its unsent bytes count until
   * they are sent.
   */
  remove(connectionId: number): Connection | null {
    const entry = this.#entries.get(connectionId);
    if (entry === undefined) return null;
    this.#entries.delete(connectionId);
    this.#limitOf(entry).remove(entry);
    if (entry.bufferedBytes === 0) this.#unsentLimitOf(entry).remove(entry);
    return entry.connection;
  }

  /** Closes and removes all connections. */
  closeAll(reason: string): void {
    for (const id of [...this.#entries.keys()]) this.remove(id)?.close(reason);
  }

  announceVoters(): void {
    for (const { connection } of this.#entries.values()) connection.announceVoters?.();
  }

  requestCheck(connectionId: number, request: ListenerRequest): void {
    this.#entries.get(connectionId)?.connection.requestCheck?.(request);
  }

  /**
   * Before the controller sleeps, asks the bridge of each waiting request to wake it later. If any
   * connection needs the controller to stay awake, returns false without asking.
   */
  askForWakes(): boolean {
    const wakes = Array.from(this.#entries.values(), ({ connection }) => connection.wake);
    if (wakes.some((wake) => wake === undefined || wake.isSpent)) return false;
    for (const wake of wakes) wake?.ask();
    return true;
  }

  /** Writes to a connection; drops the bytes when it was removed. */
  write(connectionId: number, bytes: Uint8Array, nowMs: number): void {
    const entry = this.#entries.get(connectionId);
    if (entry === undefined) return;
    entry.lastResponseAt = nowMs;
    const { bufferedBytes } = entry;
    const unsent = this.#unsentLimitOf(entry);
    if (bufferedBytes > unsent.maxBytes) {
      this.#evict(entry, "unsent-bytes");
      return;
    }
    // The oldest backlog is evicted first. This client has caught up, so send it to the back of
    // that line.
    if (bufferedBytes <= UNCOUNTED_BYTES) unsent.remove(entry);
    entry.connection.write(bytes);
    for (const slow of unsent.update(entry)) this.#evict(slow, "unsent-bytes");
  }

  /** Implements `NodeOptions.observerChunkBytes`. */
  chunkBytes(nowMs: number): number {
    let freeBytes = this.#unsent.allowedBytes * SHARE_OF_CHUNKS;
    for (const { lastResponseAt, bufferedBytes } of this.#unsent.clients)
      if (nowMs - lastResponseAt < STALLED_AFTER_MS) freeBytes -= bufferedBytes;
    return Math.max(Math.floor(freeBytes * SHARE_OF_ONE_CHUNK), 0);
  }

  /**
   * To be called after each batch of events. Frees memory that other controllers of the isolate
   * need.
   */
  settle(): void {
    for (const slow of this.#unsent.settle()) this.#evict(slow, "unsent-bytes");
  }

  #evict({ id, connection }: Entry, limit: LimitName): void {
    connection.abort(`limit exceeded: ${limit}`);
    if (this.remove(id) !== null) this.#onEvicted(id, limit);
  }
}
