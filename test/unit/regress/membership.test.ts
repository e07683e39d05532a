/** Changes of the voters, and the upgrade of a static quorum. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { BASE_PORT, ownFormat } from "../../harness/controller/cluster-options.ts";
import { registration } from "../controller/kafka/requests.ts";
import { add, followers, quorumOf, remove, votersAt } from "../controller/quorum/voter-cluster.ts";
import {
  beginEpoch,
  dataBatch,
  fetchResponse,
  LoneReplica,
  votersOf,
} from "../raft/lone-replica.ts";
import { votersBatch } from "./voters-batch.ts";

function staticQuorum(): Cluster {
  const cluster = new Cluster({ seed: 3, ownFormat: (all, id) => ownFormat(all, id, "static") });
  cluster.run(3000);
  return cluster;
}

function upgrade(cluster: Cluster, feature: string, maxVersionLevel: number): number {
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType: 1 }];
  return cluster.connect(cluster.leader()).call("updateFeatures", { featureUpdates }).errorCode;
}

/**
 * Replica 1 of three voters, and a function that answers its fetch as controller 2, the leader of
 * `epoch`.
 */
function follower() {
  const lone = new LoneReplica(1, 3);
  const respond = (epoch: number, partition: Parameters<typeof fetchResponse>[1]): void => {
    if (epoch > lone.replica.epoch) lone.request("beginQuorumEpoch", 0, beginEpoch(2, epoch));
    lone.respond<"fetch">(lone.takeCalls().at(-1)!, fetchResponse({ id: 2, epoch }, partition));
  };
  return { lone, respond, voterIds: () => lone.replica.voters().map(({ id }) => id) };
}

test("KAFKA-19400: a joining controller gets its response before the commit that needs its fetch", () => {
  const cluster = quorumOf({ voters: 1, controllers: 2 });
  const { replica, log } = cluster.parts(1);
  const { epoch } = replica;
  expect(add(cluster, 2, { ackWhenCommitted: false }).errorCode).toBe(ErrorCode.NONE);
  expect(replica.hasCommittedVoters).toBe(false);
  cluster.run(5000);
  expect([replica.epoch, replica.highWatermark]).toEqual([epoch, log.endOffset]);
});

test("KAFKA-20740: a change stays pending until its commit, although its client has a response", () => {
  const cluster = quorumOf({ voters: 1, controllers: 3 });
  expect(add(cluster, 2, { ackWhenCommitted: false }).errorCode).toBe(ErrorCode.NONE);
  cluster.kill(2);
  cluster.run(500);
  const { replica } = cluster.parts(1);
  const voter = { id: 3, directoryId: cluster.document.controllers[2]!.directoryId, endpoints: [] };
  expect(replica.votersAfter({ kind: "add", voter }, cluster.nowMs)).toMatchObject({
    errorCode: ErrorCode.REQUEST_TIMED_OUT,
    message: expect.stringContaining("is not committed yet"),
  });
  cluster.start(2);
  cluster.run(5000);
  expect(add(cluster, 3).errorCode).toBe(ErrorCode.NONE);
  expect(votersAt(cluster)).toEqual([1, 2, 3]);
});

test("KAFKA-14077: a voter with a new disk elects no leader together with a voter that is behind", () => {
  const directories = new Map<number, string>();
  const cluster = quorumOf({ voters: 3, controllers: 3, directories });
  const [leaderId, [behind, replaced]] = [cluster.leader(), followers(cluster)];
  cluster.kill(behind);
  cluster.connect(leaderId).call("brokerRegistration", registration(cluster, 11));
  cluster.kill(leaderId);
  directories.set(replaced, "AAAAAAAAAAAAAAAAAAAAAg");
  cluster.replaceDisk(replaced);
  cluster.start(behind);
  cluster.logged.length = 0;
  cluster.run(30_000);
  expect(cluster.logged.filter(({ fields }) => fields.role === "leader")).toEqual([]);
  cluster.start(leaderId);
  expect(cluster.parts(cluster.leader()).metadata.committedView().broker(11)).not.toBeNull();
});

