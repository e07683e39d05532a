/**
 * Runs a single replica. Requests pass through the real codec, and the test acts as all other
 * replicas.
 */

import { Prng } from "../../../src/base/prng.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import {
  APIS,
  type ApiName,
  type RequestInit,
  type RequestOf,
  type ResponseInit,
  type ResponseOf,
} from "../../../src/protocol/apis.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import type { ConfirmLeaderResponse } from "../../../src/protocol/confirm-leader.ts";
import { encodeBatch } from "../../../src/protocol/record-batch.ts";
import type { Schema } from "../../../src/protocol/schema/schema.ts";
import { Core, type ReplicaOptions } from "../../../src/raft/core.ts";
import type { Voter } from "../../../src/raft/membership/voter-set.ts";
import type { RaftApi, RaftEffect } from "../../../src/raft/raft-outbox.ts";
import { Replica } from "../../../src/raft/replica.ts";
import type { ElectionState } from "../../../src/raft/storage/election-store.ts";
import type { RaftLog } from "../../../src/raft/storage/raft-log.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { MemoryElectionStore } from "../../support/memory-election-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";

export const CLUSTER_ID = "a-cluster";
/** Directory ids by node id, from 1. */
export const DIRECTORY = [
  "AAAAAAAAAAAAAAAAAAAAAA",
  "gsFJBQJ4SU6Q3TuzknC-FA",
  "QfIa8X9gSpGiXTT1TYQFNg",
  "msa6PV3MSZKwUlveI5ow9A",
  "44444444444444444444RA",
  "55555555555555555555RA",
];

export function votersOf(count: number): Voter[] {
  return Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    directoryId: DIRECTORY[index + 1]!,
    endpoints: [{ name: "CONTROLLER", host: "127.0.0.1", port: 29091 + index }],
  }));
}

/** Replica 1 as an observer of a quorum of replicas 2 to 4. */
export function coreOutsideVoters(): Core {
  return new Core({
    snapshots: new Snapshots(new MemorySnapshotStore()),
    clusterId: CLUSTER_ID,
    nodeId: 1,
    directoryId: DIRECTORY[1]!,
    listenerName: "CONTROLLER",
    log: new MemoryLog(),
    elections: new MemoryElectionStore(),
    prng: Prng.fromNumber(1),
    nowMs: 0,
    bootstrapVoters: votersOf(4).slice(1),
    timing: DEFAULT_TIMING,
    kraftVersionRange: { min: 0, max: 1 },
  });
}

export type Send = Extract<RaftEffect, { kind: "send" }>;
/** A ConfirmLeader request to a voter. */
export type ConfirmLeaderCall = Extract<RaftEffect, { kind: "confirm-leader" }>;

export class LoneReplica {
  readonly snapshots = new Snapshots(new MemorySnapshotStore());
  readonly log: RaftLog;
  readonly elections = new MemoryElectionStore();
  readonly voters: readonly Voter[];
  replica: Replica;
  nowMs = 1_000_000;
  /** The voters that count as Apache controllers. */
  readonly apacheIds = new Set<number>();
  observerChunkBytes = Number.POSITIVE_INFINITY;
  readonly #id: number;
  readonly #options: Partial<ReplicaOptions>;
  #sent: Send[] = [];
  #confirmLeaderCalls: ConfirmLeaderCall[] = [];
  readonly #responses = new Map<unknown, { version: number; api: ApiName; body: unknown }>();
  #tokens = 0;
  /** Tokens of the replies with `sendOrder` "before-write". */
  readonly sentBeforeWrite = new Set<unknown>();

  constructor(
    id: number,
    voterCount: number,
    stored?: ElectionState,
    log: RaftLog = new MemoryLog(),
    options: Partial<ReplicaOptions> = {},
  ) {
    this.#id = id;
    this.#options = options;
    this.log = log;
    this.voters = votersOf(voterCount);
    if (stored !== undefined) this.elections.save(stored);
    this.replica = this.#start();
    this.#collect();
  }

  restart(startWaitMs = 0): void {
    this.#sent = [];
    this.replica = this.#start(startWaitMs);
    this.#collect();
  }

