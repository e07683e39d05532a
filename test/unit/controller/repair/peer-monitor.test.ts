import { expect, test } from "vitest";
import type { PeerProblem } from "../../../../src/controller/quorum/peers/peer-monitor.ts";
import { DamagedCluster } from "./damaged-cluster.ts";

/**
 * Two voters that run, and a function that lets them find a newer quorum at the address of the
 * third.
 */
function withNewerQuorum(hasHadLeader: boolean) {
  const cluster = new DamagedCluster();
  const [leader, follower, replaced] = cluster.byRole();
  const sourceEnd = cluster.parts(leader).replica.logEnd;
  const problem: PeerProblem = { kind: "newer-quorum", sourceEnd, hasHadLeader };
  const ids = [leader, follower];
  cluster.kill(replaced);
  const runInConflict = (seconds: number): void => {
    for (let left = seconds; left > 0; left--) {
      cluster.run(1000);
      for (const id of ids) cluster.deliver(id, { kind: "peer-problem", id: replaced, problem });
    }
  };
  const hasLeader = () => ids.some((id) => cluster.status(id).role === "leader");
  return { cluster, leader, replaced, ids, sourceEnd, runInConflict, hasLeader };
}

test("a working majority names the committed offsets that a newer quorum lacks, and continues to elect leaders", () => {
  const { cluster, leader, replaced, sourceEnd, runInConflict, hasLeader } = withNewerQuorum(true);
  cluster.createTopic("later");
  runInConflict(1);
  const { faults, highWatermark } = cluster.status(leader);
  expect(faults).toMatchObject([
    {
      name: "quorum-conflict",
      detail: `controller ${replaced} belongs to a new quorum that has elected a leader, and lacks the committed offsets ${sourceEnd.endOffset} to ${highWatermark - 1} of this controller`,
    },
  ]);
  cluster.deliver(leader, { kind: "resign" });
  runInConflict(5);
  expect(hasLeader()).toBe(true);
  cluster.run(10_001);
  expect(cluster.faults(leader)).toEqual([]);
});

test("a majority that starts beside a newer quorum with a leader elects none until that quorum stops", () => {
  const { cluster, leader, ids, runInConflict, hasLeader } = withNewerQuorum(true);
  for (const id of ids) cluster.start(id);
  runInConflict(30);
  expect([hasLeader(), cluster.parts(leader).replica.withholdReason]).toEqual([
    false,
    "quorum-replaced",
  ]);
  cluster.run(15_000);
  expect(hasLeader()).toBe(true);
});

test("voters that have had no leader for a minute elect none beside a newer quorum", () => {
  const { cluster, runInConflict, hasLeader } = withNewerQuorum(true);
  cluster.route = () => "fail";
  runInConflict(60);
  cluster.route = null;
  runInConflict(15);
  expect(hasLeader()).toBe(false);
});

test("a newer quorum that has never had a leader does not keep a majority from starting", () => {
  const { cluster, ids, runInConflict, hasLeader } = withNewerQuorum(false);
  for (const id of ids) cluster.start(id);
  runInConflict(15);
  expect(hasLeader()).toBe(true);
});

test("a voter reports a peer that refuses it, until a connection opens", () => {
  const cluster = new DamagedCluster();
  const problem = { kind: "refused", reason: "authentication-failed" } as const;
  cluster.deliver(1, { kind: "peer-problem", id: 2, problem });
  expect(cluster.status(1).faults).toMatchObject([
    { name: "peer-refused", detail: "controller 2: authentication-failed" },
  ]);
  cluster.deliver(1, { kind: "peer-problem", id: 2, problem: null });
  expect(cluster.faults(1)).toEqual([]);
});
