import { expect, test } from "vitest";
import { concatBytes } from "../../../src/base/concat-bytes.ts";

test("concatBytes joins all parts in order", () => {
  const parts = [Uint8Array.of(1, 2), new Uint8Array(0), Uint8Array.of(3)];
  expect(concatBytes(parts)).toEqual(Uint8Array.of(1, 2, 3));
  expect(concatBytes([])).toEqual(new Uint8Array(0));
});

test("concatBytes returns a single part without a copy", () => {
  const only = Uint8Array.of(1, 2);
  expect(concatBytes([only])).toBe(only);
});
