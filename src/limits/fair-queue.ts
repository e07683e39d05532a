/**
 * A queue that gives each owner an equal share of the work, no matter how many items it adds or how
 * expensive they are (deficit round robin). Each owner's items stay in order.
 */

/** The items of one owner. The consumer adds the cost of each item to `spent`. */
export interface Share<T> {
  readonly owner: string;
  items: T[];
  /** The work done for this owner since its queue was last empty. */
  spent: number;
  granted: number;
}

export class FairQueue<T> {
  readonly #quantum: number;
  /** Each owner's share, in the order in which they get their turns. */
  readonly #shares = new Map<string, Share<T>>();
  #current: Share<T> | null = null;
  #size = 0;

  /** `quantum` is the work that an owner may cause in one turn. */
  constructor(quantum: number) {
    this.#quantum = quantum;
  }

  get size(): number {
    return this.#size;
  }

  add(owner: string, item: T): void {
    let share = this.#shares.get(owner);
    if (share === undefined) {
      share = { owner, items: [], spent: 0, granted: this.#quantum };
      this.#shares.set(owner, share);
    } else if (this.#size === 0) {
      share.spent = 0;
      share.granted = this.#quantum;
    }
    share.items.push(item);
    this.#size += 1;
  }

  /** Removes the next item; null when there is none. */
  take(): { readonly item: T; readonly share: Share<T> } | null {
    while (this.#size > 0) {
      this.#current ??= this.#shares.values().next().value as Share<T>;
      const share = this.#current;
      if (share.items.length > 0 && share.spent < share.granted) {
        this.#size -= 1;
        return { item: share.items.shift() as T, share };
      }
      this.#current = null;
      this.#shares.delete(share.owner);
      share.granted += this.#quantum;
      if (share.items.length > 0) this.#shares.set(share.owner, share);
    }
    return null;
  }

  /** Removes and returns the matching items. */
  remove(matches: (item: T) => boolean): T[] {
    const removed: T[] = [];
    for (const share of this.#shares.values()) {
      removed.push(...share.items.filter(matches));
      share.items = share.items.filter((item) => !matches(item));
    }
    this.#size -= removed.length;
    return removed;
  }
}
