/** The effects by which a node tells its host that the voters or its role have changed. */

import { expect, test } from "vitest";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { add, followers, quorumOf, remove } from "./voter-cluster.ts";

/**
 * The controllers that report a change during `action` and the second after it, once per effect.
 */
function reporters(cluster: Cluster, kind: string, action: () => void): number[] {
  cluster.changes.length = 0;
  action();
  cluster.run(1000);
  const changes = cluster.changes.filter((change) => change.kind === kind);
  return changes.map(({ controllerId }) => controllerId).sort();
}

test("each controller reports an added and a removed voter once, and none while the voters stay", () => {
  const cluster = quorumOf({ voters: 2, controllers: 3 });
  const votersChanged = (action: () => void) => reporters(cluster, "voters-changed", action);
  expect(votersChanged(() => add(cluster, 3))).toEqual([1, 2, 3]);
  expect(votersChanged(() => cluster.deliver(cluster.leader(), { kind: "resign" }))).toEqual([]);
  expect(votersChanged(() => remove(cluster, followers(cluster)[0]))).toEqual([1, 2, 3]);
});

test("a controller reports each change of its role that it logs", () => {
  const cluster = quorumOf({ voters: 3, controllers: 3 });
  const leaderId = cluster.leader();
  expect(reporters(cluster, "role-changed", () => undefined)).toEqual([]);
  cluster.logged.length = 0;
  const ids = reporters(cluster, "role-changed", () =>
    cluster.deliver(leaderId, { kind: "resign" }),
  );
  expect(new Set(ids)).toEqual(new Set([1, 2, 3]));
  expect(ids).toHaveLength(cluster.logged.filter(({ event }) => event === "role-changed").length);
});