  #start(startWaitMs = 0): Replica {
    return new Replica({
      startWaitMs,
      snapshots: this.snapshots,
      clusterId: CLUSTER_ID,
      nodeId: this.#id,
      directoryId: DIRECTORY[this.#id]!,
      listenerName: "CONTROLLER",
      log: this.log,
      elections: this.elections,
      prng: Prng.fromNumber(7),
      nowMs: this.nowMs,
      bootstrapVoters: this.voters,
      timing: DEFAULT_TIMING,
      kraftVersionRange: { min: 0, max: 1 },
      isApache: (id) => this.apacheIds.has(id),
      observerChunkBytes: () => this.observerChunkBytes,
      ...this.#options,
    });
  }

  /**
   * Sends a request and returns the response, or null if there is none yet. `lastToken` is its
   * token.
   */
  request<N extends RaftApi>(api: N, version: number, init: RequestInit<N>): ResponseOf<N> | null {
    this.#tokens += 1;
    const token = `request ${this.#tokens}`;
    const schema = APIS[api].request as Schema;
    const body = decode(schema, version, encode(schema, version, init as never));
    this.#responses.set(token, { version, api, body: null });
    this.replica.onRequest(api, version, body as unknown as RequestOf<N>, token, this.nowMs);
    this.#collect();
    return this.responseTo(token) as ResponseOf<N> | null;
  }

  get lastToken(): string {
    return `request ${this.#tokens}`;
  }

  responseTo(token: string): unknown {
    return this.#responses.get(token)!.body;
  }

  /** Removes and returns the calls since the last call of this method. */
  takeCalls(): Send[] {
    const sent = this.#sent;
    this.#sent = [];
    return sent;
  }

  /** Removes and returns the ConfirmLeader requests since the last call of this method. */
  takeConfirmLeaderCalls(): ConfirmLeaderCall[] {
    const calls = this.#confirmLeaderCalls;
    this.#confirmLeaderCalls = [];
    return calls;
  }

  /**
   * Responds to a ConfirmLeader request. By default the voter follows this replica in its current
   * epoch.
   */
  confirm(
    { correlationId, request }: ConfirmLeaderCall,
    response: Partial<ConfirmLeaderResponse> = {},
  ): void {
    const { leaderEpoch, leaderId } = request;
    const whole = { leaderEpoch, leaderId, ...response };
    this.replica.onConfirmLeaderResponse(correlationId, whole, this.nowMs);
    this.#collect();
  }

  respond<N extends ApiName>(send: Send, init: ResponseInit<N>): void {
    const schema = APIS[send.api].response as Schema;
    const body = decode(schema, send.version, encode(schema, send.version, init as never));
    this.replica.onResponse(send.correlationId, body, this.nowMs);
    this.#collect();
  }

  fail(send: Send | ConfirmLeaderCall): void {
    this.replica.onFailure(send.correlationId, this.nowMs);
    this.#collect();
  }

  /** Advances the time and calls `onDeadline` at every deadline. Returns the number of calls. */
  advance(ms: number): number {
    const endMs = this.nowMs + ms;
    let wakes = 0;
    while (this.replica.nextDeadlineMs() <= endMs) {
      this.nowMs = Math.max(this.nowMs, this.replica.nextDeadlineMs());
      this.replica.onDeadline(this.nowMs);
      this.#collect();
      wakes += 1;
      if (wakes > 10_000) throw new Error("The replica has an endless sequence of deadlines");
    }
    this.nowMs = endMs;
    return wakes;
  }

  act<T>(action: (replica: Replica) => T): T {
    const result = action(this.replica);
    this.#collect();
    return result;
  }

  append(value = 1): number {
    const record = { key: null, value: new Uint8Array([value]) };
    return this.act((replica) => replica.append([record], this.nowMs).lastOffset);
  }

  /** Makes this replica the leader, with the votes of all other voters. */
  lead(): void {
    for (let i = 0; i < 200 && !this.replica.isLeader; i++) {
      this.advance(20);
      for (const send of this.takeCalls()) {
        if (send.api !== "vote") continue;
        const partition = (send.body as RequestInit<"vote">).topics?.[0]?.partitions?.[0];
        this.respond<"vote">(
          send,
          voteResponse({ leaderEpoch: partition!.replicaEpoch!, voteGranted: true }),
        );
      }
    }
  }

