/**
 * Rows of which the table keeps one version while they grow. Each of their entries ends with its offset, so the value at an
 * earlier offset is a prefix.
 */

import { readUint48, UINT48_BYTES } from "../../../base/uint48.ts";
import { listAt } from "./first-pages.ts";
import { isFirstPagesKey, isSharedPagesKey, type RowKey } from "./row-key.ts";
import { sharedPagesAt } from "./shared-pages.ts";

interface GrowingRows {
  /** The value as it was at `offset`. */
  valueAt(value: Uint8Array, offset: number): Uint8Array;
}

const FIRST_PAGES: GrowingRows = { valueAt: listAt };
const SHARED_PAGES: GrowingRows = { valueAt: sharedPagesAt };

/** Undefined for a row that has a version for each change. */
export function growingRowsOf(key: RowKey): GrowingRows | undefined {
  if (isFirstPagesKey(key)) return FIRST_PAGES;
  return isSharedPagesKey(key) ? SHARED_PAGES : undefined;
}

/** The offset of the last entry. */
export function lastOffsetOf(value: Uint8Array): number {
  return readUint48(value, value.length - UINT48_BYTES);
}
