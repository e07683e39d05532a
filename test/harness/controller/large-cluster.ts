/**
 * One controller on SQL with thousands of partitions. It handles each event separately, and the
 * cost of the events is measured.
 */

import { assert } from "../../../src/base/assert.ts";
import { Prng } from "../../../src/base/prng.ts";
import { randomUuid, type Uuid } from "../../../src/base/uuid.ts";
import { controllerTasks } from "../../../src/controller/active/controller-tasks.ts";
import type { TaskName } from "../../../src/controller/active/periodic-tasks.ts";
import {
  createControllerNode,
  type NodeWithParts,
} from "../../../src/controller/controller-node.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { ControllerParts } from "../../../src/controller/node/controller-parts.ts";
import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { MetadataRead } from "../../../src/controller/requests/reads/read-table.ts";
import type { IsolateMemory } from "../../../src/limits/memory-budget.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { FrameSplitter } from "../../../src/protocol/frame-splitter.ts";
import { decodeCause, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { decodeResponse, encodeRequest } from "../../../src/protocol/request-frame.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { STATE_LAYOUT } from "../../../src/state/table/rows/layout.ts";
import { SqlVersionedStore } from "../../../src/state/table/sql-versioned-store.ts";
import { CountingSql } from "./counting-sql.ts";

/** The cost of the events in one `LargeCluster.measure`. */
export interface Cost {
  /** The number of events. */
  events: number;
  /** The largest share of the work budget, in units. */
  work: number;
  /** The maximum for one event; the same for `rowsRead` and `versionsSearched`. */
  statements: number;
  rowsRead: number;
  versionsSearched: number;
  /** The number of records in each written batch, without its cause. */
  readonly batches: number[];
  largestBatchBytes: number;
}

export interface LargeClusterOptions {
  /** Broker ids count from 1. */
  readonly brokers: number;
  readonly elr?: boolean;
  readonly isolateMemory?: IsolateMemory;
  readonly properties?: Readonly<Record<string, string>>;
}

export class LargeCluster {
  nowMs = 1_700_000_000_000;
  #sql = new CountingSql();
  readonly #options: LargeClusterOptions;
  #node: NodeWithParts;
  readonly #splitter = new FrameSplitter(64 * 1024 * 1024);
  readonly #prng: Prng;
  readonly #clusterId: Uuid;
  #epochs = new Map<number, bigint>();
  #frames: Uint8Array[] = [];
  #correlationId = 0;
  #connections = 0;
  #reply: ApiReply | null = null;
  #cost: Cost = emptyCost();

  /** With `original`, the cluster is a copy of it whose controller has just been restarted. */
  constructor(options: LargeClusterOptions, original?: LargeCluster) {
    const { brokers, elr = false } = options;
    // A copy must not repeat the ids of the original.
    const prng = Prng.fromNumber(original === undefined ? 1 : 2);
    this.#prng = prng;
    this.#options = options;
    this.#clusterId = original === undefined ? randomUuid(prng) : original.#clusterId;
    if (original !== undefined) {
      this.nowMs = original.nowMs;
      this.#sql = original.#sql.copy();
      this.#epochs = new Map(original.#epochs);
      this.#node = this.#open();
      this.#connect();
      return;
    }
    this.#node = this.#open();
    const self = { id: 1, host: "127.0.0.1", port: 9093, directoryId: randomUuid(prng) };
    const document = {
      clusterId: this.#clusterId,
      controllers: [self],
      metadataVersion: elr ? 26 : 25,
      accessToken: null,
      features: elr ? { "eligible.leader.replicas.version": 1 } : {},
    };
    this.#handle({ kind: "api", callId: 1, request: { kind: "format", document } });
    this.#connect();
    for (let brokerId = 1; brokerId <= brokers; brokerId++) this.#join(brokerId);
  }

  /** Restarts the process. */
  restart(): void {
    this.#node = this.#open();
    this.#connect();
  }

  /** Restarts the process with a build of another layout, which rebuilds the state. */
  upgrade(): void {
    assert(new SqlVersionedStore(this.#sql, STATE_LAYOUT + 1).wasOutdated, "the layout differs");
    this.restart();
  }

  /** Creates a snapshot of all records. */
  snapshot(): void {
    const action = { what: "create", endOffset: this.parts.log.endOffset } as const;
    this.#handle({ kind: "api", callId: 2, request: { kind: "snapshot", sender: null, action } });
    this.finish();
  }

  copy(): LargeCluster {
    return new LargeCluster(this.#options, this);
  }

  close(): void {
    this.#sql.close();
  }

  get sql(): CountingSql {
    return this.#sql;
  }

  get parts(): ControllerParts {
    const { parts } = this.#node;
    if (parts === null) throw new Error("the controller is not formatted");
    return parts;
  }

  /** The newest state, with all records applied. */
  view(): MetadataView {
    while (!this.parts.log.isApplied) this.tick();
    return this.parts.metadata.view();
  }

  epochOf(brokerId: number): bigint {
    return this.#epochs.get(brokerId) ?? -1n;
  }

  /** Writes the buffered rows to the database. */
  writeRows(): void {
    const { state, log } = this.parts;
    this.finish();
    state.requestWrite(log.endOffset);
    while (state.isWriteDue) this.#turn(() => state.writeDue());
  }

  /**
   * Writes the buffered rows. Returns the rows of the state that were read since the first call,
   * and all rows that were ever written.
   */
  rowCounts(): { readonly read: number; readonly written: number } {
    this.writeRows();
    this.#sql.versionsRead ??= 0;
    const written = Number(this.#sql.all("SELECT total_changes() AS count")[0]?.count);
    return { read: this.#sql.versionsRead, written: written + this.#sql.indexRowsWritten };
  }

  /** Measures the cost of the events that `run` causes. */
  measure(run: () => void): Cost {
    this.#cost = emptyCost();
    const startOffset = this.parts.log.endOffset;
    run();
    const cost = this.#cost;
    const { endOffset } = this.parts.log;
    for (let offset = Math.max(startOffset, this.parts.log.startOffset); offset < endOffset;) {
      for (const batch of readBatches(this.parts.log.read(offset, 1, endOffset))) {
        offset = batch.lastOffset + 1;
        cost.batches.push(
          readRecords(batch).filter(({ value }) => batch.control || !decodeCause(value)).length,
        );
        cost.largestBatchBytes = Math.max(cost.largestBatchBytes, batch.bytes.length);
      }
    }
    return cost;
  }

  /** Creates topics named `topic-00000` and so on. Each partition has three replicas. */
  create(topics: number, partitionsOfEach: number, prefix = "topic"): void {
    const perRequest = Math.max(1, Math.floor(5000 / partitionsOfEach));
    for (let first = 0; first < topics; first += perRequest) {
      const count = Math.min(perRequest, topics - first);
      const named = Array.from({ length: count }, (_, i) => ({
        name: topicName(first + i, prefix),
        numPartitions: partitionsOfEach,
        replicationFactor: 3,
      }));
      const { topics: results } = this.call("createTopics", { topics: named, timeoutMs: 5000 });
      const refused = results.find(({ errorCode }) => errorCode !== 0);
      if (refused !== undefined) throw new Error(`not created: ${refused.errorMessage}`);
    }
  }

  /** Appends records without a request. */
  append(records: readonly NewRecord[]): void {
    this.#turn(() => this.parts.leadership.active!.pipeline.append({ records, atomic: false }));
    this.#handle({ kind: "tick" });
    this.finish();
  }

  /** Sends a request and advances the time until it has a response. */
  call<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version: number = APIS[api].request.maxVersion,
  ): ResponseOf<N> {
    return this.send(api, body, version)();
  }

  /** Sends a request. The result advances the time until it has a response. */
  send<N extends ApiName>(
    api: N,
    body: RequestInit<N>,
    version: number = APIS[api].request.maxVersion,
  ): () => ResponseOf<N> {
    this.#handle({ kind: "bytes", connectionId: 1, bytes: this.#frameOf(api, body, version) });
    return () => {
      while (this.#frames.length === 0) this.tick();
      return decodeResponse(api, version, this.#frames.shift() ?? new Uint8Array(0)).body;
    };
  }

  /**
   * Sends requests that the controller gets in one turn, and advances the time until all have
   * responses: over one connection in one segment, or each over a connection of its own.
   */
  callTogether<N extends ApiName>(
    over: "one connection" | "many connections",
    api: N,
    bodies: readonly RequestInit<N>[],
  ): ResponseOf<N>[] {
    const version = APIS[api].request.maxVersion;
    const frames = bodies.map((body) => this.#frameOf(api, body, version));
    if (over === "one connection") {
      this.#handle({ kind: "bytes", connectionId: 1, bytes: Buffer.concat(frames) });
    } else {
      const ids = frames.map(() => ++this.#connections);
      for (const connectionId of ids) this.#handle({ kind: "connected", connectionId });
      this.#handle(
        ...frames.map((bytes, i): NodeEvent => {
          return { kind: "bytes", connectionId: ids[i] ?? 0, bytes };
        }),
      );
    }
    while (this.#frames.length < frames.length) this.tick();
    return this.#frames.splice(0).map((frame) => decodeResponse(api, version, frame).body);
  }

  /** Makes a gateway read and advances the time until it has a reply. */
  read(read: MetadataRead): ApiReply {
    return this.api({ kind: "read", sender: null, read });
  }

  /** The same for any call of the gateway. */
  api(request: ApiRequest): ApiReply {
    this.#reply = null;
    this.#handle({ kind: "api", callId: 2, request });
    while (this.#reply === null) this.tick();
    return this.#reply;
  }

  /**
   * Registers a new incarnation of a broker, as after an unclean shutdown. Returns the error code.
   */
  register(brokerId: number): number {
    const { errorCode, brokerEpoch } = this.call(
      "brokerRegistration",
      this.registrationOf(brokerId),
    );
    if (errorCode === 0) this.#epochs.set(brokerId, brokerEpoch);
    return errorCode;
  }

  /** The registration of a new incarnation of a broker. */
  registrationOf(brokerId: number): RequestInit<"brokerRegistration"> {
    const range = (name: string, maxSupportedVersion: number) => ({
      name,
      minSupportedVersion: 0,
      maxSupportedVersion,
    });
    return {
      brokerId,
      clusterId: this.#clusterId,
      incarnationId: randomUuid(this.#prng),
      listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9000, securityProtocol: 0 }],
      features: [
        range("metadata.version", 33),
        range("kraft.version", 1),
        range("eligible.leader.replicas.version", 1),
      ],
      rack: null,
      logDirs: [randomUuid(this.#prng)],
      previousBrokerEpoch: -1n,
    };
  }

  heartbeat(
    brokerId: number,
    wants: Partial<RequestInit<"brokerHeartbeat">> = {},
  ): ResponseOf<"brokerHeartbeat"> {
    return this.call("brokerHeartbeat", {
      brokerId,
      brokerEpoch: this.epochOf(brokerId),
      currentMetadataOffset: BigInt(this.parts.log.endOffset - 1),
      wantFence: false,
      wantShutDown: false,
      ...wants,
    });
  }

  /** Advances the time to the next deadline and handles it. */
  tick(): void {
    this.nowMs = Math.max(this.nowMs, this.#node.nextDeadlineMs());
    this.#handle({ kind: "tick" });
  }

  /** Handles everything that earlier events have left. */
  finish(): void {
    while (this.#node.nextDeadlineMs() <= this.nowMs) this.tick();
  }

  /** Runs a periodic task until it has nothing left to do. Each of its steps is an event. */
  runTask(name: TaskName): void {
    const task = controllerTasks(this.parts.leadership.active!.scope).find(
      (one) => one.name === name,
    );
    if (task === undefined) throw new Error(`there is no task ${name}`);
    for (let again = true; again; this.finish()) {
      this.#turn(() => {
        this.parts.budget.reset();
        const step = task.run(this.nowMs);
        if (step !== null && "retryMs" in step) throw new Error(`${name} waits for the clocks`);
        if (step !== null) this.parts.leadership.active!.pipeline.append(step);
        again = step?.again ?? false;
      });
    }
  }

  /** Advances the time by `ms`, with a heartbeat per second from each broker in `alive`. */
  run(ms: number, alive: readonly number[]): void {
    const endMs = this.nowMs + ms;
    while (this.nowMs < endMs) {
      const nextMs = Math.min(this.nowMs + 1000, endMs);
      while (this.#node.nextDeadlineMs() <= nextMs) this.tick();
      this.nowMs = nextMs;
      for (const brokerId of alive) this.heartbeat(brokerId);
    }
  }

  #open(): NodeWithParts {
    const options = {
      controllerId: 1,
      seed: new Uint8Array(16),
      nowMs: this.nowMs,
      isolateMemory: this.#options.isolateMemory,
      properties: { "leader.imbalance.check.interval.seconds": "60", ...this.#options.properties },
    };
    return this.#turn(() => createControllerNode(this.#sql, options));
  }

  #connect(): void {
    // The first event of a restarted controller makes it a candidate.
    this.#handle({ kind: "tick" });
    while (!this.#node.parts?.leadership.isActive) this.tick();
    this.#connections = 1;
    this.#handle({ kind: "connected", connectionId: 1 });
  }

  #frameOf<N extends ApiName>(api: N, body: RequestInit<N>, version: number): Uint8Array {
    const correlationId = this.#correlationId++;
    const request = encodeRequest({ api, version, correlationId, clientId: "client", body });
    const bytes = new Uint8Array(4 + request.length);
    new DataView(bytes.buffer).setInt32(0, request.length);
    bytes.set(request, 4);
    return bytes;
  }

  #join(brokerId: number): void {
    this.register(brokerId);
    if (this.heartbeat(brokerId).isFenced) throw new Error(`broker ${brokerId} stays fenced`);
  }

  /** Handles the events in one turn. */
  #handle(...events: readonly NodeEvent[]): void {
    for (const effect of this.#turn(() => this.#node.handle(events, this.nowMs))) {
      if (effect.kind === "write") this.#frames.push(...this.#splitter.push(effect.bytes));
      if (effect.kind === "close") throw new Error(`the connection was closed: ${effect.reason}`);
      if (effect.kind === "api-reply") this.#reply = effect.reply;
    }
  }

  /** Runs a turn of the controller in a transaction and measures its cost. */
  #turn<T>(run: () => T): T {
    const { statements, rowsRead, versionsSearched } = this.#sql;
    const result = this.#sql.transactionSync(run);
    const cost = this.#cost;
    cost.events += 1;
    cost.work = Math.max(cost.work, this.#node?.parts?.budget.spent ?? 0);
    cost.statements = Math.max(cost.statements, this.#sql.statements - statements);
    cost.rowsRead = Math.max(cost.rowsRead, this.#sql.rowsRead - rowsRead);
    const searched = (this.#sql.versionsSearched ?? 0) - (versionsSearched ?? 0);
    cost.versionsSearched = Math.max(cost.versionsSearched, searched);
    return result;
  }
}

/** The name of a topic of `LargeCluster.create`. */
export function topicName(index: number, prefix = "topic"): string {
  return `${prefix}-${String(index).padStart(5, "0")}`;
}

function emptyCost(): Cost {
  return {
    events: 0,
    work: 0,
    statements: 0,
    rowsRead: 0,
    versionsSearched: 0,
    batches: [],
    largestBatchBytes: 0,
  };
}
