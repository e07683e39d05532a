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
