/**
 * The entry point of a controller: events in, effects out. Until it is formatted, a controller serves only status, metrics
 * and formatting. Then it is a voter or an observer of its quorum.
 */

import { attempt, MalformedError } from "../base/malformed-error.ts";
import { Prng } from "../base/prng.ts";
import type { Sql } from "../base/sql.ts";
import { WorkBudget } from "../base/work-budget.ts";
import { MemoryBudget } from "../limits/memory-budget.ts";
import { isConfirmLeaderRequest } from "../protocol/confirm-leader.ts";
import type { RaftEffect, SendOrder } from "../raft/raft-outbox.ts";
import { endOf } from "../raft/storage/raft-log.ts";
import type { FormatDocument } from "./api/format-document.ts";
import { CallDispatcher } from "./call-dispatcher.ts";
import type { ApiRequest } from "./call-table.ts";
import { type ControllerConfig, controllerConfig } from "./config/controller-config.ts";
import { type BuildOptions, type ControllerParts, createParts } from "./controller-parts.ts";
import { CloneWatch } from "./health/clone-watch.ts";
import { Faults } from "./health/faults.ts";
import {
  isPeerMessage,
  type PeerCall,
  PeerMessages,
  type UnaddressedCall,
} from "./health/peer-messages.ts";
import { PeerWatch } from "./health/peer-watch.ts";
import { handleFrame, readFrame } from "./kafka/kafka-requests.ts";
import type { OpenStores } from "./node-calls.ts";
import { NodeConnections } from "./node-connections.ts";
import type {
  ControllerNode,
  KnownQuorum,
  NodeEffect,
  NodeEvent,
  NodeOptions,
  SendBeforeWrite,
} from "./node-event.ts";
import { NodeOutbox } from "./node-outbox.ts";
import { NodeStorage } from "./node-storage.ts";
import { type Database, type NodeStores, sqlDatabase } from "./node-stores.ts";
import { PeerCalls } from "./peer-calls.ts";
import { receiverId } from "./quorum/hosted-quorum.ts";
import type { Responder } from "./quorum/responder.ts";
import { ControllerMetrics } from "./reporting/controller-metrics.ts";
import { EventLog } from "./reporting/event-log.ts";
import { generationOf, identityOf, QuorumOrigin } from "./restore/generation.ts";
import { SnapshotUpload } from "./snapshot-upload.ts";

/** Creates a controller on its database, which may be empty. */
export function createControllerNode(sql: Sql, options: NodeOptions): OpenNode {
  return new QuorumNode(sqlDatabase(sql), options);
}

/** A controller that exposes its parts, for tests and the simulator. */
export interface OpenNode extends ControllerNode {
  /** Null until the controller is formatted, and while it recovers. */
  readonly parts: ControllerParts | null;
}

/**
 * Consecutive events of these kinds are settled once, after the last one, so that a follower gets all their records in one
 * response instead of the first record alone.
 */
const SETTLED_TOGETHER: ReadonlySet<NodeEvent["kind"]> = new Set(["bytes", "peer-request", "api"]);

/** No valid response is empty, so a peer treats an empty one as a failed call. */
const FAILED = new Uint8Array(0);

/** A controller on any implementation of the storage. */
export class QuorumNode implements OpenNode {
  readonly #storage: NodeStorage;
  readonly #controllerId: number;
  readonly #prng: Prng;
  readonly #config: ControllerConfig;
  readonly #metrics: ControllerMetrics;
  readonly #budget: WorkBudget;
  readonly #memory: MemoryBudget;
  readonly #observerPartBytes: NodeOptions["observerPartBytes"];
  readonly #checksListeners: boolean;
  readonly #outbox = new NodeOutbox();
  readonly #events = new EventLog();
  readonly #origin = new QuorumOrigin();
  readonly #faults: Faults;
  readonly #peerMessages: PeerMessages;
  readonly #clones: CloneWatch;
  readonly #peerWatch: PeerWatch;
  readonly #connections: NodeConnections;
  readonly #peerCalls: PeerCalls;
  readonly #calls: CallDispatcher;
  /** Null while the controller recovers. */
  #opened: OpenStores | null = null;
  #parts: ControllerParts | null = null;

