/** Invalid values for every parameter of every endpoint, derived from the OpenAPI document. */

import { Ajv2020 } from "ajv/dist/2020.js";
import type { Example } from "../every-operation.ts";

const ajv = new Ajv2020({ strict: false });

type JsonSchema = { readonly [keyword: string]: unknown };

/** True when the document forbids the value. */
export function isForbidden(schema: JsonSchema, value: unknown): boolean {
  return !ajv.validate(schema, value);
}

/** Texts for a path or a query. */
export const HOSTILE_TEXTS: readonly string[] = [
  ...["", " ", "-1", "01", "1.5", "1e3", "abc", "NaN", "null", "true", "９", "0x1", "+1"],
  ...["2147483648", "9007199254740992", "9".repeat(400), "x".repeat(300), "x".repeat(33_000)],
  ...["\0", "a\nb", "\u007f", "\u202e", "é", "😀", "..", "a/b", "%", "%00", "<script>", "' OR 1=1"],
];

/** Values for a field of a body. */
export const HOSTILE_VALUES: readonly unknown[] = [
  ...[null, true, false, 0, -1, 1, 1.5, 1e15, 2 ** 31, 2 ** 53, -(2 ** 53)],
  ...["", " ", "x", "1", "true", "\0", "a\nb", "é", "😀", "\ud800", "x".repeat(300)],
  ...["x".repeat(40_000), "..", "AAAA", [], [null], ["x"], [1], Array(1001).fill(0), [[]]],
  ...[{}, { x: 1 }, { "": 1 }, JSON.parse('{"__proto__":1}')],
];

/** A field in a body: its path and its schema. */
export interface Field {
  readonly path: readonly (string | number)[];
  readonly schema: JsonSchema;
  readonly required: boolean;
}

/** Returns all fields of a body, including those in arrays, of which the first item is used. */
export function fieldsOf(schema: JsonSchema, path: Field["path"] = []): Field[] {
  const choices = (schema.anyOf ?? [schema]) as JsonSchema[];
  return choices.flatMap((choice) => {
    if (choice.type === "array") return fieldsOf(choice.items as JsonSchema, [...path, 0]);
    const properties = Object.entries((choice.properties ?? {}) as Record<string, JsonSchema>);
    const required = (choice.required ?? []) as string[];
    return properties.flatMap(([name, inner]) => {
      const at = [...path, name];
      return [
        { path: at, schema: inner, required: required.includes(name) },
        ...fieldsOf(inner, at),
      ];
    });
  });
}

/**
 * Returns the body with another value in a field, or without the field if the value is undefined; null when the body does
 * not have the field.
 */
export function withValue(body: unknown, path: Field["path"], value: unknown): unknown {
  const copy = structuredClone(body);
  let parent = copy as Record<string | number, unknown>;
  for (const key of path.slice(0, -1)) {
    const next = parent[key];
    if (typeof next !== "object" || next === null) return null;
    parent = next as Record<string | number, unknown>;
  }
  const last = path.at(-1) ?? "";
  if (value === undefined) delete parent[last];
  else parent[last] = value;
  return copy;
}

/** Bodies with the optional fields that the examples omit. */
export function withLists(example: Example): unknown {
  if (example.operationId === "registerBroker") {
    return {
      ...(example.body as object),
      features: [{ name: "f", min_version: 0, max_version: 1 }],
    };
  }
  if (example.operationId === "sendHeartbeat") {
    return { ...(example.body as object), updates: { position: null } };
  }
  if (example.operationId === "createTopic") {
    return { ...(example.body as object), configs: [{ name: "retention.ms", value: "1" }] };
  }
  if (example.operationId === "electLeaders") {
    const sizes = [{ broker_id: 101, size_bytes: 1 }];
    const partitions = [{ topic_name: "orders", partition_id: 0, log_sizes: sizes }];
    return { election_type: "UNCLEAN", leader_id: 101, partitions };
  }
  if (example.operationId === "setPolicy") {
    return { ...(example.body as object), partitions: { max: 100 } };
  }
  if (example.operationId === "startOperation") {
    return {
      goal: "assignments",
      assignments: [{ topic_name: "orders", partition_id: 0, replicas: [101] }],
    };
  }
  return example.body;
}
