/**
 * Converts messages and records to JSON as Kafka's JSON converters do: camelCase names, bytes as
 * base64.
 */

import { isDefault } from "./schema/field-default.ts";
import type { Field, Fields, ScalarType, Schema } from "./schema/schema.ts";
import { holds } from "./schema/schema.ts";

export type Json = null | boolean | number | string | Json[] | { [name: string]: Json };

/**
 * The JSON of `value` in `version`. Omits fields that the version does not have and tagged fields
 * with their default; `records` fields become their size. An int64 beyond 2^53 loses precision, as
 * in any JSON parser.
 */
export function toJson(schema: Schema, version: number, value: object): Json {
  const flexible = holds(schema.flexible, version);
  return structJson(schema.fields, version, flexible, value as Record<string, unknown>);
}

function structJson(
  fields: Fields,
  version: number,
  flexible: boolean,
  value: Record<string, unknown>,
): Json {
  const json: { [name: string]: Json } = {};
  for (const [name, field] of Object.entries(fields)) {
    if (!holds(field.versions, version)) continue;
    const tagged = flexible && holds(field.taggedVersions, version);
    const given = value[name];
    if (tagged && (given === undefined || isDefault(field, given))) continue;
    if (field.type === "records") {
      json[`${name}SizeInBytes`] = (given as Uint8Array | null)?.length ?? 0;
    } else {
      json[name] = fieldJson(field, version, flexible, given);
    }
  }
  return json;
}

function fieldJson(field: Field, version: number, flexible: boolean, value: unknown): Json {
  if (value === null || value === undefined) return null;
  if (field.type === "struct") {
    const fields = field.fields ?? {};
    return structJson(fields, version, flexible, value as Record<string, unknown>);
  }
  if (field.type !== "array") return scalarJson(field.type, value);
  const element = field.element ?? {};
  return (value as unknown[]).map((item) =>
    typeof element === "string"
      ? scalarJson(element, item)
      : structJson(element, version, flexible, item as Record<string, unknown>),
  );
}

function scalarJson(type: ScalarType, value: unknown): Json {
  switch (type) {
    case "int64":
      return Number(value as bigint);
    case "bytes":
    case "records":
      return (value as Uint8Array).toBase64();
    default:
      return value as Json;
  }
}
