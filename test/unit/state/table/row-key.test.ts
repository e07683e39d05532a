/** Row keys are readable, ordered and unambiguous. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { escapeText, KeyRanges, RowKeys } from "../../../../src/state/table/rows/row-key.ts";

it("row keys are readable", () => {
  expect(RowKeys.broker(7)).toBe("broker/0000000007");
  expect(RowKeys.page("JacfVL0fQ7eUf0NhvcoUeA", 12)).toBe("page/JacfVL0fQ7eUf0NhvcoUeA/0000000012");
  expect(RowKeys.config(4, "", "min.insync.replicas")).toBe("config/4//min.insync.replicas");
  expect(RowKeys.topicForm("a.b_c")).toBe("topic-form/a_b_c/a.b_c");
  const alice = [
    { entityType: "user", entityName: "al/ice" },
    { entityType: "client-id", entityName: null },
  ];
  expect(RowKeys.clientQuota(alice, "producer_byte_rate")).toBe(
    "client-quota/client-id,user=al%2Fice/producer_byte_rate",
  );
});

it("row keys escape any text to printable ASCII without a slash, without collisions", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), fc.string({ unit: "binary" }), (a, b) => {
      expect(escapeText(a)).toMatch(/^[a-zA-Z0-9._%-]*$/);
      expect(escapeText(a) === escapeText(b)).toBe(Buffer.from(a).equals(Buffer.from(b)));
    }),
  );
});

it("row keys have each other byte of a name in upper-case hexadecimal", () => {
  expect(escapeText("aZ9._- !~%é\u{1f600}\ud800")).toBe(
    "aZ9._-%20%21%7E%25%C3%A9%F0%9F%98%80%EF%BF%BD",
  );
});

it("row keys of a name do not overlap with those of a longer name", () => {
  const { start, end } = KeyRanges.configs(2, "foo");
  const within = (key: string) => key >= start && key < end;
  expect(within(RowKeys.config(2, "foo", "retention.ms"))).toBe(true);
  expect(within(RowKeys.config(2, "foo.bar", "retention.ms"))).toBe(false);
  expect(within(RowKeys.config(2, "foo-", "retention.ms"))).toBe(false);
  expect(within(RowKeys.config(2, "foo/x", "retention.ms"))).toBe(false);
  expect(within(RowKeys.config(20, "foo", "retention.ms"))).toBe(false);
});
