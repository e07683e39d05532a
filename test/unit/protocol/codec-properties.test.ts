/** Properties of every message, record and header in every version. */

import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MalformedError } from "../../../src/base/malformed-error.ts";
import { Prng } from "../../../src/base/prng.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import type { Schema } from "../../../src/protocol/schema/schema.ts";
import { arbitraryMessage, damaged } from "./arbitrary-message.ts";
import { EVERY_SCHEMA, EVERY_VERSION } from "./every-schema.ts";

const VERSIONS_BY_NAME = EVERY_SCHEMA.map(
  ({ schema }) =>
    [
      schema.name,
      schema,
      EVERY_VERSION.filter((entry) => entry.schema === schema).map(({ version }) => version),
    ] as const,
);

const RUNS = { numRuns: 8, seed: 20261123 };

describe("messages decode to the encoded value and encode to the same bytes again", () => {
  test.each(VERSIONS_BY_NAME)("%s", async (_, schema, versions) => {
    for (const version of versions) {
      await fc.assert(
        fc.property(arbitraryMessage(schema, version), (value) => {
          const bytes = encode(schema, version, value as never);
          const read = decode(schema, version, bytes);
          return (
            isDeepStrictEqual(read, value) &&
            isDeepStrictEqual(Object.keys(read), Object.keys(schema.fields)) &&
            Buffer.compare(encode(schema, version, read as never), bytes) === 0
          );
        }),
        RUNS,
      );
    }
  });
});

/** "read" or "refused". Rethrows every error except MalformedError. */
function outcome(schema: Schema, version: number, bytes: Uint8Array): "read" | "refused" {
  try {
    decode(schema, version, bytes);
    return "read";
  } catch (error) {
    if (error instanceof MalformedError) return "refused";
    throw error;
  }
}

test("decoding damaged bytes throws nothing but MalformedError, for every message", async () => {
  const prng = Prng.fromNumber(4);
  const seen = { read: 0, refused: 0 };
  for (const { schema, version } of EVERY_VERSION) {
    const samples = await fc.sample(arbitraryMessage(schema, version), {
      numRuns: 4,
      seed: version,
    });
    for (const sample of samples) {
      const bytes = encode(schema, version, sample as never);
      for (let i = 0; i < 10; i++) seen[outcome(schema, version, damaged(bytes, prng))] += 1;
    }
  }
  expect(seen.read + seen.refused).toBe(EVERY_VERSION.length * 40);
  expect(seen.read).toBeGreaterThan(1000);
  expect(seen.refused).toBeGreaterThan(1000);
});

test("truncated messages are malformed at every length", async () => {
  for (const { schema, version } of EVERY_VERSION) {
    const [sample = {}] = await fc.sample(arbitraryMessage(schema, version), {
      numRuns: 1,
      seed: 9,
    });
    const bytes = encode(schema, version, sample as never);
    const read = Array.from({ length: bytes.length }, (_, end) => end).filter(
      (end) => outcome(schema, version, bytes.subarray(0, end)) === "read",
    );
    expect([schema.name, version, read]).toEqual([schema.name, version, []]);
  }
});

test("a count of billions of elements in a short message is malformed and allocates nothing", () => {
  const claims = [
    [0x7f, 0xff, 0xff, 0xff],
    [0xff, 0xff, 0xff, 0xff, 0x0f],
    [0x80, 0x80, 0x80, 0x80, 0x08],
  ];
  const heapBefore = process.memoryUsage().heapUsed;
  let refused = 0;
  for (const { schema, version } of EVERY_VERSION) {
    for (const claim of claims) {
      for (const lead of [0, 1, 4, 8, 16]) {
        const bytes = Uint8Array.from([...new Array<number>(lead).fill(0), ...claim]);
        if (outcome(schema, version, bytes) === "refused") refused += 1;
      }
    }
  }
  expect(refused).toBeGreaterThan(EVERY_VERSION.length * 10);
  expect(process.memoryUsage().heapUsed - heapBefore).toBeLessThan(128 * 2 ** 20);
});
