/** The reference of the HTTP API as pages and as a file, from the OpenAPI document. */

import { COMMON_ERRORS, errorsOf, statusOf } from "../../workers/gateway/docs/errors.ts";
import { RECORDED_EXAMPLES } from "../../workers/gateway/docs/openapi.ts";
import { DEPLOYMENT_ROUTES } from "../../workers/gateway/registry/deployment-routes.ts";
import { CLUSTER } from "../../workers/gateway/routing/cluster-path.ts";
import type { Route } from "../../workers/gateway/routing/route.ts";
import { apiDocument, endpointsOf, type Schema, typeOf } from "../openapi-types.ts";
import { anchorOf } from "../site/links.ts";
import { clientMethods } from "./client-method-list.ts";
import { prose, table } from "./markdown.ts";

type Operation = ReturnType<typeof endpointsOf>[number];

const SCHEMAS_PAGE = "http-schemas.md";

/**
 * The document with one line for each operation and each component, so that a change has a short
 * diff.
 */
export function documentFile(): string {
  const format = (value: unknown, depth: number): string => {
    if (depth === 0 || typeof value !== "object" || Array.isArray(value))
      return JSON.stringify(value);
    const members = Object.entries(value ?? {});
    return `{\n${members.map(([key, inner]) => `"${key}": ${format(inner, depth - 1)}`).join(",\n")}\n}`;
  };
  return `${format(apiDocument(), 3)}\n`;
}

/** The pages that only the site has, by the paths that they would have in the repository. */
export function apiPages(): Readonly<Record<string, string>> {
  return {
    "docs/reference/http-operations.md": operationsPage(),
    [`docs/reference/${SCHEMAS_PAGE}`]: schemasPage(),
  };
}

function operationsPage(): string {
  const document = apiDocument();
  const byTag = Map.groupBy(endpointsOf(document), ({ tags }) => tags[0]);
  const methods = clientMethods();
  const sections = document.tags.flatMap(({ name, description }) => {
    const operations = byTag.get(name) ?? [];
    const index = operations.map(({ operationId, method, path, summary }) => [
      `[${prose(summary)}](#${anchorOf(operationId)})`,
      `\`${method} ${path.replace(`${CLUSTER}/`, "…/")}\``,
    ]);
    const details = operations.flatMap((operation) => {
      const callers = methods.filter(({ operationId }) => operationId === operation.operationId);
      return operationBlocks(
        operation,
        callers.map((one) => `\`client.${one.name}\``),
      );
    });
    return [`## ${name}`, description, table(["operation", "request"], index), ...details];
  });
  return page([
    "# HTTP operations",
    `This page lists each operation of the [HTTP API](http-api.md), with its parameters, its errors and an example. The responses have
[a page of their own](${SCHEMAS_PAGE}). [openapi.json](openapi.json) has the same content for tools and [generators of clients](http-api.md#other-clients).`,
    `In paths, … stands for \`${CLUSTER}\`. The examples show only the first item of each list, and the start of each stream.
An operation can fail with [the common errors](http-api.md#errors), besides those that are listed here.`,
    ...sections,
  ]);
}

function operationBlocks(operation: Operation, callers: readonly string[]): string[] {
  const { operationId, method, path, summary, description = "", requestBody } = operation;
  const route = DEPLOYMENT_ROUTES.find((one) => one.operationId === operationId) as Route;
  const parameters = operation.parameters
    .filter(({ name }) => name !== "cluster_id")
    .map((one) => [
      `\`${one.name}\``,
      one.in,
      typeText(one.schema, one.required),
      prose(one.description),
    ]);
  const body = Object.values(requestBody?.content ?? {}).flatMap(({ schema }) => fieldRows(schema));
  const inputs = [...parameters, ...body.map(([name = "", ...rest]) => [name, "body", ...rest])];
  const successes = Object.entries(operation.responses)
    .filter(([status]) => Number(status) < 400)
    .map(([status, { description, content = {} }]) => {
      const types = Object.entries(content).map(([mediaType, media]) => {
        const schema = media["x-item-schema"] ?? media.schema;
        return [
          mediaType !== "application/json" && `\`${mediaType}\``,
          schema.$ref && typeText(schema),
        ]
          .filter(Boolean)
          .join(" of ");
      });
      return [status, types.join(), prose(description)];
    });
  const errors = Object.entries(errorsOf(route))
    .filter(([code, meaning]) => meaning !== COMMON_ERRORS[Number(code)])
    .map(([code, meaning]) => [
      String(statusOf(Number(code))),
      `error code ${code}`,
      prose(meaning),
    ]);
  const client = callers.length === 0 ? "" : ` Client: ${callers.join(", ")}.`;
  return [
    `### ${operationId}`,
    `\`${method} ${path}\``,
    prose(`${summary}. ${description}`.trim()),
    `Permission: ${permissionText(route)}.${client}`,
    table(["input", "in", "type", "meaning"], inputs),
    table(["status", "body", "meaning"], [...successes, ...errors]),
    exampleBlock(operation),
  ];
}

