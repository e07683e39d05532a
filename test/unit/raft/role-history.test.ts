/** Every change of role has a cause, and the last change of the leader is known. */

import { expect, test } from "vitest";
import type { Replica } from "../../../src/raft/replica.ts";
import { Cluster } from "./cluster.ts";
import { beginEpoch, fetchResponse, LoneReplica } from "./lone-replica.ts";

const changesOf = (replica: Replica): string[] =>
  replica.takeRoleChanges().map(({ role, epoch, leaderId, cause }) => {
    return `${role} of epoch ${epoch}, leader ${leaderId}: ${cause}`;
  });

/** Replica 1 of three, which follows replica 2 in epoch 4. */
function follower(): LoneReplica {
  const lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  const [fetch] = lone.takeCalls().filter(({ api }) => api === "fetch");
  lone.respond<"fetch">(fetch!, fetchResponse({ id: 2, epoch: 4 }));
  lone.replica.takeRoleChanges();
  return lone;
}

test("a replica that starts and finds a leader reports both changes", () => {
  const lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  expect(changesOf(lone.replica)).toEqual([
    "unattached of epoch 0, leader -1: started",
    "prospective of epoch 0, leader -1: started",
    "follower of epoch 4, leader 2: higher-epoch",
  ]);
  expect(lone.replica.takeRoleChanges()).toEqual([]);
  expect(lone.replica.lastLeaderChange).toEqual({
    leaderId: 2,
    epoch: 4,
    cause: "started",
    timestampMs: lone.nowMs,
    sinceContactMs: null,
  });
});

test("the loss of a connection is the cause of the change to the next leader", () => {
  const lone = follower();
  lone.advance(30);
  lone.fail(lone.takeCalls().find(({ api }) => api === "fetch")!);
  expect(lone.replica.takeRoleChanges()).toEqual([
    {
      role: "prospective",
      epoch: 4,
      leaderId: 2,
      cause: "leader-unreachable",
      sinceContactMs: 30,
    },
  ]);
  lone.advance(5);
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 5));
  expect(changesOf(lone.replica)).toEqual(["follower of epoch 5, leader 3: higher-epoch"]);
  expect(lone.replica.lastLeaderChange).toMatchObject({
    leaderId: 3,
    cause: "leader-unreachable",
    sinceContactMs: 30,
  });
  expect([...lone.replica.leaderChangeCounts]).toEqual([
    ["started", 1],
    ["leader-unreachable", 1],
  ]);
});

test("a leader that is found again is not a leader change", () => {
  const lone = follower();
  const before = lone.replica.lastLeaderChange;
  lone.fail(lone.takeCalls().find(({ api }) => api === "fetch")!);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  expect(changesOf(lone.replica)).toEqual([
    "prospective of epoch 4, leader 2: leader-unreachable",
    "follower of epoch 4, leader 2: leader-alive",
  ]);
  expect(lone.replica.lastLeaderChange).toBe(before);
});

test("a transfer of leadership is reported by the old leader and the new one", () => {
  const cluster = new Cluster({ seed: 1, voters: 3 });
  cluster.run(10_000, () => cluster.leader !== null);
  cluster.run(700);
  const old = cluster.leader!;
  old.replica!.takeRoleChanges();
  cluster.act(old.id, (replica) => replica.resign(cluster.clockMs));
  expect(old.replica!.takeRoleChanges()).toMatchObject([{ role: "resigned", cause: "transfer" }]);
  cluster.run(5000, () => cluster.leader !== null);
  expect(cluster.leader!.replica!.lastLeaderChange).toMatchObject({
    leaderId: cluster.leader!.id,
    cause: "leader-resigned",
  });
});
