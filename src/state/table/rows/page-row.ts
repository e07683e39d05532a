/**
 * A row of pages: one page, or those of up to seven small topics that were created together. A
 * chunk is a whole page, or the new states of some partitions of an earlier page.
 */

import { present } from "../../../base/assert.ts";
import { type Uuid, uuidFromBytes } from "../../../base/uuid.ts";
import { chunkStart, withChunk } from "./growing-rows.ts";
import {
  type PageChanges,
  type PartitionPage,
  StoredPage,
  writeChanges,
  writePage,
} from "./partition-page.ts";
import type { RowFormat } from "./row-format.ts";

/**
 * The first byte of a chunk with a whole page. A chunk with changes begins with the number of its
 * page within the row.
 */
const WHOLE_PAGE = 127;
/** That byte and the topic id. */
const HEAD_BYTES = 17;
/** Each read passes over the changes, but each merge adds a version to the table. */
const MIN_CHANGE_BYTES = 1024;
/** Limits the size of a shared row. */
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

/** The chunk of a whole page. */
interface Slot {
  readonly topicId: Uuid;
  readonly start: number;
  readonly end: number;
}

export class PageRow {
  static readonly EMPTY = new PageRow(new Uint8Array(0), []);
  readonly bytes: Uint8Array;
  readonly slots: readonly Slot[];

  constructor(bytes: Uint8Array, slots: readonly Slot[]) {
    this.bytes = bytes;
    this.slots = slots;
  }

  /** True when the changes should be merged into their pages. */
  get isLong(): boolean {
    const pageBytes = this.slots.reduce((sum, { start, end }) => sum + end - start, 0);
    return this.bytes.length - pageBytes > Math.max(MIN_CHANGE_BYTES, pageBytes / 2);
  }

  /**
   * True when no number is left for a further page. Only ids that another program has chosen can
   * fill a row.
   */
  get isFull(): boolean {
    return this.slots.length === WHOLE_PAGE;
  }

  has(topicId: Uuid): boolean {
    return this.#numberOf(topicId) >= 0;
  }

  page(topicId: Uuid): StoredPage | null {
    const number = this.#numberOf(topicId);
    const slot = this.slots[number];
    return slot ? new StoredPage(this.bytes, slot.start + HEAD_BYTES, slot.end, number) : null;
  }

  /** Appends the page of a topic that the row lacks. */
  withPage(topicId: Uuid, page: PartitionPage, offset: number): PageRow {
    const bytes = withChunk(this.bytes, offset, (writer) => {
      writer.int8(WHOLE_PAGE);
      writer.uuid(topicId);
      writePage(writer, page);
    });
    const slot = { topicId, start: this.bytes.length, end: bytes.length };
    return new PageRow(bytes, [...this.slots, slot]);
  }

  /** Appends changes of a page that the row has. */
  withChanges(topicId: Uuid, changes: PageChanges, offset: number): PageRow {
    const bytes = withChunk(this.bytes, offset, (writer) => {
      writer.int8(this.#numberOf(topicId));
      writeChanges(writer, changes);
    });
    return new PageRow(bytes, this.slots);
  }

  /**
   * A row of whole pages only, each with the offset of its last change, and without the page of
   * `withoutId`.
   */
  merged(withoutId?: Uuid): PageRow {
    let row = PageRow.EMPTY;
    for (const { topicId } of this.slots) {
      const page = present(this.page(topicId), "the row has the page");
      if (topicId !== withoutId) row = row.withPage(topicId, page, page.offset);
    }
    return row;
  }

  #numberOf(topicId: Uuid): number {
    return this.slots.findIndex((slot) => slot.topicId === topicId);
  }
}

export const pageRow: RowFormat<PageRow> = {
  encode: (row) => row.bytes,
  decode(bytes) {
    const slots: Slot[] = [];
    for (let end = bytes.length, start = 0; end > 0; end = start) {
      start = chunkStart(bytes, end);
      if (bytes[start] === WHOLE_PAGE)
        slots.push({ topicId: uuidFromBytes(bytes, start + 1), start, end });
    }
    return new PageRow(bytes, slots.reverse());
  },
};
