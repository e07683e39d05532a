/**
 * Measures texts whose length clients choose, so that pages and the work budget count their size
 * and not only their number.
 */

import { countSteps, type Steps } from "../../base/steps.ts";

/** A page ends with the item at which it has this size. */
export const MAX_PAGE_SIZE = 1024 * 1024;
/** The limits on the number of items cover this much text in each. */
const ORDINARY_ITEM_SIZE = 512;
/** Parsing and serializing this much takes about one unit of the work budget. */
export const SIZE_PER_STEP = 128;
const NOT_PRINTABLE_ASCII = /[^ -~]/;
/** JSON needs six bytes for a control character. */
const MAX_CHARACTER_SIZE = 6;
/** A number or a short name of a field, with its punctuation. */
const SIZE_PER_VALUE = 8;
/** About the memory of an ordinary config or ACL in a response that is not encoded yet. */
export const RESPONSE_ENTRY_BYTES = 256;

/** About the bytes that the texts in an item take as JSON, beyond those of an ordinary item. */
export function excessSize(item: unknown): number {
  return Math.max(textSize(item) - ORDINARY_ITEM_SIZE, 0);
}

/**
 * Counts the work for an item with long texts, and returns its `excessSize`. An ordinary item takes
 * no step.
 */
export function* measuring(item: unknown): Steps<number> {
  const size = excessSize(item);
  yield* countSteps(Math.floor(size / SIZE_PER_STEP));
  return size;
}

/** Whether a value takes more than about `maxSize` bytes as JSON. Reads no more of it than that. */
export function exceedsSize(value: unknown, maxSize: number): boolean {
  let size = 0;
  function exceeds(part: unknown): boolean {
    size += SIZE_PER_VALUE;
    if (typeof part === "string") size += textSize(part);
    else if (typeof part === "object" && part !== null && !ArrayBuffer.isView(part))
      return (Array.isArray(part) ? part : Object.values(part)).some(exceeds);
    return size > maxSize;
  }
  return exceeds(value);
}

/** About the bytes that the texts in a value take as JSON. */
export function textSize(value: unknown): number {
  if (typeof value === "string")
    return value.length * (NOT_PRINTABLE_ASCII.test(value) ? MAX_CHARACTER_SIZE : 1);
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return 0;
  let size = 0;
  for (const part of Array.isArray(value) ? value : Object.values(value)) size += textSize(part);
  return size;
}
