import { expect, test } from "vitest";
import type { ClusterRecord, RegistryChange } from "../../../../workers/bindings/cluster-record.ts";
import type { Env } from "../../../../workers/bindings/env.ts";
import { decideChange } from "../../../../workers/gateway/registry/decide-change.ts";

test("a cluster can have three controllers that are not voters yet", () => {
  const scope = { env: {} as Env, name: "default", nowMs: 0, newKey: "" };
  let record = decideChange(null, { kind: "register", settings: {} }, scope) as ClusterRecord;
  function change(requested: RegistryChange): string | null {
    const decided = decideChange(record, requested, scope);
    if ("status" in decided) return decided.message;
    record = decided;
    return null;
  }
  const add = (id: number) => change({ kind: "add-controller", key: "", id, region: undefined });
  expect([4, 5, 6, 4, 7].map(add)).toEqual([
    ...Array(4).fill(null),
    "Controllers 5, 6, 4 have not become voters yet. Add or remove one of them first.",
  ]);
  const remove = (id: number) => change({ kind: "remove-controller", key: "", id });
  // This deletion has overtaken the creation.
  remove(6);
  scope.nowMs = 10_000;
  remove(5);
  change({ kind: "set-voters", key: "", voters: [{ id: 4, host: "localhost", port: 9096 }] });
  expect([7, 8, 5].map((id) => add(id) === null)).toEqual([true, true, false]);
});
