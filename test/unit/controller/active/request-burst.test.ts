/** A burst of requests must not delay the followers' fetches, which queue behind it on the host. */

import { expect, test } from "vitest";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";

test("requests that arrive between two ticks do not each continue a long fencing", () => {
  const cluster = new LargeCluster({ brokers: 4 });
  cluster.create(3000, 1);
  cluster.finish();
  const { scheduler, budget } = cluster.parts;
  while (!scheduler.isInterrupted("change")) {
    for (const id of [2, 3, 4]) cluster.heartbeat(id);
    cluster.nowMs += 500;
    cluster.tick();
  }

  const responses: string[] = [];
  const spent = [];
  for (const name of ["a", "b", "c"]) {
    budget.reset();
    scheduler.schedule({ lane: "client", owner: "User:a", run: () => void responses.push(name) });
    spent.push(budget.spent);
  }
  expect(spent).toEqual([0, 0, 0]);

  cluster.finish();
  expect([responses, cluster.view().broker(1)?.fenced]).toEqual([["a", "b", "c"], true]);
});
