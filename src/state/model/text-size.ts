/**
 * Estimates the size of items such as configs and ACLs. Clients can put very long strings in them,
 * so counting items is not enough to bound a page of results or the work of an event.
 */

import { countSteps, type Steps } from "../../base/steps.ts";

/** A page of results ends once its items add up to this size. */
export const MAX_PAGE_SIZE = 1024 * 1024;
/** Limits on the number of items already allow for this many bytes of text in each. */
const ORDINARY_ITEM_SIZE = 512;
/** Parsing and serializing this much takes about one unit of the work budget. */
export const SIZE_PER_STEP = 128;
const NOT_PRINTABLE_ASCII = /[^ -~]/;
/** JSON needs six bytes for a control character. */
const MAX_CHARACTER_SIZE = 6;
/** The bytes that we assume for a number or a short field name, including punctuation. */
const SIZE_PER_VALUE = 8;
/** The approximate memory for an ordinary config or ACL in a response, before it is encoded. */
export const RESPONSE_ENTRY_BYTES = 256;

/** Estimates by how many bytes of JSON an item's strings exceed `ORDINARY_ITEM_SIZE`. */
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

/** Estimates how many bytes the strings in a value take as JSON. */
export function textSize(value: unknown): number {
  if (typeof value === "string")
    return value.length * (NOT_PRINTABLE_ASCII.test(value) ? MAX_CHARACTER_SIZE : 1);
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return 0;
  let size = 0;
  for (const part of Array.isArray(value) ? value : Object.values(value)) size += textSize(part);
  return size;
}
