/**
 * Builds short histories for the tests of invariants. Defaults describe a follower in epoch 1 of
 * three voters.
 */

import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
  recordSchema,
} from "../../../src/protocol/metadata-record.ts";
import type { TopicInput, TopicOperation, TopicOutput } from "../linear/topic-model.ts";
import type { LogChange } from "../storage/disk.ts";
import {
  type Acknowledgement,
  type CommittedEntry,
  type Entry,
  type FinalReplica,
  type FinalWorld,
  InvariantBroken,
  type LoggedVoters,
  type LogOfEntries,
  type ReplicaView,
} from "../world/observation.ts";

/** Two arbitrary topic ids. */
export const TOPIC_A = "TopicAAAAAAAAAAAAAAAAA";
export const TOPIC_B = "TopicBBBBBBBBBBBBBBBBA";

/** Returns the name of the invariant that `observe` breaks, and the fact in its message. */
export function broken(observe: () => void): [invariant: string, fact: string] {
  try {
    observe();
  } catch (error) {
    if (error instanceof InvariantBroken) return [error.invariant, error.fact];
    throw error;
  }
  throw new Error("no invariant was broken");
}

interface Written {
  readonly epoch: number;
  /** Number of records, 1 by default. */
  readonly size?: number;
  /** Distinguishes batches with the same offset and epoch. */
  readonly checksum?: number;
  readonly control?: boolean;
}

function entry(baseOffset: number, written: Written): Entry {
  const { epoch, size = 1, checksum = 0, control = false } = written;
  return { baseOffset, lastOffset: baseOffset + size - 1, epoch, control, checksum };
}

/** A log that a test may change. */
export class TestLog implements LogOfEntries {
  readonly entries: Entry[] = [];

  get endOffset(): number {
    return (this.entries.at(-1)?.lastOffset ?? -1) + 1;
  }

  entryAt(baseOffset: number): Entry | null {
    return this.entries.find((each) => each.baseOffset === baseOffset) ?? null;
  }

  entryBefore(baseOffset: number): Entry | null {
    return this.entries.findLast((each) => each.baseOffset < baseOffset) ?? null;
  }
}

/** A log with these batches; a number stands for a batch with one record in that epoch. */
export function logOf(...batches: readonly (number | Written)[]): TestLog {
  const log = new TestLog();
  for (const batch of batches) {
    const written = typeof batch === "number" ? { epoch: batch } : batch;
    log.entries.push(entry(log.endOffset, written));
  }
  return log;
}

function epochOf({ entries = [] }: Partial<TestLog>, offset: number): number {
  return entries.findLast(({ baseOffset }) => baseOffset <= offset)?.epoch ?? 0;
}

/** A voter set of controllers with their first disks. */
export function loggedVoters(offset: number, ids: readonly number[]): LoggedVoters {
  return { offset, voters: ids.map((id) => ({ id, directoryId: "first" })) };
}

/**
 * The view of a controller. By default a leader names itself as the leader and a candidate has
 * voted for itself.
 */
export function view(overrides: Partial<ReplicaView> = {}): ReplicaView {
  const { id = 1, role = "follower", epoch = 1, log = logOf(), voters = [1, 2, 3] } = overrides;
  const others = { leader: id, follower: id === 2 ? 3 : 2 };
  return {
    id,
    directoryId: overrides.hasLostDisk ? "new" : "first",
    instance: 1,
    role,
    epoch,
    leaderId: role === "leader" || role === "follower" ? others[role] : -1,
    highWatermark: 0,
    epochStartOffset: -1,
    storedEpoch: epoch,
    fetchTimeoutMs: 2000,
    votedId: role === "candidate" ? id : -1,
    voters,
    voterSets: [loggedVoters(-1, voters)],
    log,
    durableEndOffset: log.endOffset,
    changes: [],
    stateLastOffset: -1,
    stateEpoch: epochOf(log, overrides.stateLastOffset ?? -1),
    stateDigest: 0,
    stateOrigin: 0,
    logStartOffset: 0,
    oldestSnapshotOffset: null,
    snapshotExpiryMs: 0,
    latestRightTimeMs: 0,
    isApplied: true,
    work: 0,
    workBudget: 5000,
    openCalls: 0,
    atMs: 0,
    clockMs: 0,
    quorumOffsetMs: 0,
    lastRequestMs: new Map(),
    hasLostDisk: false,
    ...overrides,
  };
}

/** The log change that appended the batch at `baseOffset`. */
export function appended(log: LogOfEntries, baseOffset: number): LogChange {
  const found = log.entryAt(baseOffset);
  if (found === null) throw new Error(`the log has no batch at ${baseOffset}`);
  const { lastOffset, epoch: leaderEpoch, control } = found;
  const recordCount = lastOffset - baseOffset + 1;
  const bytes = new Uint8Array(0);
  const header = { baseOffset, lastOffset, leaderEpoch, control, recordCount, timestampMs: 0 };
  return { kind: "appended", batch: { ...header, bytes } };
}

export function truncated(endOffset: number): LogChange {
  return { kind: "truncated", endOffset };
}

type DataOf<N extends NewRecord["type"]> = Extract<NewRecord, { type: N }>["data"];

/** A record in its newest version. */
export function record<N extends NewRecord["type"]>(type: N, data: DataOf<N>): NewRecord {
  return { type, version: recordSchema(type).maxVersion, data } as unknown as NewRecord;
}

/** A committed batch with these records, by default at offset 0 in epoch 1. */
export function committed(
  records: readonly NewRecord[],
  overrides: Partial<Omit<CommittedEntry, "records">> = {},
): CommittedEntry {
  const { baseOffset = 0, epoch = 1 } = overrides;
  return {
    ...entry(baseOffset, { epoch, size: Math.max(1, records.length) }),
    timestampMs: 0,
    ...overrides,
    records: records.map((each) => decodeRecord(encodeRecord(each))),
  };
}

/** The batch at `baseOffset` as a committed entry. */
export function committedOf(log: LogOfEntries, baseOffset: number): CommittedEntry {
  const found = log.entryAt(baseOffset);
  if (found === null) throw new Error(`the log has no batch at ${baseOffset}`);
  return { ...found, timestampMs: 0, records: [] };
}

/** A response to client 1000 for an operation from moment 1 to moment 2. */
export function acknowledgement(
  input: TopicInput,
  output: TopicOutput,
  { offset = null, ...times }: Partial<TopicOperation> & { readonly offset?: number | null } = {},
): Acknowledgement {
  const operation = { client: 1000, input, output, invokedAt: 1, returnedAt: 2, ...times };
  return { serial: 1, operation, offset };
}

/** A leader that has committed all of its ten records. */
export function finalReplica(overrides: Partial<FinalReplica> = {}): FinalReplica {
  return {
    id: 1,
    role: overrides.id === undefined || overrides.id === 1 ? "leader" : "follower",
    epoch: 1,
    highWatermark: 10,
    logEndOffset: 10,
    logDigest: 77,
    rowsDigest: 88,
    replayedRowsDigest: 88,
    wrongIndexes: [],
    faults: [],
    damage: null,
    ...overrides,
  };
}

/** A world of three controllers with equal state. */
export function finalWorld(overrides: Partial<FinalWorld> = {}): FinalWorld {
  return {
    wrongSnapshots: [],
    replicas: [finalReplica(), finalReplica({ id: 2 }), finalReplica({ id: 3 })],
    brokers: [],
    partitions: [],
    operations: [],
    settings: [],
    leader: null,
    ...overrides,
  };
}
