// Runs one controller node in its Durable Object. Events are queued and handled in batches. One turn handles a batch, and
// the platform commits its storage writes as one transaction. The output gate holds the effects until these writes are on
// disk. An exception aborts the object, which discards the writes of the turn; the object restarts from its storage.

import { DamageError } from "../../../src/base/damage-error.ts";
import type { FaultReport, TimerReport } from "../../../src/controller/api/faults.ts";
import type { ParkedState } from "../../../src/controller/api/parked.ts";
import { type ApiReply, type ApiRequest, maxWaitMsOf } from "../../../src/controller/call-table.ts";
import {
  type ControllerConfig,
  controllerConfig,
} from "../../../src/controller/config/controller-config.ts";
import {
  type ConnectionSource,
  initialClient,
  initialRank,
} from "../../../src/controller/kafka/kafka-connection.ts";
import type {
  ControllerNode,
  GatewayCall,
  GatewayReply,
  NodeEffect,
  NodeEvent,
  NodeFactory,
} from "../../../src/controller/node-event.ts";
import { ConnectionRank } from "../../../src/limits/connection-limit.ts";
import type { LimitName } from "../../../src/limits/limit-counts.ts";
import type { ListenerCheck } from "../../../src/state/brokers/listener-checks.ts";
import type { ListenerReport } from "../../../src/state/brokers/listener-history.ts";
import { repliesOfCall } from "../../bindings/batched-reads.ts";
import type { RelayedCall } from "../../bindings/controller-rpc.ts";
import { controllerIdOfName } from "../../bindings/controller-stub.ts";
import { clusterField, clusterKeyOf, controllerProperties, type Env } from "../../bindings/env.ts";
import { hostOf, isCloudflare, listenerCheckerOf, localStorageOf } from "../../bindings/host.ts";
import { type HostFaults, hostFaultsOf } from "../../bindings/host-faults.ts";
import { EXPECTED_RESTART } from "../../bindings/lifecycle.ts";
import { readClock } from "../../bindings/system-clock.ts";
import { learnVoters, type VoterView, viewOf } from "../../bindings/voter-view.ts";
import { type Connection, Connections } from "../connections/connections.ts";
import { Deadline } from "../platform/deadline.ts";
import { durableSql } from "../platform/durable-sql.ts";
import { EventBatching, isUrgent, type Load, MAX_BATCH_SIZE } from "./event-batching.ts";
import { ISOLATE_SHARES } from "../platform/isolate-memory.ts";
import type { ConnectionHandler } from "../connections/kafka-socket.ts";
import { errorText, logLine } from "../log.ts";
import { needsQuarantine } from "../faults/log-quarantine.ts";
import type { ConnectPeers, PeerConnections, Resolvers } from "../peers/peer-transport.ts";
import { Peers } from "../peers/peers.ts";
import { PendingCalls } from "./pending-calls.ts";
import { MAX_DATABASE_BYTES } from "../platform/sql-limits.ts";

const MAX_PENDING_CALLS = 4096;
// Lower than the total, so that gateway calls leave capacity for peers: controllers that cannot reach the leader elect
// another one.
const MAX_PENDING_API_CALLS = 2048;
// Higher, so that changes that wait for a long one cannot keep out the heartbeats of brokers.
const MAX_PENDING_WITH_HEARTBEATS = 3072;
/** A nearer deadline gets a timer, which costs little: it is that of work in progress. */
const MIN_SLEEP_MS = 5;
/** Cloudflare's error for a chain of too many calls. It has no code. */
const CALL_DEPTH_ERROR = /depth limit exceeded/i;

/** The parts of a controller that differ between hosts and tests. */
export interface RuntimeFactories {
  readonly createNode: NodeFactory;
  readonly connectPeers: ConnectPeers;
}

export interface RuntimeOptions extends RuntimeFactories {
  /** See `NodeOptions`. */
  readonly isStorageComplete?: boolean;
  /** Performs `find-added-controllers`. Null after a failure. */
  findAdded(): Promise<NodeEvent | null>;
  /** Called in the turn in which the runtime has ended. */
  onParked(state: ParkedState): void;
}

