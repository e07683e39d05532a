/** The OpenAPI document and the documentation page. */
import { Validator } from "@seriousme/openapi-schema-validator";
import { expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { LiveGateway } from "../live-gateway.ts";

const gateway = new LiveGateway();

// biome-ignore lint/suspicious/noExplicitAny: a document whose parts the tests compare.
async function document(): Promise<any> {
  return (await gateway.raw("/openapi.json")).json();
}

test("the OpenAPI document is valid and has every route once", async () => {
  const found = await document();
  const validator = new Validator();
  const { valid, errors } = await validator.validate(structuredClone(found));
  expect(errors).toBe(undefined);
  expect(valid).toBe(true);
  expect(validator.version).toBe("3.1");
  const described = Object.entries<object>(found.paths).flatMap(([path, operations]) =>
    Object.keys(operations).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const routes = ROUTES.map(({ method, path }) => `${method} ${path}`);
  expect(described.sort()).toEqual(routes.sort());
  expect(new Set(routes).size).toBe(routes.length);
  const operationIds = ROUTES.map(({ operationId }) => operationId);
  expect(new Set(operationIds).size).toBe(operationIds.length);
});

test("every path parameter is declared", () => {
  for (const { path, params } of ROUTES) {
    const named = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
    expect(Object.keys(params).sort(), path).toEqual(named.sort());
  }
});

test("the permission of a route refers to a declared parameter", () => {
  for (const { permission, params, query, operationId } of ROUTES) {
    if (permission === null || permission === "token" || typeof permission.resource === "string")
      continue;
    const { in: place, name } = permission.resource;
    if (place === "path") expect(Object.keys(params), operationId).toContain(name);
    if (place === "query") expect(Object.keys(query), operationId).toContain(name);
  }
});

test("the OpenAPI document has the ranges of query parameters and the required fields of bodies", async () => {
  const { paths } = await document();
  const topics = paths["/kafka/v3/clusters/{cluster_id}/topics"];
  expect(topics.get.parameters[2]).toEqual({
    name: "page_size",
    in: "query",
    required: false,
    description:
      "The maximum number of items. A page with fewer items is not necessarily the last. Without page_size and page_token, the response is the complete list.",
    schema: { type: "integer", format: "int32", minimum: 1, maximum: 1000 },
  });
  const { schema } = topics.post.requestBody.content["application/json"];
  expect(schema).toMatchObject({ required: ["topic_name"], additionalProperties: false });
  expect(schema.properties.replicas_assignments).toEqual({
    type: "object",
    additionalProperties: { type: "array", items: { type: "integer", format: "int32" } },
    description:
      "The brokers of each partition, by its index. The first one is the preferred leader.",
    default: {},
  });
  expect(topics.post["x-required-right"]).toEqual({
    operation: "CREATE",
    resourceType: "TOPIC",
    resource: { in: "body", name: "topic_name" },
  });
});

test("the OpenAPI document says which operations need the bootstrap token", async () => {
  const { paths } = await document();
  expect([
    paths["/kafka/v3/clusters"].post["x-required-right"],
    paths["/kafka/v3/restores/{restore_id}"].get["x-required-right"],
  ]).toEqual(["bootstrap-token", "bootstrap-token"]);
});

test("generated clients send a bearer token to the cluster whose document they have read", async () => {
  const { servers, paths } = await document();
  const cluster = "https://example.com/quorate/clusters/staging/";
  expect(new URL(servers[0].url, `${cluster}openapi.json`).href).toBe(cluster);
  expect(paths["/kafka/v3/clusters"].get.security).toEqual([{ accessToken: [] }]);
});
