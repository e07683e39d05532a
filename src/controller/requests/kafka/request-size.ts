/** Measures decoded requests. */

import { SIZE } from "../../../limits/limits.ts";

/**
 * Applies the decoder's limits on elements to a request of the HTTP API, which arrives as an
 * object.
 */
export function isTooLarge(request: object): boolean {
  let elements = 0;
  function exceeds(value: unknown): boolean {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return false;
    if (!Array.isArray(value)) return Object.values(value).some(exceeds);
    elements += value.length;
    return (
      value.length > SIZE.arrayElements || elements > SIZE.requestElements || value.some(exceeds)
    );
  }
  return exceeds(request);
}

/**
 * Counts the entries in a request's arrays, two levels deep: its topics and their partitions, for
 * example.
 */
export function itemCount(request: object): number {
  let items = 0;
  for (const entries of Object.values(request)) {
    if (!Array.isArray(entries)) continue;
    items += entries.length;
    for (const entry of entries) {
      if (typeof entry !== "object" || entry === null) break;
      items += elementCount(entry);
    }
  }
  return items;
}

/** The number of elements in the arrays of a struct. */
function elementCount(struct: object): number {
  let count = 0;
  for (const value of Object.values(struct)) if (Array.isArray(value)) count += value.length;
  return count;
}
