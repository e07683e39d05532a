/** Generates the client's types and its table of operations from the gateway's OpenAPI document. */

import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { openApiDocument } from "../workers/gateway/docs/openapi.ts";
import { DEPLOYMENT_ROUTES } from "../workers/gateway/registry/deployment-routes.ts";
import { recordSource } from "./record-source.ts";

interface Schema {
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
}

type Content = Readonly<Record<string, { readonly schema: Schema }>>;

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly { readonly name: string }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

export interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const HEADER =
  "// Generated from the gateway's OpenAPI document by `npm run generate`. Do not edit.";
const UNTYPED_RECORD =
  "A LogRecord whose data is not narrowed by its type, for code that treats all types alike.";
const TYPED_RECORD = `import type { LogRecordData } from "./records.ts";

export type LogRecordType = keyof LogRecordData;

/** A record of the metadata log. A check of its type narrows its data. */
export type LogRecord<T extends LogRecordType = LogRecordType> = {
  [K in T]: Omit<UntypedLogRecord, "type" | "data"> & { readonly type: K; readonly data: LogRecordData[K] };
}[T];`;
const JSON_TYPE = "application/json";

/** The files of client/generated, by name. */
export function clientSource(): Readonly<Record<string, string>> {
  const { paths, components } = openApiDocument(DEPLOYMENT_ROUTES) as unknown as Document;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .map(([method, operation]) => ({ ...operation, path, method: method.toUpperCase() }))
      // Operations that only brokers can serve have no successful response.
      .filter((operation) => responseTypeOf(operation) !== null),
  );
  const responses = operations.map((one) => `${one.operationId}: ${responseTypeOf(one)};`);
  const endpoints = operations.map(({ operationId, method, path, parameters }) => {
    const flagFor = (parameter: string, flag: string) =>
      parameters.some(({ name }) => name === parameter) ? `, ${flag}: true` : "";
    const flags = flagFor("Idempotency-Key", "takesKey") + flagFor("at_offset", "takesOffset");
    return `${operationId}: { method: "${method}", path: "${path}"${flags} },`;
  });
  const schemas = Object.entries(components.schemas)
    // The client turns error responses into a QuorateError.
    .filter(([name]) => name !== "Error")
    .map(([name, schema]) =>
      name === "LogRecord"
        ? declaration("UntypedLogRecord", typeOf(schema), UNTYPED_RECORD)
        : declaration(name, typeOf(schema), schema.description),
    );
  return {
    "records.ts": formatted(recordSource()),
    "types.ts": formatted(
      [HEADER, TYPED_RECORD, ...schemas, ...requestTypes(operations)].join("\n\n"),
    ),
    "operations.ts": formatted(`${HEADER}

import type { Endpoint } from "../http/operation.ts";
import type * as types from "./types.ts";

/** The response body of each operation; null when it has none. */
export interface Responses { ${responses.join("\n")} }

export const ENDPOINTS: Readonly<Record<keyof Responses, Endpoint>> = {
${endpoints.join("\n")}
};`),
  };
}

/** A type for each request body; the same body again becomes an alias. */
function requestTypes(operations: readonly Operation[]): string[] {
  const names = new Map<string, string>();
  return operations.flatMap(({ operationId, summary, description = "", requestBody }) => {
    const schema = requestBody?.content[JSON_TYPE]?.schema;
    if (schema === undefined) return [];
    const name = `${operationId.charAt(0).toUpperCase()}${operationId.slice(1)}Request`;
    const type = typeOf(schema);
    const known = names.get(type);
    if (known === undefined) names.set(type, name);
    const comment = `The request body of ${operationId} ("${summary}"). ${description}`;
    return [declaration(name, known ?? type, comment)];
  });
}

/** The union of the bodies of all successful responses; null when there is no successful response. */
function responseTypeOf({ responses }: Operation): string | null {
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

function declaration(name: string, type: string, description: string | undefined): string {
  const head = type.startsWith("{") ? `interface ${name} ${type}` : `type ${name} = ${type};`;
  return `${comment(description)}export ${head}\n`;
}

function typeOf(schema: Schema): string {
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
function comment(description = "", byDefault: unknown = null): string {
  const value = JSON.stringify(byDefault);
  const isEmpty = ["null", "{}", "[]", '""'].includes(value);
  const text = `${description}${isEmpty ? "" : ` Default: ${value}.`}`.trim();
  const lines = text.match(/.{1,90}(?: |$)/g) ?? [];
  if (lines.length < 2) return text === "" ? "" : `\n/** ${text} */\n`;
  return `\n/**\n${lines.map((line) => ` * ${line.trimEnd()}\n`).join("")} */\n`;
}

/** Formats TypeScript as `npm run fix` does. */
function formatted(source: string): string {
  const biome = createRequire(import.meta.url).resolve("@biomejs/biome/bin/biome");
  const options = { input: source, encoding: "utf8" } as const;
  return execFileSync(process.execPath, [biome, "format", "--stdin-file-path=a.ts"], options);
}
