/**
 * A leader that falls silent without closing its connections is replaced soon, and one that is
 * alive is not.
 */

import { expect, test } from "vitest";
import { Cluster } from "./cluster.ts";
import { beginEpoch, fetchResponse, LoneReplica } from "./lone-replica.ts";

/** A cluster with a leader that has fallen silent after `writes` writes, one every 5 ms. */
function silentLeader(seed: number, writes: number): { cluster: Cluster; leaderId: number } {
  const cluster = new Cluster({ seed, voters: 3 });
  cluster.run(10_000, () => cluster.leader !== null);
  cluster.run(3000 + cluster.prng.below(700));
  const { id } = cluster.leader!;
  for (let i = 0; i < writes; i++) {
    cluster.append(id);
    cluster.run(5);
  }
  cluster.isolate(id);
  return { cluster, leaderId: id };
}

/** The median time until another leader is elected. `during` runs every 5 ms. */
function medianMs(writes: number, during: (cluster: Cluster, leaderId: number) => void): number {
  const times: number[] = [];
  for (let seed = 0; seed < 60; seed++) {
    const { cluster, leaderId } = silentLeader(seed, writes);
    const startMs = cluster.nowMs;
    const isReplaced = (): boolean => cluster.leader!.id !== leaderId;
    while (!isReplaced() && cluster.nowMs < startMs + 5000) {
      during(cluster, leaderId);
      cluster.run(5, isReplaced);
    }
    times.push(cluster.nowMs - startMs);
  }
  return times.sort((a, b) => a - b)[30]!;
}

test("followers replace a leader that falls silent during writes within 300 ms", () => {
  expect(medianMs(200, () => {})).toBeLessThan(300);
});

test("followers of an idle leader replace it within 300 ms when a client looks for the leader", () => {
  const ask = (cluster: Cluster, leaderId: number): void => {
    for (const { id } of cluster.nodes) {
      if (id !== leaderId) cluster.act(id, (replica) => replica.checkLeader());
    }
  };
  expect(medianMs(0, ask)).toBeLessThan(300);
  expect(medianMs(0, () => {})).toBeLessThan(1000);
});

test("a follower that alone cannot reach the leader does not end its epoch", () => {
  const cluster = new Cluster({ seed: 5, voters: 3 });
  cluster.run(10_000, () => cluster.leader !== null);
  cluster.run(700);
  const leader = cluster.leader!;
  const { epoch } = leader.replica!;
  const other = cluster.nodes.find(({ id }) => id !== leader.id)!;
  cluster.cut(leader.id, other.id);
  cluster.cut(other.id, leader.id);
  for (let i = 0; i < 2000; i++) {
    cluster.append(leader.id);
    cluster.run(10);
  }
  expect([cluster.leader, leader.replica!.epoch]).toEqual([leader, epoch]);
  expect(leader.replica!.highWatermark).toBeGreaterThan(1990);
});

/** Replica 1 of three, which follows replica 2 in epoch 4 and has a fetch in flight. */
function follower(): LoneReplica {
  const lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  const fetch = lone.takeCalls().find(({ api }) => api === "fetch");
  lone.respond<"fetch">(fetch!, fetchResponse({ id: 2, epoch: 4 }));
  lone.takeCalls();
  return lone;
}

test("a follower asks a silent leader whether it is alive, and follows it if it is", () => {
  const lone = follower();
  lone.advance(40);
  expect(lone.takeConfirmLeaderCalls()).toEqual([]);
  lone.advance(980);
  const [check, ...more] = lone.takeConfirmLeaderCalls();
  expect([check?.to, check?.request.leaderEpoch, more]).toEqual([2, 4, []]);
  lone.confirm(check!);
  lone.advance(400);
  expect(lone.replica.role).toBe("follower");
});

test("a follower whose own timers are late does not count that time as silence of the leader", () => {
  const lone = follower();
  lone.act((replica) => replica.checkLeader());
  lone.advance(60);
  expect(lone.takeConfirmLeaderCalls()).toHaveLength(1);
  for (let i = 0; i < 10; i++) {
    lone.nowMs += 100;
    lone.act((replica) => replica.onDeadline(lone.nowMs));
  }
  expect(lone.replica.role).toBe("follower");
});

test("a leader that has resigned is given up as soon as it says so", () => {
  const lone = follower();
  lone.advance(1000);
  const [check] = lone.takeConfirmLeaderCalls();
  lone.replica.takeRoleChanges();
  lone.confirm(check!, { leaderId: -1 });
  expect(lone.replica.takeRoleChanges()).toMatchObject([{ cause: "leader-resigned" }]);
});

test("after six pauses, a follower gives up a silent leader within the configured fetch timeout", () => {
  const lone = follower();
  for (let pause = 0; pause < 6; pause++) {
    lone.nowMs += 5000;
    lone.act((replica) => replica.onDeadline(lone.nowMs));
    lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  }
  for (let i = 0; i < 10; i++) {
    const fetch = lone.takeCalls().findLast(({ api }) => api === "fetch");
    lone.respond<"fetch">(fetch!, fetchResponse({ id: 2, epoch: 4 }, { highWatermark: 0n }));
  }
  expect(lone.replica.role).toBe("follower");
  lone.advance(2000);
  expect(lone.replica.role).toBe("prospective");
});

test("a follower whose timeouts have grown gives an Apache leader only the configured one", () => {
  const lone = new LoneReplica(1, 3);
  for (let resignations = 1; resignations <= 2; resignations++) {
    lone.lead();
    while (lone.replica.isLeader) lone.advance(1000);
  }
  lone.apacheIds.add(2);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, lone.replica.epoch + 1));
  lone.advance(1999);
  expect([lone.replica.role, lone.replica.fetchTimeoutMs]).toEqual(["follower", 4000]);
  lone.advance(1);
  expect(lone.replica.role).toBe("prospective");
});
