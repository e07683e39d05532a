/**
 * Remembers "gaps": ranges of keys that are known to have no live row. Before a decision creates a
 * name, it checks that the name is free. Sequential names such as `orders-1` and `orders-2` mostly
 * fall into the same gap, so one query answers many such checks.
 */

import type { KeyRange, RowKey } from "./rows/row-key.ts";

interface Limits {
  readonly gaps: number;
  /** Gaps with longer keys are not kept. */
  readonly keyLength: number;
}

/** The cache needs limits, because even an unauthorized client can look up any name. */
const DEFAULT_LIMITS: Limits = { gaps: 1024, keyLength: 1024 };
/** The cache is cleared once the keys added to it reach this total length. */
const MAX_CHARACTERS = 4_000_000;

export class AbsentKeyCache {
  /** Disjoint gaps in order, from a start (inclusive) to an end (exclusive). */
  readonly #starts: RowKey[] = [];
  readonly #ends: RowKey[] = [];

  readonly #limits: Limits;
  #characters = 0;

  constructor(limits = DEFAULT_LIMITS) {
    this.#limits = limits;
  }

  has(key: RowKey): boolean {
    const end = this.#ends[this.#startsUpTo(key) - 1];
    return end !== undefined && key < end;
  }

  /** The first key from `start` on that may have a live row. */
  firstBeyond(start: RowKey): RowKey {
    const end = this.#ends[this.#startsUpTo(start) - 1];
    return end !== undefined && start < end ? end : start;
  }

  /**
   * Yields the parts of a range that are not in any gap, in order. While iterating, the caller may
   * add gaps inside the part that it has just received.
   */
  *outside({ start, end }: KeyRange): Iterable<KeyRange> {
    for (let from = start; from < end;) {
      const beyond = this.firstBeyond(from);
      const nextGap = this.#starts[this.#startsUpTo(from)] ?? end;
      const to = beyond > from ? beyond : nextGap < end ? nextGap : end;
      if (beyond === from) yield { start: from, end: to };
      from = to;
    }
  }

  /**
   * Adds a gap from `start` (inclusive) to `end` (exclusive). `start` must not be in a gap already.
   */
  add(start: RowKey, end: RowKey): void {
    if (Math.max(start.length, end.length) > this.#limits.keyLength) return;
    if (this.#starts.length >= this.#limits.gaps || this.#characters > MAX_CHARACTERS) this.clear();
    this.#characters += start.length + end.length;
    const position = this.#startsUpTo(start);
    // Gaps that begin in between become a part of this one.
    const joined = countBelow(this.#starts, end) - position;
    const lastEnd = joined > 0 ? (this.#ends[position + joined - 1] ?? end) : end;
    this.#starts.splice(position, joined, start);
    this.#ends.splice(position, joined, lastEnd > end ? lastEnd : end);
  }

  /**
   * Shrinks the gaps after rows were written. `keys` must be sorted. We keep only the part of a gap
   * after its last written key, because that is where sequential names continue.
   */
  invalidate(keys: readonly RowKey[]): void {
    let kept = 0;
    for (const [position, start] of this.#starts.entries()) {
      const end = this.#ends[position] ?? start;
      const last = keys[countBelow(keys, end) - 1];
      // The smallest key after `last` is `last` and a space: no character of a key sorts before the
      // space.
      const rest = last === undefined || last < start ? start : `${last} `;
      if (rest >= end) continue;
      this.#starts[kept] = rest;
      this.#ends[kept] = end;
      kept += 1;
    }
    this.#starts.length = kept;
    this.#ends.length = kept;
  }

  clear(): void {
    this.#starts.length = 0;
    this.#ends.length = 0;
    this.#characters = 0;
  }

  /** The number of gaps that begin at or before `key`. */
  #startsUpTo(key: RowKey): number {
    const below = countBelow(this.#starts, key);
    return this.#starts[below] === key ? below + 1 : below;
  }
}

/** The number of `keys`, which are sorted and distinct, that are less than `key`. */
export function countBelow(keys: readonly RowKey[], key: RowKey): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] ?? "") < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