/** The host of one controller node, and the only writer of its storage. */
export class Runtime implements ConnectionHandler {
  readonly #ctx: DurableObjectState;
  readonly #env: Env;
  readonly #faults: HostFaults;
  readonly #node: ControllerNode;
  readonly #controllerId: number;
  readonly #config: ControllerConfig;
  readonly #connections: Connections;
  readonly #peers: Peers;
  readonly #peerConnections: PeerConnections;
  readonly #deadline: Deadline;
  readonly #options: RuntimeOptions;
  readonly #calls = new PendingCalls();
  readonly #urgent: NodeEvent[] = [];
  readonly #queue: NodeEvent[] = [];
  readonly #batching = new EventBatching();
  #isHandling = false;
  /** `nextDeadlineMs` of the node after its last event. */
  #tickMs = 0;
  /** `canSleep` of the node after its last event. */
  #canSleep = false;
  /** Resolves when the queued bytes are handled; null while no connection waits for this. */
  #whenHandled: PromiseWithResolvers<void> | null = null;
  #isParked = false;
  #lastNowMs = 0;
  /** The voters at their last change, or at the last change of the role. */
  view: VoterView | undefined;

  constructor(ctx: DurableObjectState, env: Env, runtimeOptions: RuntimeOptions) {
    this.#ctx = ctx;
    this.#env = env;
    this.#options = runtimeOptions;
    this.#controllerId = controllerIdOfName(ctx.id.name);
    if (Number.isNaN(this.#controllerId)) throw new Error("Cannot start controller: unknown name");
    this.#faults = hostFaultsOf(this.#controllerId, clusterKeyOf(env));
    const onEvent = (event: NodeEvent): void => this.#enqueue(event);
    this.#peerConnections = runtimeOptions.connectPeers(env, {
      controller: this,
      quorum: () => this.#node.knownQuorum(),
      onEvent,
      write: (id, frame) => this.write(id, frame),
      log: (event, fields) => this.#log(event, fields),
    });
    const { transport } = this.#peerConnections;
    const onPeerEvent = (event: NodeEvent): void => this.#onPeerEvent(event);
    this.#peers = new Peers({ transport, onEvent: onPeerEvent, nowMs: () => this.#nowMs() });
    const onDue = (): void => this.#onDue();
    this.#deadline = new Deadline(ctx.storage, () => this.#nowMs(), onDue, isCloudflare(env));
    const nowMs = this.#nowMs();
    const seed = crypto.getRandomValues(new Uint8Array(16));
    const properties = controllerProperties(env);
    this.#config = controllerConfig(properties);
    const isolateMemory = isCloudflare(env) ? ISOLATE_SHARES.of(ctx.id.toString()) : undefined;
    // A write can cause an eviction while a batch is handled.
    const onEvicted = (connectionId: number, limit: LimitName) =>
      queueMicrotask(() => onEvent({ kind: "disconnected", connectionId, limit }));
    this.#connections = new Connections(this.#config, onEvicted, isolateMemory);
    const host = hostOf(env);
    const options = {
      controllerId: this.#controllerId,
      seed,
      secretSeed: crypto.getRandomValues(new Uint8Array(32)),
      nowMs,
      properties,
      isolateMemory,
      observerPartBytes: () => this.#connections.partBytes(this.#lastNowMs),
      checksListeners: listenerCheckerOf(env) !== undefined,
      faultCounts: this.#faults.counts,
      damage: this.#faults.takeDamage(),
      wasFull: this.#faults.isDiskFull,
      isStorageComplete: runtimeOptions.isStorageComplete,
      salvaged: localStorageOf(env)?.salvaged[this.#controllerId],
      lostStorage: localStorageOf(env)?.lost[this.#controllerId],
      document: host.kind === "machine" ? host.document : undefined,
    };
    const maxBytes = isCloudflare(env) ? MAX_DATABASE_BYTES : undefined;
    const sql = durableSql(ctx.storage.sql, this.#controllerId, maxBytes);
    this.#node = ctx.storage.transactionSync(() => runtimeOptions.createNode(sql, options));
    this.#peerConnections.start?.();
    this.#updateView();
    // Sends the node's first effects, such as a fetch to the last known leader.
    this.#enqueue({ kind: "tick" });
  }

  /** Handles a gateway call. */
  async api(request: GatewayCall): Promise<GatewayReply> {
    const event = (callId: number): NodeEvent => ({ kind: "api", callId, request });
    const { promise, resolve, reject } = Promise.withResolvers<GatewayReply>();
    const isHeartbeat = (request as { api?: unknown } | null)?.api === "brokerHeartbeat";
    const maxPending = isHeartbeat ? MAX_PENDING_WITH_HEARTBEATS : MAX_PENDING_API_CALLS;
    this.#call(event, maxPending, { resolve, reject }, isPoll(request));
    const reply = (await promise) as FaultReport;
    return this.#withTimers(this.#faults.addTo(reply, Date.now()), request);
  }

  /** Handles a batch of reads of the gateway. */
  async reads(requests: readonly GatewayCall[]): Promise<readonly GatewayReply[]> {
    const nowMs = this.#nowMs();
    this.#calls.requireCapacity(requests.length, MAX_PENDING_API_CALLS, nowMs);
    const replies = requests.map((request) => {
      const { promise, resolve, reject } = Promise.withResolvers<GatewayReply>();
      const callId = this.#calls.add({ resolve, reject }, nowMs, isPoll(request));
      this.#urgent.push({ kind: "api", callId, request });
      return promise;
    });
    this.#turn(nowMs);
    const returned = repliesOfCall((await Promise.all(replies)) as ApiReply[]);
    return returned.map((reply, index) => this.#withTimers(reply, requests[index]));
  }

  /** Sends a call of the gateway to a controller in another process. */
  relay(controllerId: number, call: RelayedCall): Promise<unknown> {
    const { relay } = this.#peerConnections;
    if (relay === undefined) throw new Error("Cannot relay call: no dialer");
    return relay(controllerId, call);
  }

  /** Handles a request of a peer controller. The call resolves in the turn in which the node responds. */
  peerRequest(bytes: Uint8Array, resolvers: Resolvers): void {
    const event = (callId: number): NodeEvent => ({ kind: "peer-request", callId, bytes });
    this.#call(event, MAX_PENDING_CALLS, resolvers as Resolvers<unknown>);
  }

  /** Hands over to another controller if this one leads. */
  resign(): void {
    this.#enqueue({ kind: "resign" });
  }

  /** Handles the alarm. Its main purpose is achieved before this call: the platform has started the object. */
  alarm(): void {
    this.#deadline.onAlarm();
  }

  opened(connection: Connection, source: ConnectionSource): number {
    const rank = initialRank(initialClient(source, this.#config.listenerSecurity));
    const connectionId = this.#connections.add(connection, source.host ?? null, rank);
    this.#enqueue({ kind: "connected", connectionId, ...source });
    return connectionId;
  }

  received(connectionId: number, bytes: Uint8Array): Promise<void> {
    // Like a message over the internal link, unless it would overtake earlier events of its connection.
    const isEarlier = (event: NodeEvent): boolean =>
      "connectionId" in event && event.connectionId === connectionId;
    const isOfVoter = this.#connections.rankOf(connectionId) === ConnectionRank.VOTER;
    if (isOfVoter && !this.#queue.some(isEarlier)) {
      this.#urgent.push({ kind: "bytes", connectionId, bytes });
      this.#turn(this.#nowMs());
      return Promise.resolve();
    }
    this.#whenHandled ??= Promise.withResolvers<void>();
    const { promise } = this.#whenHandled;
    this.#enqueue({ kind: "bytes", connectionId, bytes });
    return promise;
  }

  /** Sends a response that the host has created. It counts towards the limit on unsent bytes. */
  write(connectionId: number, frame: Uint8Array): void {
    this.#connections.write(connectionId, frame, this.#nowMs());
  }

  closed(connectionId: number, reason = "closed by the client"): void {
    const connection = this.#connections.remove(connectionId);
    if (connection === null) return;
    connection.close(reason);
    this.#enqueue({ kind: "disconnected", connectionId });
  }

  reported(connectionId: number, report: ListenerReport): void {
    this.#enqueue({ kind: "listeners-checked", connectionId, report });
  }

  woken(): void {
    this.#turn(this.#nowMs());
  }

  #log(event: string, fields: Parameters<typeof logLine>[1]): void {
    logLine(event, { controllerId: this.#controllerId, ...fields, ...clusterField(this.#env) });
  }

  #nowMs(): number {
    this.#lastNowMs = Math.max(this.#lastNowMs, readClock());
    return this.#lastNowMs;
  }

  #withTimers(reply: object, call: GatewayCall): TimerReport {
    const request = call as ApiRequest | null;
    const isProbe = request?.kind === "read" && request.requiresProgress === true;
    return isProbe || "faults" in reply ? { ...reply, timersMs: this.#deadline.reachedMs } : reply;
  }

  #onPeerEvent(event: NodeEvent): void {
    // A call inherits the depth of the object's newest request, so peers that reopen their links in turn count upwards. An alarm
    // is a request without a caller.
    if (event.kind === "peer-failure" && CALL_DEPTH_ERROR.test(event.reason))
      this.#deadline.ringAlarm();
    this.#enqueue(event);
  }

  #onDue(): void {
    const nowMs = this.#nowMs();
    if (nowMs >= this.#tickMs && !this.#deadline.isAsleep) this.#enqueue({ kind: "tick" }, nowMs);
    else this.#turn(nowMs);
  }

  #call(
    event: (callId: number) => NodeEvent,
    maxPending: number,
    resolvers: Resolvers<unknown>,
    mayWait = false,
  ): void {
    const nowMs = this.#nowMs();
    this.#calls.requireCapacity(1, maxPending, nowMs);
    this.#enqueue(event(this.#calls.add(resolvers, nowMs, mayWait)), nowMs);
  }

  /**
   * Queues an event. Messages of peers and deadlines are handled at once, because commits wait for them. So are reads,
   * which the gateway has batched already. Other client requests are batched while more of them are expected, so that they
   * share one transaction and one round trip to the followers.
   */
  #enqueue(event: NodeEvent, nowMs: number = this.#nowMs()): void {
    if (this.#isParked) return;
    if (isUrgent(event)) this.#urgent.push(event);
    else if (this.#queue.push(event) === 1) this.#batching.restartTimer(nowMs);
    this.#turn(nowMs);
  }

  #turn(nowMs: number): void {
    if (this.#isHandling || this.#isParked) return;
    // Before the event that ends the sleep: a broker that returns first must not hide that all of them were silent.
    if (this.#deadline.isAsleep && nowMs >= this.#tickMs)
      this.#handleBatch([{ kind: "tick", hasSlept: true }], nowMs);
    if (this.#urgent.length > 0) this.#handleUrgent(nowMs);
    this.#handleQueued(nowMs);
    if (!this.#isParked) this.#setDeadline(nowMs);
  }

  /** The queue is handled after its maximum wait, even if no further event arrives. */
  #setDeadline(nowMs: number): void {
    const batchMs = this.#queue.length === 0 ? this.#tickMs : this.#batching.dueMs(this.#load());
    const isIdle = this.#canSleep && this.#queue.length === 0 && this.#calls.isEmpty;
    const sleeps = isIdle && this.#tickMs - nowMs > MIN_SLEEP_MS && this.#connections.askForWakes();
    this.#deadline.set(Math.min(this.#tickMs, batchMs), nowMs, sleeps);
  }

  #load(): Load {
    return { queued: this.#queue.length, pending: this.#node.pendingCount() };
  }

  #handleUrgent(nowMs: number): void {
    const pending = this.#node.pendingCount();
    this.#handleBatch(this.#urgent.splice(0), nowMs);
    // Clients that have just received a response may send their next request.
    if (this.#node.pendingCount() < pending) this.#batching.restartTimer(nowMs);
  }

  #handleQueued(nowMs: number): void {
    const load = this.#load();
    if (load.queued === 0 || nowMs < this.#batching.dueMs(load)) return;
    const whenHandled = this.#whenHandled;
    this.#whenHandled = null;
    this.#handleBatch(this.#queue.splice(0, MAX_BATCH_SIZE), nowMs);
    this.#batching.onBatch(load, nowMs);
    whenHandled?.resolve();
  }

  #handleBatch(events: readonly NodeEvent[], nowMs: number): void {
    this.#isHandling = true;
    // The platform commits the writes of one turn atomically, so no explicit transaction is needed; opening one would cost
    // as much as handling a read.
    try {
      const effects = this.#handle(events, nowMs);
      // Log lines first: a response can leave at once, and a kill after it must not lose the audit line of its change.
      for (const effect of effects) if (effect.kind === "log") this.#perform(effect, nowMs);
      for (const effect of effects) if (effect.kind !== "log") this.#perform(effect, nowMs);
      this.#connections.settle();
      this.#tickMs = this.#node.nextDeadlineMs();
      this.#canSleep = this.#tickMs > nowMs && this.#node.canSleep?.(nowMs) === true;
    } catch (error) {
      this.#abort(error);
    }
    this.#isHandling = false;
  }

  #handle(events: readonly NodeEvent[], nowMs: number): NodeEffect[] {
    // Drops bytes that arrived on a connection after the node closed it.
    const isWanted = (event: NodeEvent): boolean =>
      event.kind !== "bytes" || this.#connections.has(event.connectionId);
    const wanted = events.every(isWanted) ? events : events.filter(isWanted);
    // These effects leave before the writes of this turn; the output gate holds them only for earlier writes.
    return this.#node.handle(wanted, nowMs, (replies) => {
      for (const reply of replies) this.#perform(reply, nowMs);
    });
  }

  #abort(error: unknown): never {
    const stack = error instanceof Error ? (error.stack ?? "") : "";
    if (error instanceof DamageError) this.#onDamage(error);
    else this.#log("controller-aborted", { reason: errorText(error), stack });
    const message = `controller ${this.#controllerId} aborted: ${errorText(error)}`;
    this.#ctx.abort(this.#faults.onFailure(message, Date.now()));
    throw error;
  }

  /** The next node reports the damage as a fault, and repairs it. */
  #onDamage(damage: DamageError): void {
    this.#faults.onDamage(damage);
    if (!needsQuarantine(this.#env, this.#controllerId, damage)) return;
    this.#faults.isAwaitingQuarantine = true;
    this.#log("quarantine-requested", { detail: damage.detail, ...damage.lostOffsets });
  }

  #perform(effect: NodeEffect, nowMs: number): void {
    switch (effect.kind) {
      case "write":
        this.#connections.write(effect.connectionId, effect.bytes, nowMs);
        break;
      case "close":
        this.#connections.remove(effect.connectionId)?.close(effect.reason);
        break;
      case "rank":
        this.#connections.setRank(effect.connectionId, effect.rank);
        break;
      case "check-listeners":
        void this.#checkListeners(effect);
        break;
      case "peer-call":
        this.#peers.call(effect, nowMs);
        break;
      case "peer-reply":
        this.#calls.resolve(effect.callId, effect.bytes);
        break;
      case "relayed-call":
        // The call is an event of its own.
        queueMicrotask(() => this.#peerConnections.serve?.(effect));
        break;
      case "api-reply":
        this.#calls.resolve(effect.callId, effect.reply);
        break;
      case "find-added-controllers":
        void this.#options.findAdded().then((event) => event && this.#enqueue(event));
        break;
      case "parked":
        this.#park(effect.state);
        break;
      case "log":
        this.#log(effect.event, effect.fields);
        if (effect.event === "voters-changed") this.#connections.announceVoters();
        if (effect.event === "voters-changed" || effect.event === "role-changed")
          this.#updateView();
    }
  }

  async #checkListeners({ request, bridgeId }: ListenerCheck): Promise<void> {
    if (bridgeId !== null) return this.#connections.requestCheck(bridgeId, request);
    const report = await listenerCheckerOf(this.#env)
      ?.fetch("http://host/", { method: "POST", body: JSON.stringify(request) })
      .then((response) => response.json() as Promise<ListenerReport>)
      .catch(() => undefined);
    if (report !== undefined) this.#enqueue({ kind: "listeners-checked", report });
  }

  /** Ends everything that keeps the object in memory. Callers retry, and so wake the controller. */
  #park(state: ParkedState): void {
    this.#isParked = true;
    this.#queue.length = 0;
    this.#deadline.close();
    this.#peers.close();
    this.#connections.closeAll("the controller parks");
    this.#calls.close(`${EXPECTED_RESTART}: the controller parks`);
    this.#options.onParked(state);
  }

  #updateView(): void {
    this.view = viewOf(this.#node.knownQuorum());
    learnVoters(this.view, this.#env);
  }
}

function isPoll(call: GatewayCall): boolean {
  return typeof call === "object" && call !== null && maxWaitMsOf(call as ApiRequest) > 0;
}
