import { expect, test } from "vitest";
import { PathRouter } from "../../../../workers/gateway/routing/path-router.ts";

function routerOf(paths: readonly (readonly [method: string, path: string])[]): PathRouter<string> {
  const router = new PathRouter<string>();
  for (const [method, path] of paths) router.add(method, path, `${method} ${path}`);
  return router;
}

const API = routerOf([
  ["GET", "/topics/-/configs"],
  ["ALL", "/topics/-/configs"],
  ["GET", "/topics/:name"],
  ["DELETE", "/topics/:name"],
  ["ALL", "/topics/:name"],
  ["POST", "/topics/:name/:part"],
  ["GET", "/topics/late/:part"],
  ["GET", "/configs:alter"],
]);

test("the router finds the handler of a path and its parameters", () => {
  expect(API.match("GET", "/topics/a%2Fb")).toEqual([[["GET /topics/:name", { name: "a%2Fb" }]]]);
  expect(API.match("POST", "/topics/a/b")).toEqual([
    [["POST /topics/:name/:part", { name: "a", part: "b" }]],
  ]);
  expect(API.match("GET", "/configs:alter")).toEqual([[["GET /configs:alter", {}]]]);
});

test("the router uses the ALL handler for other methods", () => {
  expect(API.match("PUT", "/topics/a")).toEqual([[["ALL /topics/:name", { name: "a" }]]]);
});

test("the router uses the first of two matching paths", () => {
  expect(API.match("GET", "/topics/-/configs")).toEqual([[["GET /topics/-/configs", {}]]]);
  const text = routerOf([
    ["GET", "/:a/text"],
    ["GET", "/text/:b"],
  ]);
  expect(text.match("GET", "/text/text")).toEqual([[["GET /:a/text", { a: "text" }]]]);
});

test("the router matches a parameter when a text segment leads to no handler", () => {
  expect(API.match("GET", "/topics/-")).toEqual([[["GET /topics/:name", { name: "-" }]]]);
});

test("the router does not try the second matching path when the first lacks the method", () => {
  expect(API.match("GET", "/topics/late/x")).toEqual([[]]);
});

test.each([
  "/",
  "/topics",
  "/topics/",
  "/topics//configs",
  "//topics/a",
  "/topics/a/b/c",
  "/Topics/a",
])("the router finds no handler for %s", (path) => {
  expect(API.match("GET", path)).toEqual([[]]);
});

test("the router's cache works for all methods and is cleared when a route is added", () => {
  const router = routerOf([
    ["GET", "/topics/:name"],
    ["ALL", "/topics/:name"],
  ]);
  const found = [[["GET /topics/:name", { name: "a" }]]];
  expect(router.match("GET", "/topics/a")).toEqual(found);
  expect(router.match("PUT", "/topics/a")).toEqual([[["ALL /topics/:name", { name: "a" }]]]);
  expect(router.match("GET", "/topics/b")).toEqual([[["GET /topics/:name", { name: "b" }]]]);
  expect(router.match("GET", "/topics/a")).toEqual(found);
  expect(router.match("GET", "/topics/a/late")).toEqual([[]]);
  router.add("GET", "/topics/:name/late", "late");
  expect(router.match("GET", "/topics/a/late")).toEqual([[["late", { name: "a" }]]]);
});

test("the router finds paths after cache eviction and long paths", () => {
  for (const path of Array.from({ length: 2_000 }, (_, index) => `/topics/t${index % 1_500}`)) {
    const name = path.slice("/topics/".length);
    expect(API.match("GET", path)).toEqual([[["GET /topics/:name", { name }]]]);
  }
  const name = "x".repeat(5_000);
  for (const _ of [1, 2]) {
    expect(API.match("GET", `/topics/${name}`)).toEqual([[["GET /topics/:name", { name }]]]);
  }
});
