/**
 * Hand-written codecs for the usual PartitionRecords and PartitionChangeRecords, which are nearly
 * all records of a large cluster. They are several times as fast as the derived codecs, which
 * handle reassignments, recovery and unknown tags.
 */

import type { ByteReader } from "../base/byte-reader.ts";
import { type ByteWriter, uvarintBytes } from "../base/byte-writer.ts";
import { exactArray } from "../base/exact-array.ts";
import { MalformedError } from "../base/malformed-error.ts";
import { type Uuid, ZERO_UUID } from "../base/uuid.ts";
import {
  type PartitionChangeRecord,
  type PartitionRecord,
  partitionChangeRecord,
  partitionRecord,
} from "./records/topics.ts";
import type { Init, Schema } from "./schema/schema.ts";

/** A fast codec that handles only the common cases of one message version. */
export interface PartialCodec {
  readonly schema: Schema;
  readonly version: number;
  /**
   * Returns null for a message that it cannot handle, and the caller must then rewind the reader.
   * Throws MalformedError if the input is too short.
   */
  readonly read: (reader: ByteReader) => object | null;
  /** Returns false for a message that it cannot handle. The caller must then rewind the writer. */
  readonly write: (writer: ByteWriter, message: object) => boolean;
}

const Tag = { ISR: 0, LEADER: 1, ELR: 6, LAST_KNOWN_ELR: 7 } as const;
/**
 * The values of a PartitionChangeRecord for an unchanged leader and an unchanged recovery state.
 */
export const SAME_LEADER = -2;
export const SAME_STATE = -1;
const FIRST_VERSION_WITH_ELR = 2;
const ID_BYTES = 4;

function readPartition(reader: ByteReader): PartitionRecord | null {
  const record = {
    partitionId: reader.int32(),
    topicId: reader.uuid(),
    replicas: readIds(reader, readCount(reader)),
    isr: readIds(reader, readCount(reader)),
    removingReplicas: readIds(reader, readCount(reader)),
    addingReplicas: readIds(reader, readCount(reader)),
    leader: reader.int32(),
    leaderRecoveryState: 0,
    leaderEpoch: reader.int32(),
    partitionEpoch: reader.int32(),
    directories: exactArray(readCount(reader), reader, readDirectory),
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  return reader.uvarint() === 0 ? record : null;
}

function writePartition(writer: ByteWriter, record: Init<typeof partitionRecord>): boolean {
  if (record.leaderRecoveryState || record.eligibleLeaderReplicas || record.lastKnownElr)
    return false;
  const { directories = [] } = record;
  writer.int32(record.partitionId ?? -1);
  writer.uuid(record.topicId ?? ZERO_UUID);
  writeIds(writer, record.replicas);
  writeIds(writer, record.isr);
  writeIds(writer, record.removingReplicas);
  writeIds(writer, record.addingReplicas);
  writer.int32(record.leader ?? -1);
  writer.int32(record.leaderEpoch ?? -1);
  writer.int32(record.partitionEpoch ?? -1);
  writer.uvarint(directories.length + 1);
  for (const directory of directories) writer.uuid(directory);
  writer.uvarint(0);
  return true;
}

function readChange(reader: ByteReader, version: number): PartitionChangeRecord | null {
  const record: { -readonly [K in keyof PartitionChangeRecord]: PartitionChangeRecord[K] } = {
    partitionId: reader.int32(),
    topicId: reader.uuid(),
    isr: null,
    leader: SAME_LEADER,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: SAME_STATE,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  };
  const hasElr = version >= FIRST_VERSION_WITH_ELR;
  for (let left = reader.uvarint(), previous = -1; left > 0; left--) {
    const tag = reader.uvarint();
    const end = reader.uvarint() + reader.position;
    if (tag === Tag.ISR) record.isr = readNullableIds(reader);
    else if (tag === Tag.LEADER) record.leader = reader.int32();
    else if (tag === Tag.ELR && hasElr) record.eligibleLeaderReplicas = readNullableIds(reader);
    else if (tag === Tag.LAST_KNOWN_ELR && hasElr) record.lastKnownElr = readNullableIds(reader);
    else return null;
    if (tag <= previous || reader.position !== end) return null;
    previous = tag;
  }
  return record;
}

function writeChange(
  writer: ByteWriter,
  record: Init<typeof partitionChangeRecord>,
  version: number,
): boolean {
  const { isr, leader = SAME_LEADER, eligibleLeaderReplicas: elr, lastKnownElr } = record;
  if (record.replicas || record.removingReplicas || record.addingReplicas || record.directories)
    return false;
  if ((record.leaderRecoveryState ?? SAME_STATE) !== SAME_STATE) return false;
  if ((elr || lastKnownElr) && version < FIRST_VERSION_WITH_ELR) return false;
  const hasLeader = leader !== SAME_LEADER;
  writer.int32(record.partitionId ?? -1);
  writer.uuid(record.topicId ?? ZERO_UUID);
  writer.uvarint((isr ? 1 : 0) + (hasLeader ? 1 : 0) + (elr ? 1 : 0) + (lastKnownElr ? 1 : 0));
  if (isr) writeTaggedIds(writer, Tag.ISR, isr);
  if (hasLeader) {
    writer.uvarint(Tag.LEADER);
    writer.uvarint(ID_BYTES);
    writer.int32(leader);
  }
  if (elr) writeTaggedIds(writer, Tag.ELR, elr);
  if (lastKnownElr) writeTaggedIds(writer, Tag.LAST_KNOWN_ELR, lastKnownElr);
  return true;
}

/** The length of a compact array that cannot be null. */
function readCount(reader: ByteReader): number {
  const count = reader.uvarint() - 1;
  if (count < 0) throw new MalformedError("PartitionRecord: length -1 is not allowed");
  return count;
}

function readNullableIds(reader: ByteReader): number[] | null {
  const count = reader.uvarint() - 1;
  return count < 0 ? null : readIds(reader, count);
}

function readIds(reader: ByteReader, count: number): number[] {
  return exactArray(count, reader, readId);
}

const readId = (reader: ByteReader): number => reader.int32();
const readDirectory = (reader: ByteReader): Uuid => reader.uuid();

function writeTaggedIds(writer: ByteWriter, tag: number, ids: readonly number[]): void {
  writer.uvarint(tag);
  writer.uvarint(uvarintBytes(ids.length + 1) + ID_BYTES * ids.length);
  writeIds(writer, ids);
}

function writeIds(writer: ByteWriter, ids: readonly number[] = []): void {
  writer.uvarint(ids.length + 1);
  for (const id of ids) writer.int32(id);
}

/** The hand-written codecs, for the record versions that have directories (KIP-858). */
export const PARTITION_RECORDS: readonly PartialCodec[] = [1, 2].flatMap(
  (version): PartialCodec[] => [
    { schema: partitionRecord, version, read: readPartition, write: writePartition },
    {
      schema: partitionChangeRecord,
      version,
      read: (reader) => readChange(reader, version),
      write: (writer, record) => writeChange(writer, record, version),
    },
  ],
);
