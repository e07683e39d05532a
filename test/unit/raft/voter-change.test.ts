/**
 * Changes of the voters in Raft: their checks, their effect on majorities, and random faults during
 * them.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import type { VoterChange } from "../../../src/raft/voter-change.ts";
import { Cluster } from "./cluster.ts";

function settled(voters: number, observers: number): Cluster {
  const cluster = new Cluster({ seed: 5, voters, observers });
  cluster.run(5000);
  return cluster;
}

/**
 * The error code of a change at a leader. It hands over for its own removal, as the controller
 * makes it do.
 */
function change(cluster: Cluster, kind: VoterChange["kind"], id: number, at = cluster.leader!.id) {
  const endpoints = [{ name: "CONTROLLER", host: `controller-${id}`, port: 9090 + id }];
  const voter = { id, directoryId: cluster.node(id).directoryId, endpoints };
  const refusal = cluster.act(at, (one) => one.changeVoters({ kind, voter }, cluster.clockMs));
  if (refusal?.errorCode === ErrorCode.NOT_CONTROLLER)
    cluster.act(at, (one) => one.resign(cluster.clockMs));
  return refusal?.errorCode ?? ErrorCode.NONE;
}

function votersAt(cluster: Cluster, id: number): number[] {
  return cluster
    .replica(id)
    .voters()
    .map((voter) => voter.id);
}

function followers(cluster: Cluster): number[] {
  return votersAt(cluster, cluster.leader!.id).filter((id) => id !== cluster.leader!.id);
}

test("a new voter counts from the append of its record", () => {
  const cluster = settled(1, 1);
  const { highWatermark } = cluster.replica(1);
  cluster.isolate(2);
  expect(change(cluster, "add", 2)).toBe(ErrorCode.NONE);
  cluster.append(1);
  cluster.run(400);
  expect(cluster.replica(1).highWatermark).toBe(highWatermark);
  cluster.heal();
  cluster.run(10_000);
  expect(cluster.replica(2).isVoter).toBe(true);
  expect(cluster.replica(2).highWatermark).toBe(cluster.leader!.log.endOffset);
});

test("a removed voter does not count for the commit of its removal", () => {
  const cluster = settled(3, 0);
  const [removed, kept] = followers(cluster) as [number, number];
  const leader = cluster.leader!.replica!;
  const { highWatermark } = leader;
  cluster.isolate(kept);
  expect(change(cluster, "remove", removed)).toBe(ErrorCode.NONE);
  cluster.run(400);
  expect(leader.highWatermark).toBe(highWatermark);
});

