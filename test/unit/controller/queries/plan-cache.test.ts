/** A controller holds only one large plan for its clients. */

import { expect, test } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { PlanCache } from "../../../../src/controller/requests/reads/queries/plan-cache.ts";
import { addTopic, clusterState, uuid } from "../../state/cluster-state.ts";

/** Returns a function that requests the decommission of a broker at a time. */
function planner(shareBytes?: number) {
  const state = clusterState([{ id: 1 }, { id: 2 }]);
  addTopic(state, { name: "t", topicId: uuid(1) }, { replicas: [1] });
  const cache = new PlanCache(new WorkBudget(), shareBytes);
  return (brokerId: number, nowMs: number) =>
    complete(
      cache.get(
        state.view(),
        { kind: "decommission", brokerIds: [brokerId] },
        { principal: "User:alice", nowMs },
      ),
    );
}

test("a small plan does not delay the next one", () => {
  const plan = planner();
  expect([plan(1, 0), plan(2, 0)]).toMatchObject([{ moveCount: 1 }, { moveCount: 0 }]);
});

test("a plan waits while a client reads the pages of a large one, but not for ever", () => {
  const plan = planner(1000);
  plan(1, 0);
  expect(plan(2, 999)).toBe("waiting");
  expect(plan(2, 1000)).toMatchObject({ moveCount: 0 });
  plan(2, 30_900);
  expect(plan(1, 30_999)).toBe("waiting");
  expect(plan(1, 31_000)).toMatchObject({ moveCount: 1 });
});
