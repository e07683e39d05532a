/**
 * The frozen formats of records: the fields of each type and version, and the bytes of an example
 * that sets all of them.
 */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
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

const FIXTURES = join(import.meta.dirname, "../../fixtures");
export const RECORDS_FILE = "stored/records.jsonl";
/**
 * The highest `STATE_LAYOUT` that has been frozen. The samples cannot tell us, because the layout
 * also rises when only the rows change.
 */
export const LAYOUT_FILE = "state-layout.txt";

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

export function recordedRecords(folder = FIXTURES): RecordedRecord[] {
  const lines = readFileSync(join(folder, RECORDS_FILE), "utf8").match(/.+/g) ?? [];
  return lines.map((line) => JSON.parse(line));
}

export function recordedLayout(folder = FIXTURES): number {
  return Number(readFileSync(join(folder, LAYOUT_FILE), "utf8"));
}

/** The lines that the fixture lacks for the current schemas. */
export function unrecordedRecords(folder = FIXTURES): RecordedRecord[] {
  const keyOf = ({ type, version, fields }: RecordedRecord) => `${type} ${version} ${fields}`;
  const recorded = new Set(recordedRecords(folder).map(keyOf));
  return [...currentRecords()].filter((record) => !recorded.has(keyOf(record)));
}

/**
 * Appends the missing lines, changes no other, and freezes `STATE_LAYOUT`. Throws if a line is
 * missing although that layout is frozen already: a build with the same layout would not rebuild
 * its state after a downgrade, and so would not notice the new record.
 */
export function recordNewRecords(folder = FIXTURES): void {
  const added = unrecordedRecords(folder);
  const frozenLayout = recordedLayout(folder);
  if (STATE_LAYOUT > frozenLayout) {
    for (const record of added)
      appendFileSync(join(folder, RECORDS_FILE), `${JSON.stringify(record)}\n`);
    writeFileSync(join(folder, LAYOUT_FILE), `${STATE_LAYOUT}\n`);
  } else if (added.length > 0) {
    const names = added.map(({ type, version }) => `version ${version} of ${type}`).join(", ");
    throw new Error(
      `Cannot record ${names}: increase STATE_LAYOUT to ${frozenLayout + 1} first. See "Change a stored format" in CONTRIBUTING.md.`,
    );
  }
}

function* currentRecords(): Generator<RecordedRecord> {
  for (const [type, { schema, encode }] of STORED_FORMATS) {
    for (let version = schema.minVersion; version <= schema.maxVersion; version++) {
      const example = exampleOf(schema, version);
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

/** Sets every field. The values differ, so that two fields cannot change places unnoticed. */
export function exampleOf({ fields }: Schema, version: number): object {
  let count = 1;
  return exampleStruct(fields, version, () => ++count);
}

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
