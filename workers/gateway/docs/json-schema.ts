/**
 * Converts the schemas of the routes to JSON Schema in the form that generators of typed clients
 * need.
 */

import { type ConversionConfig, toJsonSchema, toJsonSchemaDefs } from "@valibot/to-json-schema";
import type * as v from "valibot";
import { ACCESS_TOKEN_SCHEMAS } from "../schemas/access-token-schemas.ts";
import { BROKER_SCHEMAS } from "../schemas/broker-schemas.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { COMMON_SCHEMAS } from "../schemas/common-schemas.ts";
import { CONFIG_SCHEMAS } from "../schemas/config-schemas.ts";
import { DIAGNOSTICS_SCHEMAS } from "../schemas/diagnostics-schemas.ts";
import { LOG_SCHEMAS } from "../schemas/log-schemas.ts";
import { OPERATION_SCHEMAS } from "../schemas/operation-schemas.ts";
import { POLICY_SCHEMAS } from "../schemas/policy-schemas.ts";
import { REGISTRY_SCHEMAS } from "../schemas/registry-schemas.ts";
import { RESTART_SCHEMAS } from "../schemas/restart-schemas.ts";
import { SECURITY_SCHEMAS } from "../schemas/security-schemas.ts";
import { SNAPSHOT_SCHEMAS } from "../schemas/snapshot-schemas.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { VERIFICATION_SCHEMAS } from "../schemas/verification-schemas.ts";
import { describeField, INT32_FIELDS } from "./fields.ts";

export interface JsonSchema {
  $ref?: string;
  type?: string;
  description?: string;
  const?: unknown;
  enum?: unknown[];
  maximum?: number;
  items?: JsonSchema;
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
  [keyword: string]: unknown;
}

const COMPONENT = "#/components/schemas/";

const DEFINITIONS: Record<string, v.GenericSchema> = {
  ...COMMON_SCHEMAS,
  ...CLUSTER_SCHEMAS,
  ...BROKER_SCHEMAS,
  ...RESTART_SCHEMAS,
  ...POLICY_SCHEMAS,
  ...TOPIC_SCHEMAS,
  ...OPERATION_SCHEMAS,
  ...CONFIG_SCHEMAS,
  ...SECURITY_SCHEMAS,
  ...ACCESS_TOKEN_SCHEMAS,
  ...LOG_SCHEMAS,
  ...SNAPSHOT_SCHEMAS,
  ...VERIFICATION_SCHEMAS,
  ...DIAGNOSTICS_SCHEMAS,
  ...REGISTRY_SCHEMAS,
};

const CONVERSION: ConversionConfig & { definitions: Record<string, v.GenericSchema> } = {
  definitions: DEFINITIONS,
  target: "draft-2020-12",
  typeMode: "input",
  // JSON schema cannot express these checks; `dictionary` adds the schema of its values.
  ignoreActions: ["check", "finite", "max_bytes"],
  overrideSchema: ({
    valibotSchema,
    jsonSchema,
  }: {
    valibotSchema: { type: string };
    jsonSchema: object;
  }) => (valibotSchema.type === "custom" ? jsonSchema : undefined),
  overrideRef: ({ referenceId }) => COMPONENT + referenceId,
};

const NAMES = new Map(Object.entries(DEFINITIONS).map(([name, schema]) => [schema, name]));

/**
 * Refers to the named schemas by `$ref`. If we passed them as `definitions`, the library would
 * convert them all again on every call.
 */
const WITH_REFERENCES: ConversionConfig = {
  ...CONVERSION,
  definitions: {},
  overrideSchema(context) {
    const name = NAMES.get(context.valibotSchema);
    if (name === undefined) return CONVERSION.overrideSchema?.(context);
    return { $ref: COMPONENT + name };
  },
};

/** Converts schemas, and collects the named ones to which they refer. */
export class SchemaComponents {
  readonly schemas = toJsonSchemaDefs(DEFINITIONS, CONVERSION) as Record<string, JsonSchema>;

  constructor() {
    for (const [name, schema] of Object.entries(this.schemas)) this.#complete(schema, [name]);
  }

