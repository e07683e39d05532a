/**
 * A row of an index of pages: the topics whose first page contains a broker or has a mark, for topic ids with the same
 * prefix. Such topics were created together, and most have a single page; one row for each of them would be half of the
 * rows that their creation writes.
 *
 * The value is a list of entries in the order in which they were added, each with its offset. So the value at an earlier
 * offset is a prefix of the list.
 */

import { AssertionError, assert } from "../../../base/assert.ts";
import { allocateBytes } from "../../../base/byte-slab.ts";
import { readUint48, UINT48_BYTES, writeUint48 } from "../../../base/uint48.ts";
import type { Uuid } from "../../../base/uuid.ts";
import type { RowFormat } from "./row-format.ts";
import { ID_GROUP_CHARS } from "./row-key.ts";

const FORMAT_VERSION = 0;
const HEAD_BYTES = 1;
const UUID_CHARS = 22;
/** The part of a topic id that is not in the key. */
const ID_BYTES = UUID_CHARS - ID_GROUP_CHARS;
const ENTRY_BYTES = ID_BYTES + UINT48_BYTES;

/** Not decoded: every batch that creates a topic appends to the list, and few reads need it. */
export const firstPagesRow: RowFormat<Uint8Array> = {
  encode: (list) => list,
  decode(list) {
    assert(list[0] === FORMAT_VERSION, `Cannot read first pages of format ${list[0]}`);
    return list;
  },
};

/** Appends topics, which are not in the list yet, at `offset`. */
export function appendTopics(
  list: Uint8Array | null,
  topicIds: readonly Uuid[],
  offset: number,
): Uint8Array {
  let at = list === null ? HEAD_BYTES : list.length;
  const longer = allocateBytes(at + topicIds.length * ENTRY_BYTES);
  if (list === null) longer[0] = FORMAT_VERSION;
  else longer.set(list);
  for (const topicId of topicIds) {
    for (let i = 0; i < ID_BYTES; i++) longer[at + i] = topicId.charCodeAt(ID_GROUP_CHARS + i);
    writeUint48(longer, at + ID_BYTES, offset);
    at += ENTRY_BYTES;
  }
  return longer;
}

/** Removes distinct topics, which are in the list. Returns null when it becomes empty. */
export function removeTopics(list: Uint8Array, topicIds: readonly Uuid[]): Uint8Array | null {
  const positions = topicIds.map((topicId) => positionOf(list, topicId));
  const length = list.length - positions.length * ENTRY_BYTES;
  if (length === HEAD_BYTES) return null;
  const shorter = allocateBytes(length);
  let start = 0;
  for (const [removed, end] of [...positions.sort((a, b) => a - b), list.length].entries()) {
    if (end > start) shorter.set(list.subarray(start, end), start - removed * ENTRY_BYTES);
    start = end + ENTRY_BYTES;
  }
  return shorter;
}

/** The topics in the list of the row `key`, by id. */
export function topicIdsIn(list: Uint8Array, key: string): Uuid[] {
  const codes = Array.from(key.slice(-ID_GROUP_CHARS), (character) => character.charCodeAt(0));
  const topicIds: Uuid[] = [];
  for (let at = HEAD_BYTES; at < list.length; at += ENTRY_BYTES) {
    for (let i = 0; i < ID_BYTES; i++) codes[ID_GROUP_CHARS + i] = list[at + i] ?? 0;
    topicIds.push(String.fromCharCode(...codes));
  }
  return topicIds.sort();
}

/** The list as it was at `offset`. */
export function listAt(list: Uint8Array, offset: number): Uint8Array {
  let length = list.length;
  while (length > HEAD_BYTES && readUint48(list, length - UINT48_BYTES) > offset) {
    length -= ENTRY_BYTES;
  }
  return list.subarray(0, length);
}

function positionOf(list: Uint8Array, topicId: Uuid): number {
  for (let at = HEAD_BYTES; at < list.length; at += ENTRY_BYTES) {
    let i = 0;
    while (i < ID_BYTES && list[at + i] === topicId.charCodeAt(ID_GROUP_CHARS + i)) i += 1;
    if (i === ID_BYTES) return at;
  }
  throw new AssertionError(`Cannot remove ${topicId} from a list of first pages: unknown`);
}
