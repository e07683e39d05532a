/** Operations that run the moves that a client has checked, instead of planning their own. */

import { expect, test } from "vitest";
import { formatted, MovingCluster, times } from "./moving-cluster.ts";

const DRAIN = { kind: "decommission", brokerIds: [11] } as const;
const REBALANCE = { kind: "rebalance" } as const;
const ID = { operationId: "OperationAAAAAAAAAAAAA" };

function listOf(replicas: readonly number[][], first = 0, topic = "orders") {
  const assignments = replicas.map((ids, i) => ({
    topic,
    partitionIndex: first + i,
    replicas: ids,
  }));
  return { assignments, maxMovesPerBroker: 1 };
}

test.each([DRAIN, REBALANCE])(
  "the next active controller continues the listed moves of a $kind",
  (goal) => {
    const moving = new MovingCluster(times(3, [11]), formatted(3));
    moving.start(goal, listOf(times(3, [14])));
    moving.cluster.kill(moving.cluster.leader());
    moving.catchUp();
    expect([moving.status.state, moving.replicas()]).toEqual(["completed", times(3, [14])]);
    expect(moving.view.operationTargets(0)).toEqual([]);
  },
);

test.each([
  [DRAIN, [14], "Run the decommission command again."],
  [
    { kind: "replication-factor", topic: "orders", replicationFactor: 2 } as const,
    [11, 14],
    "Run `quorate reassignment cancel`, and then start the operation again.",
  ],
])(
  "a copy that the list lacks neither starts nor lets the operation end (%j)",
  (goal, replicas, remedy) => {
    const moving = new MovingCluster(times(2, [11]));
    moving.start(goal, listOf([replicas]));
    moving.catchUp();
    expect(moving.replicas()).toEqual([replicas, [11]]);
    const reason = `The partition has to move, but the checked plan lacks it. ${remedy}`;
    expect(moving.status).toMatchObject({
      state: "running",
      blockers: [{ partitionIndex: 1, reason }],
    });
  },
);

test("a list that contradicts the replication factor of its goal is refused", () => {
  const moving = new MovingCluster([[11]]);
  const goal = { kind: "replication-factor", topic: "orders", replicationFactor: 2 } as const;
  expect(moving.start(goal, listOf([[11, 12, 13]]))).toBe(
    "INVALID_REQUEST: Each assignment must be for the topic of the goal, and have 2 replicas.",
  );
  expect(moving.view.operation()).toBe(null);
});

test("no move starts before the last part of a list, and a repeated part changes no target", () => {
  const moving = new MovingCluster(times(2, [11]), formatted(3));
  moving.start(DRAIN, { ...ID, ...listOf([[12]]), hasMore: true });
  moving.cluster.kill(moving.cluster.leader());
  moving.start(DRAIN, { ...ID, ...listOf([[13]]), hasMore: true });
  expect(moving.replicas()).toEqual(times(2, [11]));
  expect(moving.status.blockers[0]?.reason).toMatch(
    /^The operation waits for the rest of its list/,
  );
  for (const id of [14, 15]) moving.start(DRAIN, { ...ID, ...listOf([[id]], 1) });
  moving.catchUp();
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[12], [14]]]);
});

test("an operation with an incomplete list can be cancelled", () => {
  const moving = new MovingCluster([[11]]);
  moving.start(DRAIN, { ...ID, ...listOf([[12]]), hasMore: true });
  moving.change({ what: "cancel" });
  moving.start(DRAIN, { ...ID, ...listOf([]) });
  expect([moving.status.state, moving.replicas()]).toEqual(["cancelled", [[11]]]);
  expect(moving.view.operationTargets(0)).toEqual([]);
});

test("a decommission whose extension was interrupted continues when the command is repeated", () => {
  const moving = new MovingCluster([[11], [11], [12]]);
  const both = { kind: "decommission", brokerIds: [11, 12] } as const;
  moving.start(DRAIN, listOf(times(2, [13])));
  moving.start(both, { ...listOf([[14]], 1), hasMore: true });
  moving.catchUp();
  expect(moving.status.blockers[0]?.reason).toMatch(/Run the decommission command again\.$/);
  moving.start(both, listOf(times(2, [15]), 1));
  moving.catchUp();
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[13], [15], [15]]]);
});

test("an extension replaces the list of a decommission, also where a destination has died", () => {
  const moving = new MovingCluster(times(130, [11]));
  moving.start(DRAIN, listOf(times(130, [12])));
  moving.beat(12, { wantFence: true });
  moving.start({ kind: "decommission", brokerIds: [11, 12] }, listOf(times(2, [13])));
  moving.settle();
  moving.catchUp();
  expect(moving.replicas()).toEqual([...times(2, [13]), ...times(128, [11])]);
  expect([moving.status.blockedCount, moving.view.operationTargets(1)]).toEqual([128, []]);
});

test("a listed rebalance skips a deleted topic, and keeps a factor that another client has raised", () => {
  const moving = new MovingCluster(times(2, [11]));
  const assignments = [
    ...listOf([[12]], 0, "deleted").assignments,
    ...listOf(times(2, [12])).assignments,
  ];
  moving.start(REBALANCE, { assignments, maxMovesPerBroker: 1 });
  moving.reassign(1, [11, 13]);
  moving.catchUp();
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[12], [11, 13]]]);
});

test("a listed rebalance names a move that has become an outage", () => {
  const moving = new MovingCluster(times(2, [11]));
  moving.start(REBALANCE, listOf(times(2, [12])));
  moving.configure("orders", "min.insync.replicas", "2");
  moving.catchUp();
  expect(moving.replicas()).toEqual([[12], [11]]);
  expect(moving.status.blockers).toMatchObject([
    { partitionIndex: 1, reason: expect.stringContaining("--accept outage") },
  ]);
});
