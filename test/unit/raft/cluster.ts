/**
 * Several replicas in virtual time. Messages pass through the real codec with a delay and may be
 * lost or duplicated; links can be cut; replicas crash and restart from their stores. A seed
 * determines the whole run.
 */

import { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import { APIS, type RequestOf } from "../../../src/protocol/apis.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import {
  type ConfirmLeaderResponse,
  decodeConfirmLeaderRequest,
  decodeConfirmLeaderResponse,
  encodeConfirmLeaderRequest,
  encodeConfirmLeaderResponse,
} from "../../../src/protocol/confirm-leader.ts";
import type { Schema } from "../../../src/protocol/schema/schema.ts";
import type { Voter } from "../../../src/raft/membership/voter-set.ts";
import type { RaftEffect } from "../../../src/raft/raft-outbox.ts";
import { Replica } from "../../../src/raft/replica.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { DEFAULT_TIMING, type RaftTiming } from "../../../src/raft/timeouts/timing.ts";
import { MemoryElectionStore } from "../../support/memory-election-store.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";
import { Invariants, type Observed } from "./invariants.ts";
import { RecordedLog } from "./recorded-log.ts";

export interface ClusterOptions {
  readonly seed: number;
  readonly voters: number;
  /** The number of observers. */
  readonly observers?: number;
  readonly delayMs?: readonly [number, number];
  readonly timing?: Partial<RaftTiming>;
}

interface Node {
  readonly id: number;
  readonly directoryId: string;
  log: RecordedLog;
  elections: MemoryElectionStore;
  replica: Replica | null;
  wakeAtMs: number;
}

/** A message between two replicas. */
type Send = Exclude<RaftEffect, { kind: "reply" }>;

interface CallInFlight {
  readonly from: Node;
  readonly caller: Replica;
  readonly to: Node;
  callee: Replica | null;
  readonly send: Send;
  settled: boolean;
}

const START_MS = 1_000_000;

