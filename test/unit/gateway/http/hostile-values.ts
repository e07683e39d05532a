/** Invalid values for every parameter of every endpoint, derived from the OpenAPI document. */

import { Ajv2020 } from "ajv/dist/2020.js";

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
  return choicesOf(schema).flatMap((choice) => {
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

/** Returns the body with the objects and arrays that lead to a field, which examples often omit. */
export function withParents(body: unknown, schema: JsonSchema, path: Field["path"]): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return body;
  const choice = choicesOf(schema).find((one) => childOf(one, key) !== undefined) ?? schema;
  const parent = structuredClone(body ?? smallestValue(choice)) as Record<string | number, unknown>;
  if (rest.length > 0) parent[key] = withParents(parent[key], childOf(choice, key)!, rest);
  return parent;
}

function choicesOf(schema: JsonSchema): JsonSchema[] {
  return (schema.anyOf ?? [schema]) as JsonSchema[];
}

function childOf(schema: JsonSchema, key: string | number): JsonSchema | undefined {
  if (key === 0) return schema.items as JsonSchema | undefined;
  return (schema.properties as Record<string, JsonSchema> | undefined)?.[key];
}

/** Names that exist in the cluster of the tests, so that a valid request reaches its decision. */
const KNOWN_VALUES: Readonly<Record<string, unknown>> = { topic_name: "orders", broker_id: 101 };

/** A valid value with only the required fields, and with one item in each array. */
function smallestValue(schema: JsonSchema): unknown {
  const [first = schema] = choicesOf(schema);
  const [type] = [first.type].flat();
  if (Array.isArray(first.enum)) return first.enum[0];
  if (type === "array") return [smallestValue(first.items as JsonSchema)];
  if (type === "integer" || type === "number") return first.minimum ?? 0;
  if (type === "boolean") return false;
  if (type === "string") return "x";
  const required = (first.required ?? []) as string[];
  const entries = required.map((name) => {
    const child = childOf(first, name)!;
    return [name, KNOWN_VALUES[name] ?? (isForbidden(child, null) ? smallestValue(child) : null)];
  });
  return Object.fromEntries(entries);
}

/** Returns the body with another value in a field, or without the field for undefined. */
export function withValue(body: unknown, path: Field["path"], value: unknown): unknown {
  const copy = structuredClone(body);
  let parent = copy as Record<string | number, unknown>;
  for (const key of path.slice(0, -1)) parent = parent[key] as typeof parent;
  const last = path.at(-1) ?? "";
  if (value === undefined) delete parent[last];
  else parent[last] = value;
  return copy;
}

/**
 * Bodies in place of the examples, with which the controller would ignore or refuse some fields.
 */
export const BODIES: Readonly<Record<string, object>> = {
  createTopic: {
    topic_name: "orders",
    replicas_assignments: { 0: [101], 1: [102] },
    configs: [{ name: "retention.ms", value: "1" }],
  },
  electLeaders: {
    election_type: "UNCLEAN",
    leader_id: 101,
    partitions: [
      {
        topic_name: "orders",
        partition_id: 0,
        log_end_offsets: [{ broker_id: 101, end_offset: 1 }],
      },
    ],
  },
  startOperation: {
    goal: "assignments",
    assignments: [{ topic_name: "orders", partition_id: 0, replicas: [101] }],
  },
};
