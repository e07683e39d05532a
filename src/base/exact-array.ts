/**
 * Arrays without spare capacity. V8 reserves 17 elements for an empty array at the first `push`,
 * and most lists have three.
 */

/**
 * Returns `length` elements, each the result of `next(source)`. `next` may throw before a large
 * array is allocated.
 */
export function exactArray<S, T>(length: number, source: S, next: (source: S) => T): T[] {
  if (length === 0) return [];
  if (length === 1) return [next(source)];
  if (length === 2) return [next(source), next(source)];
  const elements = [next(source), next(source), next(source)];
  while (elements.length < length) elements.push(next(source));
  return elements;
}
