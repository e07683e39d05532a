/**
 * Read barriers: which voters are asked, which confirmations count, and what happens without a
 * response.
 */

import { expect, test } from "vitest";
import { Ballot } from "../../../src/raft/ballot.ts";
import { becomeLeader } from "../../../src/raft/leading.ts";
import { requestConfirmations, requestReadBarrier } from "../../../src/raft/read-barrier.ts";
import { Cluster } from "./cluster.ts";
import {
  beginEpoch,
  coreOutsideVoters,
  DIRECTORY,
  fetchRequest,
  fetchResponse,
  LoneReplica,
} from "./lone-replica.ts";

/** A leader with this number of voters, one of which has fetched the whole log. */
function leading(voterCount: number): LoneReplica {
  const lone = new LoneReplica(1, voterCount);
  lone.lead();
  const others = Array.from({ length: voterCount - 1 }, (_, index) => index + 2);
  for (const id of others) {
    lone.request("fetch", 18, fetchRequest({ id, epoch: 1, offset: 3, highWatermark: 3 }));
  }
  return lone;
}

function request(lone: LoneReplica): number {
  return lone.act((replica) => replica.requestReadBarrier(lone.nowMs));
}

function ledCluster(seed: number): Cluster {
  const cluster = new Cluster({ seed, voters: 3 });
  expect(cluster.run(10_000, () => cluster.leader !== null)).toBe(true);
  cluster.run(700);
  return cluster;
}

test("a read barrier is complete within one round trip", () => {
  for (let seed = 0; seed < 50; seed++) {
    const cluster = ledCluster(seed);
    const { id } = cluster.leader!;
    for (let read = 0; read < 3; read++) {
      const askedAtMs = cluster.nowMs;
      const barrier = cluster.act(id, (replica) => replica.requestReadBarrier(cluster.clockMs));
      expect(cluster.replica(id).completedReadBarrier).toBeLessThan(barrier);
      cluster.run(100, () => cluster.replica(id).completedReadBarrier >= barrier);
      // Two delays of 1 to 3 ms.
      expect(cluster.nowMs - askedAtMs).toBeLessThan(6);
    }
  }
});

test("a fetch keeps waiting while its voter confirms a read barrier", () => {
  const lone = leading(3);
  const waiting = lone.lastToken;
  request(lone);
  const [call] = lone.takeConfirmLeaderCalls();
  lone.confirm(call!);
  expect(lone.replica.completedReadBarrier).toBe(1);
  expect(lone.responseTo(waiting)).toBeNull();
});

test("simultaneous reads share a read barrier, for which one voter of three is asked", () => {
  const lone = leading(3);
  const ids = lone.act((replica) => [
    replica.requestReadBarrier(lone.nowMs),
    replica.requestReadBarrier(lone.nowMs),
  ]);
  expect(ids).toEqual([1, 1]);
  expect(lone.takeConfirmLeaderCalls().map(({ to, request }) => ({ to, request }))).toEqual([
    { to: 2, request: { leaderEpoch: 1, leaderId: 1, voterDirectoryId: DIRECTORY[2] } },
  ]);
});

test("a confirmation does not count for a read barrier that was created after the request", () => {
  const lone = leading(3);
  expect(request(lone)).toBe(1);
  const [first] = lone.takeConfirmLeaderCalls();
  expect([request(lone), request(lone)]).toEqual([2, 2]);
  expect(lone.takeConfirmLeaderCalls()).toEqual([]);
  lone.confirm(first!);
  expect(lone.replica.completedReadBarrier).toBe(1);
  const [second] = lone.takeConfirmLeaderCalls();
  lone.confirm(second!);
  expect(lone.replica.completedReadBarrier).toBe(2);
  expect(lone.replica.nextDeadlineMs()).toBeGreaterThan(lone.nowMs + 5);
});

test("the other voter is asked to confirm the newest read barrier if the first does not respond within 5 ms", () => {
  const lone = leading(3);
  request(lone);
  const [silent] = lone.takeConfirmLeaderCalls();
  expect(request(lone)).toBe(2);
  lone.advance(4);
  expect(lone.takeConfirmLeaderCalls()).toEqual([]);
  lone.advance(1);
  const [other] = lone.takeConfirmLeaderCalls();
  expect([silent!.to, other!.to]).toEqual([2, 3]);
  // The late confirmation counts only for the first barrier, for which it was requested.
  lone.confirm(silent!);
  expect(lone.replica.completedReadBarrier).toBe(1);
  lone.confirm(other!);
  expect(lone.replica.completedReadBarrier).toBe(2);
});

