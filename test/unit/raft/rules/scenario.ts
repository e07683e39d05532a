/**
 * A replica in a known state, and short forms of the messages that its peers exchange with it. Each
 * test in this folder states one rule, plays the other replicas, and checks what they receive.
 */

import { concatBytes } from "../../../../src/base/concat-bytes.ts";
import type { RequestInit, RequestOf, ResponseOf } from "../../../../src/protocol/apis.ts";
import { type Batch, readBatch, readBatches } from "../../../../src/protocol/record-batch.ts";
import type { ReplicaOptions } from "../../../../src/raft/core.ts";
import type { VoterPosition } from "../../../../src/raft/eligibility.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { type ElectionState, NO_ELECTION } from "../../../../src/raft/storage/election-store.ts";
import type { ApplyFailure } from "../../../../src/raft/storage/raft-log.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import {
  beginEpoch,
  CLUSTER_ID,
  DIRECTORY,
  dataBatch,
  type FetchedInit,
  type FetchFields,
  fetchRequest,
  fetchResponse,
  LoneReplica,
  type Send,
  voteRequest,
  voteResponse,
} from "../lone-replica.ts";

/** Like the controller's log, it reports the first batch that cannot be applied to the state. */
export class ApplyingLog extends MemoryLog {
  applyFailure: ApplyFailure | null = null;
  /** A batch that is appended at this offset cannot be applied. */
  badOffset = -1;

  override append(batch: Batch): void {
    super.append(batch);
    const { baseOffset, leaderEpoch: epoch } = batch;
    if (baseOffset === this.badOffset)
      this.applyFailure = { baseOffset, epoch, error: new Error("unknown record") };
  }

  override truncate(endOffset: number): void {
    super.truncate(endOffset);
    if (endOffset <= this.badOffset) this.applyFailure = null;
  }
}

export interface Setup extends Partial<ReplicaOptions> {
  /** The replica's ID, by default 1. */
  readonly id?: number;
  /** The number of voters, whose IDs start at 1. By default 3. */
  readonly voters?: number;
  /** The epoch of each record in the log. By default the log ends at offset 5 in epoch 2. */
  readonly epochs?: readonly number[];
  /** The stored election. By default the replica is in epoch 2, without a vote or a leader. */
  readonly stored?: Partial<ElectionState>;
  readonly log?: MemoryLog;
}

type VoteFields = Parameters<typeof voteRequest>[0];

export class Scenario extends LoneReplica {
  readonly #calls: Send[] = [];
  #reportedCalls = 0;

  constructor(setup: Setup = {}) {
    const { id = 1, voters = 3, epochs = [1, 1, 1, 2, 2], log = new MemoryLog() } = setup;
    for (const epoch of epochs) log.append(readBatch(dataBatch(log.endOffset, epoch))!);
    super(id, voters, { ...NO_ELECTION, leaderEpoch: 2, ...setup.stored }, log, setup);
  }

  /** Describes the requests that the replica has sent since the last call of this method. */
  sent(): string[] {
    this.#calls.push(...this.takeCalls());
    const calls = this.#calls.slice(this.#reportedCalls);
    this.#reportedCalls = this.#calls.length;
    return calls.map(describe);
  }

  /** The newest request of this API, to any replica or to the given one. */
  lastCall(api: Send["api"], to?: number): Send {
    this.#calls.push(...this.takeCalls());
    const call = this.#calls.findLast((one) => one.api === api && one.to === (to ?? one.to));
    if (call === undefined) throw new Error(`The replica has sent no ${api} request`);
    return call;
  }

  /**
   * Advances the time until the replica sends a request whose description begins with `prefix`.
   * Returns the milliseconds that have passed, or Infinity if it sends none within 20 s.
   */
  msUntil(prefix: string): number {
    const startMs = this.nowMs;
    for (let steps = 0; steps < 2000 && this.nowMs - startMs < 20_000; steps++) {
      if (this.sent().some((call) => call.startsWith(prefix))) return this.nowMs - startMs;
      this.advance(Math.min(Math.max(this.replica.nextDeadlineMs() - this.nowMs, 0), 20_000));
    }
    return Number.POSITIVE_INFINITY;
  }

  /** By default replica 2 asks for a vote in epoch 3, with a log that ends at 5 in epoch 2. */
  askVote(fields: VoteFields = {}, request: RequestInit<"vote"> = {}) {
    const candidate = { replicaId: 2, replicaEpoch: 3, lastOffset: 5n, lastOffsetEpoch: 2 };
    const whole = { ...voteRequest({ ...candidate, ...fields }), ...request };
    return this.request("vote", 2, whole)!.topics[0]!.partitions[0]!;
  }

  grantsVote(fields: VoteFields = {}): boolean {
    return this.askVote(fields).voteGranted;
  }

  /** Asks in the replica's own epoch, so that the request changes nothing. */
  grantsPreVote(fields: VoteFields = {}): boolean {
    return this.grantsVote({ replicaEpoch: this.replica.epoch, preVote: true, ...fields });
  }

  /** Answers the newest vote or pre-vote request to a voter, by default in the request's epoch. */
  answerVote(from: number, fields: Parameters<typeof voteResponse>[0]): void {
    const call = this.lastCall("vote", from);
    const { replicaEpoch } = (call.body as RequestOf<"vote">).topics[0]!.partitions[0]!;
    this.respond<"vote">(call, voteResponse({ leaderEpoch: replicaEpoch, ...fields }));
  }

