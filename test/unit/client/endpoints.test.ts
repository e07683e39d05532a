/** The client's generated sources and its retry policy. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type EndpointId, endpointOf } from "../../../client/calls/endpoints.ts";
import { ENDPOINTS } from "../../../client/generated/endpoints.ts";
import { clientSource } from "../../../tools/client-source.ts";

test.each(Object.entries(clientSource()))(
  "client/%s matches the routes; otherwise run `npm run generate`",
  (name, source) => {
    const file = new URL(`../../../client/${name}`, import.meta.url);
    expect(readFileSync(file, "utf8")).toBe(source);
  },
);

test("only endpoints that create a cluster or an access token are not retried after a lost response", () => {
  const ids = Object.keys(ENDPOINTS) as EndpointId[];
  const policies = ids.map((id) => [id, endpointOf(id).retryOn] as const);
  const others = policies.filter(([, retryOn]) => retryOn !== "any-error");
  expect(Object.fromEntries(others)).toEqual({
    createCluster: "unavailable",
    createAccessToken: "throttled",
    rotateAccessToken: "throttled",
  });
});
