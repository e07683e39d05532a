const MAX_SIZE = 64;

/**
 * Splits items into groups of 1, 2, 4 and so on up to 64, for reading in bulk. The groups start
 * small because the caller may need only the first few items. `items` is consumed lazily.
 */
export function* growingGroups<T>(items: Iterable<T>): Generator<readonly T[]> {
  let size = 1;
  let group: T[] = [];
  for (const item of items) {
    group.push(item);
    if (group.length < size) continue;
    yield group;
    group = [];
    size = Math.min(size * 2, MAX_SIZE);
  }
  if (group.length > 0) yield group;
}
