/** Fits a body to a version of its message: removes fields that the version does not have. */

import { type Field, type Fields, holds } from "../../../src/protocol/schema/schema.ts";

/** The body with the fields of this version only, and null only where the version allows it. */
export function fitToVersion(fields: Fields, version: number, body: object): object {
  const fitted: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(body)) {
    const field = fields[name];
    if (field === undefined) throw new Error(`the message has no field ${name}`);
    if (value === undefined || !holds(field.versions, version)) continue;
    if (value === null && !holds(field.nullable, version)) continue;
    fitted[name] = fitValue(field, version, value);
  }
  return fitted;
}

function fitValue(field: Field, version: number, value: unknown): unknown {
  if (value === null) return value;
  if (field.type === "struct" && field.fields !== null) {
    return fitToVersion(field.fields, version, value as object);
  }
  const { element } = field;
  if (!Array.isArray(value) || element === null || typeof element === "string") return value;
  return value.map((item) => fitToVersion(element, version, item as object));
}