test("a second change is refused until the first one is committed", () => {
  const cluster = settled(3, 2);
  expect(change(cluster, "add", 4)).toBe(ErrorCode.NONE);
  expect(change(cluster, "add", 5)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  cluster.run(100);
  expect(change(cluster, "add", 5)).toBe(ErrorCode.NONE);
});

test("a leader changes no voter before it has committed in its epoch", () => {
  const cluster = settled(3, 1);
  const previous = cluster.leader!;
  cluster.act(previous.id, (replica) => replica.resign(cluster.clockMs));
  cluster.run(1000, () => cluster.leader !== null);
  expect(cluster.leader!.replica!.highWatermark).toBeGreaterThan(0);
  expect(cluster.leader!.replica!.hasCommittedVoters).toBe(false);
  // Without that check the error would be DUPLICATE_VOTER.
  expect(change(cluster, "add", previous.id)).toBe(ErrorCode.REQUEST_TIMED_OUT);
});

test("truncation restores the previous voters", () => {
  const cluster = settled(3, 1);
  const { id } = cluster.leader!;
  cluster.isolate(id);
  expect(change(cluster, "add", 4)).toBe(ErrorCode.NONE);
  cluster.run(5000);
  expect(votersAt(cluster, id)).toEqual([1, 2, 3, 4]);
  cluster.heal();
  cluster.run(5000);
  expect(votersAt(cluster, id)).toEqual([1, 2, 3]);
});

test("a removal that would leave no live majority is refused, and that of the dead voter is not", () => {
  const cluster = settled(3, 0);
  const [dead, alive] = followers(cluster) as [number, number];
  cluster.crash(dead);
  cluster.run(3000);
  expect(change(cluster, "remove", alive)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  expect(change(cluster, "remove", dead)).toBe(ErrorCode.NONE);
});

test("a leader hands over instead of removing itself, and its successor removes it", () => {
  const cluster = settled(2, 0);
  const { id, log } = cluster.leader!;
  const { endOffset } = log;
  expect(change(cluster, "remove", id)).toBe(ErrorCode.NOT_CONTROLLER);
  expect(log.endOffset).toBe(endOffset);
  cluster.run(100);
  expect(change(cluster, "remove", id)).toBe(ErrorCode.NONE);
  cluster.run(100);
  expect([cluster.replica(id).role, votersAt(cluster, id)]).toEqual(["follower", [3 - id]]);
  expect(change(cluster, "remove", 3 - id)).toBe(ErrorCode.VOTER_NOT_FOUND);
});

test("an observer can be added while the leader always has uncommitted records", () => {
  const cluster = new Cluster({ seed: 5, voters: 3, observers: 1, delayMs: [10, 12] });
  cluster.run(5000);
  for (let i = 0; i < 600; i++) {
    cluster.append(cluster.leader!.id);
    cluster.run(5);
  }
  expect(change(cluster, "add", 4)).toBe(ErrorCode.NONE);
});

/**
 * Random faults, and a client that appends and changes voters at every replica in the role of
 * leader. Returns the changes.
 */
function runWithFaults(cluster: Cluster): number {
  const { prng, nodes } = cluster;
  const anyone = () => 1 + prng.below(nodes.length);
  let changes = 0;
  cluster.lossPerMille = prng.below(3) * 5;
  cluster.crashPerMille = prng.below(2);
  for (let step = 0; step < 80; step++) {
    const fault = prng.below(14);
    if (fault === 0) cluster.isolate(cluster.leader?.id ?? anyone());
    else if (fault <= 2) cluster.cut(cluster.leader?.id ?? anyone(), anyone());
    else if (fault === 3) cluster.crash(cluster.leader?.id ?? anyone());
    else if (fault === 4) cluster.crash(anyone());
    else if (fault <= 8) cluster.heal();
    else for (const { id } of nodes) cluster.start(id);
    for (const node of [...nodes, ...nodes]) {
      if (node.replica?.isLeader) cluster.append(node.id, prng.below(256));
      if (node.replica?.isLeader !== true) continue;
      const id = anyone();
      const kind = votersAt(cluster, node.id).includes(id) ? "remove" : "add";
      if (change(cluster, kind, id, node.id) === ErrorCode.NONE) changes += 1;
    }
    cluster.run(prng.below(3) === 0 ? prng.below(10) : prng.below(400));
  }
  return changes;
}

test("changes under random faults break no invariant, and all replicas converge afterwards", () => {
  const seeds = 40;
  let changes = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const voters = 1 + (seed % 4);
    const cluster = new Cluster({ seed, voters, observers: 5 - voters, delayMs: [1, 20] });
    changes += runWithFaults(cluster);
    cluster.heal();
    cluster.lossPerMille = 0;
    cluster.crashPerMille = 0;
    for (const { id } of cluster.nodes) cluster.start(id);
    cluster.run(15_000);
    const { leader } = cluster;
    expect(leader, `seed ${seed} has a leader`).not.toBeNull();
    for (const { id, log, replica } of cluster.nodes) {
      expect(replica!.highWatermark, `seed ${seed}, replica ${id}`).toBe(leader!.log.endOffset);
      expect(log.entries).toEqual(leader!.log.entries);
    }
  }
  expect(changes).toBeGreaterThan(10 * seeds);
});
