/** Elections, read barriers, repairs and changes of the voters without Quorate's own messages. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { committedLog } from "../gateway-calls/keyed-writes.ts";
import { remove, request, votersAt } from "../quorum/voter-cluster.ts";
import { SecuredCluster } from "../sasl/secured-cluster.ts";
import { StandIns } from "./stand-ins.ts";

test("Apache voters confirm the read barriers of a leader, until they have elected another one", () => {
  const cluster = new StandIns();
  const [leader, ...others] = cluster.byRole;
  cluster.replace(others);
  expect(cluster.readTopics(leader)()).toEqual([]);
  const vote = { replicaId: others[0], replicaEpoch: cluster.status(leader).epoch + 1 };
  cluster.silentIds.add(leader);
  for (const id of others) cluster.callAsPeer(id, "vote", { topics: inMetadataTopic(vote) });
  cluster.silentIds.clear();
  expect(cluster.readTopics(leader)()).toMatchObject({ kind: "not-controller" });
});

test("an Apache leader has the whole fetch timeout to respond", () => {
  const cluster = new StandIns();
  const [leader, follower] = cluster.byRole;
  cluster.replace([leader]);
  const { epoch } = cluster.status(leader);
  cluster.silentIds.add(leader);
  cluster.run(1400);
  expect(cluster.status(follower)).toMatchObject({ role: "follower", epoch });
  cluster.run(2000);
  expect(cluster.status(follower).epoch).toBe(epoch + 1);
});

test("a voter is elected by voters without pre-votes, but not while they follow a leader", () => {
  const cluster = new StandIns();
  const [leader, quorate, apache] = cluster.byRole;
  cluster.replace([leader, apache], "apache-without-pre-votes");
  const { epoch } = cluster.status(leader);
  const { route } = cluster;
  cluster.route = (from, to, bytes) =>
    from === quorate && to === leader ? "fail" : route!(from, to, bytes);
  cluster.run(10_000);
  expect(cluster.status(leader)).toMatchObject({ role: "leader", epoch });

  cluster.route = route;
  cluster.kill(apache);
  cluster.createTopic("only-at-quorate", leader);
  cluster.kill(leader);
  cluster.restart(apache);
  // Kafka 3.9 would begin the next epoch by itself.
  const candidacy = { replicaId: apache, replicaEpoch: epoch + 1 };
  cluster.callAsPeer(apache, "vote", { topics: inMetadataTopic(candidacy) });
  expect(cluster.leader()).toBe(quorate);
});

test("a voter that refuses an Apache candidate for its shorter log stands at once", () => {
  const cluster = new StandIns();
  const [leader, quorate, apache] = cluster.byRole;
  cluster.replace([leader, apache]);
  cluster.silentIds.add(quorate);
  const candidacy = { replicaId: apache, replicaEpoch: cluster.status(leader).epoch + 1 };
  const { topics } = cluster.callAsPeer(quorate, "vote", { topics: inMetadataTopic(candidacy) });
  expect(topics[0]?.partitions[0]?.voteGranted).toBe(false);
  expect(cluster.status(quorate).role).toBe("prospective");
});

test("a restarted voter fetches as soon as it knows the epochs of the Apache voters", () => {
  const cluster = new StandIns();
  const [leader, quorate, apache] = cluster.byRole;
  cluster.replace([leader, apache]);
  cluster.kill(quorate);
  cluster.createTopic("missed", leader);
  cluster.restart(quorate);
  cluster.run(500);
  expect(cluster.readTopics(quorate)()).toEqual(["missed"]);
});

test("a restarted voter withholds its vote until it knows the logs of the Apache voters", () => {
  const cluster = new StandIns();
  const [first, quorate, second] = cluster.byRole;
  cluster.replace([first, second]);
  const { epoch, logEndOffset } = cluster.status(first);
  cluster.silentIds.add(quorate);
  cluster.restart(quorate);
  const grants = (replicaId: number, extra: number): boolean | undefined => {
    const { voterDirectoryId: replicaDirectoryId } = request(cluster, replicaId);
    const log = { lastOffsetEpoch: epoch, lastOffset: BigInt(logEndOffset + extra) };
    const vote = { replicaId, replicaDirectoryId, replicaEpoch: epoch, preVote: true, ...log };
    const { topics } = cluster.callAsPeer(quorate, "vote", { topics: inMetadataTopic(vote) });
    return topics[0]?.partitions[0]?.voteGranted;
  };
  expect([grants(first, 0), grants(second, 1), grants(first, 0)]).toEqual([false, true, false]);
});

test("a damaged log is fetched again from an Apache leader, and a lost vote names its obstacle", () => {
  const cluster = new StandIns();
  const [leader, quorate, apache] = cluster.byRole;
  cluster.createTopic("kept");
  cluster.replace([leader, apache]);
  const repair = (part: "log" | "election") => {
    cluster.repair(quorate, { part, detail: "a bit" });
    cluster.run(10_000);
    return cluster.status(quorate);
  };
  expect(repair("log")).toMatchObject({ role: "follower", faults: [] });
  expect(cluster.readTopics(quorate)()).toEqual(["kept"]);
  const detail = expect.stringContaining("cannot confirm the lost vote");
  expect(repair("election")).toMatchObject({ role: "recovering", faults: [{ detail }] });
});

test("a new leader aborts the transaction that its predecessor has left open", () => {
  const cluster = new StandIns();
  const [leader] = cluster.byRole;
  const records: NewRecord[] = [
    { type: "beginTransaction", version: 0, data: {} },
    { type: "featureLevel", version: 0, data: { name: "open", featureLevel: 1 } },
  ];
  const batch = records.map((record) => ({ key: null, value: encodeRecord(record) }));
  cluster.parts(leader).replica.append(batch, cluster.nowMs);
  cluster.run(600);
  cluster.deliver(leader, { kind: "resign" });
  cluster.runUntil(() => cluster.ids.some((id) => cluster.parts(id).leadership.isActive), "active");
  const next = cluster.leader();
  const types = committedLog(cluster, next).map(({ type }) => type);
  expect(types.filter((type) => type.includes("TRANSACTION")).slice(2)).toEqual([
    "BEGIN_TRANSACTION_RECORD",
    "ABORT_TRANSACTION_RECORD",
  ]);
  expect(cluster.parts(next).metadata.view().featureLevel("open")).toBe(0);
});

test("a leader removes a voter if the remaining Apache voters respond", () => {
  const cluster = new StandIns();
  const [leader, removed, kept] = cluster.byRole;
  cluster.replace([removed, kept]);
  cluster.kill(kept);
  expect(remove(cluster, removed).errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  cluster.restart(kept);
  cluster.run(1000);
  expect(remove(cluster, removed).errorCode).toBe(ErrorCode.NONE);
  expect(votersAt(cluster, leader).toSorted()).toEqual([leader, kept].toSorted());
});

test("a static mixed quorum accepts the UpdateRaftVoter of Apache, and refuses its upgrade", () => {
  const cluster = new StandIns({ source: "static" });
  const [leader, apache] = cluster.byRole;
  cluster.replace([apache]);
  const update = { ...request(cluster, apache), currentLeaderEpoch: cluster.status(leader).epoch };
  expect(cluster.callAsPeer(leader, "updateRaftVoter", update).errorCode).toBe(ErrorCode.NONE);
  const featureUpdates = [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }];
  const { errorMessage } = cluster.connect(leader).call("updateFeatures", { featureUpdates });
  expect(errorMessage).toContain(
    `The quorum has Apache controllers (${apache}). Replace them first`,
  );
});

test("an Apache voter without the rights of a voter gets an error that it survives", () => {
  const bound = { "quorate.voter.principals": "1=User:a;2=User:b;3=User:c" };
  const cluster = SecuredCluster.formatted({ controllers: 3, properties: bound });
  const stream = cluster.open(1, { listener: "OPEN" });
  const errorOfVote = () =>
    stream.call("vote", { topics: inMetadataTopic({ replicaId: 2 }) }).errorCode;
  expect(errorOfVote()).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  cluster.deliver(1, { kind: "peer-software", id: 2, software: "apache" });
  expect(errorOfVote()).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
});

test("a broker truncates what an Apache leader has sent it, unless it knows that to be committed", () => {
  const cluster = new StandIns();
  const [apache] = cluster.byRole;
  cluster.replace([apache]);
  const { epoch: lastFetchedEpoch, logEndOffset } = cluster.status(apache);
  cluster.kill(apache);
  const leader = cluster.leader();
  const truncation = (replicaId: number, highWatermark?: bigint) => {
    const partition = {
      currentLeaderEpoch: cluster.status(leader).epoch,
      fetchOffset: BigInt(logEndOffset + 5),
      lastFetchedEpoch,
      highWatermark,
    };
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
    const response = cluster.connect(leader).call("fetch", { replicaState: { replicaId }, topics });
    return Number(response.responses[0]?.partitions[0]?.divergingEpoch.endOffset);
  };
  expect([truncation(101), truncation(102, BigInt(logEndOffset + 1))]).toEqual([logEndOffset, -1]);
});

test("the clocks of Apache voters do not count, so expired data is still deleted", () => {
  const cluster = new StandIns();
  const [quorate, ...others] = cluster.byRole;
  cluster.replace(others);
  cluster.restart(quorate);
  cluster.run(100);
  expect(cluster.parts(quorate).clock.mayDelete(cluster.nowMs)).toBe(true);
});

test("without a connection, a voter counts as Apache's by its registration", () => {
  const cluster = new StandIns();
  const [leader, other] = cluster.byRole;
  cluster.kill(other);
  const features = [{ name: "metadata.version", minSupportedVersion: 7, maxSupportedVersion: 30 }];
  cluster.callAsPeer(leader, "controllerRegistration", { controllerId: other, features });
  const { apachePeers } = cluster.parts(leader);
  expect(apachePeers.voterIds).toEqual([other]);
  cluster.deliver(leader, { kind: "peer-software", id: other, software: "quorate" });
  expect(apachePeers.voterIds).toEqual([]);
});
