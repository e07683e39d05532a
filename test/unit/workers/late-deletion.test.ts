import { expect, test } from "vitest";
import type { ClusterRecord } from "../../../workers/bindings/cluster-record.ts";
import { decideChange } from "../../../workers/gateway/registry/decide-change.ts";

test("the late purge of a cluster spares a newer one of the same name", () => {
  const scope = { env: {}, name: "default", nowMs: 2000, newKey: "" };
  const record = decideChange(null, { kind: "register", settings: {} }, scope) as ClusterRecord;
  const purge = (createdMs: number) =>
    decideChange(record, { kind: "delete", purges: true, createdMs }, scope);
  expect([purge(1000), purge(2000)]).toMatchObject([{ status: 409 }, { state: "purged" }]);
});
