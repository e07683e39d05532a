/**
 * The stored state of a partition: all fields but its replicas and directories. It begins with a
 * byte of marks, so that a search need not decode it. The codec is written by hand because states
 * are read and written by the thousand.
 */

import type { ByteReader } from "../../../base/byte-reader.ts";
import type { ByteWriter } from "../../../base/byte-writer.ts";
import { exactArray } from "../../../base/exact-array.ts";
import { type Uuid, ZERO_UUID } from "../../../base/uuid.ts";
import type { PartitionState, ReplicaHistory } from "../../model/metadata-view.ts";
import { markBitsOf } from "../../model/partition-mark.ts";

/** Flags of fields that differ from their usual value. */
const ISR_IS_NOT_REPLICAS = 1;
const ELR = 2;
const LAST_KNOWN_ELR = 4;
const REMOVING = 8;
const ADDING = 16;
const RECOVERING = 32;
const HISTORY = 64;

/** Writes the size of the state, and the state. Fields with their usual value are omitted. */
export function writeState(writer: ByteWriter, partition: PartitionState): void {
  const start = writer.length;
  const { replicas, isr, elr, lastKnownElr } = partition;
  const { removingReplicas, addingReplicas, leaderRecoveryState, history } = partition;
  const flags =
    (equalIds(isr, replicas) ? 0 : ISR_IS_NOT_REPLICAS) |
    (elr.length > 0 ? ELR : 0) |
    (lastKnownElr.length > 0 ? LAST_KNOWN_ELR : 0) |
    (removingReplicas.length > 0 ? REMOVING : 0) |
    (addingReplicas.length > 0 ? ADDING : 0) |
    (leaderRecoveryState !== 0 ? RECOVERING : 0) |
    (history !== undefined ? HISTORY : 0);
  writer.int8(markBitsOf(partition));
  writer.int8(flags);
  if (flags & ISR_IS_NOT_REPLICAS) writeIds(writer, isr);
  if (flags & ELR) writeIds(writer, elr);
  if (flags & LAST_KNOWN_ELR) writeIds(writer, lastKnownElr);
  if (flags & REMOVING) writeIds(writer, removingReplicas);
  if (flags & ADDING) writeIds(writer, addingReplicas);
  if (flags & RECOVERING) writer.int8(leaderRecoveryState);
  writer.uvarint(partition.leader + 1);
  writer.uvarint(partition.leaderEpoch);
  writer.uvarint(partition.partitionEpoch);
  if (history !== undefined) writeHistory(writer, history);
  writer.insertSize(start);
}

const HAS_DIRECTORY = 1;
const IS_EMPTIED = 2;

function writeHistory(writer: ByteWriter, history: readonly ReplicaHistory[]): void {
  writer.uvarint(history.length);
  for (const { brokerId, leftIsrEpoch, dataDirectory, isEmptied } of history) {
    const hasDirectory = dataDirectory !== ZERO_UUID;
    writer.int8((hasDirectory ? HAS_DIRECTORY : 0) | (isEmptied ? IS_EMPTIED : 0));
    writer.uvarint(brokerId);
    writer.uvarint(leftIsrEpoch);
    if (hasDirectory) writer.uuid(dataDirectory);
  }
}

function readReplicaHistory(reader: ByteReader): ReplicaHistory {
  const flags = reader.int8();
  return {
    brokerId: reader.uvarint(),
    leftIsrEpoch: reader.uvarint(),
    dataDirectory: flags & HAS_DIRECTORY ? reader.uuid() : ZERO_UUID,
    isEmptied: (flags & IS_EMPTIED) !== 0,
  };
}

const NO_IDS: readonly number[] = [];

/** Reads a state from the position after its size. */
export function readState(
  reader: ByteReader,
  replicas: number[],
  directories: Uuid[],
): PartitionState {
  reader.skip(1);
  const flags = reader.int8();
  return {
    replicas,
    directories,
    isr: flags & ISR_IS_NOT_REPLICAS ? readIds(reader) : replicas,
    elr: flags & ELR ? readIds(reader) : NO_IDS,
    lastKnownElr: flags & LAST_KNOWN_ELR ? readIds(reader) : NO_IDS,
    removingReplicas: flags & REMOVING ? readIds(reader) : NO_IDS,
    addingReplicas: flags & ADDING ? readIds(reader) : NO_IDS,
    leaderRecoveryState: flags & RECOVERING ? reader.int8() : 0,
    leader: reader.uvarint() - 1,
    leaderEpoch: reader.uvarint(),
    partitionEpoch: reader.uvarint(),
    history: flags & HISTORY ? exactArray(reader.uvarint(), reader, readReplicaHistory) : undefined,
  };
}

export function writeIds(writer: ByteWriter, ids: readonly number[]): void {
  writer.uvarint(ids.length);
  // The last known leader can be -1.
  for (const id of ids) writer.uvarint(id >>> 0);
}

export function readIds(reader: ByteReader): number[] {
  return exactArray(reader.uvarint(), reader, readId);
}

const readId = (reader: ByteReader): number => reader.uvarint() | 0;

function equalIds(a: readonly number[], b: readonly number[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every((id, i) => id === b[i]);
}
