/**
 * A map with the iteration order of a java.util.HashMap. An Apache controller collects the entries
 * of requests in such maps and writes records and response entries in their order.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import { hashOrder, stringHashCode, tableCapacity } from "./hash-order.ts";

interface Entry<V> {
  readonly hashCode: number;
  value: V;
}

/**
 * Keys are strings. If a key stands for another Java object, pass that object's hash code to `set`.
 */
export class HashedMap<V> {
  readonly #entries = new SeededMap<string, Entry<V>>();
  #capacity: number;

  /** `initialCapacity` is the argument of the Java constructor. */
  constructor(initialCapacity?: number) {
    this.#capacity = tableCapacity(0, initialCapacity);
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** An existing key keeps its position. */
  set(key: string, value: V, hashCode: number = stringHashCode(key)): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) this.#entries.set(key, { hashCode, value });
    else entry.value = value;
    // The table never shrinks, so deleted keys still influence the order.
    this.#capacity = tableCapacity(this.#entries.size, this.#capacity);
  }

  delete(key: string): boolean {
    return this.#entries.delete(key);
  }

  /** By bucket, and within a bucket by insertion. */
  entries(): [key: string, value: V][] {
    return hashOrder(this.#entries, ([, { hashCode }]) => hashCode, this.#capacity).map(
      ([key, { value }]) => [key, value],
    );
  }

  values(): V[] {
    return this.entries().map(([, value]) => value);
  }
}
