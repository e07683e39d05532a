/** Every endpoint responds as the OpenAPI document describes. */
import { Ajv2020 } from "ajv/dist/2020.js";
import { beforeAll, expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { EXAMPLES, type Example } from "../every-operation.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";
import { readSome, requestOf, routeOf } from "../operation.ts";

let gateway: LiveGateway;
// biome-ignore lint/suspicious/noExplicitAny: a document that is walked by its own rules.
let document: any;
const ajv = new Ajv2020({ strict: false, validateFormats: false, allErrors: true });

beforeAll(async () => {
  const options = { metadataVersion: 33, properties: WITH_AUTHORIZER };
  gateway = LiveGateway.formatted(21, options);
  await gateway.join(101, 102);
  await gateway.makeToken("User:alice");
  document = await (await gateway.raw("/openapi.json")).json();
  ajv.addSchema(document, "api");
});

/** Returns the documented response and its place in the document, with references resolved. */
function describedResponse(
  { operationId }: Example,
  status: number,
): {
  readonly at: string;
  readonly response: {
    content?: Record<string, { schema: object }>;
    headers?: Record<string, unknown>;
  };
} {
  const { path, method } = routeOf(operationId);
  const operation = document.paths[path][method.toLowerCase()];
  const found = operation.responses[status];
  expect(found, `${operationId} says nothing of ${status}`).toBeDefined();
  if (found.$ref === undefined) {
    const escaped = path.replaceAll("~", "~0").replaceAll("/", "~1");
    const at = `#/paths/${escaped}/${method.toLowerCase()}/responses/${status}`;
    return { at, response: found };
  }
  return { at: found.$ref, response: document.components.responses[status] };
}

function check(at: string, mediaType: string, value: unknown, field = "schema"): void {
  const escaped = mediaType.replaceAll("/", "~1");
  const pointer = encodeURI(`${at}/content/${escaped}/${field}`);
  const validate = ajv.getSchema(`api${pointer}`);
  if (validate === undefined) throw new Error(`there is no schema at ${pointer}`);
  validate(value);
  expect(validate.errors ?? [], JSON.stringify(value)).toEqual([]);
}

async function checkBody(response: Response, at: string, mediaType: string): Promise<void> {
  switch (mediaType) {
    case "application/json":
      check(at, mediaType, await response.json());
      return;
    case "application/x-ndjson": {
      const lines = (await response.text()).trimEnd().split("\n");
      for (const line of lines) check(at, mediaType, JSON.parse(line), "x-item-schema");
      return;
    }
    case "text/event-stream": {
      // Otherwise a proxy that compresses responses holds the events back.
      expect(response.headers.get("Content-Encoding")).toBe("identity");
      const events = await readSome(
        response,
        (text) => /^id: /m.test(text) && text.endsWith("\n\n"),
      );
      // The feed begins with the first record. The watch has an id only at the end of its image.
      expect(events).toMatch(/^id: 0-\d+\n|^id: \d.*\ndata: \{"type":"COMMIT"/m);
      for (const [data] of events.matchAll(/(?<=^data: ).*/gm))
        check(at, mediaType, JSON.parse(data), "x-item-schema");
      return;
    }
    default:
      expect((await response.arrayBuffer()).byteLength).toBeGreaterThan(0);
  }
}

test("every endpoint has an example request", () => {
  const operations = ROUTES.map(({ operationId }) => operationId);
  const examples = EXAMPLES.map(({ operationId }) => operationId);
  expect(examples.toSorted()).toEqual(operations.toSorted());
});

test.each(EXAMPLES)("$operationId responds as the OpenAPI document describes", async (example) => {
  const { target, init } = requestOf(gateway, example);
  const response = await gateway.raw(target, init);
  const text = response.status >= 400 ? await response.clone().text() : "";
  expect(response.status, text).toBe(example.status ?? 200);
  const { at, response: described } = describedResponse(example, response.status);
  for (const [name, value] of response.headers) {
    if (IN_EVERY_ANSWER.has(name)) continue;
    const names = Object.keys(described.headers ?? {}).map((one) => one.toLowerCase());
    expect(names, `header ${name}: ${value}`).toContain(name);
  }
  expect(response.headers.get("X-Request-Id")).toMatch(/^[\w-]{22}$/);
  const etag = response.headers.get("ETag");
  if (routeOf(example.operationId).method === "GET" && etag !== null) {
    await checkUnchanged(example, etag);
  }
  const mediaTypes = Object.keys(described.content ?? {});
  if (mediaTypes.length === 0) {
    expect(await response.text()).toBe("");
    return;
  }
  const mediaType = response.headers.get("Content-Type")?.split(";")[0] ?? "";
  expect(mediaTypes).toEqual([mediaType]);
  await checkBody(response, at, mediaType);
});

/** Sends the request again with If-None-Match and checks the documented 304 response. */
async function checkUnchanged(example: Example, etag: string): Promise<void> {
  const headers = { "If-None-Match": etag };
  const { target, init } = requestOf(gateway, { ...example, query: {}, headers });
  const response = await gateway.raw(target, init);
  expect([response.status, await response.text()]).toEqual([304, ""]);
  const { response: described } = describedResponse(example, 304);
  expect(described.content).toBe(undefined);
  for (const name of ["ETag", "Quorate-Offset", "Quorate-Epoch", "X-Request-Id"]) {
    expect(Object.keys(described.headers ?? {})).toContain(name);
    expect(response.headers.get(name), name).toBeTruthy();
  }
  expect(response.headers.get("ETag")).toBe(etag);
  expect(response.headers.get("Content-Type")).toBe(null);
  expect(response.headers.get("Cache-Control")).toBe("no-store");
}

/** Headers that any response can have. */
const IN_EVERY_ANSWER = new Set([
  "cache-control",
  "content-length",
  "content-security-policy",
  "content-type",
  "date",
  "quorate-epoch",
  "quorate-offset",
  "referrer-policy",
  "x-content-type-options",
]);
