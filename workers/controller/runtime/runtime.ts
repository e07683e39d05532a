// Runs one controller node in its Durable Object: queues events, handles them in batches, and
// performs the effects. The platform commits the storage writes of a turn as one transaction, and
// its output gate holds the effects until these writes are on disk.

import type { ParkedState } from "../../../src/controller/call-data/parked.ts";
import type {
  ControllerNode,
  NodeEffect,
  NodeEvent,
} from "../../../src/controller/node/node-event.ts";
import type { Connections } from "../connections/connections.ts";
import type { ListenerChecker } from "../connections/listener-checker.ts";
import type { PeerConnections } from "../peers/peer-transport.ts";
import type { Peers } from "../peers/peers.ts";
import type { Log } from "../platform/log.ts";
import type { NodeClock } from "../platform/node-clock.ts";
import { EventBatching, isUrgent, type Load, MAX_BATCH_SIZE } from "./event-batching.ts";
import type { KnownVoters } from "./known-voters.ts";
import type { PendingCalls } from "./pending-calls.ts";
import type { Ticks } from "./ticks.ts";

interface RuntimeParts {
  readonly node: ControllerNode;
  readonly clock: NodeClock;
  readonly ticks: Ticks;
  /** Ends the object after an exception, which discards the writes of the turn. */
  abort(error: unknown): never;
  // The receivers of the effects.
  readonly log: Log;
  readonly voters: KnownVoters;
  readonly connections: Connections;
  readonly pendingCalls: PendingCalls;
  readonly peers: Peers;
  readonly peerConnections: PeerConnections;
  readonly listenerChecker: ListenerChecker;
  readonly parking: { findAddedControllers(): Promise<void>; park(state: ParkedState): void };
}

/** The host of one controller node, and the only writer of its storage. */
export class Runtime {
  readonly #parts: RuntimeParts;
  readonly #urgent: NodeEvent[] = [];
  readonly #queue: NodeEvent[] = [];
  readonly #batching = new EventBatching();
  /** Shared by all callers of `enqueueAndWait` until the next batch; null without any. */
  #nextBatch: PromiseWithResolvers<void> | null = null;
  #isInTransaction = false;
  #isStopped = false;

  constructor(parts: RuntimeParts) {
    this.#parts = parts;
  }

