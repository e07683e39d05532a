/** Generates arbitrary decoded messages of any schema, and damages encoded ones. */

import * as fc from "fast-check";
import type { Prng } from "../../../src/base/prng.ts";
import { uuidFromBytes } from "../../../src/base/uuid.ts";
import { defaultOf } from "../../../src/protocol/schema/field-default.ts";
import {
  type Field,
  type Fields,
  holds,
  type ScalarType,
  type Schema,
} from "../../../src/protocol/schema/schema.ts";

type Value = fc.Arbitrary<unknown>;

const bytes = fc.uint8Array({ maxLength: 12 });

const SCALARS: Record<ScalarType, Value> = {
  bool: fc.boolean(),
  int8: fc.integer({ min: -128, max: 127 }),
  int16: fc.integer({ min: -32768, max: 32767 }),
  uint16: fc.integer({ min: 0, max: 65535 }),
  int32: fc.integer(),
  int64: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  float64: fc.double({ noNaN: true }),
  uuid: fc.uint8Array({ minLength: 16, maxLength: 16 }).map((raw) => uuidFromBytes(raw)),
  // Sometimes longer than 127 bytes, so that a compact length takes two bytes.
  string: fc.oneof(
    { weight: 8, arbitrary: fc.string({ unit: "grapheme", maxLength: 8 }) },
    { weight: 1, arbitrary: fc.string({ minLength: 120, maxLength: 140 }) },
  ),
  bytes,
  records: bytes,
};

/** Any message of `version`. Fields that the version does not have contain their default. */
export function arbitraryMessage(schema: Schema, version: number): fc.Arbitrary<object> {
  return arbitraryStruct(schema.fields, version) as fc.Arbitrary<object>;
}

function arbitraryStruct(fields: Fields, version: number): Value {
  const members: Record<string, Value> = {};
  for (const [name, field] of Object.entries(fields)) {
    members[name] = holds(field.versions, version)
      ? arbitraryField(field, version)
      : fc.constant(null).map(() => defaultOf(field));
  }
  return fc.record(members, { noNullPrototype: true });
}

function arbitraryField(field: Field, version: number): Value {
  const present = arbitraryPresent(field, version);
  const value = holds(field.nullable, version) ? fc.option(present, { freq: 3 }) : present;
  // Defaults must be frequent, since tagged fields with their default are omitted on the wire.
  if (field.tag === null) return value;
  return fc.oneof(
    value,
    fc.constant(null).map(() => defaultOf(field)),
  );
}

function arbitraryPresent(field: Field, version: number): Value {
  if (field.type === "struct") return arbitraryStruct(field.fields ?? {}, version);
  if (field.type !== "array") return SCALARS[field.type];
  const { element } = field;
  const item =
    typeof element === "string" ? SCALARS[element] : arbitraryStruct(element ?? {}, version);
  return fc.array(item, { maxLength: 3 });
}

/** Returns a copy that may be truncated, with up to three changed bytes. */
export function damaged(bytes: Uint8Array, prng: Prng): Uint8Array {
  const copy = bytes.slice(0, prng.below(4) === 0 ? prng.below(bytes.length + 1) : bytes.length);
  if (copy.length === 0) return copy;
  const edits = prng.below(4);
  // Extreme bytes produce large and negative lengths.
  const extremes = [0x00, 0x01, 0x7f, 0x80, 0xff];
  for (let i = 0; i < edits; i++) {
    const at = prng.below(copy.length);
    copy[at] = prng.below(2) === 0 ? prng.below(256) : extremes[prng.below(extremes.length)]!;
  }
  return copy;
}
