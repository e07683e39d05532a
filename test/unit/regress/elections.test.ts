/**
 * Elections: which replica may lead an epoch, when a leader resigns, and which requests must not
 * change the epoch.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import { checkQuorumDeadlineMs } from "../../../src/raft/leading.ts";
import { LeaderProgress } from "../../../src/raft/progress/leader-progress.ts";
import type { Leader } from "../../../src/raft/quorum-state.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { Cluster } from "../raft/cluster.ts";
import {
  beginEpoch,
  coreOutsideVoters,
  DIRECTORY,
  fetchRequest,
  LoneReplica,
  voteRequest,
  voteResponse,
} from "../raft/lone-replica.ts";

type Sent = ReturnType<LoneReplica["takeCalls"]>[number];

function ledCluster(seed: number, voters: number): Cluster {
  const cluster = new Cluster({ seed, voters });
  expect(cluster.run(10_000, () => cluster.leader !== null)).toBe(true);
  cluster.run(700);
  return cluster;
}

/** A replica that follows voter 3 in epoch 2, and whose fetches then fail. */
function loseLeader(lone: LoneReplica): LoneReplica {
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 2));
  const [fetch] = lone.takeCalls().slice(-1);
  lone.fail(fetch!);
  // The replica may have requested pre-votes at its start, so this is the pause after a lost round.
  lone.advance(2.5 * DEFAULT_TIMING.electionBackoffMs);
  return lone;
}

function vote(lone: LoneReplica, fields: Parameters<typeof voteRequest>[0]) {
  const response = lone.request("vote", 2, voteRequest({ lastOffsetEpoch: 0, ...fields }))!;
  const { errorCode, leaderId, leaderEpoch, voteGranted } = response.topics[0]!.partitions[0]!;
  return { errorCode, leaderId, leaderEpoch, voteGranted };
}

/** The receiver, epoch and kind (vote or pre-vote) of every vote request. */
function asked(sent: readonly Sent[]): unknown[] {
  return sent.map(({ api, to, body }) => {
    const partition = (body as RequestInit<"vote">).topics?.[0]?.partitions?.[0];
    return [api, to, partition?.replicaEpoch, partition?.preVote];
  });
}

test("KAFKA-10527: a restarted leader never leads that epoch again", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  lone.append();
  expect([lone.replica.epoch, lone.log.endOffset]).toEqual([1, 4]);
  lone.restart();
  expect([lone.replica.role, lone.replica.epoch, lone.takeCalls()]).toEqual(["resigned", 1, []]);
  const late = lone.request("fetch", 18, fetchRequest({ id: 2, epoch: 1, offset: 3 }))!;
  expect(late.responses[0]!.partitions[0]).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: -1, leaderEpoch: 1 },
  });
  // Every voter grants its vote.
  lone.lead();
  expect(lone.replica.isLeader).toBe(true);
  expect(lone.replica.epoch).toBeGreaterThan(1);
  expect(lone.log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 4 });
});

test("KAFKA-10661: a resigning leader sends the preferred candidates to every voter and votes for its successor", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  lone.request("fetch", 18, fetchRequest({ id: 2, epoch: 1, offset: 3 }));
  lone.append();
  lone.request("fetch", 18, fetchRequest({ id: 3, epoch: 1, offset: 4 }));
  lone.takeCalls();
  lone.act((replica) => replica.resign(lone.nowMs));
  expect(lone.replica.role).toBe("resigned");
  const calls = lone.takeCalls().map(({ api, to, body }) => {
    const partition = (body as RequestInit<"endQuorumEpoch">).topics?.[0]?.partitions?.[0];
    return [api, to, partition?.preferredCandidates?.map(({ candidateId }) => candidateId)];
  });
  expect(calls).toEqual([
    ["endQuorumEpoch", 2, [3, 2]],
    ["endQuorumEpoch", 3, [3, 2]],
  ]);
  const late = lone.request("fetch", 18, fetchRequest({ id: 2, epoch: 1, offset: 4 }))!;
  expect(late.responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const candidate = { replicaId: 3, lastOffset: 4n, lastOffsetEpoch: 1 };
  const granted = { errorCode: 0, leaderId: -1, voteGranted: true };
  expect(vote(lone, { ...candidate, replicaEpoch: 1, preVote: true })).toEqual({
    ...granted,
    leaderEpoch: 1,
  });
  expect(vote(lone, { ...candidate, replicaEpoch: 2 })).toEqual({ ...granted, leaderEpoch: 2 });
});

test("KAFKA-15489: a leader resigns when a majority stops fetching", () => {
  for (let seed = 0; seed < 10; seed++) {
    const cluster = ledCluster(seed, 5);
    const old = cluster.leader!;
    const { epoch } = old.replica!;
    const [companion, ...majority] = cluster.nodes.filter(({ id }) => id !== old.id);
    for (const { id } of majority) {
      for (const side of [old.id, companion!.id]) {
        cluster.cut(side, id);
        cluster.cut(id, side);
      }
    }
    const cutMs = cluster.nowMs;
    expect(cluster.run(3000, () => !old.replica!.isLeader)).toBe(true);
    expect([old.replica!.role, old.replica!.epoch]).toEqual(["resigned", epoch]);
    // Every voter has fetched within the last half second before the cut.
    expect(cluster.nowMs - cutMs).toBeGreaterThan(2400);
    expect(cluster.run(5000, () => cluster.leader !== null)).toBe(true);
    expect(majority).toContain(cluster.leader);
    expect(cluster.leader!.replica!.epoch).toBeGreaterThan(epoch);
  }
});

