/** Lists of names in messages. */

import { expect, test } from "vitest";
import { listed, listedWithoutCount } from "../../../src/base/name-list.ts";

test.each([
  [["a", "b", "a"], {}, "a, b"],
  [[..."abcdefghijkl"], {}, "a, b, c, d, e, f, g, h, i, j and 2 more"],
  [["a", "b"], { limit: 2 }, "a, b"],
  [["a", "b"], { omittedCount: 3 }, "a, b and 3 more"],
  [["a", "b", "c"], { limit: 1, omittedCount: 3 }, "a and 5 more"],
])("the names %j with the options %j are listed as %j", (names, options, text) => {
  expect(listed(names, options)).toBe(text);
});

test("a list without a count has the same text for any number of further names", () => {
  const lists = [2, 3, 4].map((length) => listedWithoutCount([1, 2, 3, 4].slice(0, length), 2));
  expect(lists).toEqual(["1, 2", "1, 2 and others", "1, 2 and others"]);
});