test("the voter with the latest confirmation is asked first, and has one ConfirmLeader request in flight", () => {
  const lone = leading(3);
  request(lone);
  lone.advance(5);
  const [silent, other] = lone.takeConfirmLeaderCalls();
  lone.confirm(other!);
  for (let read = 0; read < 3; read++) {
    request(lone);
    const calls = lone.takeConfirmLeaderCalls();
    expect(calls.map(({ to }) => to)).toEqual([3]);
    lone.advance(1);
    lone.confirm(calls[0]!);
  }
  lone.confirm(silent!);
  expect(lone.replica.completedReadBarrier).toBe(4);
  request(lone);
  lone.advance(5);
  expect(lone.takeConfirmLeaderCalls().map(({ to }) => to)).toEqual([2, 3]);
});

test("in a quorum of five, two voters are asked at once and both must confirm a read barrier", () => {
  const lone = leading(5);
  request(lone);
  const calls = lone.takeConfirmLeaderCalls();
  expect(calls.map(({ to }) => to)).toEqual([2, 3]);
  lone.confirm(calls[0]!);
  expect(lone.replica.completedReadBarrier).toBe(0);
  lone.advance(5);
  expect(lone.takeConfirmLeaderCalls().map(({ to }) => to)).toEqual([4, 5]);
  lone.confirm(calls[1]!);
  expect(lone.replica.completedReadBarrier).toBe(1);
});

test("a voter that has confirmed an older read barrier is asked for the newest if a confirmation is missing", () => {
  const lone = leading(5);
  request(lone);
  const older = lone.takeConfirmLeaderCalls();
  request(lone);
  lone.advance(5);
  const [fourth, silent] = lone.takeConfirmLeaderCalls();
  expect([fourth!.to, silent!.to]).toEqual([4, 5]);
  lone.confirm(fourth!);
  // Every voter has a request in flight.
  lone.advance(100);
  expect(lone.takeConfirmLeaderCalls()).toEqual([]);
  for (const call of older) lone.confirm(call);
  expect(lone.replica.completedReadBarrier).toBe(1);
  const [again] = lone.takeConfirmLeaderCalls();
  expect(again!.to).toBe(2);
  lone.confirm(again!);
  expect(lone.replica.completedReadBarrier).toBe(2);
});

test.each([
  ["another epoch", { leaderEpoch: 0 }],
  ["another leader", { leaderId: 3 }],
  ["no leader", { leaderId: -1 }],
])(
  "a voter that follows %s does not confirm a read barrier, and the other voter is asked at once",
  (_, response) => {
    const lone = leading(3);
    request(lone);
    const [second] = lone.takeConfirmLeaderCalls();
    lone.confirm(second!, response);
    const [third] = lone.takeConfirmLeaderCalls();
    expect(third!.to).toBe(3);
    expect(lone.replica.completedReadBarrier).toBe(0);
    lone.confirm(third!);
    expect(lone.replica.completedReadBarrier).toBe(1);
  },
);

test("a failed ConfirmLeader request is retried after the retry backoff", () => {
  const lone = leading(3);
  request(lone);
  lone.fail(lone.takeConfirmLeaderCalls()[0]!);
  lone.fail(lone.takeConfirmLeaderCalls()[0]!);
  lone.advance(19);
  expect(lone.takeConfirmLeaderCalls()).toEqual([]);
  lone.advance(1);
  const again = lone.takeConfirmLeaderCalls();
  expect(again.map(({ to }) => to)).toEqual([2, 3]);
  lone.confirm(again[1]!);
  expect(lone.replica.completedReadBarrier).toBe(1);
});

test("a ConfirmLeader response with a higher epoch ends the leader's epoch", () => {
  const lone = leading(3);
  request(lone);
  lone.confirm(lone.takeConfirmLeaderCalls()[0]!, { leaderEpoch: 2, leaderId: 3 });
  expect([lone.replica.role, lone.replica.epoch, lone.replica.leaderId]).toEqual([
    "follower",
    2,
    3,
  ]);
  expect(lone.replica.completedReadBarrier).toBe(0);
});

