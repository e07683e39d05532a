/**
 * Observers: how they find a leader. And for every role: the number of calls and deadlines while
 * idle.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Cluster } from "../raft/cluster.ts";
import {
  beginEpoch,
  DIRECTORY,
  dataBatch,
  fetchRequest,
  fetchResponse,
  LoneReplica,
  votersOf,
} from "../raft/lone-replica.ts";
import { votersBatch } from "./voters-batch.ts";

/** The fetch response of a voter that is not the leader. */
function pointTo(id: number, epoch: number) {
  return fetchResponse({ id, epoch }, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
}

function targets(lone: LoneReplica): unknown[] {
  return lone.takeCalls().map(({ api, to }) => [api, to]);
}

/**
 * Replica 4, an observer of voters 1 to 3, with its first fetch in flight to voter 3, the leader of
 * epoch 2.
 */
function observer(): LoneReplica {
  const lone = new LoneReplica(4, 3);
  lone.advance(20);
  const [first] = lone.takeCalls();
  lone.respond<"fetch">(first!, pointTo(3, 2));
  expect([lone.replica.role, lone.replica.leaderId]).toEqual(["follower", 3]);
  return lone;
}

test("KAFKA-17067: an observer never becomes a candidate, even with a stored vote for itself", () => {
  const stored = {
    leaderId: -1,
    leaderEpoch: 4,
    votedId: 4,
    votedDirectoryId: DIRECTORY[4]!,
    floor: null,
  };
  const lone = new LoneReplica(4, 3, stored);
  for (let second = 0; second < 60; second++) {
    expect([lone.replica.role, lone.replica.epoch]).toEqual(["unattached", 4]);
    for (const send of lone.takeCalls()) {
      expect(send.api).toBe("fetch");
      lone.fail(send);
    }
    lone.advance(1000);
  }
  expect(lone.elections.load()).toEqual(stored);
});

test("KAFKA-17067: an observer keeps looking for a leader while all voters are unreachable", () => {
  const cluster = new Cluster({ seed: 4, voters: 3, observers: 1 });
  cluster.run(10_000, () => cluster.leader !== null);
  cluster.run(700);
  const { epoch } = cluster.leader!.replica!;
  for (const id of [1, 2, 3]) cluster.crash(id);
  cluster.run(60_000);
  expect([cluster.replica(4).role, cluster.replica(4).epoch]).toEqual(["unattached", epoch]);
  for (const id of [1, 2, 3]) cluster.start(id);
  cluster.run(10_000, () => cluster.leader !== null);
  cluster.run(3000);
  expect(cluster.replica(4).leaderId).toBe(cluster.leader!.id);
});

test("KAFKA-17332: resigning an observer does nothing, and its log and epoch are stored", () => {
  const lone = observer();
  const [fetch] = lone.takeCalls();
  const records = new Uint8Array([...dataBatch(0, 1, 3), ...dataBatch(3, 2, 2)]);
  lone.respond<"fetch">(fetch!, fetchResponse({ id: 3, epoch: 2 }, { records, highWatermark: 3n }));
  lone.takeCalls();
  lone.act((replica) => replica.resign(lone.nowMs));
  expect([lone.replica.role, lone.takeCalls()]).toEqual(["follower", []]);
  lone.restart();
  expect([lone.replica.role, lone.replica.epoch, lone.replica.leaderId]).toEqual([
    "follower",
    2,
    3,
  ]);
  expect([lone.log.endOffset, lone.log.lastEpoch]).toEqual([5, 2]);
});

test("KAFKA-19354: an observer that has lost its leader follows the leader in the next response, the old or a new one", () => {
  const lone = observer();
  for (const [leader, epoch] of [
    [3, 2],
    [3, 2],
    [2, 5],
  ] as const) {
    const [fetch] = lone.takeCalls();
    lone.fail(fetch!);
    expect([lone.replica.role, lone.takeCalls()]).toEqual(["unattached", []]);
    lone.advance(20);
    const [question] = lone.takeCalls();
    lone.respond<"fetch">(question!, pointTo(leader, epoch));
    expect([lone.replica.role, lone.replica.leaderId, lone.replica.epoch]).toEqual([
      "follower",
      leader,
      epoch,
    ]);
    const [next] = lone.takeCalls();
    expect([next!.api, next!.to]).toEqual(["fetch", leader]);
    lone.respond<"fetch">(next!, fetchResponse({ id: leader, epoch }));
  }
});

test("KAFKA-20514: an observer with an unreachable leader also fetches from other voters", () => {
  const lone = observer();
  const asked = new Set<number>();
  for (let round = 0; round < 30; round++) {
    const [fetch] = lone.takeCalls();
    expect(fetch!.to).toBe(3);
    lone.fail(fetch!);
    lone.advance(19);
    expect(targets(lone)).toEqual([]);
    lone.advance(1);
    const [question] = lone.takeCalls();
    asked.add(question!.to);
    lone.respond<"fetch">(question!, pointTo(3, 2));
  }
  expect([...asked].sort()).toEqual([1, 2, 3]);
});

test("KAFKA-20514: no response contains a leader without an endpoint", () => {
  const lone = new LoneReplica(1, 3);
  const voters = votersOf(3).map((voter) => ({
    ...voter,
    endpoints: [{ name: voter.id === 3 ? "INTERNAL" : "CONTROLLER", host: "c", port: voter.id }],
  }));
  lone.log.append(votersBatch(voters));
  lone.restart();
  const leaderOf = (leaderId: number, leaderEpoch: number) => {
    lone.request("beginQuorumEpoch", 1, beginEpoch(leaderId, leaderEpoch));
    lone.request(
      "fetch",
      18,
      fetchRequest({ id: 100, epoch: leaderEpoch, offset: 1, lastEpoch: 1 }),
    );
    lone.advance(50);
    const response = lone.responseTo(lone.lastToken) as ReturnType<typeof fetchResponse>;
    return [
      response.responses?.[0]?.partitions?.[0]?.currentLeader?.leaderId,
      response.nodeEndpoints,
    ];
  };
  expect(leaderOf(2, 5)).toEqual([2, [{ nodeId: 2, host: "c", port: 2, rack: null }]]);
  expect(leaderOf(3, 6)).toEqual([-1, []]);
});

const ROLES: readonly (readonly [string, () => LoneReplica])[] = [
  ["a voter that knows of no leader", () => new LoneReplica(1, 3)],
  ["an observer that knows of no leader", () => new LoneReplica(4, 3)],
  ["an observer that knows its leader", observer],
  [
    "a follower",
    () => {
      const lone = new LoneReplica(1, 3);
      lone.request("beginQuorumEpoch", 1, beginEpoch(3, 2));
      return lone;
    },
  ],
  [
    "a leader, until it resigns and after",
    () => {
      const lone = new LoneReplica(1, 3);
      lone.lead();
      return lone;
    },
  ],
];

test.each(
  ROLES.flatMap(([role, make]) => [true, false].map((fails) => [role, fails, make] as const)),
)(
  "KAFKA-17751: %s wants to be woken later than now, every time, while its calls fail: %s",
  (_role, fails, make) => {
    const lone = make();
    const endMs = lone.nowMs + 60_000;
    let wakes = 0;
    let calls = 0;
    for (;;) {
      for (let sent = lone.takeCalls(); sent.length > 0; sent = lone.takeCalls()) {
        calls += sent.length;
        expect(calls).toBeLessThan(10_000);
        for (const send of sent) if (fails) lone.fail(send);
      }
      const nextMs = lone.replica.nextDeadlineMs();
      if (nextMs > endMs) break;
      expect(nextMs).toBeGreaterThan(lone.nowMs);
      lone.nowMs = nextMs;
      lone.act((replica) => replica.onDeadline(nextMs));
      wakes += 1;
    }
    // At most one call every 20 ms if calls fail at once; otherwise a few deadlines and the steps
    // of a check of the leader.
    expect(wakes).toBeLessThan(fails ? 3010 : 300);
  },
);

test.each([
  ["KAFKA-19605: an observer whose fetches time out pauses between its deadlines", false],
  ["KAFKA-21657: an observer whose fetches fail at once pauses between them", true],
])("%s", (_, isRefused) => {
  const lone = observer();
  let wakeCount = 0;
  for (let step = 0; step < 6000; step++) {
    for (const send of lone.takeCalls()) if (isRefused) lone.fail(send);
    wakeCount += lone.advance(10);
    expect(lone.replica.nextDeadlineMs()).toBeGreaterThan(lone.nowMs);
  }
  // One minute has passed.
  expect(wakeCount).toBeGreaterThan(0);
  expect(wakeCount).toBeLessThanOrEqual(3000);
});
