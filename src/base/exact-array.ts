/**
 * Builds short arrays without spare capacity. The first `push` to an empty array makes V8 reserve
 * 17 elements, but most of our lists have only three.
 */

/**
 * Calls `next(source)` `length` times, and returns the results. Nothing is allocated up front, so
 * with a bogus length, `next` can throw before much memory is used.
 */
export function exactArray<S, T>(length: number, source: S, next: (source: S) => T): T[] {
  if (length === 0) return [];
  if (length === 1) return [next(source)];
  if (length === 2) return [next(source), next(source)];
  const elements = [next(source), next(source), next(source)];
  while (elements.length < length) elements.push(next(source));
  return elements;
}
