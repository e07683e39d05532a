/** Small byte arrays share a buffer but never overlap. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { allocateBytes, copyOf, retainedCopyOf } from "../../../src/base/byte-slab.ts";

test("allocateBytes returns zeroed arrays that do not overlap", async () => {
  const sizes = fc.array(fc.oneof(fc.nat(40), fc.integer({ min: 900, max: 1200 })), {
    maxLength: 60,
  });
  const property = fc.property(sizes, (wanted) => {
    const made = wanted.map((size, i) => {
      const bytes = allocateBytes(size);
      expect(bytes.length).toBe(size);
      expect(bytes.every((byte) => byte === 0)).toBe(true);
      return bytes.fill(i + 1);
    });
    for (const [i, bytes] of made.entries()) {
      expect(bytes.every((byte) => byte === i + 1)).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 200 });
});

test("allocateBytes shares a buffer between small arrays only", () => {
  const many = Array.from({ length: 100 }, () => allocateBytes(60));
  expect(new Set(many.map(({ buffer }) => buffer)).size).toBeLessThanOrEqual(2);
  expect(allocateBytes(2048).buffer.byteLength).toBe(16_384);
  expect(allocateBytes(2049).buffer.byteLength).toBe(2049);
});

test.each([copyOf, retainedCopyOf])(
  "a copy of bytes is independent of the original: %o",
  (copyOfAny) => {
    const original = Uint8Array.of(1, 2, 3);
    const copy = copyOfAny(original);
    original.fill(9);
    expect([...copy]).toEqual([1, 2, 3]);
  },
);

test("retainedCopyOf shares no buffer with short-lived arrays", () => {
  const kept = Array.from({ length: 100 }, (_, i) => retainedCopyOf(new Uint8Array(60).fill(i)));
  expect(new Set(kept.map(({ buffer }) => buffer)).size).toBeLessThanOrEqual(2);
  expect(kept.map(({ buffer }) => buffer)).not.toContain(allocateBytes(60).buffer);
  expect(kept.every((bytes, i) => bytes.every((byte) => byte === i))).toBe(true);
});