  /**
   * Queues an event. Messages of peers and ticks are handled at once, because commits wait for
   * them. Requests of clients wait while more of them are expected, so that they share one
   * transaction and one round trip to the followers.
   */
  enqueue(event: NodeEvent, nowMs = this.#parts.clock.nowMs()): void {
    if (this.#isStopped) return;
    if (isUrgent(event)) {
      this.#urgent.push(event);
    } else {
      if (this.#queue.length === 0) this.#batching.restartTimer(nowMs);
      this.#queue.push(event);
    }
    this.turn(nowMs);
  }

  /** Queues an event, and resolves when the next batch is handled. */
  enqueueAndWait(event: NodeEvent): Promise<void> {
    this.#nextBatch ??= Promise.withResolvers<void>();
    const { promise } = this.#nextBatch;
    this.enqueue(event);
    return promise;
  }

  /** Handles events of any kind in one transaction, ahead of those that wait for a batch. */
  enqueueUrgent(events: readonly NodeEvent[], nowMs = this.#parts.clock.nowMs()): void {
    for (const event of events) this.#urgent.push(event);
    this.turn(nowMs);
  }

  /** Whether an event of this connection waits for a batch. */
  hasQueuedEventOf(connectionId: number): boolean {
    return this.#queue.some((one) => "connectionId" in one && one.connectionId === connectionId);
  }

  /** To be called when the timer fires, for a tick or for a batch. */
  onTimer(): void {
    const nowMs = this.#parts.clock.nowMs();
    if (this.#parts.ticks.isDue(nowMs)) this.enqueue({ kind: "tick" }, nowMs);
    else this.turn(nowMs);
  }

  /** Drops the queued events and all later ones. */
  stop(): void {
    this.#isStopped = true;
    this.#queue.length = 0;
  }

  /** Handles everything that is due, and sets the timer for the rest. */
  turn(nowMs = this.#parts.clock.nowMs()): void {
    if (this.#isInTransaction || this.#isStopped) return;
    const missedTick = this.#parts.ticks.missedTick(nowMs);
    if (missedTick !== null) this.#runTransaction([missedTick], nowMs);
    if (this.#urgent.length > 0) this.#handleUrgent(nowMs);
    this.#handleBatchIfDue(nowMs);
    if (!this.#isStopped) this.#setTimer(nowMs);
  }

  #handleUrgent(nowMs: number): void {
    const { node } = this.#parts;
    const pending = node.pendingCount();
    this.#runTransaction(this.#urgent.splice(0), nowMs);
    // Clients that have just received a response may send their next request.
    if (node.pendingCount() < pending) this.#batching.restartTimer(nowMs);
  }

  #handleBatchIfDue(nowMs: number): void {
    const load = this.#load();
    if (load.queued === 0 || nowMs < this.#batching.dueMs(load)) return;
    const batch = this.#nextBatch;
    this.#nextBatch = null;
    this.#runTransaction(this.#queue.splice(0, MAX_BATCH_SIZE), nowMs);
    this.#batching.onBatch(load, nowMs);
    batch?.resolve();
  }

  #setTimer(nowMs: number): void {
    const { ticks } = this.#parts;
    if (this.#queue.length === 0) ticks.waitForTick(nowMs);
    else ticks.waitForTickOrBatch(this.#batching.dueMs(this.#load()), nowMs);
  }

  #load(): Load {
    return { queued: this.#queue.length, pending: this.#parts.node.pendingCount() };
  }

  /**
   * The platform commits the writes of one turn atomically. An explicit transaction is therefore
   * not needed, and opening one would cost as much as handling a read.
   */
  #runTransaction(events: readonly NodeEvent[], nowMs: number): void {
    const { node, connections, ticks } = this.#parts;
    this.#isInTransaction = true;
    try {
      // These replies leave before the writes of this turn. The output gate holds them only for
      // earlier writes.
      const effects = node.handle(this.#withoutLateBytes(events), nowMs, (replies) => {
        for (const reply of replies) this.#perform(reply, nowMs);
      });
      for (const effect of effects) if (comesFirst(effect)) this.#perform(effect, nowMs);
      for (const effect of effects) if (!comesFirst(effect)) this.#perform(effect, nowMs);
      connections.settle();
      ticks.onTransaction(nowMs);
    } catch (error) {
      this.#parts.abort(error);
    }
    this.#isInTransaction = false;
  }

  /** Drops the bytes of connections that are closed by now. */
  #withoutLateBytes(events: readonly NodeEvent[]): readonly NodeEvent[] {
    const isWanted = (event: NodeEvent): boolean =>
      event.kind !== "bytes" || this.#parts.connections.has(event.connectionId);
    return events.every(isWanted) ? events : events.filter(isWanted);
  }

  #perform(effect: NodeEffect, nowMs: number): void {
    const parts = this.#parts;
    switch (effect.kind) {
      case "write":
        parts.connections.write(effect.connectionId, effect.bytes, nowMs);
        break;
      case "close":
        parts.connections.remove(effect.connectionId)?.close(effect.reason);
        break;
      case "rank":
        parts.connections.setRank(effect.connectionId, effect.rank);
        break;
      case "api-reply":
        parts.pendingCalls.resolve(effect.callId, effect.reply);
        break;
      case "peer-reply":
        parts.pendingCalls.resolve(effect.callId, effect.bytes);
        break;
      case "peer-call":
        parts.peers.call(effect, nowMs);
        break;
      case "relayed-call":
        // The call is an event of its own.
        queueMicrotask(() => parts.peerConnections.serve(effect));
        break;
      case "log":
        parts.log(effect.event, effect.fields);
        break;
      case "voters-changed":
        parts.connections.announceVoters();
        parts.voters.update();
        break;
      case "role-changed":
        parts.voters.update();
        break;
      case "check-listeners":
        parts.listenerChecker.check(effect);
        break;
      case "find-added-controllers":
        void parts.parking.findAddedControllers();
        break;
      case "parked":
        parts.parking.park(effect.state);
        break;
    }
  }
}

/**
 * Whether an effect precedes the messages of its transaction. A response can leave at once, and a
 * kill after it must not lose the audit line of its change. A response can also name a new voter,
 * of which a bridge should have heard before.
 */
function comesFirst({ kind }: NodeEffect): boolean {
  return kind === "log" || kind === "voters-changed" || kind === "role-changed";
}
