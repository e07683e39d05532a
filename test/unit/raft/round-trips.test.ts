/** The number of round trips that a commit takes across a slow network. */

import { expect, test } from "vitest";
import { Cluster } from "./cluster.ts";

/** A quorum that has been idle for long enough to measure its round trip. */
function idleCluster(voters: number, roundTripMs: number): { cluster: Cluster; leaderId: number } {
  const cluster = new Cluster({ seed: 1, voters, delayMs: [roundTripMs / 2, roundTripMs / 2] });
  cluster.run(20_000);
  return { cluster, leaderId: cluster.leader!.id };
}

function commitMs(cluster: Cluster, leaderId: number): number {
  const startMs = cluster.nowMs;
  const offset = cluster.append(leaderId);
  cluster.run(5000, () => cluster.replica(leaderId).highWatermark > offset);
  return cluster.nowMs - startMs;
}

test.each([20, 80, 200])(
  "each change of a single client takes one round trip of %i ms, whatever the pause before it",
  (roundTripMs) => {
    const { cluster, leaderId } = idleCluster(3, roundTripMs);
    commitMs(cluster, leaderId);
    const times = new Set<number>();
    for (const pauseMs of [0, 0, 0, 0, 0, 0, ...Array.from({ length: 70 }, (_, i) => 7 * i)]) {
      cluster.run(pauseMs);
      times.add(commitMs(cluster, leaderId));
    }
    expect([...times]).toEqual([roundTripMs]);
  },
);

test.each([3, 5])("all of %i far voters learn the high watermark in turns", (voters) => {
  const { cluster, leaderId } = idleCluster(voters, 80);
  commitMs(cluster, leaderId);
  // The linger time, the turn of the other voters, and the response.
  cluster.run(20 + 100 + 40);
  const known = cluster.nodes.map(({ id }) => cluster.replica(id).highWatermark);
  expect(known).toEqual(known.map(() => cluster.node(leaderId).log.endOffset));
});

test("a far voter learns the high watermark although the other one has failed", () => {
  const { cluster, leaderId } = idleCluster(3, 80);
  const [failed, other] = cluster.nodes.filter(({ id }) => id !== leaderId);
  cluster.isolate(failed!.id);
  commitMs(cluster, leaderId);
  cluster.run(20 + 100 + 40);
  expect(other!.replica!.highWatermark).toBe(cluster.node(leaderId).log.endOffset);
});

/**
 * The other voters are as far from the leader as `roundTripsMs` says, in the order of their IDs.
 */
function clusterInRegions(roundTripsMs: readonly number[]) {
  const { cluster, leaderId } = idleCluster(roundTripsMs.length + 1, 2);
  const ids = cluster.nodes.map(({ id }) => id).filter((id) => id !== leaderId);
  cluster.distanceMs = (a, b) => roundTripsMs[ids.indexOf(a === leaderId ? b : a)]! / 2 - 1;
  cluster.run(20_000);
  return { cluster, leaderId, ids };
}

function barrierMs(cluster: Cluster, leaderId: number): number {
  const startMs = cluster.nowMs;
  const id = cluster.act(leaderId, (replica) => replica.requestReadBarrier(cluster.clockMs));
  cluster.run(5000, () => cluster.replica(leaderId).completedReadBarrier >= id);
  return cluster.nowMs - startMs;
}

const LAYOUTS = [
  { roundTripsMs: [30, 90], majorityMs: 30 },
  { roundTripsMs: [90, 30], majorityMs: 30 },
  { roundTripsMs: [90, 10, 120, 30], majorityMs: 30 },
];

test.for(LAYOUTS)(
  "with voters $roundTripsMs ms away, a commit takes the round trip to the nearest majority",
  ({ roundTripsMs, majorityMs }) => {
    const { cluster, leaderId } = clusterInRegions(roundTripsMs);
    const times = new Set<number>();
    for (let commits = 0; commits < 20; commits++) {
      times.add(commitMs(cluster, leaderId));
      // Long enough for every voter to get the high watermark, and to fetch again.
      cluster.run(450);
    }
    expect([...times]).toEqual([majorityMs]);
  },
);

test.for(LAYOUTS)(
  "with voters $roundTripsMs ms away, a read barrier takes the round trip to the nearest majority",
  ({ roundTripsMs, majorityMs }) => {
    const { cluster, leaderId } = clusterInRegions(roundTripsMs);
    const times = new Set<number>();
    for (let reads = 0; reads < 20; reads++) {
      times.add(barrierMs(cluster, leaderId));
      cluster.run(200);
    }
    expect([...times]).toEqual([majorityMs]);
  },
);

test("after the nearest voter has failed, only the first read barrier waits for it", () => {
  const { cluster, leaderId, ids } = clusterInRegions([30, 90]);
  cluster.crash(ids[0]!);
  const times = [0, 1, 2].map(() => {
    cluster.run(200);
    return barrierMs(cluster, leaderId);
  });
  expect(times).toEqual([95, 90, 90]);
});
