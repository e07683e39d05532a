import { expect, test } from "vitest";
import { BoundedCache } from "../../../src/base/bounded-cache.ts";

test("a full cache is cleared by a new key and keeps that one", () => {
  const cache = new BoundedCache<string, number>(2);
  cache.set("a", 1);
  cache.set("b", 2);
  expect(cache.set("c", 3)).toBe(3);
  expect([cache.size, cache.get("a"), cache.get("b"), cache.get("c")]).toEqual([
    1,
    undefined,
    undefined,
    3,
  ]);
});

test("a full cache replaces the value of a known key without clearing the others", () => {
  const cache = new BoundedCache<string, number>(2);
  cache.set("a", 1);
  cache.set("b", 2);
  cache.set("a", 3);
  expect([cache.size, cache.get("a"), cache.get("b")]).toEqual([2, 3, 2]);
});

test("a cache of texts is cleared by a new text that would exceed its limit", () => {
  const cache = new BoundedCache<string, number>(5);
  cache.set("ab", 1, 2);
  cache.set("cde", 2, 3);
  expect([cache.get("ab"), cache.get("cde")]).toEqual([1, 2]);
  expect(cache.set("f", 3, 1)).toBe(3);
  expect([cache.get("ab"), cache.get("cde"), cache.get("f")]).toEqual([undefined, undefined, 3]);
});

test("a cache counts an entry whose value is replaced once", () => {
  const cache = new BoundedCache<string, number>(5);
  cache.set("ab", 1, 2);
  for (let value = 0; value < 10; value++) cache.set("cde", value, 3);
  expect([cache.get("ab"), cache.get("cde")]).toEqual([1, 9]);
});

test("a cache counts the given size of an entry", () => {
  const cache = new BoundedCache<string, number>(5);
  cache.set("a", 1, 4);
  cache.set("b", 2, 2);
  expect([cache.get("a"), cache.get("b")]).toEqual([undefined, 2]);
});

test("a cache has room for another entry after one is deleted", () => {
  const cache = new BoundedCache<string, number>(2);
  cache.set("a", 1);
  cache.set("b", 2);
  cache.delete("a");
  cache.delete("unknown");
  cache.set("c", 3);
  expect([cache.size, cache.get("a"), cache.get("b"), cache.get("c")]).toEqual([
    2,
    undefined,
    2,
    3,
  ]);
});

test("a key counts once more for every 512 characters, also when it is deleted", () => {
  const cache = new BoundedCache<string, number>(10);
  cache.set("a".repeat(511), 1);
  cache.set("b".repeat(1024), 2);
  expect(cache.size).toBe(4);
  cache.delete("b".repeat(1024));
  expect(cache.size).toBe(1);
});

test("keeps no key that V8 hashes by its length only, whatever its size", () => {
  const cache = new BoundedCache<string, number>(1000);
  const keys = [16_383, 16_384].map((length) => "a".repeat(length));
  for (const key of keys) cache.set(key, 1, 2);
  expect(keys.map((key) => cache.get(key))).toEqual([1, undefined]);
});
