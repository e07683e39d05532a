const MAX_SIZE = 64;

/**
 * Groups items that are read together. The groups grow from one item to 64, because the consumer
 * may need only the first items. An item is taken from `items` when its group is.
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
