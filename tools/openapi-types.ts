/**
 * The parts of an OpenAPI document that the generators read, and the TypeScript types of its
 * schemas.
 */

import { openApiDocument } from "../workers/gateway/docs/openapi.ts";
import { DEPLOYMENT_ROUTES } from "../workers/gateway/registry/deployment-routes.ts";

export interface Schema {
  readonly $ref?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly type?: string;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly description?: string;
  readonly default?: unknown;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
}

type Content = Readonly<
  Record<string, { readonly schema: Schema; readonly "x-item-schema"?: Schema }>
>;

export interface Parameter {
  readonly name: string;
  readonly in: "path" | "query" | "header";
  readonly required: boolean;
  readonly description?: string;
  readonly schema: Schema;
}

/** OpenAPI's Operation Object. */
export interface Endpoint {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly Parameter[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<
    Record<string, { readonly description?: string; readonly content?: Content }>
  >;
}

export interface Document {
  readonly tags: readonly { readonly name: string; readonly description: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Endpoint>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/** The document of a deployment with a registry, which has all routes. */
export function apiDocument(): Document {
  return JSON.parse(JSON.stringify(openApiDocument(DEPLOYMENT_ROUTES)));
}

export function endpointsOf({ paths }: Document): (Endpoint & { path: string; method: string })[] {
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, one]) => ({
      ...one,
      path,
      method: method.toUpperCase(),
    })),
  );
}

export const JSON_TYPE = "application/json";

export function capitalized(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

export function requestTypeName(operationId: string): string {
  return `${capitalized(operationId)}Request`;
}

/**
 * The union of the bodies of all successful responses; null when there is no successful response.
 */
export function responseTypeOf({ responses }: Endpoint): string | null {
  const types = Object.entries(responses)
    .filter(([status]) => status.startsWith("2"))
    .map(([, { content }]) => {
      if (content === undefined) return "null";
      const schema = content[JSON_TYPE]?.schema;
      if (schema === undefined) return "string";
      return schema.$ref === undefined ? typeOf(schema) : `types.${typeOf(schema)}`;
    });
  return types.length === 0 ? null : [...new Set(types)].sort().join(" | ");
}

export function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) return schema.$ref.replace(/^.*\//, "");
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.enum !== undefined) return schema.enum.map((one) => JSON.stringify(one)).join(" | ");
  const choices = schema.anyOf ?? schema.oneOf;
  if (choices !== undefined) return choices.map((one) => `| ${typeOf(one)}`).join(" ");
  if (schema.type === "array") return `readonly (${typeOf(schema.items ?? {})})[]`;
  if (schema.type === "object") return objectTypeOf(schema);
  if (schema.type === "integer") return "number";
  return schema.type ?? "unknown";
}

function objectTypeOf({ properties = {}, required = [], additionalProperties }: Schema): string {
  const fields = Object.entries(properties).map(([name, schema]) => {
    const type = typeOf(schema);
    const value = required.includes(name) ? `: ${type}` : `?: ${type} | undefined`;
    return `${comment(schema.description, schema.default)}readonly ${JSON.stringify(name)}${value};`;
  });
  if (fields.length > 0) return `{${fields.join(" ")}}`;
  const values =
    typeof additionalProperties === "object" ? typeOf(additionalProperties) : "unknown";
  return `{ readonly [name: string]: ${values} }`;
}

/** A docstring; empty without a description and a default value. */
export function comment(description = "", byDefault: unknown = null): string {
  const value = JSON.stringify(byDefault);
  const isEmpty = ["null", "{}", "[]", '""'].includes(value);
  const text = `${description}${isEmpty ? "" : ` Default: ${value}.`}`.trim();
  const lines = text.match(/.{1,90}(?: |$)/gm) ?? [];
  if (lines.length < 2) return text === "" ? "" : `\n/** ${text} */\n`;
  return `\n/**\n${lines.map((line) => ` * ${line.trimEnd()}\n`).join("")} */\n`;
}