  /**
   * Converts a body or a parameter. `path` is the operation ID, followed by the parameter's name if
   * any.
   */
  convert(schema: v.GenericSchema, ...path: string[]): JsonSchema {
    if (NAMES.has(schema)) return { $ref: COMPONENT + NAMES.get(schema) };
    const { $schema: _, $defs: __, ...converted } = toJsonSchema(schema, WITH_REFERENCES);
    this.#complete(converted as JsonSchema, path);
    return converted as JsonSchema;
  }

  /**
   * Adds types, widths and descriptions in place. `path` has the name of the outermost schema, and
   * the fields that lead here.
   */
  #complete(schema: JsonSchema, path: readonly string[]): void {
    addTypeAndWidth(schema, path);
    if (schema.oneOf !== undefined) this.#nameAlternatives(schema, path);
    if (schema.anyOf !== undefined) this.#mergeNullIntoUnion(schema);
    for (const inner of [schema.items, schema.additionalProperties, ...(schema.anyOf ?? [])])
      if (typeof inner === "object") this.#complete(inner, path);
    for (const [name, field] of Object.entries(schema.properties ?? {})) {
      const [value = {}] = field.anyOf ?? [];
      // Readers expect the description of a nullable field beside its alternatives.
      if (value.description !== undefined) field.description ??= value.description;
      delete value.description;
      if ((field.description ?? this.#resolved(field).description) === undefined)
        Object.assign(field, describeField([...path, name]));
      this.#complete(field, [...path, name]);
    }
  }

  /**
   * Flattens a union, and turns each alternative into a named schema. Generated clients cannot tell
   * the alternatives apart otherwise.
   */
  #nameAlternatives(union: JsonSchema, path: readonly string[]): void {
    const alternatives = (schema: JsonSchema): JsonSchema[] =>
      this.#resolved(schema).oneOf?.flatMap(alternatives) ?? [schema];
    const all = alternatives(union);
    const tagOf = (one: JsonSchema, field: string) =>
      this.#resolved(one).properties?.[field]?.const;
    const [propertyName = ""] = Object.keys(this.#resolved(all[0] ?? {}).properties ?? {});
    const mapping: Record<string, string> = {};
    for (const one of all) {
      const tag = String(tagOf(one, propertyName));
      const name = [...path, tag.toLowerCase()].map(pascalCase).join("");
      mapping[tag] = one.$ref ?? COMPONENT + name;
      if (one.$ref !== undefined) continue;
      this.schemas[name] = one;
      this.#complete(one, [name]);
    }
    union.oneOf = Object.values(mapping).map(($ref) => ({ $ref }));
    union.discriminator = { propertyName, mapping };
  }

  /**
   * Turns "this union or null" into one union that includes null. Generated clients would reject
   * the null otherwise.
   */
  #mergeNullIntoUnion(schema: JsonSchema): void {
    const [{ $ref } = {}, ...others] = schema.anyOf ?? [];
    const name = $ref?.slice(COMPONENT.length) ?? "";
    const union = this.schemas[name];
    if (union?.oneOf === undefined) return;
    this.#nameAlternatives(union, [name]);
    this.schemas[`Nullable${name}`] = { ...union, oneOf: [...union.oneOf, ...others] };
    schema.$ref = `${COMPONENT}Nullable${name}`;
    delete schema.anyOf;
  }

  #resolved(schema: JsonSchema): JsonSchema {
    return this.schemas[schema.$ref?.slice(COMPONENT.length) ?? ""] ?? schema;
  }
}

function addTypeAndWidth(schema: JsonSchema, path: readonly string[]): void {
  const values = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
  if (values.length > 0) schema.type = Number.isInteger(values[0]) ? "integer" : typeof values[0];
  if (schema.type === "number") schema.format = "double";
  if (schema.type === "integer") schema.format = isInt32(schema, path) ? "int32" : "int64";
}

/** An integer without a known limit has 64 bits, so a new field cannot overflow in a client. */
function isInt32({ maximum, enum: values }: JsonSchema, path: readonly string[]): boolean {
  if (maximum !== undefined) return maximum < 2 ** 31;
  return values !== undefined || INT32_FIELDS.has(path.at(-1) ?? "");
}

function pascalCase(name: string): string {
  return name.replaceAll(/(?:^|[_-])(.)/g, (_, letter: string) => letter.toUpperCase());
}
