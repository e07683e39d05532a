/**
 * Use these maps and sets for keys that a client chooses. V8 hashes integers, and strings such as
 * "65536", without its random seed. A client could put thousands of them into one bucket and make
 * every lookup slow. These classes add a prefix to such keys, so that they get a seeded hash.
 */

const MARK = "#";
const TEXT = `${MARK}t`;
const NUMBER = `${MARK}n`;
/** Smaller integers need no prefix, because at most a few dozen of them share a bucket. */
const SMALL_INTEGERS = 1024;

function masked<K>(key: K): K {
  if (typeof key === "number")
    return key >= 0 && key < SMALL_INTEGERS ? key : (`${NUMBER}${key}` as K);
  if (typeof key !== "string") return key;
  const first = key.charAt(0);
  return first === MARK || (first >= "0" && first <= "9") ? (`${TEXT}${key}` as K) : key;
}

function unmasked<K>(key: K): K {
  if (typeof key !== "string" || !key.startsWith(MARK)) return key;
  return (key.startsWith(TEXT) ? key.slice(TEXT.length) : Number(key.slice(NUMBER.length))) as K;
}

export class SeededMap<K, V> extends Map<K, V> {
  override has(key: K): boolean {
    return super.has(masked(key));
  }

  override get(key: K): V | undefined {
    return super.get(masked(key));
  }

  override set(key: K, value: V): this {
    return super.set(masked(key), value);
  }

  override getOrInsert(key: K, value: V): V {
    return super.getOrInsert(masked(key), value);
  }

  override getOrInsertComputed(key: K, compute: (key: K) => V): V {
    return super.getOrInsertComputed(masked(key), () => compute(key));
  }

  override delete(key: K): boolean {
    return super.delete(masked(key));
  }

  override *keys(): MapIterator<K> {
    for (const key of super.keys()) yield unmasked(key);
  }

  override *entries(): MapIterator<[K, V]> {
    for (const [key, value] of super.entries()) yield [unmasked(key), value];
  }

  override [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }

  override forEach(visit: (value: V, key: K, map: Map<K, V>) => void): void {
    for (const [key, value] of this) visit(value, key, this);
  }
}

export class SeededSet<K> implements Iterable<K> {
  readonly #keys = new Set<K>();

  constructor(keys: Iterable<K> | null = null) {
    for (const key of keys ?? []) this.add(key);
  }

  get size(): number {
    return this.#keys.size;
  }

  has(key: K): boolean {
    return this.#keys.has(masked(key));
  }

  add(key: K): this {
    this.#keys.add(masked(key));
    return this;
  }

  delete(key: K): boolean {
    return this.#keys.delete(masked(key));
  }

  *[Symbol.iterator](): Iterator<K> {
    for (const key of this.#keys) yield unmasked(key);
  }
}

/**
 * Gives each combination of names a short Map key, for use within one request. Simply joining the
 * names could exceed 16,383 characters, and V8 hashes such strings only by their length.
 */
export class CompoundKeys {
  readonly #numbers = new SeededMap<string | number | null, number>();

  /** Returns the same key whenever it is given the same parts. */
  of(parts: readonly (string | number | null)[]): string {
    return `k${parts.map((part) => this.#numberOf(part)).join()}`;
  }

  #numberOf(part: string | number | null): number {
    const number = this.#numbers.get(part) ?? this.#numbers.size;
    this.#numbers.set(part, number);
    return number;
  }
}
