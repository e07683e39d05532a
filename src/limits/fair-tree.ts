/**
 * Items in nested groups. Groups with the same parent get equal shares, however many subgroups and items each of them has: of
 * the work (deficit round robin), or of the places below a limit.
 */

/** The groups of an item, outermost first. No path of a tree may be the start of another one. */
export type Path = readonly string[];

class Group<T> {
  readonly parent: Group<T> | null;
  readonly name: string;
  /** In the order of their turns. */
  readonly children = new Map<string, Group<T>>();
  /** In order of arrival. Only a group without children has any. */
  readonly items = new Set<T>();
  size = 0;
  /** Work in its current turn, or beyond its earlier ones. */
  spent = 0;

  constructor(parent: Group<T> | null, name: string) {
    this.parent = parent;
    this.name = name;
  }

  child(name: string): Group<T> {
    const child = this.children.get(name) ?? new Group(this, name);
    this.children.set(name, child);
    return child;
  }

  /** Counts items and work, also for the enclosing groups. */
  count(size: number, spent: number): void {
    this.size += size;
    this.spent += spent;
    this.parent?.count(size, spent);
  }

  /** The innermost group that has the turn. The iteration reaches a child again that has moved to the end. */
  inTurn(quantum: number): Group<T> {
    for (const child of this.children.values()) {
      if (child.size > 0 && child.spent < quantum) return child.inTurn(quantum);
      this.children.delete(child.name);
      child.spent -= quantum;
      if (child.size > 0) this.children.set(child.name, child);
    }
    return this;
  }

  largest(): Group<T> {
    let largest: Group<T> | undefined;
    for (const child of this.children.values())
      if (child.size > (largest?.size ?? 0)) largest = child;
    return largest?.largest() ?? this;
  }
}

export class FairTree<T> {
  readonly #root = new Group<T>(null, "");
  readonly #groups = new Map<T, Group<T>>();
  #lastTaken = this.#root;

  get size(): number {
    return this.#root.size;
  }

  /** Adds an item, or moves it. */
  add(path: Path, item: T): void {
    this.delete(item);
    const group = path.reduce((parent, name) => parent.child(name), this.#root);
    group.items.add(item);
    group.count(1, 0);
    this.#groups.set(item, group);
  }

  /** Removes an item, if it is there. */
  delete(item: T): void {
    for (let group = this.#remove(item); group?.size === 0; group = group.parent)
      group.parent?.children.delete(group.name);
  }

  /**
   * Removes the item that has the turn; null when there is none. A group keeps its turn until it has caused `quantum` of work, also
   * with items that are added before the next call.
   */
  take(quantum: number): T | null {
    if (this.size === 0) return null;
    this.#lastTaken = this.#root.inTurn(quantum);
    const item = this.#lastTaken.items.values().next().value as T;
    this.#remove(item);
    return item;
  }

  /** Counts the work of the item that was taken last. */
  charge(work: number): void {
    this.#lastTaken.count(0, work);
  }

  /** The items that are reached through the largest group of each level, oldest first. */
  ofLargestGroup(): ReadonlySet<T> {
    return this.#root.largest().items;
  }

  #remove(item: T): Group<T> | null {
    const group = this.#groups.get(item) ?? null;
    this.#groups.delete(item);
    group?.items.delete(item);
    group?.count(-1, 0);
    return group;
  }
}
