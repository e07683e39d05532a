/** What may happen after a leader has sent new records, and before it has written them. */

import { expect, test } from "vitest";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { NodeEffect, NodeEvent } from "../../../../src/controller/node/node-event.ts";
import { createParkingNode } from "../../../../src/controller/parking/parking-node.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";

const [CHANGE, SECOND_CHANGE, STATUS, PEER] = [1_000_000, 1_000_001, 1_000_002, 1_000_003];
const WATCH = 1_000_004;

function change(callId: number): NodeEvent {
  const config = { name: "log.retention.ms", configOperation: 0, value: String(callId) };
  const resources = [{ resourceType: 4, resourceName: "", configs: [config] }];
  const body = { resources, validateOnly: false };
  const request: ApiRequest = { kind: "write", sender: null, api: "incrementalAlterConfigs", body };
  return { kind: "api", callId, request };
}

function peerRequest<N extends ApiName>(api: N, body: RequestInit<N>): NodeEvent {
  const version = APIS[api].request.maxVersion;
  const bytes = encodeRequest({ api, version, correlationId: 0, clientId: "peer", body });
  return { kind: "peer-request", callId: PEER, bytes };
}

/** A quorum at rest, in which both followers wait for records. */
function quorum() {
  let effects: NodeEffect[] = [];
  const cluster = new Cluster({
    seed: 6,
    createNode(sql, options) {
      const node = createParkingNode(sql, options);
      const handle = node.handle.bind(node);
      node.handle = (...args) => (effects = handle(...args));
      return node;
    },
  });
  cluster.format();
  const leader = cluster.leader();
  cluster.run(100);
  const { epoch, logEndOffset: endOffset } = cluster.status(leader);
  const follower = cluster.document.controllers.find(({ id }) => id !== leader)!;
  /** Returns how many records the leader has stored since, and which calls it has answered. */
  function transact(...events: NodeEvent[]) {
    cluster.runTransaction(leader, ...events);
    return {
      stored: cluster.storedEndOffset(leader) - endOffset,
      answered: effects.flatMap((one) => (one.kind === "api-reply" ? [one.callId] : [])),
    };
  }
  function fetchFrom(records: number): NodeEvent {
    const partition = {
      currentLeaderEpoch: epoch,
      fetchOffset: BigInt(endOffset + records),
      lastFetchedEpoch: epoch,
      replicaDirectoryId: follower.directoryId,
    };
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
    const replicaState = { replicaId: follower.id };
    return peerRequest("fetch", { replicaState, topics, maxWaitMs: 500, maxBytes: 1_000_000 });
  }
  return { cluster, leader, follower, epoch, endOffset, transact, fetchFrom };
}

const status: NodeEvent = { kind: "api", callId: STATUS, request: { kind: "status" } };

test.each<NodeEvent>([
  { kind: "tick" },
  { kind: "disconnected", connectionId: 99 },
  { kind: "added-controllers", ids: [], wasParked: false },
])("the event $kind completes the write, and releases the replies that wait for it", (event) => {
  const { transact } = quorum();
  expect(transact(change(CHANGE), status)).toEqual({ stored: 0, answered: [] });
  expect(transact(event)).toEqual({ stored: 1, answered: [STATUS] });
});

test("without another event, the write follows before any time has passed", () => {
  const { cluster, leader, endOffset, transact } = quorum();
  transact(change(CHANGE));
  cluster.run(0);
  expect(cluster.storedEndOffset(leader)).toBe(endOffset + 1);
});

test("a fetch that acknowledges unwritten records commits them together with their write", () => {
  const { transact, fetchFrom } = quorum();
  transact(change(CHANGE));
  expect(transact(fetchFrom(1))).toEqual({ stored: 1, answered: [CHANGE] });
});

test("further changes cannot postpone a write or a reply again", () => {
  const { transact, fetchFrom } = quorum();
  transact(change(CHANGE), status);
  expect(transact(fetchFrom(1), change(SECOND_CHANGE))).toEqual({
    stored: 2,
    answered: [STATUS, CHANGE],
  });
});

test("a leader that resigns has stored what it has sent", () => {
  const { transact } = quorum();
  transact(change(CHANGE));
  expect(transact({ kind: "resign" })).toEqual({ stored: 1, answered: [CHANGE] });
});

test("a leader that is replaced in the batch that sends its records writes them at once", () => {
  const { cluster, leader, follower, epoch, transact } = quorum();
  const topics = inMetadataTopic({ leaderId: follower.id, leaderEpoch: epoch + 1 });
  const announcement = peerRequest("beginQuorumEpoch", { voterId: leader, topics });
  expect(transact(change(CHANGE), { kind: "tick" }, announcement).stored).toBe(1);
  expect(cluster.parts(leader).replica.role).toBe("follower");
});

test("records that are committed in the batch that sends them are written at once", () => {
  const { transact, fetchFrom } = quorum();
  expect(transact(change(CHANGE), { kind: "tick" }, fetchFrom(1))).toEqual({
    stored: 1,
    answered: [CHANGE],
  });
});

test("a waiting broker gets a committed change before the client that has made it", () => {
  const { endOffset, transact, fetchFrom } = quorum();
  const filter = { brokerId: null, topics: null };
  const position = String(endOffset - 1);
  const request = { kind: "watch", sender: null, position, filter, maxWaitMs: 10_000 } as const;
  expect(transact({ kind: "api", callId: WATCH, request }).answered).toEqual([]);
  transact(change(CHANGE));
  expect(transact(fetchFrom(1)).answered).toEqual([WATCH, CHANGE]);
});

test("records are written at once if the state has already written their rows", () => {
  const { cluster, leader, endOffset, transact } = quorum();
  const { state } = cluster.parts(leader);
  state.limitMemory(1);
  expect(transact(change(CHANGE), change(SECOND_CHANGE)).stored).toBe(2);
  expect(state.replayFrom).toBe(endOffset + 1);
});

test("a leader that crashes before the write gets its records back from the follower", () => {
  const { cluster, leader, endOffset, transact } = quorum();
  transact(change(CHANGE));
  const sent = cluster.parts(leader).log.batchAt(endOffset)!.bytes;
  cluster.kill(leader);
  cluster.leader();
  expect(cluster.storedEndOffset(leader)).toBe(endOffset);
  cluster.start(leader);
  cluster.runUntil(() => cluster.parts(leader).replica.highWatermark > endOffset, "it catches up");
  expect(cluster.parts(leader).log.batchAt(endOffset)!.bytes).toEqual(sent);
});