  constructor(database: Database, options: NodeOptions) {
    const { controllerId, seed, nowMs, properties, workBudget } = options;
    this.#faults = new Faults(this.#events, options.faultCounts);
    this.#config = controllerConfig(properties);
    this.#peerMessages = new PeerMessages(
      (call) => this.#outbox.push(this.#addressed(call)),
      this.#config.timing.requestTimeoutMs,
    );
    this.#clones = new CloneWatch(
      this.#peerMessages,
      options.document ?? undefined,
      this.#config.properties,
      nowMs,
    );
    this.#peerWatch = new PeerWatch({
      faults: this.#faults,
      replica: () => this.#parts?.replica,
      log: () => this.#opened?.stores.log,
    });
    this.#budget = new WorkBudget(workBudget);
    this.#memory = new MemoryBudget(this.#config.clientBufferBytes, options.isolateMemory);
    this.#observerPartBytes = options.observerPartBytes;
    this.#checksListeners = options.checksListeners === true;
    this.#metrics = new ControllerMetrics(nowMs);
    this.#connections = new NodeConnections({
      outbox: this.#outbox,
      memory: this.#memory,
      metrics: this.#metrics,
      config: this.#config,
      events: this.#events,
      secretSeed: options.secretSeed,
      calls: {
        identity: () =>
          identityOf(controllerId, this.knownQuorum(), this.#origin.of(this.#document)),
        generation: () => generationOf(this.#origin.of(this.#document)),
        onFormerVoter: (id, atMs) => this.#peerWatch.onFormerVoter(id, atMs),
        respondToObserver: (request) => this.#peerMessages.respondToObserver(request),
        respondToOwnMessage: (...call) => this.#respondToOwnMessage(...call),
      },
      parts: () => this.#parts,
    });
    this.#controllerId = controllerId;
    this.#peerCalls = new PeerCalls(controllerId, this.#peerMessages.apachePeers);
    this.#prng = new Prng(seed);
    let { isStorageComplete } = options;
    this.#storage = new NodeStorage({
      controllerId,
      database,
      config: this.#config,
      document: options.document ?? null,
      salvaged: options.salvaged ?? null,
      events: this.#events,
      budget: this.#budget,
      faults: this.#faults,
      peerMessages: this.#peerMessages,
      clones: this.#clones,
      open: (stores, damage, openedMs) =>
        this.#open(stores, { damage, isRestart: true, isStorageComplete }, openedMs),
    });
    this.#calls = new CallDispatcher({
      controllerId,
      config: this.#config,
      metrics: this.#metrics,
      faults: this.#faults,
      storage: this.#storage,
      connections: this.#connections,
      opened: () => this.#opened,
      parts: () => this.#parts,
      onFormatted: (stores, atMs) => this.#open(stores, { damage: null, isRestart: false }, atMs),
    });
    this.#storage.start(options);
    // Only a repair opens the storage again.
    isStorageComplete = false;
  }

  get parts(): ControllerParts | null {
    return this.#parts;
  }

  handle(
    events: readonly NodeEvent[],
    nowMs: number,
    sendBeforeWrite?: SendBeforeWrite,
  ): NodeEffect[] {
    this.#budget.reset();
    if (this.#parts !== null) this.#parts.scheduler.nowMs = nowMs;
    this.#parts?.clock.observe(nowMs);
    let unsettled = 0;
    for (const event of events) {
      this.#metrics.events += 1;
      this.#dispatch(event, nowMs);
      unsettled += 1;
      if (SETTLED_TOGETHER.has(event.kind)) continue;
      this.#settle(nowMs);
      unsettled = 0;
    }
    // After all requests, because a heartbeat that has arrived renews the session of its broker.
    if (events.some(({ kind }) => kind === "tick")) {
      this.#onDeadline(nowMs);
      unsettled += 1;
    }
    if (unsettled > 0) this.#settle(nowMs);
    this.#storage.settle(nowMs);
    this.#connections.settle(nowMs);
    // From the first write on, the output gate holds every message until the write is on disk. The new batches for the
    // followers therefore leave before the log writes them, and all other effects after that.
    const early = this.#outbox.takeBeforeWrite();
    if (early.length > 0) sendBeforeWrite?.(early);
    this.#opened?.stores.log.flush();
    this.#parts?.storageTasks.settle(nowMs);
    this.#parts?.brokerWatch.settle(nowMs);
    this.#parts?.configWatch.settle(nowMs);
    this.#peerWatch.settle(nowMs);
    this.#outbox.pushLogLines(this.#events, this.#parts, nowMs);
    const effects = this.#outbox.take();
    return sendBeforeWrite === undefined ? [...early, ...effects] : effects;
  }

  knownQuorum(): KnownQuorum {
    const { recovery, spaceRecovery } = this.#storage;
    const quorum = this.#parts?.replica ?? recovery;
    const ids = [
      ...(quorum?.voters().map(({ id }) => id) ?? []),
      this.#parts?.replica.leaderId ?? -1,
    ];
    const endpoints = ids.flatMap((id) => {
      const endpoint = quorum?.endpointOf(id);
      return endpoint == null ? [] : [[id, endpoint] as const];
    });
    return {
      clusterId: this.#document?.clusterId ?? null,
      generation: generationOf(this.#origin.of(this.#document)),
      isEmpty: recovery?.isEmpty ?? (spaceRecovery === null && !this.#parts?.log.endOffset),
      isFollower: this.#document?.isFollower,
      endpoints: new Map(this.#document?.isFollower ? [] : endpoints),
      logEnd: this.#parts ? endOf(this.#parts.log) : undefined,
    };
  }

  get #document(): FormatDocument | null {
    return this.#parts?.settings.document ?? this.#storage.document;
  }

  pendingCount(): number {
    return this.#parts?.leadership.active?.pipeline.pendingWriteCount ?? 0;
  }

  nextDeadlineMs(): number {
    if (this.#parts === null) {
      return Math.min(
        this.#storage.nextDeadlineMs(),
        this.#peerWatch.nextDeadlineMs(),
        this.#connections.nextDeadlineMs(),
      );
    }
    const { storageTasks, replica, log, leadership, scheduler, reads } = this.#parts;
    return Math.min(
      storageTasks.nextDeadlineMs(),
      replica.nextDeadlineMs(),
      this.#parts.storageWatch.nextDeadlineMs(),
      this.#parts.clock.nextDeadlineMs(),
      log.nextDeadlineMs(),
      leadership.nextDeadlineMs(),
      scheduler.nextDeadlineMs(),
      reads.nextDeadlineMs(),
      this.#peerWatch.nextDeadlineMs(),
      this.#connections.nextDeadlineMs(),
    );
  }

  #onDeadline(nowMs: number): void {
    if (this.#parts === null) return;
    const { storageTasks, log, leadership, scheduler } = this.#parts;
    storageTasks.onDeadline(nowMs);
    log.onDeadline(nowMs);
    leadership.active?.onDeadline(nowMs);
    scheduler.onDeadline();
  }

  #dispatch(event: NodeEvent, nowMs: number): void {
    switch (event.kind) {
      case "connected":
        this.#connections.connect(event, nowMs);
        return;
      case "bytes":
        this.#connections.onBytes(event.connectionId, event.bytes, nowMs);
        return;
      case "disconnected":
        if (event.limit !== undefined) this.#metrics.exceededLimits[event.limit] += 1;
        this.#connections.remove(event.connectionId);
        return;
      case "listeners-checked":
        this.#connections.onListenersChecked(event, nowMs);
        return;
      case "peer-request":
        this.#onPeerRequest(event.callId, event.bytes, nowMs);
        return;
      case "peer-response":
      case "peer-failure":
        this.#onPeerResult(event, nowMs);
        return;
      case "peer-origin":
        if (this.knownQuorum().isEmpty) this.#origin.learn(event.origin, this.#document);
        if (this.#opened !== null) this.#origin.store(this.#opened.stores.formats);
        return;
      case "peer-problem":
        this.#peerWatch.onDialed(event.id, event.problem, nowMs);
        return;
      case "peer-software":
        this.#peerMessages.apachePeers.onConnected(event.id, event.software);
        return;
      case "api":
        this.#calls.onCall(event.request as ApiRequest, nowMs, (reply) => {
          this.#outbox.push({ kind: "api-reply", callId: event.callId, reply });
        });
        return;
      case "tick":
        this.#parts?.replica.onDeadline(nowMs);
        return;
      case "resign":
        this.#parts?.replica.resign(nowMs);
        return;
    }
  }

  #open(
    stores: NodeStores,
    start: Pick<BuildOptions, "damage" | "isRestart" | "isStorageComplete">,
    nowMs: number,
  ): void {
    this.#origin.store(stores.formats);
    const document = stores.formats.load();
    this.#parts =
      document &&
      createParts(stores, document, {
        ...start,
        controllerId: this.#controllerId,
        prng: this.#prng,
        config: this.#config,
        metrics: this.#metrics,
        budget: this.#budget,
        memory: this.#memory,
        observerPartBytes: this.#observerPartBytes,
        checksListeners: this.#checksListeners,
        events: this.#events,
        faults: this.#faults,
        origin: this.#origin,
        isReplaced: (atMs) => this.#peerWatch.isReplaced(atMs),
        peerMessages: this.#peerMessages,
        clones: this.#clones,
        nowMs,
      });
    this.#opened = { stores, upload: new SnapshotUpload(stores) };
    stores.log.flush();
  }

  /** Settles the handled events. Performing Raft's effects does not cause further ones, so one call takes all of them. */
  #settle(nowMs: number): void {
    if (this.#parts === null) return;
    const { replica, log, leadership, reads, storageWatch, recordWatch } = this.#parts;
    this.#parts.apachePeers.update(this.#parts, nowMs);
    storageWatch.settle(nowMs);
    this.#parts.clock.settle(replica, log.endOffset, nowMs);
    leadership.update(nowMs);
    log.onCommit(replica.highWatermark);
    leadership.active?.settle(nowMs);
    recordWatch.settle(nowMs);
    this.#parts.ownMembership.settle(nowMs);
    for (const effect of replica.takeEffects()) this.#perform(effect, this.#parts);
    reads.settle(nowMs);
    this.#metrics.observe(replica, log.endOffset, nowMs);
  }

  #perform(effect: RaftEffect, parts: ControllerParts): void {
    if (effect.kind !== "reply")
      this.#outbox.push(this.#addressed(this.#peerCalls.begin(effect, parts)));
    else (effect.token as Responder).respond(effect.body, null, effect.sendOrder);
  }

  #addressed(call: UnaddressedCall): PeerCall {
    const quorum = this.#parts?.replica ?? this.#storage.recovery;
    const endpoint = call.endpoint ?? quorum?.endpointOf(call.voterId) ?? null;
    return { ...call, voterId: receiverId(call.voterId, this.#document), endpoint };
  }

  #onPeerRequest(callId: number, bytes: Uint8Array, nowMs: number): void {
    const reply = (response: Uint8Array, sendOrder?: SendOrder): void => {
      const effect = { kind: "peer-reply", callId, bytes: response } as const;
      const log = this.#parts?.log;
      const hasUnwritten = log !== undefined && log.storedEndOffset < log.endOffset;
      if (sendOrder === "before-write" && hasUnwritten) this.#outbox.pushBeforeWrite(effect);
      else this.#outbox.push(effect);
    };
    const response = this.#respondToOwnMessage(bytes, null, nowMs);
    if (response !== null) {
      reply(response);
      return;
    }
    if (this.#parts === null) {
      this.#storage.recovery?.onPeerRequest(bytes);
      reply(FAILED);
      return;
    }
    const request = attempt(() => readFrame(bytes));
    if (request instanceof MalformedError) reply(FAILED);
    else handleFrame(this.#parts, request, { sender: "voter", reply });
  }

  /** Null for a request of Kafka's protocol. `senderId` is null on the internal link, which only controllers reach. */
  #respondToOwnMessage(
    bytes: Uint8Array,
    senderId: number | null,
    nowMs: number,
  ): Uint8Array | null {
    if (isPeerMessage(bytes)) return this.#peerMessages.respond(bytes, senderId, nowMs);
    if (!isConfirmLeaderRequest(bytes)) return null;
    return (
      (this.#parts && this.#peerCalls.confirmLeader(this.#parts.replica, bytes, senderId, nowMs)) ??
      FAILED
    );
  }

  #onPeerResult(
    event: Extract<NodeEvent, { kind: "peer-response" | "peer-failure" }>,
    nowMs: number,
  ): void {
    const { correlationId } = event;
    const { bytes = null, version } = event.kind === "peer-response" ? event : {};
    const isOwn = this.#peerMessages.onResult(correlationId, bytes, nowMs, version);
    if (isOwn || this.#parts === null) return;
    const { replica } = this.#parts;
    if (event.kind === "peer-failure") this.#peerCalls.onFailure(replica, correlationId, nowMs);
    else this.#peerCalls.onResponse(replica, event, nowMs);
  }
}
