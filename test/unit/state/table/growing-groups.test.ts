import { expect, test } from "vitest";
import { growingGroups } from "../../../../src/state/table/growing-groups.ts";

test("growingGroups returns all items in groups of 1, 2, 4 and so on up to 64", () => {
  const items = Array.from({ length: 200 }, (_, i) => i);
  const groups = [...growingGroups(items)];
  expect(groups.map(({ length }) => length)).toEqual([1, 2, 4, 8, 16, 32, 64, 64, 9]);
  expect(groups.flat()).toEqual(items);
});

test("growingGroups takes no items beyond the group that is requested", () => {
  const items = [1, 2, 3, 4, 5, 6, 7, 8][Symbol.iterator]();
  const groups = growingGroups(items);
  groups.next();
  expect(groups.next().value).toEqual([2, 3]);
  expect(items.next().value).toBe(4);
});
