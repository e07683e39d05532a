import { expect, test } from "vitest";
import { PageCache } from "../../../../src/controller/requests/reads/queries/watch/page-cache.ts";

/** Reads pages of one byte, later ones with a higher priority. Returns those that were missing. */
function read(cache: PageCache<number>, pages: readonly number[]): number[] {
  return pages.filter((page) => {
    const isMissing = cache.get(`page ${page}`) === undefined;
    if (isMissing) cache.add(`page ${page}`, page, 1, page);
    return isMissing;
  });
}

const upTo = (length: number) => Array.from({ length }, (_, index) => index);

test("a full cache evicts the least recently used page, and keeps the others", () => {
  const cache = new PageCache<string>(3);
  for (const key of "abc") cache.add(key, key, 1);
  cache.get("a");
  cache.add("d", "d", 1);
  expect([..."abcd"].filter((key) => cache.get(key))).toEqual(["a", "c", "d"]);
});

test("a reader that begins just before the cached pages still finds the later ones", () => {
  const cache = new PageCache<number>(8);
  read(cache, upTo(9));
  expect(read(cache, upTo(9))).toEqual([0, 1, 2, 3, 4]);
});

test("readers that are far behind the cached pages share their own pages", () => {
  const cache = new PageCache<number>(8);
  read(cache, upTo(100));
  expect(read(cache, [0, 1, 2, 0, 1, 2, 3, 4, 5, 3, 4, 5])).toEqual(upTo(6));
});

test("a page that is larger than the cache stays until the next page is added", () => {
  const cache = new PageCache<string>(3);
  const sizes = [1, 10, 2].map((bytes) => {
    cache.add(`page ${bytes}`, "", bytes);
    return cache.estimatedBytes;
  });
  expect(sizes).toEqual([1, 10, 2]);
});
