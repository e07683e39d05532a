/** Generates the OpenAPI 3.1 document from the route table. */

import { type ConversionConfig, toJsonSchema, toJsonSchemaDefs } from "@valibot/to-json-schema";
import type * as v from "valibot";
import type { ErrorStatus } from "../http/kafka-error.ts";
import { isClusterScoped, type Route, type RouteResponse, TAGS } from "../routing/route.ts";
import { ACCESS_TOKEN_SCHEMAS } from "../schemas/access-token-schemas.ts";
import { BROKER_SCHEMAS } from "../schemas/broker-schemas.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { ERROR_SCHEMAS } from "../schemas/common-schemas.ts";
import { CONFIG_SCHEMAS } from "../schemas/config-schemas.ts";
import { DIAGNOSTICS_SCHEMAS } from "../schemas/diagnostics-schemas.ts";
import { LOG_SCHEMAS } from "../schemas/log-schemas.ts";
import { OPERATION_SCHEMAS } from "../schemas/operation-schemas.ts";
import { REGISTRY_SCHEMAS } from "../schemas/registry-schemas.ts";
import { RESTART_SCHEMAS } from "../schemas/restart-schemas.ts";
import { SECURITY_SCHEMAS } from "../schemas/security-schemas.ts";
import { SNAPSHOT_SCHEMAS } from "../schemas/snapshot-schemas.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { VERIFICATION_SCHEMAS } from "../schemas/verification-schemas.ts";

type JsonObject = Record<string, unknown>;

const DEFINITIONS: Record<string, v.GenericSchema> = {
  ...ERROR_SCHEMAS,
  ...CLUSTER_SCHEMAS,
  ...BROKER_SCHEMAS,
  ...RESTART_SCHEMAS,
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
  overrideRef: ({ referenceId }) => `#/components/schemas/${referenceId}`,
};

const NAMES = new Map(Object.entries(DEFINITIONS).map(([name, schema]) => [schema, name]));

/** With `definitions`, the library would convert all of them again in each call. */
const WITH_REFERENCES: ConversionConfig = {
  ...CONVERSION,
  definitions: {},
  overrideSchema(context) {
    const name = NAMES.get(context.valibotSchema);
    if (name === undefined) return CONVERSION.overrideSchema?.(context);
    return { $ref: `#/components/schemas/${name}` };
  },
};

/** Converts a schema, with references to those that have a name. */
export function jsonSchema(schema: v.GenericSchema): JsonObject {
  if (NAMES.has(schema)) return { $ref: `#/components/schemas/${NAMES.get(schema)}` };
  const {
    $schema: _,
    $defs: __,
    ...converted
  } = toJsonSchema(schema, WITH_REFERENCES) as JsonObject;
  // Query parameters are strings, but the default must have the type of the schema.
  if (typeof converted.default === "string" && converted.type === "integer") {
    return { ...converted, default: Number(converted.default) };
  }
  if (typeof converted.default === "string" && converted.type === "boolean") {
    return { ...converted, default: converted.default === "true" };
  }
  return converted;
}

const DESCRIPTIONS: Readonly<Record<ErrorStatus, string>> = {
  400: "The request is malformed or invalid.",
  401: "Authentication required or invalid.",
  403: "The caller lacks the required permission.",
  404: "The resource does not exist.",
  405: "The method is not allowed. The Allow header lists the allowed methods.",
  409: "Conflicts with the current state.",
  412: "The precondition failed. The ETag header has the current ETag.",
  413: "The request body is too large.",
  414: "The URL is too long.",
  415: "The content type is not application/json.",
  422: "The Idempotency-Key was already used for another request.",
  426: "WebSocket upgrade required.",
  429: "Too many requests. The Retry-After header has the seconds to wait.",
  500: "Internal error. The gateway's log has the reason under the request id.",
  501: "Not implemented by controllers. The message names the component that serves it.",
  503: "No controller is active, or the outcome is unknown. The message says which.",
};

/** The error statuses that a route can respond with. */
export function errorsOf(route: Route): readonly ErrorStatus[] {
  const errors = new Set<ErrorStatus>([400, 414, 500, ...(route.errors ?? [])]);
  if (route.permission !== null)
    for (const status of [401, 403, 429, 503] as const) errors.add(status);
  if (route.takesIdempotencyKey) errors.add(422);
  if (isClusterScoped(route)) for (const status of [404, 503] as const) errors.add(status);
  if (route.body !== null) for (const status of [413, 415] as const) errors.add(status);
  return [...errors].sort();
}

