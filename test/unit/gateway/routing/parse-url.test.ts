import { Hono } from "hono";
import { expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { type CheckedUrl, parseUrl } from "../../../../workers/gateway/routing/parse-url.ts";
import { honoPaths, type Route } from "../../../../workers/gateway/routing/route.ts";

function routeOf(operation: string): Route {
  const found = ROUTES.find(({ operationId }) => operationId === operation);
  if (found === undefined) throw new Error(`no operation ${operation}`);
  return found;
}

/** The parsed URL, or the message of the error. */
async function read(operation: string, path: string): Promise<CheckedUrl | string> {
  const route = routeOf(operation);
  let checked: CheckedUrl | string = "not found";
  const app = new Hono();
  app.on("ALL", honoPaths(route), (context) => {
    try {
      checked = parseUrl(route, context as never);
    } catch (error) {
      checked = (error as Error).message;
    }
    return context.body(null);
  });
  await app.request(`https://example.com${path}`);
  return checked;
}

const TOPIC = "/kafka/v3/clusters/c/topics/a%20b";
const ASKED = {
  params: { cluster_id: "c", topic_name: "a b" },
  query: { min_offset: 7, include_authorized_operations: false },
};

test("a repeated URL is validated once, and the cached result is frozen", async () => {
  const first = await read("getTopic", `${TOPIC}?min_offset=7`);
  expect(first).toMatchObject(ASKED);
  expect(await read("getTopic", `${TOPIC}?min_offset=7`)).toBe(first);
  const { params, query } = first as CheckedUrl;
  for (const part of [params, query]) {
    expect(() => Object.assign(part as object, { cluster_id: "d" })).toThrow(TypeError);
  }
});

test("cached URLs belong to their route", async () => {
  const url = `${TOPIC}?min_offset=7`;
  expect(await read("getTopic", url)).toMatchObject(ASKED);
  expect(await read("deleteTopic", url)).toContain('"min_offset" is unknown');
  expect(await read("getTopic", url)).toMatchObject(ASKED);
});

test("invalid URLs are not cached", async () => {
  expect(await read("getTopic", `${TOPIC}?min_offset=8`)).toMatchObject({
    query: { min_offset: 8 },
  });
  for (const _ of [1, 2]) {
    expect(await read("getTopic", `${TOPIC}?min_offset=x`)).toContain("min_offset");
  }
});

test("the URL cache returns correct results after eviction and for long URLs", async () => {
  for (const index of Array.from({ length: 1_500 }, (_, each) => each)) {
    const query = { min_offset: index };
    expect(await read("getTopic", `${TOPIC}?min_offset=${index}`)).toMatchObject({ query });
  }
  expect(await read("getTopic", `${TOPIC}?min_offset=7`)).toMatchObject(ASKED);
  const name = "x".repeat(1_000);
  for (const _ of [1, 2]) {
    const asked = await read("getTopic", `/kafka/v3/clusters/c/topics/${name}`);
    expect(asked).toMatchObject({ params: { topic_name: name } });
  }
});
