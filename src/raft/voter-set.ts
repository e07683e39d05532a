/**
 * The voters: from the newest KRaftVoters record of the log, committed or not, else from the latest snapshot, else those the
 * controller was formatted with.
 */

import type { Uuid } from "../base/uuid.ts";
import { decodeControlRecord } from "../protocol/control-record.ts";
import { type Batch, readRecords } from "../protocol/record-batch.ts";
import type { RaftLog } from "./storage/raft-log.ts";
import type { Snapshots } from "./storage/snapshots.ts";

export interface Endpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export interface Voter {
  readonly id: number;
  readonly directoryId: Uuid;
  readonly endpoints: readonly Endpoint[];
}

/** The identity of a replica. After the loss of its disk, a replica has a new directory id and counts as a different one. */
export interface ReplicaKey {
  readonly id: number;
  readonly directoryId: Uuid;
}

export class VoterSet {
  readonly #bootstrap: readonly Voter[];
  readonly #snapshots: Snapshots;
  #voters: readonly Voter[];
  /** Base offset of the batch with the KRaftVoters record; 0 for a snapshot, -1 for the bootstrap voters. */
  #sourceOffset = -1;

  constructor(bootstrap: readonly Voter[], log: RaftLog, snapshots: Snapshots) {
    this.#snapshots = snapshots;
    this.#bootstrap = bootstrap;
    this.#voters = bootstrap;
    this.load(log);
  }

  get voters(): readonly Voter[] {
    return this.#voters;
  }

  /** False until a leader has written the bootstrap voters to the log. */
  get isInLog(): boolean {
    return this.#sourceOffset >= 0;
  }

  byId(id: number): Voter | undefined {
    return this.#voters.find((voter) => voter.id === id);
  }

  has({ id, directoryId }: ReplicaKey): boolean {
    return this.byId(id)?.directoryId === directoryId;
  }

  /** A voter set takes effect when it is appended, before it is committed (KIP-853). */
  onAppend(batch: Batch): void {
    const voters = batch.control ? votersIn(batch) : null;
    if (voters === null) return;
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

/** The control batches between `endOffset` and the latest snapshot, newest first, and then the first batch of that snapshot. */
export function* controlBatchesBefore(
  endOffset: number,
  log: RaftLog,
  snapshots: Snapshots,
): Generator<Batch> {
  const { latest } = snapshots;
  for (const batch of log.controlBatches(endOffset)) {
    if (batch.baseOffset < (latest?.endOffset ?? 0)) break;
    yield batch;
  }
  const [header] = latest === null ? [] : snapshots.batches(latest);
  if (header !== undefined) yield header;
}

/** The last voter set in a control batch, or null. Throws MalformedError for invalid control records. */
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
