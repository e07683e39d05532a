/**
 * A page: up to 128 partitions of a topic in one row, because storage is billed and searched by row. The first page also
 * contains the name and the partition count of the topic, so that most topics need a single page. Small first pages share
 * rows (`shared-pages.ts`).
 *
 * The codec is written by hand because pages are read and written by the thousand. Directories are stored once for each
 * page and referenced by position; fields with their usual value are omitted. A partition takes about 20 bytes.
 */

import { assert } from "../../../base/assert.ts";
import { ByteReader } from "../../../base/byte-reader.ts";
import { type ByteWriter, encodeBytes } from "../../../base/byte-writer.ts";
import { exactArray } from "../../../base/exact-array.ts";
import { type Uuid, ZERO_UUID } from "../../../base/uuid.ts";
import type { PartitionAt, PartitionState, ReplicaHistory } from "../../model/metadata-view.ts";
import type { RowFormat } from "./row-format.ts";

export const PARTITIONS_PER_PAGE = 128;

/** The topic fields on the first page. */
export interface PagedTopic {
  readonly name: string;
  /** On all pages of the topic. */
  readonly partitionCount: number;
}

export interface PartitionPage {
  /** Null on all pages but the first. */
  readonly topic: PagedTopic | null;
  /** By position in the page; null only while the records of a topic are incomplete. */
  readonly partitions: readonly (PartitionState | null)[];
}

/** The number of the page that contains the partition. */
export function pageOf(partitionIndex: number): number {
  return Math.floor(partitionIndex / PARTITIONS_PER_PAGE);
}

/** The partitions of a page with their indexes in the topic; none when the page does not exist. */
export function partitionsOn(
  content: PartitionPage | null,
  topicId: Uuid,
  page: number,
): PartitionAt[] {
  const found: PartitionAt[] = [];
  let partitionIndex = page * PARTITIONS_PER_PAGE;
  for (const partition of content?.partitions ?? []) {
    if (partition !== null) found.push({ topicId, partitionIndex, partition });
    partitionIndex += 1;
  }
  return found;
}

const FORMAT_VERSION = 1;
const UUID_BYTES = 16;

/** Flags of fields that differ from their usual value. ABSENT has no other fields. */
const ISR_IS_NOT_REPLICAS = 1;
const ELR = 2;
const LAST_KNOWN_ELR = 4;
const REMOVING = 8;
const ADDING = 16;
const RECOVERING = 32;
const ABSENT = 64;
/** The highest bit of a signed byte. */
const HISTORY = -128;

export const partitionPage: RowFormat<PartitionPage> = {
  encode({ topic, partitions }) {
    return encodeBytes((writer) => {
      writer.int8(FORMAT_VERSION);
      writeTopic(writer, topic);
      const positions = new Map<Uuid, number>();
      writeDirectories(writer, partitions, positions);
      writePartitions(writer, partitions, positions);
    });
  },
  decode: (value) => new StoredPage(value),
};

/** A stored page, whose partitions are decoded on first access; reads of topic names do not need them. */
class StoredPage implements PartitionPage {
  readonly topic: PagedTopic | null;
  /** The directories and the partitions. */
  readonly #rest: Uint8Array;
  #partitions: PartitionPage["partitions"] | null = null;

  constructor(value: Uint8Array) {
    const reader = new ByteReader(value);
    const version = reader.int8();
    assert(version === FORMAT_VERSION, `Cannot read a page of format ${version}`);
    this.topic = readTopic(reader);
    this.#rest = value.subarray(value.length - reader.remaining);
  }

