/**
 * The frozen formats of records: the fields of each type and version, and the bytes of an example
 * that sets all of them.
 */

import { appendFileSync, readFileSync } from "node:fs";
import { type BatchCause, causeCarrier, causeRecord } from "../../../src/protocol/batch-cause.ts";
import { EXTENSION_RECORDS } from "../../../src/protocol/extension-record.ts";
import { type Json, toJson } from "../../../src/protocol/json-form.ts";
import {
  decodeCause,
  decodeRecord,
  encodeRecord,
  type NewRecord,
  RECORDS,
} from "../../../src/protocol/metadata-record.ts";
import {
  type Field,
  type Fields,
  holds,
  type ScalarType,
  type Schema,
} from "../../../src/protocol/schema/schema.ts";
import {
  DETAILS,
  decodeDetails,
  encodeDetails,
} from "../../../src/state/snapshots/record-details.ts";
import { STATE_LAYOUT } from "../../../src/state/table/rows/layout.ts";

const FILE = new URL("../../fixtures/stored/records.jsonl", import.meta.url);

/** One line of the fixture. */
export interface RecordedRecord {
  readonly type: string;
  readonly version: number;
  /** `STATE_LAYOUT` of the build that wrote the line. */
  readonly layout: number;
  /** Each field with its type, and a tagged one with its tag and its default. */
  readonly fields: readonly string[];
  readonly data: Json;
  readonly hex: string;
}

interface StoredFormat {
  readonly schema: Schema;
  encode(data: object, version: number): Uint8Array;
  decode(value: Uint8Array): object;
}

/** The records, and the two other uses of the tagged fields of a NoOpRecord. */
export const STORED_FORMATS = new Map<string, StoredFormat>([
  ...Object.entries({ ...RECORDS, ...EXTENSION_RECORDS }).map(
    ([type, { schema }]): [string, StoredFormat] => [
      type,
      {
        schema,
        encode: (data, version) => encodeRecord({ type, version, data } as NewRecord),
        decode: (value) => decodeRecord(value).data,
      },
    ],
  ),
  [
    "cause",
    {
      schema: causeCarrier,
      encode: (data) => encodeRecord(causeRecord(data as BatchCause)),
      decode: (value) => decodeCause(value) ?? {},
    },
  ],
  [
    "details",
    { schema: DETAILS, encode: encodeDetails, decode: (value) => decodeDetails(value) ?? {} },
  ],
]);

export function recordedRecords(): RecordedRecord[] {
  return (readFileSync(FILE, "utf8").match(/.+/g) ?? []).map((line) => JSON.parse(line));
}

/** The lines that the fixture lacks for the current schemas. */
export function unrecordedRecords(): RecordedRecord[] {
  const keyOf = ({ type, version, fields }: RecordedRecord) => `${type} ${version} ${fields}`;
  const recorded = new Set(recordedRecords().map(keyOf));
  return [...currentRecords()].filter((record) => !recorded.has(keyOf(record)));
}

/**
 * Appends the missing lines, and changes no other. Throws unless `STATE_LAYOUT` is higher than in
 * all of those.
 */
export function recordNewRecords(): void {
  const added = unrecordedRecords();
  if (added.length > 0 && recordedRecords().some(({ layout }) => layout >= STATE_LAYOUT)) {
    throw new Error(
      `Cannot record ${added.map(({ type }) => type).join(", ")}: increase STATE_LAYOUT first. See "Change a stored format" in CONTRIBUTING.md.`,
    );
  }
  for (const record of added) appendFileSync(FILE, `${JSON.stringify(record)}\n`);
}

function* currentRecords(): Generator<RecordedRecord> {
  for (const [type, { schema, encode }] of STORED_FORMATS) {
    for (let version = schema.minVersion; version <= schema.maxVersion; version++) {
      let count = 1;
      const example = exampleStruct(schema.fields, version, () => ++count);
      yield {
        type,
        version,
        layout: STATE_LAYOUT,
        fields: describeFields(schema.fields, version),
        data: toJson(schema, version, example),
        hex: Buffer.from(encode(example, version)).toString("hex"),
      };
    }
  }
}

/**
 * See `RecordedRecord.fields`. It shows the changes that leave the example as it is, such as
 * another default.
 */
export function describeFields(fields: Fields, version: number, prefix = ""): string[] {
  return fieldsIn(fields, version).flatMap(([name, field]) => {
    const content = contentOf(field);
    const description = [
      `${prefix}${name}: ${typeof content === "string" ? content : "struct"}`,
      field.type === "array" ? "[]" : "",
      holds(field.nullable, version) ? " or null" : "",
      holds(field.taggedVersions, version) ? `, tag ${field.tag}, default (${field.default})` : "",
    ].join("");
    const inner =
      typeof content === "string" ? [] : describeFields(content, version, `${prefix}${name}.`);
    return [description, ...inner];
  });
}

/** The values differ, so that two fields cannot change places unnoticed. */
function exampleStruct(fields: Fields, version: number, nextNumber: () => number): object {
  const entries = fieldsIn(fields, version).map(([name, field]) => {
    const content = contentOf(field);
    const value =
      typeof content === "string"
        ? exampleScalar(content, nextNumber())
        : exampleStruct(content, version, nextNumber);
    return [name, field.type === "array" ? [value] : value];
  });
  return Object.fromEntries(entries);
}

function exampleScalar(type: ScalarType, number: number): unknown {
  switch (type) {
    case "bool":
      return true;
    case "int64":
      return 2n ** 40n + BigInt(number);
    case "uuid":
      return Buffer.alloc(16, number).toString("base64url");
    case "string":
      return `é${number}`;
    case "bytes":
      return Uint8Array.of(255, number);
    default:
      return number;
  }
}

function fieldsIn(fields: Fields, version: number): [string, Field][] {
  return Object.entries(fields).filter(([, { versions }]) => holds(versions, version));
}

/** The type of the value, or of each element of an array. */
function contentOf({ element, fields, type }: Field): ScalarType | Fields {
  return element ?? fields ?? (type as ScalarType);
}
