/**
 * Generates the client's types of log records from the record schemas. They describe what
 * `src/protocol/json-form.ts` writes.
 */

import { LOG_RECORD_SCHEMAS } from "../src/controller/requests/reads/queries/record-json.ts";
import {
  type Field,
  type Fields,
  holds,
  type ScalarType,
  type Schema,
} from "../src/protocol/schema/schema.ts";

/** The unformatted content of client/generated/records.ts. */
export function recordSource(): string {
  const types = [...LOG_RECORD_SCHEMAS].map(
    ([type, schema]) => `readonly ${type}: ${structType(schema.fields, versionsOf(schema))};`,
  );
  return `// Generated from the schemas in src/protocol/records by \`npm run generate\`. Do not edit.

/**
 * The fields of each record type. A field is optional if some versions of the record lack it, or if
 * it is omitted while it has its default. UUIDs and bytes are base64, and secrets are "[hidden]".
 */
export interface LogRecordData { ${types.join("\n")} }`;
}

function versionsOf({ minVersion, maxVersion }: Schema): number[] {
  return Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => minVersion + index);
}

/** `versions` are those in which the struct itself exists. */
function structType(fields: Fields, versions: readonly number[]): string {
  const lines = Object.entries(fields).flatMap(([name, field]) => {
    const own = versions.filter((version) => holds(field.versions, version));
    if (own.length === 0) return [];
    const isOptional = own.length < versions.length || field.tag !== null;
    const orNull = own.some((version) => holds(field.nullable, version)) ? " | null" : "";
    return `readonly ${name}${isOptional ? "?" : ""}: ${fieldType(field, own)}${orNull};`;
  });
  return lines.length === 0 ? "Readonly<Record<string, never>>" : `{${lines.join(" ")}}`;
}

function fieldType({ type, fields, element }: Field, versions: readonly number[]): string {
  if (type === "struct") return structType(fields ?? {}, versions);
  if (type !== "array") return scalarType(type);
  return `readonly ${typeof element === "string" ? scalarType(element) : structType(element ?? {}, versions)}[]`;
}

function scalarType(type: ScalarType): string {
  if (type === "bool") return "boolean";
  return ["uuid", "string", "bytes"].includes(type) ? "string" : "number";
}
