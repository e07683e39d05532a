/** A decommission that a further request extends. */

import { expect, test, vi } from "vitest";
import { MoveQueue } from "../../../../src/state/operations/move-queue.ts";
import { formatted, MovingCluster, times } from "./moving-cluster.ts";

const leaving = (...brokerIds: number[]) => ({ kind: "decommission", brokerIds }) as const;
const sorted = (moving: MovingCluster) => moving.replicas().map((ids) => ids.toSorted());

test.each([[[14]], [[13, 14]]])(
  "after the death of a destination, the decommission of %j continues the running one",
  (brokerIds) => {
    const moving = new MovingCluster(times(8, [11, 12, 13]));
    moving.start(leaving(13), { maxMovesPerBroker: 2 });
    moving.setIsr(0);
    moving.beat(14, { wantFence: true });
    const { operationId, startedMs, moves } = moving.status;
    expect(moves.some(({ to }) => to.includes(14))).toBe(true);
    expect(moving.start(leaving(...brokerIds), { rateBytesPerSecond: undefined })).toBeNull();
    expect(moving.status).toMatchObject({
      operationId,
      startedMs,
      brokerIds: [13, 14],
      leavingBrokerIds: [13, 14],
      rateBytesPerSecond: 1000,
      maxMovesPerBroker: 2,
      finishedMoves: 1,
      blockedCount: 0,
    });
    expect(moving.status.moves.map(({ to }) => to.toSorted())).toEqual(times(2, [11, 12, 15]));
    moving.catchUp();
    expect([moving.status.state, moving.throttles]).toEqual(["completed", {}]);
    expect(sorted(moving)).toEqual(times(8, [11, 12, 15]));
  },
);

test("an extension survives a failover, and its repetition after the end starts nothing", () => {
  const moving = new MovingCluster(times(3, [11, 12]), formatted(3));
  const request = { operationId: "ExtensionAAAAAAAAAAAAA" };
  moving.start(leaving(11));
  moving.start(leaving(12), request);
  moving.cluster.kill(moving.cluster.leader());
  moving.catchUp();
  expect(new Set(moving.replicas().flat())).toEqual(new Set([13, 14, 15]));
  const { offset } = moving.view;
  expect(moving.start(leaving(12), request)).toBeNull();
  expect([moving.status.state, moving.view.offset]).toEqual(["completed", offset]);
});

test("a paused decommission stays paused when it is extended, and an impossible extension changes nothing", () => {
  const moving = new MovingCluster([[11, 12, 13]]);
  moving.start(leaving(11));
  moving.change({ what: "pause" });
  const { offset } = moving.view;
  expect(moving.start(leaving(12, 13))).toMatch(/^INVALID_REPLICATION_FACTOR/);
  expect(moving.view.offset).toBe(offset);
  moving.start(leaving(12));
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "paused", brokerIds: [11, 12], moves: [] });
  moving.change({ what: "resume" });
  moving.catchUp();
  expect([moving.status.state, sorted(moving)]).toEqual(["completed", [[13, 14, 15]]]);
});

test("an extension keeps the scope unless it names another one, without the destinations that now leave", () => {
  const moving = new MovingCluster([[11], [12]]);
  moving.create("other", [[11]]);
  moving.start({ ...leaving(11), topics: ["orders"], toBrokerIds: [13, 14] });
  moving.start(leaving(13));
  expect(moving.view.operation()).toMatchObject({ topics: ["orders"], toBrokerIds: [14] });
  moving.start({ ...leaving(12), toBrokerIds: [15] });
  moving.catchUp();
  expect([moving.replicas(), moving.replicas("other")]).toEqual([[[14], [15]], [[11]]]);
});

test("an extension changes the topics of the running decommission only if it names its brokers", () => {
  const moving = new MovingCluster([[12]]);
  moving.create("other", times(2, [11]));
  moving.start(leaving(11), { maxMovesPerBroker: 1 });
  for (const scope of [{ topics: ["orders"] }, { excludeTopics: ["other"] }])
    expect(moving.start({ ...leaving(12), ...scope })).toBe(
      "INVALID_REQUEST: These topic filters would also apply to the running decommission of broker 11. Omit them, or name all brokers.",
    );
  expect(moving.status).toMatchObject({ brokerIds: [11], isLimitedToTopics: false });
  expect(moving.start({ ...leaving(11, 12), topics: ["orders"] })).toBeNull();
  expect(moving.start({ ...leaving(13), topics: ["orders"] })).toBeNull();
  expect(moving.status).toMatchObject({ brokerIds: [11, 12, 13], isLimitedToTopics: true });
});

test("an extension accepts a broker of the operation that is unregistered and empty by now", () => {
  const moving = new MovingCluster([[11], [12]]);
  moving.start(leaving(11, 13));
  moving.call("unregisterBroker", { brokerId: 13 });
  expect(moving.start(leaving(12))).toBeNull();
  expect(moving.status.brokerIds).toEqual([11, 12, 13]);
});

test("a search that has found the first goal reached does not complete an extension that arrives meanwhile", () => {
  const moving = new MovingCluster([[12]]);
  let isHeld = true;
  const { selecting } = MoveQueue.prototype;
  const spy = vi.spyOn(MoveQueue.prototype, "selecting");
  spy.mockImplementationOnce(function* (this: MoveQueue, ...args) {
    const selection = yield* selecting.apply(this, args);
    while (isHeld) yield;
    return selection;
  });
  const { cluster } = moving;
  const start = (operationId: string, id: number) => {
    const change = { what: "start", operationId, goal: leaving(id) } as const;
    cluster.api(cluster.leader(), { kind: "change-operation", sender: null, change });
  };
  start("OperationAAAAAAAAAAAAA", 11);
  cluster.runUntil(() => spy.mock.calls.length > 0, "the search begins");
  start("ExtensionAAAAAAAAAAAAA", 12);
  isHeld = false;
  moving.settle();
  spy.mockRestore();
  expect(moving.status).toMatchObject({ state: "running", brokerIds: [11, 12], moves: [{}] });
});