  get partitions(): PartitionPage["partitions"] {
    if (this.#partitions === null) {
      const reader = new ByteReader(this.#rest);
      this.#partitions = readPartitions(reader, readDirectories(reader));
    }
    return this.#partitions;
  }

  get firstReplicaCount(): number {
    const reader = new ByteReader(this.#rest);
    reader.skip(UUID_BYTES * reader.uvarint());
    return reader.uvarint() === 0 || reader.int8() === ABSENT ? 0 : reader.uvarint();
  }
}

/** The number of replicas of the first partition of a page, or 0 without one. Decodes no partition. */
export function firstReplicaCount(page: PartitionPage | null): number {
  if (page instanceof StoredPage) return page.firstReplicaCount;
  return page?.partitions[0]?.replicas.length ?? 0;
}

export function writeTopic(writer: ByteWriter, topic: PagedTopic | null): void {
  writer.int8(topic === null ? 0 : 1);
  if (topic === null) return;
  const start = writer.length;
  writer.utf8(topic.name);
  writer.insertSize(start);
  writer.uvarint(topic.partitionCount);
}

export function readTopic(reader: ByteReader): PagedTopic | null {
  if (reader.int8() === 0) return null;
  return { name: reader.utf8(reader.uvarint()), partitionCount: reader.uvarint() };
}

/** Reads the partitions, which are the rest of the reader's bytes. */
export function readPartitions(
  reader: ByteReader,
  directories: readonly Uuid[],
): PartitionPage["partitions"] {
  const partitions = exactArray(reader.uvarint(), directories, (all) => readPartition(reader, all));
  assert(reader.remaining === 0, `Cannot read a page: ${reader.remaining} bytes left`);
  return partitions;
}

/** Writes the directories that `positions` does not contain yet, and adds them to it. */
export function writeDirectories(
  writer: ByteWriter,
  partitions: PartitionPage["partitions"],
  positions: Map<Uuid, number>,
): void {
  const start = writer.length;
  const known = positions.size;
  for (const partition of partitions) {
    for (const directory of partition?.directories ?? []) {
      if (positions.has(directory)) continue;
      positions.set(directory, positions.size);
      writer.uuid(directory);
    }
  }
  writer.insertUvarint(start, positions.size - known);
}

/** Writes partitions whose directories have these positions. */
export function writePartitions(
  writer: ByteWriter,
  partitions: PartitionPage["partitions"],
  positions: ReadonlyMap<Uuid, number>,
): void {
  writer.uvarint(partitions.length);
  for (const partition of partitions) {
    if (partition === null) writer.int8(ABSENT);
    else writePartition(writer, partition, positions);
  }
}

function writePartition(
  writer: ByteWriter,
  partition: PartitionState,
  positions: ReadonlyMap<Uuid, number>,
): void {
  const { replicas, directories, isr, elr, lastKnownElr } = partition;
  const { removingReplicas, addingReplicas, leaderRecoveryState, history } = partition;
  const flags =
    (equalIds(isr, replicas) ? 0 : ISR_IS_NOT_REPLICAS) |
    (elr.length > 0 ? ELR : 0) |
    (lastKnownElr.length > 0 ? LAST_KNOWN_ELR : 0) |
    (removingReplicas.length > 0 ? REMOVING : 0) |
    (addingReplicas.length > 0 ? ADDING : 0) |
    (leaderRecoveryState !== 0 ? RECOVERING : 0) |
    (history !== undefined ? HISTORY : 0);
  writer.int8(flags);
  writeIds(writer, replicas);
  for (const directory of directories) writer.uvarint(positions.get(directory) ?? 0);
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

function readPartition(reader: ByteReader, directories: readonly Uuid[]): PartitionState | null {
  const flags = reader.int8();
  if (flags === ABSENT) return null;
  const replicas = readIds(reader);
  return {
    replicas,
    directories: replicas.map(() => directories[reader.uvarint()] ?? ""),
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

function writeIds(writer: ByteWriter, ids: readonly number[]): void {
  writer.uvarint(ids.length);
  // The last known leader can be -1.
  for (const id of ids) writer.uvarint(id >>> 0);
}

function readIds(reader: ByteReader): number[] {
  return exactArray(reader.uvarint(), reader, readId);
}

const readId = (reader: ByteReader): number => reader.uvarint() | 0;
const readDirectory = (reader: ByteReader): Uuid => reader.uuid();

/** Reads what `writeDirectories` has written. */
export function readDirectories(reader: ByteReader): Uuid[] {
  return exactArray(reader.uvarint(), reader, readDirectory);
}

function equalIds(a: readonly number[], b: readonly number[]): boolean {
  if (a === b) return true;
  return a.length === b.length && a.every((id, i) => id === b[i]);
}
