/**
 * Tracks who the voters are. They come from the newest KRaftVoters record in the log, even if it is
 * not committed, or else from the latest snapshot.
 *
 * Until there is such a record, the "bootstrap voters" apply: the initial voters of a dynamic
 * quorum, the configured voters of a static quorum, or none.
 */

import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import { decodeControlRecord } from "../../protocol/control-record.ts";
import { type Batch, readRecords } from "../../protocol/record-batch.ts";
import type { RaftLog } from "../storage/raft-log.ts";
import type { Snapshots } from "../storage/snapshots.ts";

export interface Endpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export interface Voter {
  readonly id: number;
  /** ZERO_UUID in a static quorum, which identifies a voter by its id alone. */
  readonly directoryId: Uuid;
  readonly endpoints: readonly Endpoint[];
}

/**
 * The identity of a replica. After the loss of its disk, a replica has a new directory id and
 * counts as a different one.
 */
export interface ReplicaKey {
  readonly id: number;
  readonly directoryId: Uuid;
}

/** Whether a replica is this voter. */
export function isReplicaOf(voter: ReplicaKey, { id, directoryId }: ReplicaKey): boolean {
  return voter.id === id && (voter.directoryId === directoryId || voter.directoryId === ZERO_UUID);
}

/** The endpoint of a voter on a listener. Kafka ignores the case of listener names. */
export function endpointOn(
  listenerName: string,
  voter: Pick<Voter, "endpoints"> | undefined,
): Endpoint | undefined {
  const wanted = listenerName.toUpperCase();
  return voter?.endpoints.find(({ name }) => name.toUpperCase() === wanted);
}

/** A leader lists an observer for five minutes. Far fewer voters than this leave in that time. */
const MAX_REMOVED_VOTERS = 64;

export class VoterSet {
  readonly #bootstrap: readonly Voter[];
  readonly #snapshots: Snapshots;
  #voters: readonly Voter[];
  #sourceOffset = -1;
  /** The most recently removed voters. Removals from before this replica's start are not known. */
  #removed: readonly Voter[] = [];

  constructor(bootstrap: readonly Voter[], log: RaftLog, snapshots: Snapshots) {
    this.#snapshots = snapshots;
    this.#bootstrap = bootstrap;
    this.#voters = bootstrap;
    this.load(log);
  }

  get voters(): readonly Voter[] {
    return this.#voters;
  }

  /**
   * Base offset of the batch with the KRaftVoters record; 0 for a snapshot, -1 for the bootstrap
   * voters.
   */
  get sourceOffset(): number {
    return this.#sourceOffset;
  }

  /** False until a leader has written the bootstrap voters to the log. */
  get isInLog(): boolean {
    return this.#sourceOffset >= 0;
  }

  /**
   * The finalized kraft.version: 0 for a static quorum, whose voters are never in the log, and
   * while no voters are known.
   */
  get kraftVersion(): number {
    return this.#voters.some(({ directoryId }) => directoryId !== ZERO_UUID) ? 1 : 0;
  }

  byId(id: number): Voter | undefined {
    return this.#voters.find((voter) => voter.id === id);
  }

  has(replica: ReplicaKey): boolean {
    const voter = this.byId(replica.id);
    return voter !== undefined && isReplicaOf(voter, replica);
  }

  /** Whether the replica is among the voters that were removed last. It may be a voter again. */
  wasRemoved(replica: ReplicaKey): boolean {
    return this.#removed.some((voter) => isReplicaOf(voter, replica));
  }

  /**
   * The key under which the leader tracks a replica: without the directory id for a voter of a
   * static quorum.
   */
  keyOf(replica: ReplicaKey): ReplicaKey {
    const isStatic = this.byId(replica.id)?.directoryId === ZERO_UUID;
    return isStatic ? { id: replica.id, directoryId: ZERO_UUID } : replica;
  }

  /** A voter set takes effect when it is appended, before it is committed (KIP-853). */
  onAppend(batch: Batch): void {
    const voters = batch.control ? votersIn(batch) : null;
    if (voters === null) return;
    const removed = this.#voters.filter(({ id }) => !voters.some((voter) => voter.id === id));
    this.#removed = [...this.#removed, ...removed].slice(-MAX_REMOVED_VOTERS);
    this.#voters = voters;
    this.#sourceOffset = batch.baseOffset;
  }

  /** Restores the previous voter set if the current one was truncated. */
  onTruncate(log: RaftLog): void {
    if (this.#sourceOffset >= log.endOffset) this.load(log);
  }

  /** Reads the voters from the storage again. */
  load(log: RaftLog): void {
    this.#voters = this.#bootstrap;
    this.#sourceOffset = -1;
    for (const batch of controlBatchesBefore(log.endOffset, log, this.#snapshots)) {
      this.onAppend(batch);
      if (this.#sourceOffset >= 0) return;
    }
  }
}

/**
 * The control batches between `endOffset` and the latest snapshot, newest first, and then the first
 * batch of that snapshot. For an offset before that snapshot, pass an earlier one as `latest`.
 */
export function* controlBatchesBefore(
  endOffset: number,
  log: RaftLog,
  snapshots: Snapshots,
  latest = snapshots.latest,
): Generator<Batch> {
  for (const batch of log.controlBatches(endOffset)) {
    if (batch.baseOffset < (latest?.endOffset ?? 0)) break;
    yield batch;
  }
  const [header] = latest === null ? [] : snapshots.batches(latest);
  if (header !== undefined) yield header;
}

/**
 * The last voter set in a control batch, or null. Throws MalformedError for invalid control
 * records.
 */
export function votersIn(batch: Batch): readonly Voter[] | null {
  let voters: readonly Voter[] | null = null;
  for (const record of readRecords(batch)) {
    const control = decodeControlRecord(record);
    if (control.type !== "kraftVoters") continue;
    voters = control.data.voters.map(({ voterId, voterDirectoryId, endpoints }) => ({
      id: voterId,
      directoryId: voterDirectoryId,
      endpoints,
    }));
  }
  return voters;
}
