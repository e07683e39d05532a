/**
 * A row with the pages of up to seven small topics that were created together. A failed broker changes all of them, and a row
 * costs more to read and write than the partitions in it.
 *
 * Each entry has its size, the topic id, the directories that no earlier entry has, the page, and the offset of its last change.
 * A new entry is appended, so the value at an earlier offset is a prefix of the row as long as it only grows.
 */

import { assert } from "../../../base/assert.ts";
import { ByteReader } from "../../../base/byte-reader.ts";
import { type ByteWriter, encodeBytes } from "../../../base/byte-writer.ts";
import { readUint48, UINT48_BYTES } from "../../../base/uint48.ts";
import type { Uuid } from "../../../base/uuid.ts";
import {
  type PartitionPage,
  readDirectories,
  readPartitions,
  readTopic,
  writeDirectories,
  writePartitions,
  writeTopic,
} from "./partition-page.ts";
import type { RowFormat } from "./row-format.ts";

/** The only page of a topic. */
export interface SharedPage extends PartitionPage {
  readonly topicId: Uuid;
  /** The offset of its last change. */
  readonly offset: number;
}

const FORMAT_VERSION = 0;
const HEAD_BYTES = 1;
/** Limits the size of a row, which is written again for each change of one of its partitions. */
const MAX_REPLICAS = 64;

/** Whether a page is small and has all partitions of its topic. */
export function isSharable({ topic, partitions }: PartitionPage): boolean {
  if (topic?.partitionCount !== partitions.length) return false;
  let replicas = 0;
  for (const partition of partitions) {
    if (partition === null) return false;
    replicas += Math.max(partition.replicas.length, 1);
  }
  return replicas <= MAX_REPLICAS;
}

/** The page of a topic in a row, which may not exist. */
export function findShared(pages: readonly SharedPage[] | null, topicId: Uuid): SharedPage | null {
  if (pages !== null) for (const page of pages) if (page.topicId === topicId) return page;
  return null;
}

export const sharedPagesRow: RowFormat<readonly SharedPage[]> = {
  encode: (pages) =>
    encodeBytes((writer) => {
      const positions = new Map<Uuid, number>();
      const copied = StoredEntry.copyUnchanged(writer, pages, positions);
      for (const page of pages.slice(copied)) writeEntry(writer, page, positions);
    }),
  decode(bytes) {
    const reader = new ByteReader(bytes);
    const version = reader.int8();
    assert(version === FORMAT_VERSION, `Cannot read shared pages of format ${version}`);
    const row: StoredRow = { bytes, directories: [] };
    const pages: SharedPage[] = [];
    while (reader.remaining > 0) pages.push(new StoredEntry(row, reader, pages.length));
    return pages;
  },
};

/** The row as it was at `offset`, if it has only grown since then. */
export function sharedPagesAt(bytes: Uint8Array, offset: number): Uint8Array {
  const reader = new ByteReader(bytes, HEAD_BYTES);
  while (reader.remaining > 0) {
    const start = reader.position;
    reader.skip(reader.uvarint());
    if (readUint48(bytes, reader.position - UINT48_BYTES) > offset) return bytes.subarray(0, start);
  }
  return bytes;
}

function writeEntry(writer: ByteWriter, page: SharedPage, positions: Map<Uuid, number>): void {
  const start = writer.length;
  writer.uuid(page.topicId);
  writeDirectories(writer, page.partitions, positions);
  writeTopic(writer, page.topic);
  writePartitions(writer, page.partitions, positions);
  writer.uint48(page.offset);
  writer.insertSize(start);
}

interface StoredRow {
  readonly bytes: Uint8Array;
  /** Of all entries, by position. */
  readonly directories: Uuid[];
}

/** A stored page, which is decoded on first access: most reads and changes need one page of a row. */
class StoredEntry implements SharedPage {
  readonly topicId: Uuid;
  readonly #row: StoredRow;
  /** The number of entries before this one. */
  readonly #index: number;
  /** The number of directories in this entry and those before it. */
  readonly #directoryCount: number;
  readonly #pageStart: number;
  readonly #end: number;
  #page: PartitionPage | null = null;

  /** Leaves the reader at the next entry. */
  constructor(row: StoredRow, reader: ByteReader, index: number) {
    this.#row = row;
    this.#index = index;
    this.#end = reader.uvarint() + reader.position;
    this.topicId = reader.uuid();
    for (const directory of readDirectories(reader)) row.directories.push(directory);
    this.#directoryCount = row.directories.length;
    this.#pageStart = reader.skip(this.#end - reader.position);
  }

  /** Writes the head of a row and the entries at its start that are still in their stored places. Returns their number. */
  static copyUnchanged(
    writer: ByteWriter,
    pages: readonly SharedPage[],
    positions: Map<Uuid, number>,
  ): number {
    let last: StoredEntry | null = null;
    let count = 0;
    for (const page of pages) {
      if (!(page instanceof StoredEntry) || page.#index !== count) break;
      if (last !== null && last.#row !== page.#row) break;
      last = page;
      count += 1;
    }
    if (last === null) {
      writer.int8(FORMAT_VERSION);
      return 0;
    }
    const { bytes, directories } = last.#row;
    writer.raw(bytes.subarray(0, last.#end));
    for (let i = 0; i < last.#directoryCount; i++) positions.set(directories[i] ?? "", i);
    return count;
  }

  get offset(): number {
    return readUint48(this.#row.bytes, this.#end - UINT48_BYTES);
  }

  get topic(): PartitionPage["topic"] {
    return this.#decoded().topic;
  }

  get partitions(): PartitionPage["partitions"] {
    return this.#decoded().partitions;
  }

  #decoded(): PartitionPage {
    if (this.#page === null) {
      const { bytes, directories } = this.#row;
      const reader = new ByteReader(bytes, this.#pageStart, this.#end - UINT48_BYTES);
      this.#page = { topic: readTopic(reader), partitions: readPartitions(reader, directories) };
    }
    return this.#page;
  }
}