test("KAFKA-16144: the check for a majority never ends the epoch of a sole voter, but that of a leader of two", () => {
  const sole = new LoneReplica(1, 1);
  expect(sole.replica.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
  sole.advance(3_600_000);
  expect([sole.replica.role, sole.replica.epoch]).toEqual(["leader", 1]);
  const pair = new LoneReplica(1, 2);
  pair.lead();
  pair.advance(2999);
  expect(pair.replica.role).toBe("leader");
  pair.advance(1);
  expect(pair.replica.role).toBe("resigned");
});

test("KAFKA-16531: a leader outside the voter set resigns without fetches from a majority of the voters", () => {
  const core = coreOutsideVoters();
  const progress = new LeaderProgress();
  for (const voter of core.voters.voters)
    progress.getOrCreate(voter, true).lastFetchMs = voter.id * 1000;
  const role: Leader = {
    kind: "leader",
    epochStartOffset: 0,
    sinceMs: 0,
    progress,
    announcements: new Map(),
    progressAtMs: 0,
    barrierRetryAtMs: 0,
    nextCheckAtMs: 0,
  };
  // Two of three voters are needed. 3000 ms after the last fetch of voter 3, only voter 4 is left.
  expect(checkQuorumDeadlineMs(core, role)).toBe(3000 + 3000);
});

test("KAFKA-17641: pre-votes are granted to several candidates and not stored, a vote to one candidate only", () => {
  const lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 2));
  const stored = lone.elections.load();
  for (const replicaId of [2, 3]) {
    const preVote = { replicaId, replicaEpoch: 2, preVote: true };
    expect(vote(lone, preVote)).toEqual({
      errorCode: 0,
      leaderId: 3,
      leaderEpoch: 2,
      voteGranted: true,
    });
  }
  expect(lone.elections.load()).toEqual(stored);
  expect(vote(lone, { replicaId: 2, replicaEpoch: 3 }).voteGranted).toBe(true);
  expect(vote(lone, { replicaId: 3, replicaEpoch: 3 }).voteGranted).toBe(false);
});

test("KAFKA-17642: a voter that loses its leader requests pre-votes, and follows the leader again when a majority refuses", () => {
  const lone = loseLeader(new LoneReplica(1, 5));
  const stored = lone.elections.load();
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["prospective", 2]);
  const questions = lone.takeCalls();
  expect(asked(questions)).toEqual([2, 3, 4, 5].map((id) => ["vote", id, 2, true]));
  const [two, , four, five] = questions;
  const refusal = voteResponse({ leaderId: 3, leaderEpoch: 2, voteGranted: false });
  for (const question of [two!, four!]) {
    lone.respond<"vote">(question, refusal);
    expect(lone.replica.role).toBe("prospective");
  }
  lone.respond<"vote">(five!, refusal);
  expect([lone.replica.role, lone.replica.leaderId]).toEqual(["follower", 3]);
  expect(lone.elections.load()).toEqual(stored);
});

test("KAFKA-17642: a voter that loses its leader enters the next epoch only with a majority of pre-votes", () => {
  const lone = loseLeader(new LoneReplica(1, 3));
  const [question] = lone.takeCalls();
  lone.respond<"vote">(question!, voteResponse({ leaderId: 3, leaderEpoch: 2, voteGranted: true }));
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["candidate", 3]);
  expect(lone.elections.load()).toEqual({
    leaderId: -1,
    leaderEpoch: 3,
    votedId: 1,
    votedDirectoryId: DIRECTORY[1],
    floor: null,
  });
  expect(asked(lone.takeCalls())).toEqual([2, 3].map((id) => ["vote", id, 3, false]));
});

test("KAFKA-16164: a voter that gets no responses from its leader does not end the leader's epoch", () => {
  for (let seed = 0; seed < 10; seed++) {
    const cluster = ledCluster(seed, 3);
    const leader = cluster.leader!;
    const { epoch } = leader.replica!;
    const deaf = cluster.nodes.find(({ id }) => id !== leader.id)!;
    cluster.cut(leader.id, deaf.id);
    // Without records, all logs are equal.
    cluster.run(20_000);
    expect(cluster.nodes.map(({ replica }) => replica!.epoch)).toEqual([epoch, epoch, epoch]);
    expect(leader.replica!.isLeader).toBe(true);
    cluster.append(leader.id);
    cluster.run(100);
    expect(deaf.log.endOffset).toBe(leader.log.endOffset - 1);
    cluster.heal();
    cluster.run(4000);
    expect([leader.replica!.isLeader, deaf.replica!.role]).toEqual([true, "follower"]);
    expect(deaf.log.entries).toEqual(leader.log.entries);
  }
});

test("KAFKA-18345: voters that start together and have equal delays elect a leader in a few epochs", () => {
  for (let seed = 1; seed <= 20; seed++) {
    const cluster = new Cluster({ seed, voters: 4, delayMs: [50, 50] });
    expect(
      cluster.run(10_000, () => cluster.leader !== null),
      `seed ${seed}`,
    ).toBe(true);
    expect(cluster.leader!.replica!.epoch, `seed ${seed}`).toBeLessThanOrEqual(5);
  }
});
