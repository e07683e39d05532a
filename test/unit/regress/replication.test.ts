/**
 * Replication: when a record is committed, that it is never truncated, and when a waiting fetch
 * gets its response.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import type { ResponseOf } from "../../../src/protocol/apis.ts";
import { readBatch } from "../../../src/protocol/record-batch.ts";
import { LeaderProgress, updateProgress } from "../../../src/raft/progress/leader-progress.ts";
import { Cluster } from "../raft/cluster.ts";
import {
  beginEpoch,
  DIRECTORY,
  dataBatch,
  type FetchFields,
  fetchRequest,
  fetchResponse,
  LoneReplica,
  votersOf,
} from "../raft/lone-replica.ts";

const BROKER = 100;

function fetch(lone: LoneReplica, fields: Partial<FetchFields> & { id: number }, version = 18) {
  const { epoch } = lone.replica;
  const response = lone.request("fetch", version, fetchRequest({ epoch, offset: 0, ...fields }));
  return response === null ? null : partitionOf(response);
}

function partitionOf(response: unknown) {
  return (response as ResponseOf<"fetch">).responses[0]!.partitions[0]!;
}

test("KAFKA-12619: a new leader sends no high watermark until the first record of its epoch is committed", () => {
  const lone = new LoneReplica(1, 3);
  lone.log.append(readBatch(dataBatch(0, 1, 5))!);
  lone.restart();
  lone.lead();
  const { epoch, epochStartOffset } = lone.replica;
  expect([epoch, epochStartOffset, lone.log.endOffset]).toEqual([2, 5, 8]);
  // All of epoch 1 is on a majority now, and the first of epoch 2 is not.
  const behind = fetch(lone, { id: 2, offset: 5, lastEpoch: 1, highWatermark: -1 });
  expect(behind!.highWatermark).toBe(-1n);
  expect(lone.replica.highWatermark).toBe(-1);
  expect(fetch(lone, { id: BROKER, offset: 5, lastEpoch: 1 })).toBeNull();
  const broker = lone.lastToken;
  fetch(lone, { id: 2, offset: 8, highWatermark: -1 });
  expect(lone.replica.highWatermark).toBe(8);
  expect(partitionOf(lone.responseTo(broker)).highWatermark).toBe(8n);
});

test("KAFKA-12460: a follower never truncates below its high watermark", () => {
  const lone = new LoneReplica(1, 3);
  for (const offset of [0, 1, 2, 3]) lone.log.append(readBatch(dataBatch(offset, 1))!);
  lone.restart();
  lone.takeCalls();
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 2));
  const respondWith = (partition: Parameters<typeof fetchResponse>[1]) => {
    const [asked] = lone.takeCalls().slice(-1);
    lone.respond<"fetch">(asked!, fetchResponse({ id: 3, epoch: 2 }, partition));
  };
  respondWith({ highWatermark: 2n });
  respondWith({ divergingEpoch: { epoch: 1, endOffset: 2n } });
  expect([lone.log.endOffset, lone.replica.highWatermark]).toEqual([2, 2]);
  expect(() => respondWith({ divergingEpoch: { epoch: 1, endOffset: 1n } })).toThrow(
    "leader 3 lacks the committed offsets 1 to 1",
  );
  expect(lone.log.endOffset).toBe(2);
});

test("KAFKA-12181: the leader continues when a voter restarts with an empty log", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  fetch(lone, { id: 2, offset: 3 });
  lone.append();
  fetch(lone, { id: 2, offset: 4 });
  lone.append();
  expect([lone.replica.highWatermark, lone.log.endOffset]).toEqual([4, 5]);
  const again = fetch(lone, { id: 2, offset: 0, highWatermark: -1 });
  expect([again!.errorCode, again!.highWatermark]).toEqual([0, 4n]);
  const described = lone.request("describeQuorum", 2, {
    topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }],
  })!;
  const { currentVoters } = described.topics[0]!.partitions[0]!;
  expect(currentVoters.map(({ replicaId, logEndOffset }) => [replicaId, logEndOffset])).toEqual([
    [1, 5n],
    [2, 0n],
    [3, -1n],
  ]);
  expect([lone.replica.role, lone.replica.highWatermark]).toEqual(["leader", 4]);
  fetch(lone, { id: 2, offset: 5 });
  expect(lone.replica.highWatermark).toBe(5);
});

test("KAFKA-16530: a leader outside the voter set does not count its own log for the high watermark", () => {
  const [self, ...others] = votersOf(4);
  const progress = new LeaderProgress();
  for (const [voter, endOffset] of [
    [others[0]!, 9],
    [others[1]!, 7],
    [others[2]!, 4],
  ] as const) {
    updateProgress(progress.getOrCreate(voter, true), endOffset, 20, 0);
  }
  const endOffsetOf = ({ endOffset }: { endOffset: number }) => endOffset;
  expect(progress.reachedByMajority(others, self!, 20, endOffsetOf)).toBe(7);
  // The same id with another directory is another replica, so its log is not the leader's.
  const namesake = { id: 1, directoryId: DIRECTORY[0]! };
  expect(progress.reachedByMajority([self!, ...others], self!, 20, endOffsetOf)).toBe(7);
  expect(progress.reachedByMajority([self!, ...others], namesake, 20, endOffsetOf)).toBe(4);
});

test("KAFKA-15100: a waiting fetch gets exactly one response, from the state at that time", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  expect(fetch(lone, { id: 2, offset: 3, highWatermark: 3 })).toBeNull();
  const waiting = lone.lastToken;
  lone.advance(100);
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 5));
  const response = partitionOf(lone.responseTo(waiting));
  expect(response).toMatchObject({
    errorCode: ErrorCode.FENCED_LEADER_EPOCH,
    highWatermark: -1n,
    currentLeader: { leaderId: 2, leaderEpoch: 5 },
  });
  expect(response.records).toHaveLength(0);
  // A second response at the deadline would throw here.
  lone.advance(1000);
});

test("KAFKA-15100: a fetch from a diverging log does not wait", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  const response = fetch(lone, { id: 2, offset: 9, lastEpoch: 1, highWatermark: -1 });
  expect(response!.divergingEpoch).toEqual({ epoch: 1, endOffset: 3n });
});

test("KAFKA-13959: every replica gets a new high watermark within one fetch, also under load", () => {
  for (let seed = 0; seed < 10; seed++) {
    const cluster = new Cluster({ seed, voters: 3, observers: 1 });
    cluster.run(10_000, () => cluster.leader !== null);
    cluster.run(700);
    const leader = cluster.leader!;
    for (let record = 0; record < 20; record++) {
      cluster.append(leader.id);
      // Three one-way delays of at most 3 ms until the commit, 20 ms of linger time, and the
      // response.
      cluster.run(40);
      const known = cluster.nodes.map(({ replica }) => replica!.highWatermark);
      expect(known).toEqual(cluster.nodes.map(() => leader.log.endOffset));
      cluster.run(460);
    }
  }
});

test("KAFKA-18723: a follower appends no batch of a later epoch than that of its leader", () => {
  const lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 0, beginEpoch(2, 3));
  const endOffsetAfter = (batchEpoch: number): number => {
    lone.advance(20);
    const records = dataBatch(0, batchEpoch);
    lone.respond<"fetch">(
      lone.takeCalls().at(-1)!,
      fetchResponse({ id: 2, epoch: 3 }, { records }),
    );
    return lone.log.endOffset;
  };
  expect([endOffsetAfter(4), endOffsetAfter(3)]).toEqual([0, 1]);
});
