import { expect, test } from "vitest";
import { exactArray } from "../../../src/base/exact-array.ts";

test.each([0, 1, 2, 3, 4, 20])("an exact array of %i elements reads them in order", (length) => {
  const source = { next: 0 };
  expect(exactArray(length, source, (counter) => counter.next++)).toEqual([
    ...Array(length).keys(),
  ]);
  expect(source.next).toBe(length);
});
