/** Sets of message indices as ascending [first, last] pairs, both inclusive. */

/** Ascending pairs with gaps between them. */
export type Ranges = readonly (readonly [first: number, last: number])[];

/** Number of indices in the ranges. */
export function countOf(ranges: Ranges): number {
  return ranges.reduce((count, [first, last]) => count + last - first + 1, 0);
}

/** The indices of `wanted` that are missing in `present`: lost messages. */
export function missingFrom(present: Ranges, wanted: Ranges): number[] {
  const held = new Set(indicesOf(present));
  return indicesOf(wanted).filter((index) => !held.has(index));
}

function indicesOf(ranges: Ranges): number[] {
  return ranges.flatMap(([first, last]) =>
    Array.from({ length: last - first + 1 }, (_, i) => first + i),
  );
}
