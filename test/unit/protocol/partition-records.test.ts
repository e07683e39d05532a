/**
 * The hand-written codecs of partition records agree with those that are derived from the schemas.
 */

import { expect, test } from "vitest";
import { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import { PARTITION_RECORDS } from "../../../src/protocol/partition-records.ts";
import type { Field, Schema } from "../../../src/protocol/schema/schema.ts";

const prng = Prng.fromNumber(1);

function randomValue({ type, element }: Field): unknown {
  const one = () => ((element ?? type) === "uuid" ? randomUuid(prng) : prng.below(6) - 2);
  return type === "array"
    ? Array.from({ length: prng.below(20) === 0 ? 130 : prng.below(4) }, one)
    : one();
}

function randomRecord({ fields }: Schema) {
  const given = Object.entries(fields).filter(
    ([, { tag }]) => prng.below(4) < (tag === null ? 3 : 1),
  );
  return Object.fromEntries(given.map(([name, field]) => [name, randomValue(field)])) as never;
}

/** The result, or the class of the error. */
function outcomeOf<T>(run: () => T): T | string {
  try {
    return run();
  } catch (error) {
    return (error as Error).name;
  }
}

test.each(PARTITION_RECORDS)(
  "$schema.name version $version has the same bytes, values and errors",
  ({ schema, version }) => {
    // A copy of a schema has no hand-written codec.
    const derived = { ...schema };
    for (let round = 0; round < 1000; round++) {
      const record = randomRecord(schema);
      const bytes = outcomeOf(() => encode(derived, version, record));
      expect(outcomeOf(() => encode(schema, version, record))).toEqual(bytes);
      if (typeof bytes === "string") continue;
      const at = prng.below(bytes.length);
      for (const input of [bytes, bytes.subarray(0, at), bytes.with(at, prng.below(9))]) {
        expect(outcomeOf(() => decode(schema, version, input))).toEqual(
          outcomeOf(() => decode(derived, version, input)),
        );
      }
    }
  },
);