test("a read barrier waits for the first commit of the epoch", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  const barrier = request(lone);
  lone.confirm(lone.takeConfirmLeaderCalls()[0]!);
  expect(lone.replica.completedReadBarrier).toBe(0);
  lone.request("fetch", 18, fetchRequest({ id: 2, epoch: 1, offset: 3 }));
  expect(lone.replica.completedReadBarrier).toBe(barrier);
});

test("a fetch does not confirm a read barrier", () => {
  const lone = leading(3);
  request(lone);
  lone.request("fetch", 18, { ...fetchRequest({ id: 2, epoch: 1, offset: 3 }), sessionId: 1 });
  lone.request("fetch", 18, { ...fetchRequest({ id: 3, epoch: 1, offset: 3 }), sessionId: 1 });
  expect(lone.replica.completedReadBarrier).toBe(0);
});

test("a leader resigns when a majority stops fetching, even if read barriers are confirmed", () => {
  const lone = leading(3);
  for (let waitedMs = 0; lone.replica.isLeader; waitedMs += 100) {
    expect(waitedMs).toBeLessThanOrEqual(3000);
    request(lone);
    for (const call of lone.takeConfirmLeaderCalls()) lone.confirm(call);
    lone.advance(100);
  }
  expect(lone.replica.role).toBe("resigned");
});

test("a leader outside the voter set asks a majority of the voters to confirm a read barrier", () => {
  const core = coreOutsideVoters();
  const campaign = { electionDeadlineMs: 1000, ballot: new Ballot(0) };
  core.quorumState.transitionToProspective("started", campaign);
  core.quorumState.transitionToCandidate(1, campaign);
  becomeLeader(core, [2, 3]);
  requestReadBarrier(core);
  requestConfirmations(core);
  expect(core.outbox.take().map((effect) => effect.kind !== "reply" && effect.to)).toEqual([2, 3]);
});

/** Voter 2 of three, which follows voter 3 in epoch 4. */
function following(): LoneReplica {
  const lone = new LoneReplica(2, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 4));
  const fetch = lone.takeCalls().find(({ api }) => api === "fetch");
  lone.respond(fetch!, fetchResponse({ id: 3, epoch: 4 }));
  return lone;
}

const QUESTION = { leaderEpoch: 4, leaderId: 3, voterDirectoryId: DIRECTORY[2]! };

test("a follower responds to ConfirmLeader with its leader if the directory id is its own", () => {
  const lone = following();
  const ask = (voterDirectoryId: string) =>
    lone.replica.confirmLeader({ ...QUESTION, voterDirectoryId }, lone.nowMs);
  expect(ask(DIRECTORY[2]!)).toEqual({ leaderEpoch: 4, leaderId: 3 });
  expect(ask(DIRECTORY[3]!)).toEqual({ leaderEpoch: 4, leaderId: -1 });
});

test("a leader responds to ConfirmLeader with its own id, and a replica without a leader with -1", () => {
  const lone = following();
  lone.nowMs += 2000;
  expect(lone.replica.confirmLeader(QUESTION, lone.nowMs)).toEqual({
    leaderEpoch: 4,
    leaderId: -1,
  });
  const leader = leading(3);
  const request = { ...QUESTION, voterDirectoryId: DIRECTORY[1]! };
  expect(leader.replica.confirmLeader(request, leader.nowMs)).toEqual({
    leaderEpoch: 1,
    leaderId: 1,
  });
});

test("a stale instance of a replica does not confirm a read barrier", () => {
  const lone = following();
  lone.elections.save({ ...lone.elections.load()!, leaderEpoch: 5, leaderId: -1 });
  expect(() => lone.replica.confirmLeader(QUESTION, lone.nowMs)).toThrow("5 is stored");
});

test("a partitioned leader does not complete a read barrier", () => {
  for (let seed = 0; seed < 20; seed++) {
    const cluster = ledCluster(seed);
    const old = cluster.leader!;
    cluster.isolate(old.id);
    const barrier = cluster.act(old.id, (replica) => replica.requestReadBarrier(cluster.clockMs));
    cluster.run(20_000);
    expect(cluster.leader).not.toBe(old);
    expect(cluster.replica(old.id).completedReadBarrier).toBeLessThan(barrier);
    expect(cluster.replica(old.id).isLeader).toBe(false);
  }
});
