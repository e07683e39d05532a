/** Pages of long lists: their size and the position of the next page. */

import { expect, test } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import {
  takePage,
  takeVisiblePage,
} from "../../../../src/controller/requests/reads/queries/paging.ts";

const LONG = "l".repeat(30_000);

/** All pages of a list, each read from the position of the previous one. */
function pagesOf(names: readonly string[], limit: number) {
  const pages: { readonly items: readonly string[]; readonly next: string | null }[] = [];
  for (let after = ""; ;) {
    const remaining = names.filter((name) => name > after);
    const { items, next } = complete(takePage(remaining, { limit, positionOf: (name) => [name] }));
    pages.push({ items, next });
    if (next === null) return pages;
    [after] = JSON.parse(next) as [string];
  }
}

test.each([1, 2, 3, 10])(
  "Pages of %d items contain the whole list, and their positions fit into a URL",
  (limit) => {
    const names = ["a", `b${LONG}`, `c${LONG}`, "d", "e", `f${"é".repeat(1500)}`, "g", `h${LONG}`];
    const pages = pagesOf(names, limit);
    expect(pages.flatMap(({ items }) => items)).toEqual(names);
    for (const { next } of pages)
      expect(new TextEncoder().encode(next ?? "").length).toBeLessThan(2049);
  },
);

test("A page has as many items as its limit when the positions are short", () => {
  const names = Array.from({ length: 7 }, (_, index) => `n${index}`);
  expect(pagesOf(names, 3).map(({ items }) => items.length)).toEqual([3, 3, 1]);
});

test("A page ends after 8 MiB even if its position is long", () => {
  const names = Array.from(
    { length: 3000 },
    (_, index) => `${String(index).padStart(4, "0")}${LONG}`,
  );
  expect(pagesOf(names, 10).map(({ items }) => items.length)).toEqual([
    ...Array(10).fill(285),
    150,
  ]);
});

test("A page ends after 1,000 additional items even if its position is long", () => {
  const names = Array.from({ length: 1500 }, (_, index) => `${1000 + index}${"l".repeat(2100)}`);
  expect(pagesOf(names, 10).map(({ items }) => items.length)).toEqual([1010, 490]);
});

test.each([
  ["x", 36],
  ["\u0001", 6],
])("A page of items with long texts of %j ends at 1 MiB of JSON", (character, count) => {
  const items = Array.from({ length: 100 }, (_, id) => ({ id, names: [character.repeat(30_000)] }));
  const selection = {
    limit: 100,
    positionOf: ({ id }: { id: number }) => [id],
    isVisible: () => true,
  };
  const page = { items: items.slice(0, count), next: `[${count - 1}]` };
  expect(complete(takePage(items, selection))).toEqual(page);
  expect(complete(takeVisiblePage(items, selection))).toEqual({ ...page, shown: page.next });
});
