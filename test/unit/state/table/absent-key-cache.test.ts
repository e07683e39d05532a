/** The cache of keys that a table does not have. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AbsentKeyCache } from "../../../../src/state/table/absent-key-cache.ts";

const KEYS_END = "\u007f";
const key = fc.string({ unit: fc.constantFrom("a", "b"), minLength: 1, maxLength: 4 });

test("AbsentKeyCache contains the keys of all gaps that were found, and never a key of the table", async () => {
  const property = fc.property(
    fc.uniqueArray(key),
    fc.array(key, { maxLength: 60 }),
    (there, requested) => {
      const table = [...there].sort();
      const absent = new AbsentKeyCache();
      const found: { start: string; end: string }[] = [];
      for (const one of requested) {
        const isKnown = found.some(({ start, end }) => one >= start && one < end);
        expect(absent.has(one)).toBe(isKnown);
        if (isKnown || table.includes(one)) continue;
        const end = table.find((other) => other > one) ?? KEYS_END;
        absent.add(one, end);
        found.push({ start: one, end });
      }
      for (const one of table) expect(absent.has(one)).toBe(false);
      for (const one of requested) {
        const gap = found.find(({ start, end }) => one >= start && one < end);
        expect(absent.firstBeyond(one)).toBe(gap?.end ?? one);
      }
      absent.clear();
      for (const one of requested) expect(absent.has(one)).toBe(false);
    },
  );
  await fc.assert(property, { numRuns: 500 });
});

test("AbsentKeyCache keeps the part of a gap behind the last written row", async () => {
  const names = fc.array(key, { maxLength: 8 });
  const property = fc.property(fc.array(fc.tuple(names, names), { maxLength: 8 }), (rounds) => {
    const table = new Set<string>();
    const absent = new AbsentKeyCache();
    let gaps: { start: string; isOpen: boolean; end: string }[] = [];
    const isKnown = (one: string) =>
      gaps.some(({ start, isOpen, end }) => one < end && (isOpen ? one > start : one >= start));
    for (const [requested, written] of rounds) {
      for (const one of requested) {
        expect(absent.has(one)).toBe(isKnown(one));
        if (isKnown(one) || table.has(one)) continue;
        const end = [...table].sort().find((other) => other > one) ?? KEYS_END;
        absent.add(one, end);
        gaps.push({ start: one, isOpen: false, end });
      }
      const rows = [...new Set(written)].sort();
      absent.invalidate(rows);
      for (const row of rows) table.add(row);
      gaps = gaps.map((gap) => {
        const last = rows.findLast((row) => row >= gap.start && row < gap.end);
        return last === undefined ? gap : { ...gap, start: last, isOpen: true };
      });
      for (const row of table) expect(absent.has(row)).toBe(false);
    }
  });
  await fc.assert(property, { numRuns: 500 });
});

test("AbsentKeyCache keeps one gap for sequential names, however often rows are written", () => {
  const absent = new AbsentKeyCache();
  absent.add("name-0001", "other");
  absent.invalidate(["name-0001", "name-0002", "row"]);
  expect(["name-0002", "name-0003", "row", "row-1", "other"].map((one) => absent.has(one))).toEqual(
    [false, true, false, false, false],
  );
  absent.invalidate(["name-0003"]);
  expect(["name-0003", "name-0004"].map((one) => absent.has(one))).toEqual([false, true]);
});

test("AbsentKeyCache merges overlapping gaps and is cleared when it has too many", () => {
  const absent = new AbsentKeyCache();
  absent.add("c", "x");
  absent.add("b", "x");
  expect(["a", "b", "c", "w", "x"].map((one) => absent.has(one))).toEqual([
    false,
    true,
    true,
    true,
    false,
  ]);
  const name = (i: number) => `y/${String(i).padStart(4, "0")}`;
  for (let i = 0; i < 1023; i++) absent.add(name(i), `${name(i)} `);
  expect([absent.has("b"), absent.has(name(0)), absent.has(name(1022))]).toEqual([
    true,
    true,
    true,
  ]);
  absent.add(name(1023), `${name(1023)} `);
  expect([absent.has("b"), absent.has(name(1022)), absent.has(name(1023))]).toEqual([
    false,
    false,
    true,
  ]);
});

test("AbsentKeyCache keeps no key of more than 1,024 characters", () => {
  const absent = new AbsentKeyCache();
  absent.add("a".repeat(1024), "b");
  absent.add("c".repeat(1025), "d");
  absent.add("e", "f".repeat(1025));
  expect(["az", "cz", "ez"].map((one) => absent.has(one))).toEqual([true, false, false]);
});