test("KAFKA-17030: a voter that has missed its removal and that of all others becomes an observer", () => {
  const cluster = quorumOf({ voters: 3, controllers: 4 });
  cluster.kill(1);
  cluster.run(3000);
  add(cluster, 4);
  for (const id of [1, 2, 3]) remove(cluster, id);
  for (const id of [2, 3]) cluster.kill(id);
  cluster.start(1);
  cluster.run(15_000);
  const { leaderId, isVoter } = cluster.parts(1).replica;
  expect([leaderId, isVoter, votersAt(cluster, 1)]).toEqual([4, false, [4]]);
});

test("KAFKA-17608: a leader that resigns after a change of the voters keeps its committed state", () => {
  const cluster = quorumOf({ voters: 2, controllers: 3 });
  const leaderId = cluster.leader();
  cluster.connect(leaderId).call("brokerRegistration", registration(cluster, 11));
  expect(add(cluster, 3).errorCode).toBe(ErrorCode.NONE);
  cluster.deliver(leaderId, { kind: "resign" });
  cluster.connect(cluster.leader()).call("brokerRegistration", registration(cluster, 12));
  cluster.run(1000);
  const view = cluster.parts(leaderId).metadata.committedView();
  expect([11, 12].map((id) => view.broker(id) !== null)).toEqual([true, true]);
  expect(votersAt(cluster, leaderId)).toEqual([1, 2, 3]);
});

test("KAFKA-18001: a voter reports its new address after the upgrade of kraft.version", () => {
  const cluster = staticQuorum();
  const [moved, other] = followers(cluster);
  cluster.start(moved, { "advertised.listeners": `QUORUM://moved:${BASE_PORT + moved}` });
  cluster.run(5000);
  const host = () => cluster.parts(other).replica.endpointOf(moved)?.host;
  expect(host()).toBe("127.0.0.1");
  expect(upgrade(cluster, "kraft.version", 1)).toBe(ErrorCode.NONE);
  cluster.run(5000);
  expect(host()).toBe("moved");
});

test("KAFKA-21426: a quorum stays static unless a request names kraft.version", () => {
  const cluster = staticQuorum();
  const { replica, metadata } = cluster.parts(cluster.leader());
  const level = metadata.view().metadataVersion() + 1;
  expect(upgrade(cluster, "metadata.version", level)).toBe(ErrorCode.NONE);
  expect([metadata.view().metadataVersion(), replica.kraftVersion]).toEqual([level, 0]);
});

test("KAFKA-17973: a follower accepts a voter set that differs by several voters", () => {
  const { lone, respond, voterIds } = follower();
  const [, second, , fourth] = votersOf(4);
  respond(1, { records: votersBatch([second!, fourth!]).bytes });
  expect([voterIds(), lone.replica.leaderId, lone.replica.isVoter]).toEqual([[2, 4], 2, false]);
});

test("KAFKA-16927: a restarted follower accepts further endpoints of the same leader", () => {
  const { lone, respond } = follower();
  respond(1, { records: dataBatch(0, 1) });
  lone.restart();
  const leaderEndpoints = [
    { name: "CONTROLLER", host: "127.0.0.1", port: 29092 },
    { name: "OTHER", host: "127.0.0.1", port: 39092 },
  ];
  const request = { ...beginEpoch(2, 1), voterId: 1, leaderEndpoints };
  const response = lone.request("beginQuorumEpoch", 1, request);
  expect(response?.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NONE);
  expect([lone.replica.role, lone.replica.leaderId]).toEqual(["follower", 2]);
});

test("a follower applies a voter set below the end that its log had before a truncation", () => {
  const { respond, voterIds } = follower();
  respond(1, { records: dataBatch(0, 1) });
  respond(1, { records: dataBatch(1, 1, 5) });
  respond(2, { divergingEpoch: { epoch: 1, endOffset: 1n } });
  respond(2, { records: votersBatch(votersOf(4), 1, 2).bytes });
  expect(voterIds()).toEqual([1, 2, 3, 4]);
});
