/**
 * The compiler checks responses against their routes, and calls against their entries.
 * `npm run check` runs these assertions.
 */

import * as v from "valibot";
import { expect, test } from "vitest";
import { route } from "../../../../workers/gateway/routing/route.ts";

const ITEMS = v.strictObject({ items: v.array(v.strictObject({ id: v.number() })) });
const DECLARATION = {
  method: "GET",
  path: "/items",
  operationId: "listItems",
  tag: "Cluster",
  summary: "List items",
  client: null,
  responses: { 200: { description: "The items.", schema: ITEMS } },
  permission: null,
} as const;

test("a response compiles only with the status and the fields that its route declares", () => {
  const withName = { items: [{ id: 1, name: "a" }] };
  const declared = route({
    ...DECLARATION,
    async handle(call) {
      // @ts-expect-error A field is missing.
      call.ok({ items: [{}] });
      // @ts-expect-error A field has another type.
      call.ok({ items: [{ id: "1" }] });
      // @ts-expect-error The schema lacks a field.
      call.ok(withName);
      // @ts-expect-error The schema lacks a field.
      call.okCached(undefined, () => withName);
      // @ts-expect-error The route has no such status.
      call.accepted({ items: [] });
      return call.ok({ items: [{ id: 1 }] });
    },
  });
  expect(declared.responses).toBe(DECLARATION.responses);
});

test("a call compiles only with the fields of its entry", () => {
  const declared = route({
    ...DECLARATION,
    async handle(call) {
      const { quorumClient } = call;
      // @ts-expect-error A field is missing.
      await quorumClient.call("transfer-leadership", {});
      // @ts-expect-error The entry lacks a field.
      await quorumClient.call("transfer-leadership", { controllerId: 1, isForced: true });
      const { epoch } = await quorumClient.call("transfer-leadership", { controllerId: 1 });
      return call.ok({ items: [{ id: epoch }] });
    },
  });
  expect(declared.responses).toBe(DECLARATION.responses);
});
