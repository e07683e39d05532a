/**
 * Rows of which the table keeps one version while they grow. Each of their entries ends with its offset, so the value at an
 * earlier offset is a prefix.
 */

import { allocateBytes } from "../../../base/byte-slab.ts";
import { readUint48, UINT48_BYTES, writeUint48 } from "../../../base/uint48.ts";
import { listAt } from "./first-pages.ts";
import {
  FIRST_PAGES_KEY_LENGTH,
  isFirstPagesKey,
  isSharedPagesKey,
  type KeyRange,
  KeyRanges,
  type RowKey,
  SHARED_PAGES_KEY_LENGTH,
} from "./row-key.ts";
import { sharedPagesAt } from "./shared-pages.ts";

/** The rows in `range` whose keys have this length. */
export interface GrowingRows {
  readonly range: KeyRange;
  readonly keyLength: number;
  /** The value as it was at `offset`. */
  valueAt(value: Uint8Array, offset: number): Uint8Array;
}

const FIRST_PAGES: GrowingRows = {
  range: KeyRanges.pagesOfBrokers,
  keyLength: FIRST_PAGES_KEY_LENGTH,
  valueAt: listAt,
};
const SHARED_PAGES: GrowingRows = {
  range: KeyRanges.pages,
  keyLength: SHARED_PAGES_KEY_LENGTH,
  valueAt: sharedPagesAt,
};

export const GROWING_ROWS: readonly GrowingRows[] = [FIRST_PAGES, SHARED_PAGES];

/** Undefined for a row that has a version for each change. */
export function growingRowsOf(key: RowKey): GrowingRows | undefined {
  if (isFirstPagesKey(key)) return FIRST_PAGES;
  return isSharedPagesKey(key) ? SHARED_PAGES : undefined;
}

/** The offset of the last entry. */
export function lastOffsetOf(value: Uint8Array): number {
  return readUint48(value, value.length - UINT48_BYTES);
}

/** An offset as it is encoded at the end of an entry. The byte order is the numeric order. */
export function offsetBytes(offset: number): Uint8Array {
  const bytes = allocateBytes(UINT48_BYTES);
  writeUint48(bytes, 0, offset);
  return bytes;
}