function permissionText({ permission, secondPermission, acceptsBootstrapToken }: Route): string {
  if (acceptsBootstrapToken) return "the bootstrap token";
  if (permission === null) return "none";
  if (permission === "token") return "any valid access token";
  return [permission, ...(secondPermission ? [secondPermission] : [])]
    .map((one) => `\`${one.operation}\` on the ${one.resourceType.toLowerCase()}`)
    .join(" and ");
}

function exampleBlock({ operationId, method }: Operation): string {
  const example = RECORDED_EXAMPLES[operationId];
  if (example === undefined) return "";
  const { target, body, call, status, response } = example;
  const fenced = (language: string, text: string) => `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``;
  const isText = typeof response === "string";
  return [
    "<details><summary>Example</summary>",
    fenced("text", `${method} ${target}\n${JSON.stringify(body) ?? ""}`),
    ...(call === undefined ? [] : [fenced("ts", call)]),
    `Status ${status}`,
    ...(response === undefined
      ? []
      : [isText ? fenced("text", response) : fenced("json", indented(response))]),
    "</details>",
  ].join("\n\n");
}

/** JSON in which each short object or list stays on one line. */
function indented(value: unknown, indent = ""): string {
  const line = JSON.stringify(value);
  if (line.length <= 100 || typeof value !== "object" || value === null) return line;
  if (Array.isArray(value)) return `[${value.map((item) => indented(item, indent)).join(", ")}]`;
  const members = Object.entries(value).map(
    ([key, inner]) => `${indent}  "${key}": ${indented(inner, `${indent}  `)}`,
  );
  return `{\n${members.join(",\n")}\n${indent}}`;
}

function schemasPage(): string {
  const schemas = Object.entries(apiDocument().components.schemas);
  return page([
    "# HTTP responses",
    "This page lists the fields of each object that [an operation](http-operations.md) of the HTTP API returns. Later releases can add fields.",
    ...schemas
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([name, schema]) => [
        `## ${name}`,
        prose(schema.description),
        schema.oneOf === undefined ? "" : `One of: ${typeText(schema)}.`,
        table(["field", "type", "meaning"], fieldRows(schema)),
      ]),
  ]);
}

/** A row for each field, also for those of objects inside it that have no name. */
function fieldRows(schema: Schema, path = ""): string[][] {
  if (schema.items !== undefined) return fieldRows(schema.items, `${path}[]`);
  if (schema.anyOf !== undefined) return schema.anyOf.flatMap((one) => fieldRows(one, path));
  return Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
    const place = path === "" ? name : `${path}.${name}`;
    const type = typeText(field, schema.required?.includes(name) ?? false);
    const meaning = prose(field.description ?? field.anyOf?.[0]?.description);
    return [[`\`${place}\``, type, meaning], ...fieldRows(field, place)];
  });
}

function typeText(schema: Schema, isRequired = true): string {
  const byDefault =
    schema.default === undefined ? "optional" : `default \`${JSON.stringify(schema.default)}\``;
  if (!isRequired) return `${typeText(schema)}; ${byDefault}`;
  if (schema.$ref !== undefined)
    return `[${typeOf(schema)}](${SCHEMAS_PAGE}#${anchorOf(typeOf(schema))})`;
  const values = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  if (values !== undefined) return values.map((one) => `\`${one}\``).join(", ");
  const choices = schema.anyOf ?? schema.oneOf;
  if (choices !== undefined) return choices.map((one) => typeText(one)).join(" or ");
  if (schema.items !== undefined) return `list of ${typeText(schema.items)}`;
  const { minimum, maximum = Number.POSITIVE_INFINITY, additionalProperties: member } = schema;
  if (typeof member === "object") return `map of ${typeText(member)}`;
  const range = maximum < 2 ** 31 - 1 ? ` from ${minimum} to ${maximum}` : "";
  return (schema.format ?? schema.type ?? "any") + range;
}

function page([title = "", ...blocks]: readonly string[]): string {
  return `${[title, ...blocks].filter((block) => block !== "").join("\n\n")}\n`;
}
