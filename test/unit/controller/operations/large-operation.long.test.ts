/** The executor in a cluster of 100 brokers and 200,000 partitions. */

import { expect, onTestFinished, test } from "vitest";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import type { RequestedChange } from "../../../../src/controller/call-data/operations.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";
import { creation } from "../kafka/requests.ts";
import { isrRequest, LONG_SESSIONS } from "./moving-cluster.ts";

/** The work of the step with which the budget is exceeded; the largest is one part of a flush. */
const MAX_STEP = 1000;

class RackedCluster extends LargeCluster {
  override registrationOf(brokerId: number) {
    return { ...super.registrationOf(brokerId), rack: `r${brokerId % 3}` };
  }
}

test("a decommission keeps each event within the work budget, and other changes continue while it is planned", () => {
  const cluster = new LargeCluster({ brokers: 100, properties: LONG_SESSIONS });
  onTestFinished(() => cluster.close());
  cluster.create(2000, 100);
  const replicas = [...cluster.view().partitionsOfBroker(1)].length;
  const goal = { kind: "decommission", brokerIds: [1] } as const;
  const change = { what: "start", operationId: "OperationAAAAAAAAAAAAA", goal } as const;
  const operation = () => cluster.view().operation()!;
  let mostMoves = 0;
  let mostOfOneLeader = 0;
  const { work, largestBatchBytes } = cluster.measure(() => {
    cluster.api({ kind: "change-operation", sender: null, change });
    for (let i = 0; i < 5; i++) cluster.tick();
    expect(cluster.call("createTopics", creation("meanwhile")).topics[0]?.errorCode).toBe(0);
    expect(cluster.parts.metadata.view().operation()?.waitingMoves).toBe(-1);
    for (let round = 0; round < replicas && operation().state === "running"; round++) {
      cluster.run(200, []);
      const view = cluster.view();
      const requests = markedPartitions(view, "reassigning").map((at) => isrRequest(view, at));
      mostMoves = Math.max(mostMoves, requests.length);
      for (const own of Map.groupBy(requests, ({ brokerId }) => brokerId).values())
        mostOfOneLeader = Math.max(mostOfOneLeader, own.length);
      for (const request of requests) cluster.call("alterPartition", request);
    }
  });
  expect(operation()).toMatchObject({ state: "completed", finishedMoves: replicas });
  // Many brokers lead the partitions of broker 1, so the operation reaches both of its limits.
  expect({ mostMoves, mostOfOneLeader }).toEqual({ mostMoves: 50, mostOfOneLeader: 5 });
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_STEP);
  expect(largestBatchBytes).toBeLessThan(65_536);
});

test("a list of 200,000 moves is stored, read and deleted within the work budget", () => {
  const cluster = new LargeCluster({ brokers: 100, properties: LONG_SESSIONS });
  onTestFinished(() => cluster.close());
  cluster.create(2000, 100);
  const view = cluster.view();
  const all = view.topics("", 2000).flatMap(({ name: topic, topicId }) =>
    [...view.partitions(topicId)].map(({ partitionIndex, partition: { replicas } }) => {
      const added = [1, 2, 3, 4].filter((id) => !replicas.includes(id)).slice(0, 1);
      return { topic, partitionIndex, replicas: [...replicas.slice(1), ...added] };
    }),
  );
  const operation = () => cluster.view().operation()!;
  const send = (change: RequestedChange) =>
    expect(cluster.api({ kind: "change-operation", sender: null, change })).toMatchObject({
      kind: "operation-changed",
    });
  const { work } = cluster.measure(() => {
    for (let first = 0; first < all.length; first += 2048)
      send({
        what: "start",
        operationId: "OperationAAAAAAAAAAAAA",
        goal: { kind: "rebalance" },
        accept: ["rack-spread"],
        assignments: all.slice(first, first + 2048),
        hasMore: first + 2048 < all.length,
      });
    while (operation().moves.length === 0) cluster.run(200, []);
    expect(operation().waitingMoves + operation().moves.length).toBe(200_000);
    send({ what: "cancel" });
    while (operation().state !== "cancelled") cluster.run(200, []);
  });
  expect(cluster.view().operationTargets(0)).toEqual([]);
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_STEP);
});

test("the repair of a dead broker orders its moves within the work budget", () => {
  const cluster = new LargeCluster({ brokers: 100, properties: LONG_SESSIONS });
  onTestFinished(() => cluster.close());
  cluster.create(2000, 100);
  while (!cluster.heartbeat(1, { wantFence: true }).isFenced) cluster.finish();
  const last = [...cluster.view().partitionsOfBroker(1)].findLast(
    ({ topicId }) => cluster.view().topicById(topicId)?.name === "topic-01999",
  )!;
  cluster.call("alterPartition", isrRequest(cluster.view(), last, [last.partition.leader]));
  const goal = { kind: "decommission", brokerIds: [1] } as const;
  const change = { what: "start", operationId: "OperationAAAAAAAAAAAAA", goal } as const;
  const { work } = cluster.measure(() => {
    cluster.api({ kind: "change-operation", sender: null, change });
    cluster.run(200, []);
  });
  const { topicId, partitionIndex } = last;
  expect(cluster.view().operation()?.moves[0]).toMatchObject({ topicId, partitionIndex });
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_STEP);
});

test("the plan of a rebalance makes no long series of passes that only save copies", () => {
  const cluster = new RackedCluster({ brokers: 0, properties: LONG_SESSIONS });
  onTestFinished(() => cluster.close());
  const join = (first: number, last: number) => {
    for (let id = first; id <= last; id++) {
      cluster.register(id);
      cluster.heartbeat(id);
    }
  };
  join(1, 90);
  cluster.create(2000, 100);
  join(91, 100);
  // One broker has to lead one partition more than the others, and each such pass hands that on.
  cluster.create(1, 1, "x");
  // Without a limit on these passes, the plan has 998,000 steps.
  expect([...planMoves(cluster.view(), { kind: "rebalance" })].length).toBeLessThan(500_000);
});
