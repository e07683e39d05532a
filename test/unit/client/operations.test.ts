/** The client's generated sources and its retry policy. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type OperationId, operationOf } from "../../../client/calls/operations.ts";
import { ENDPOINTS } from "../../../client/generated/operations.ts";
import { clientSource } from "../../../tools/client-source.ts";

test.each(Object.entries(clientSource()))(
  "client/generated/%s matches the OpenAPI document; otherwise run `npm run generate`",
  (name, source) => {
    const file = new URL(`../../../client/generated/${name}`, import.meta.url);
    expect(readFileSync(file, "utf8")).toBe(source);
  },
);

test("only operations that create a cluster or an access token are not retried after a lost response", () => {
  const ids = Object.keys(ENDPOINTS) as OperationId[];
  const policies = ids.map((id) => [id, operationOf(id).retryOn] as const);
  const others = policies.filter(([, retryOn]) => retryOn !== "any-error");
  expect(Object.fromEntries(others)).toEqual({
    createCluster: "unavailable",
    createAccessToken: "throttled",
    rotateAccessToken: "throttled",
  });
});