  announce(leaderId: number, epoch: number, request: RequestInit<"beginQuorumEpoch"> = {}) {
    const whole = { ...beginEpoch(leaderId, epoch), ...request };
    return this.request("beginQuorumEpoch", 1, whole)!.topics[0]!.partitions[0]!;
  }

  announceResignation(leaderId: number, epoch: number, successorIds: readonly number[] = []) {
    const request = endEpoch(leaderId, epoch, successorIds);
    return this.request("endQuorumEpoch", 1, request)!.topics[0]!.partitions[0]!;
  }

  /** Answers the newest fetch, by default as the leader of its epoch and without records. */
  answerFetch(fields: FetchedInit = {}): void {
    const call = this.lastCall("fetch");
    const leader = { id: call.to, epoch: fetchedPosition(call).currentLeaderEpoch };
    this.respond<"fetch">(call, fetchResponse(leader, fields));
  }

  /** Sends a fetch, by default in the replica's epoch. Returns null while the fetch waits. */
  fetch(id: number, offset: number, fields: Partial<FetchFields> = {}): Fetched | null {
    this.request("fetch", 18, fetchRequest({ id, offset, epoch: this.replica.epoch, ...fields }));
    return this.fetched();
  }

  /** The response to a fetch, by default to the last request. */
  fetched(token = this.lastToken): Fetched | null {
    const response = this.responseTo(token) as ResponseOf<"fetch"> | null;
    const partition = response?.responses[0]?.partitions[0];
    if (partition === undefined) return null;
    const batches = [...readBatches(partition.records ?? new Uint8Array(0))];
    return { ...partition, offsets: batches.map(({ baseOffset }) => baseOffset) };
  }

  /** Another voter reports its position, by default the same as the default of `Setup`. */
  report(id: number, fields: Partial<VoterPosition> = {}): void {
    const voter = { id, epoch: 2, logEnd: { epoch: 2, endOffset: 5 }, isLeader: false, ...fields };
    this.act((replica) => replica.onVoterPosition(voter, this.nowMs));
  }

  /** The leader that the replica names to a peer that asks, or -1. */
  confirmedLeaderId(): number {
    const request = { leaderEpoch: -1, leaderId: -1, voterDirectoryId: DIRECTORY[0]! };
    return this.act((replica) => replica.confirmLeader(request, this.nowMs)).leaderId;
  }
}

type Fetched = ResponseOf<"fetch">["responses"][number]["partitions"][number] & {
  /** The base offsets of the batches. */
  readonly offsets: number[];
};

/** Follows replica 3 in epoch 2. Its first fetch is in flight. */
export function follower(setup: Setup = {}): Scenario {
  const scenario = new Scenario({ ...setup, stored: { leaderId: 3, ...setup.stored } });
  scenario.sent();
  return scenario;
}

/** Has just asked for pre-votes in epoch 2. */
export function prospective(setup: Setup = {}): Scenario {
  const scenario = new Scenario(setup);
  scenario.msUntil("pre-vote");
  return scenario;
}

/** Has just asked for votes in epoch 3. */
export function candidate(setup: Setup = {}): Scenario {
  const scenario = prospective(setup);
  for (const id of [2, 3].slice(0, (setup.voters ?? 3) / 2))
    scenario.answerVote(id, { voteGranted: true });
  scenario.sent();
  return scenario;
}

/** Leads epoch 3, whose first batch has the offsets 5 to 7. No replica has fetched yet. */
export function newLeader(setup: Setup = {}): Scenario {
  const scenario = new Scenario(setup);
  scenario.lead();
  scenario.sent();
  return scenario;
}

/** Like `newLeader`, but every voter has fetched the whole log, so it is committed. */
export function leader(setup: Setup = {}): Scenario {
  const scenario = newLeader(setup);
  for (const { id } of scenario.voters.slice(1))
    scenario.fetch(id, scenario.log.endOffset, { maxWaitMs: 0 });
  return scenario;
}

/** Consecutive batches with one record each. */
export function records(baseOffset: number, ...epochs: number[]): Uint8Array {
  return concatBytes(epochs.map((epoch, index) => dataBatch(baseOffset + index, epoch)));
}

export function endEpoch(leaderId: number, leaderEpoch: number, ids: readonly number[] = []) {
  const preferredCandidates = ids.map((candidateId) => ({ candidateId }));
  const topics = inMetadataTopic({ leaderId, leaderEpoch, preferredCandidates });
  return { clusterId: CLUSTER_ID, topics };
}

export function fetchedPosition({ body }: Send) {
  return (body as RequestOf<"fetch">).topics[0]!.partitions[0]!;
}

function describe(call: Send): string {
  const { api, to, body } = call;
  if (api === "fetch") return `fetch from ${to} at ${fetchedPosition(call).fetchOffset ?? 0}`;
  if (api !== "vote") return `${api} to ${to}`;
  const { preVote, replicaEpoch } = (body as RequestOf<"vote">).topics[0]!.partitions[0]!;
  return `${preVote ? "pre-vote" : "vote"} to ${to} in epoch ${replicaEpoch}`;
}