const HEADERS = {
  "X-Request-Id": ["string", "The request id, as in the gateway's log."],
  "Quorate-Offset": [
    "integer",
    "The metadata offset that the response reflects, or at which the change took effect.",
  ],
  "Quorate-Epoch": ["integer", "The leader epoch at Quorate-Offset."],
  "Quorate-Staleness-Ms": [
    "integer",
    "Only from `quorate follow`: the greatest possible age of its copy.",
  ],
} as const;

function headersOf(extra: RouteResponse["headers"] = {}): JsonObject {
  const common = Object.entries(HEADERS).map(([name, [type, description]]) => [
    name,
    { description, schema: { type } },
  ]);
  const own = Object.entries(extra).map(([name, description]) => [
    name,
    { description, schema: { type: "string" } },
  ]);
  return Object.fromEntries([...common, ...own]);
}

function responseJson({ description, schema, mediaType, headers }: RouteResponse): JsonObject {
  const content =
    schema === null
      ? {}
      : { content: { [mediaType ?? "application/json"]: { schema: jsonSchema(schema) } } };
  return { description, headers: headersOf(headers), ...content };
}

function responsesOf(route: Route): JsonObject {
  const responses: JsonObject = {};
  for (const [status, response] of Object.entries(route.responses)) {
    responses[status] = responseJson(response);
  }
  for (const status of errorsOf(route))
    responses[status] = { $ref: `#/components/responses/${status}` };
  return responses;
}

function parametersOf(route: Route): JsonObject[] {
  const parameters: JsonObject[] = [];
  const add = (place: string, name: string, schema: v.GenericSchema) => {
    const { description, ...rest } = jsonSchema(schema);
    parameters.push({
      name,
      in: place,
      required: place === "path" || schema.type !== "optional",
      ...(description === undefined ? {} : { description }),
      schema: rest,
    });
  };
  for (const [name, schema] of Object.entries(route.params)) {
    add("path", name, schema as v.GenericSchema);
  }
  for (const [name, schema] of Object.entries(route.query)) {
    add("query", name, schema as v.GenericSchema);
  }
  for (const [name, description] of Object.entries(route.headers ?? {})) {
    parameters.push({
      name,
      in: "header",
      required: false,
      description,
      schema: { type: "string" },
    });
  }
  return parameters;
}

function operationOf(route: Route): JsonObject {
  const { operationId, tag, summary, description, body, permission, secondPermission } = route;
  return {
    operationId,
    tags: [tag],
    summary,
    ...(description === undefined ? {} : { description }),
    parameters: parametersOf(route),
    ...(body === null
      ? {}
      : {
          requestBody: {
            required: true,
            content: { "application/json": { schema: jsonSchema(body) } },
          },
        }),
    responses: responsesOf(route),
    security: permission === null ? [] : [{ accessToken: [] }],
    "x-required-right": permission,
    ...(secondPermission === undefined ? {} : { "x-also-required-right": secondPermission }),
  };
}

function errorResponses(): JsonObject {
  const content = { "application/json": { schema: { $ref: "#/components/schemas/Error" } } };
  return Object.fromEntries(
    Object.entries(DESCRIPTIONS).map(([status, description]) => [
      status,
      { description, headers: { "X-Request-Id": headersOf()["X-Request-Id"] }, content },
    ]),
  );
}

/** Returns the OpenAPI document of these routes. */
export function openApiDocument(routes: readonly Route[]): JsonObject {
  const paths: Record<string, JsonObject> = {};
  for (const route of routes) {
    paths[route.path] = { ...paths[route.path], [route.method.toLowerCase()]: operationOf(route) };
  }
  return {
    openapi: "3.1.0",
    info: {
      title: "Quorate HTTP metadata API",
      version: "3.0.0",
      description:
        "Paths and schemas follow Confluent's REST API v3 where it defines them. Every error has the body {error_code, message}.",
    },
    servers: [{ url: "/" }],
    tags: Object.entries(TAGS)
      .filter(([name]) => routes.some(({ tag }) => tag === name))
      .map(([name, description]) => ({ name, description })),
    paths,
    components: {
      schemas: toJsonSchemaDefs(DEFINITIONS, CONVERSION),
      responses: errorResponses(),
      securitySchemes: {
        accessToken: {
          type: "http",
          scheme: "bearer",
          bearerFormat: "kr_<id>_<secret>",
          description:
            "An access token. POST access-tokens creates one; the response to creating the cluster has the first.",
        },
      },
    },
  };
}
