/** Maps and sets whose keys a client chooses. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { CompoundKeys, SeededMap, SeededSet } from "../../../src/base/seeded-keys.ts";

const KEY = fc.oneof(
  fc.string({ unit: fc.constantFrom(..."01#tn"), maxLength: 3 }),
  fc.constantFrom(null, -1, 0, 1, 65_536, "65536", "#n65536"),
);

test("a map and a set behave like the built-in ones, also in their order", async () => {
  await fc.assert(
    fc.property(fc.array(KEY), KEY, KEY, (keys, removed, asked) => {
      const entries = keys.map((key, index) => [key, index] as const);
      const [seeded, plain] = [new SeededMap(entries), new Map(entries)];
      const set = new SeededSet(keys);
      const wasPresent = plain.delete(removed);
      expect([seeded.delete(removed), set.delete(removed)]).toEqual([wasPresent, wasPresent]);
      expect([...seeded]).toEqual([...plain]);
      expect([[...seeded.keys()], [...set]]).toEqual([[...plain.keys()], [...plain.keys()]]);
      expect(seeded.get(asked)).toBe(plain.get(asked));
      expect([seeded.has(asked), set.has(asked)]).toEqual([plain.has(asked), plain.has(asked)]);
    }),
  );
});

test("large integers and texts of digits are stored as other texts", () => {
  const map = new SeededMap<unknown, null>([65_536, "65536", 1, "a"].map((key) => [key, null]));
  expect([...Map.prototype.keys.call(map)]).toEqual(["#n65536", "#t65536", 1, "a"]);
});

test("a compound key is short, and equal only for equal parts", () => {
  const keys = new CompoundKeys();
  const long = "n".repeat(20_000);
  const combinations = [
    [long, "1"],
    [long, 1],
    [long, null],
    ["1", long],
    [long, "1"],
  ];
  expect(combinations.map((parts) => keys.of(parts))).toEqual([
    "k0,1",
    "k0,2",
    "k0,3",
    "k1,0",
    "k0,1",
  ]);
});

test("getOrInsert and getOrInsertComputed see the keys that set has stored", () => {
  const map = new SeededMap().set(3000, "old").set("42", "old");
  expect([map.getOrInsert(3000, "new"), map.getOrInsertComputed("42", () => "new")]).toEqual([
    "old",
    "old",
  ]);
  map.getOrInsert(4000, "new");
  map.getOrInsertComputed("43", (key) => key);
  expect([map.get(4000), map.get("43"), map.size]).toEqual(["new", "43", 4]);
});

test("a SeededMap overrides every method of Map that takes or returns a key", () => {
  const inherited = Reflect.ownKeys(Map.prototype).filter(
    (name) => !Object.hasOwn(SeededMap.prototype, name),
  );
  expect(new Set(inherited)).toEqual(new Set(["clear", "size", "values", Symbol.toStringTag]));
});