  #collect(): void {
    for (const effect of this.replica.takeEffects()) {
      if (effect.kind === "send") {
        this.#sent.push(effect);
        continue;
      }
      if (effect.kind === "confirm-leader") {
        this.#confirmLeaderCalls.push(effect);
        continue;
      }
      const response = this.#responses.get(effect.token)!;
      if (effect.sendOrder === "before-write") this.sentBeforeWrite.add(effect.token);
      if (response.body !== null) throw new Error(`${effect.token} got two responses`);
      const schema = APIS[response.api].response as Schema;
      const bytes = encode(schema, response.version, effect.body as never);
      response.body = decode(schema, response.version, bytes);
    }
  }
}

const TOPIC = "__cluster_metadata";

export function voteRequest(
  partition: NonNullable<NonNullable<RequestInit<"vote">["topics"]>[number]["partitions"]>[number],
): RequestInit<"vote"> {
  const fields = {
    partitionIndex: 0,
    replicaDirectoryId: DIRECTORY[partition.replicaId ?? 0]!,
    lastOffset: 0n,
    ...partition,
  };
  return { clusterId: CLUSTER_ID, topics: [{ topicName: TOPIC, partitions: [fields] }] };
}

export function voteResponse(
  partition: NonNullable<NonNullable<ResponseInit<"vote">["topics"]>[number]["partitions"]>[number],
): ResponseInit<"vote"> {
  return { topics: [{ topicName: TOPIC, partitions: [{ leaderId: -1, ...partition }] }] };
}

export function beginEpoch(leaderId: number, leaderEpoch: number): RequestInit<"beginQuorumEpoch"> {
  return {
    clusterId: CLUSTER_ID,
    topics: [{ topicName: TOPIC, partitions: [{ leaderId, leaderEpoch }] }],
  };
}

export interface FetchFields {
  readonly id: number;
  readonly epoch: number;
  readonly offset: number;
  readonly lastEpoch?: number;
  readonly directoryId?: string;
  readonly highWatermark?: number;
  readonly maxWaitMs?: number;
}

export function fetchRequest(fields: FetchFields): RequestInit<"fetch"> {
  return {
    clusterId: CLUSTER_ID,
    replicaState: { replicaId: fields.id },
    maxWaitMs: fields.maxWaitMs ?? 500,
    maxBytes: 8388608,
    topics: [
      {
        topicId: METADATA_TOPIC_ID,
        partitions: [
          {
            currentLeaderEpoch: fields.epoch,
            fetchOffset: BigInt(fields.offset),
            lastFetchedEpoch: fields.lastEpoch ?? (fields.offset === 0 ? 0 : fields.epoch),
            replicaDirectoryId:
              fields.directoryId ?? DIRECTORY[fields.id] ?? "BrokerBrokerBrokerBrQQ",
            ...(fields.highWatermark === undefined
              ? {}
              : { highWatermark: BigInt(fields.highWatermark) }),
          },
        ],
      },
    ],
  };
}

export type FetchedInit = NonNullable<
  NonNullable<ResponseInit<"fetch">["responses"]>[number]["partitions"]
>[number];

export function fetchResponse(
  leader: { id: number; epoch: number },
  partition: FetchedInit = {},
): ResponseInit<"fetch"> {
  const fields = {
    currentLeader: { leaderId: leader.id, leaderEpoch: leader.epoch },
    highWatermark: -1n,
    records: new Uint8Array(0),
    ...partition,
  };
  return { responses: [{ topicId: METADATA_TOPIC_ID, partitions: [fields] }] };
}

/** The bytes of a data batch with `count` records. */
export function dataBatch(baseOffset: number, leaderEpoch: number, count = 1): Uint8Array {
  const records = Array.from({ length: count }, () => ({ key: null, value: new Uint8Array([1]) }));
  return encodeBatch({ baseOffset, leaderEpoch, timestampMs: 5, control: false, records });
}