export class Cluster {
  readonly prng: Prng;
  readonly nodes: Node[] = [];
  readonly invariants = new Invariants();
  /** How much longer than `delayMs` a message takes between two replicas. */
  distanceMs: (a: number, b: number) => number = () => 0;
  nowMs = START_MS;
  /**
   * Probability, in thousandths, that a message is lost or duplicated, or that a node crashes after
   * its transaction.
   */
  lossPerMille = 0;
  doublePerMille = 0;
  crashPerMille = 0;
  events = 0;
  readonly #options: ClusterOptions;
  readonly #voters: Voter[];
  readonly #cuts = new Set<string>();
  readonly #calls = new Set<CallInFlight>();
  readonly #queue: { atMs: number; order: number; run: () => void }[] = [];
  #order = 0;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.prng = Prng.fromNumber(options.seed);
    for (let id = 1; id <= options.voters + (options.observers ?? 0); id++) {
      this.nodes.push({
        id,
        directoryId: randomUuid(this.prng),
        log: new RecordedLog(),
        elections: new MemoryElectionStore(),
        replica: null,
        wakeAtMs: Number.POSITIVE_INFINITY,
      });
    }
    this.#voters = this.nodes.slice(0, options.voters).map(({ id, directoryId }) => ({
      id,
      directoryId,
      endpoints: [{ name: "CONTROLLER", host: `controller-${id}`, port: 9090 + id }],
    }));
    for (const { id } of this.nodes) this.start(id);
  }

  node(id: number): Node {
    return this.nodes[id - 1]!;
  }

  replica(id: number): Replica {
    return this.node(id).replica!;
  }

  /** The time for replicas, in whole ms. Messages have delays with fractions of a ms. */
  get clockMs(): number {
    return Math.floor(this.nowMs);
  }

  /** The running leader with the highest epoch, or null. */
  get leader(): Node | null {
    let best: Node | null = null;
    for (const node of this.nodes) {
      if (node.replica?.isLeader && node.replica.epoch > (best?.replica?.epoch ?? -1)) best = node;
    }
    return best;
  }

  start(id: number): void {
    const node = this.node(id);
    if (node.replica !== null) return;
    node.replica = new Replica({
      snapshots: new Snapshots(new MemorySnapshotStore()),
      clusterId: "a-cluster",
      nodeId: id,
      directoryId: node.directoryId,
      listenerName: "CONTROLLER",
      log: node.log,
      elections: node.elections,
      prng: Prng.fromNumber(this.prng.next()),
      nowMs: this.clockMs,
      bootstrapVoters: this.#voters,
      timing: { ...DEFAULT_TIMING, ...this.#options.timing },
      kraftVersionRange: { min: 0, max: 1 },
    });
    this.#after(node);
  }

  /** Crashes a replica but keeps its stores. Calls to it fail soon after. */
  crash(id: number): void {
    const node = this.node(id);
    const { replica } = node;
    node.replica = null;
    node.wakeAtMs = Number.POSITIVE_INFINITY;
    for (const call of [...this.#calls]) {
      if (call.callee === replica && replica !== null) this.#reject(call, this.#delay(call));
    }
  }

  /** Fails the calls that a node has in flight. They may have been delivered. */
  failCallsOf(id: number): void {
    for (const call of [...this.#calls]) if (call.from.id === id) this.#fail(call);
  }

  /** Deletes the stores of a crashed node. */
  wipe(id: number): void {
    const node = this.node(id);
    node.log = new RecordedLog();
    node.elections = new MemoryElectionStore();
    this.invariants.forget(id);
  }

  /** Drops all messages from one node to the other. */
  cut(from: number, to: number): void {
    this.#cuts.add(`${from}>${to}`);
  }

  isolate(id: number): void {
    for (const other of this.nodes) {
      if (other.id === id) continue;
      this.cut(id, other.id);
      this.cut(other.id, id);
    }
  }

  heal(): void {
    this.#cuts.clear();
  }

  /** Runs an action on a replica and performs its effects. */
  act<T>(id: number, action: (replica: Replica) => T): T {
    const node = this.node(id);
    const result = action(this.replica(id));
    this.#after(node);
    return result;
  }

  append(id: number, value = 1): number {
    return this.act(id, (replica) => {
      const record = { key: null, value: new Uint8Array([value]) };
      return replica.append([record], this.clockMs).lastOffset;
    });
  }

  at(atMs: number, run: () => void): void {
    this.#order += 1;
    const item = { atMs, order: this.#order, run };
    let low = 0;
    let high = this.#queue.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#queue[middle]!;
      if (other.atMs > atMs || (other.atMs === atMs && other.order > item.order)) low = middle + 1;
      else high = middle;
    }
    this.#queue.splice(low, 0, item);
  }

  /** Runs for this time or until `until` holds. Returns whether it did. */
  run(forMs: number, until: () => boolean = () => false): boolean {
    const endMs = this.nowMs + forMs;
    while (!until()) {
      const next = this.#queue.at(-1);
      const wake = this.#nextToWake();
      const atMs = Math.min(next?.atMs ?? Number.POSITIVE_INFINITY, wake?.wakeAtMs ?? Infinity);
      if (atMs > endMs) {
        this.nowMs = endMs;
        return until();
      }
      this.nowMs = Math.max(this.nowMs, atMs);
      this.events += 1;
      if (next !== undefined && next.atMs <= atMs) this.#queue.pop()!.run();
      else if (wake !== null) this.act(wake.id, (replica) => replica.onDeadline(this.clockMs));
    }
    return true;
  }

  #nextToWake(): Node | null {
    let first: Node | null = null;
    for (const node of this.nodes) {
      if (node.wakeAtMs < (first?.wakeAtMs ?? Number.POSITIVE_INFINITY)) first = node;
    }
    return first;
  }

  /**
   * After the transaction: checks the invariants, then crashes the node or performs the effects.
   */
  #after(node: Node): void {
    const replica = node.replica!;
    const effects = replica.takeEffects();
    this.invariants.check(
      this.#observe(node),
      this.nodes.map((other) => this.#observe(other)),
    );
    if (this.#chance(this.crashPerMille)) {
      this.crash(node.id);
      const { id } = node;
      this.at(this.nowMs + this.prng.below(500), () => this.start(id));
      return;
    }
    for (const effect of effects) {
      if (effect.kind !== "reply") this.#send(node, effect);
      else (effect.token as (body: unknown) => void)(effect.body);
    }
    node.wakeAtMs = replica.nextDeadlineMs();
  }

  #observe(node: Node): Observed {
    const storedEpoch = node.elections.load()?.leaderEpoch ?? 0;
    return { id: node.id, log: node.log, replica: node.replica, storedEpoch };
  }

  #send(from: Node, send: Send): void {
    const to = this.node(send.to);
    const caller = from.replica!;
    const call: CallInFlight = { from, caller, to, callee: null, send, settled: false };
    this.#calls.add(call);
    this.at(this.nowMs + send.timeoutMs, () => this.#fail(call));
    if (this.#isLost(from.id, to.id)) return;
    const bytes = requestBytes(send);
    const deliveries = this.#chance(this.doublePerMille) ? 2 : 1;
    for (let i = 0; i < deliveries; i++) {
      this.at(this.nowMs + this.#delay(call), () => this.#deliver(call, bytes));
    }
  }

  #deliver(call: CallInFlight, bytes: Uint8Array): void {
    const { to, send } = call;
    if (to.replica === null) {
      this.#reject(call, this.#delay(call));
      return;
    }
    call.callee ??= to.replica;
    if (send.kind === "confirm-leader") {
      const request = decodeConfirmLeaderRequest(bytes);
      const response = this.act(to.id, (replica) => replica.confirmLeader(request, this.clockMs));
      this.#reply(call, response);
      return;
    }
    const body = decode(APIS[send.api].request as Schema, send.version, bytes);
    const reply = (response: unknown) => this.#reply(call, response);
    this.act(to.id, (replica) =>
      replica.onRequest(
        send.api,
        send.version,
        body as unknown as RequestOf<"vote">,
        reply,
        this.clockMs,
      ),
    );
  }

  #reply(call: CallInFlight, response: unknown): void {
    const { send, from, to } = call;
    if (this.#isLost(to.id, from.id)) return;
    const { correlationId } = send;
    if (send.kind === "confirm-leader") {
      const decoded = decodeConfirmLeaderResponse(
        encodeConfirmLeaderResponse(response as ConfirmLeaderResponse),
      );
      this.at(this.nowMs + this.#delay(call), () => {
        this.#settle(call, (replica) =>
          replica.onConfirmLeaderResponse(correlationId, decoded, this.clockMs),
        );
      });
      return;
    }
    const bytes = encode(APIS[send.api].response as Schema, send.version, response as never);
    this.at(this.nowMs + this.#delay(call), () => {
      const body = decode(APIS[send.api].response as Schema, send.version, bytes);
      this.#settle(call, (replica) => replica.onResponse(correlationId, body, this.clockMs));
    });
  }

  #reject(call: CallInFlight, delayMs: number): void {
    if (this.#isLost(call.to.id, call.from.id)) return;
    this.at(this.nowMs + delayMs, () => this.#fail(call));
  }

  #fail(call: CallInFlight): void {
    const { correlationId } = call.send;
    this.#settle(call, (replica) => replica.onFailure(correlationId, this.clockMs));
  }

  #settle(call: CallInFlight, action: (replica: Replica) => void): void {
    if (call.settled) return;
    call.settled = true;
    this.#calls.delete(call);
    if (call.from.replica === call.caller) this.act(call.from.id, action);
  }

  #isLost(from: number, to: number): boolean {
    return this.#cuts.has(`${from}>${to}`) || this.#chance(this.lossPerMille);
  }

  #chance(perMille: number): boolean {
    return perMille > 0 && this.prng.below(1000) < perMille;
  }

  /** Has fractions of a ms, so that messages can overtake each other. */
  #delay({ from, to }: CallInFlight): number {
    const [least, most] = this.#options.delayMs ?? [1, 3];
    return (
      this.distanceMs(from.id, to.id) + least + (this.prng.below(1000) / 1000) * (most - least)
    );
  }
}

function requestBytes(send: Send): Uint8Array {
  if (send.kind === "confirm-leader") return encodeConfirmLeaderRequest(send.request);
  return encode(APIS[send.api].request as Schema, send.version, send.body as never);
}
