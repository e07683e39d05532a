/**
 * Controllers that were formatted alone: static quorums, initial voters, and controllers that learn
 * the voters.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { ZERO_UUID } from "../../../../src/base/uuid.ts";
import { describeQuorum } from "../../../../src/controller/quorum/quorum-description.ts";
import { decodeControlRecord } from "../../../../src/protocol/control-record.ts";
import { readRecords } from "../../../../src/protocol/record-batch.ts";
import { SqlSnapshotStore } from "../../../../src/raft/storage/snapshot-store.ts";
import { Snapshots } from "../../../../src/raft/storage/snapshots.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat, type VoterSource } from "../../../harness/controller/cluster-options.ts";
import { registration } from "../kafka/requests.ts";

const VOTERS = [0, 7, 20];
const OBSERVER = 30;

/** `VOTERS` are the voters. `sources` says how each controller learns that. */
function quorumOf(sources: Readonly<Record<number, VoterSource>>, properties = {}): Cluster {
  const cluster = new Cluster({
    seed: 3,
    controllers: Object.keys(sources).map(Number),
    properties,
    ownFormat: (shared, id) =>
      ownFormat(shared, id, sources[id]!, shared.controllers.slice(0, VOTERS.length)),
  });
  catchUp(cluster);
  // The followers register now.
  cluster.run(100);
  return cluster;
}

const STATIC = { 0: "static", 7: "static", 20: "static" } as const;
const DYNAMIC = { 0: "initial", 7: "initial", 20: "initial" } as const;

function catchUp(cluster: Cluster): void {
  const { replica } = cluster.parts(cluster.leader());
  const isCurrent = (id: number) => cluster.status(id).highWatermark === replica.highWatermark;
  cluster.runUntil(() => cluster.ids.every(isCurrent), "all controllers have the log");
}

function finalizedKraftVersion(cluster: Cluster): number | undefined {
  const request = { clientSoftwareName: "a", clientSoftwareVersion: "1" };
  const { finalizedFeatures } = cluster.connect(cluster.leader()).call("apiVersions", request, 4);
  return finalizedFeatures.find(({ name }) => name === "kraft.version")?.maxVersionLevel;
}

function partitionOf(cluster: Cluster) {
  const { replica } = cluster.parts(cluster.leader());
  return describeQuorum(replica, cluster.nowMs).topics[0]!.partitions[0]!;
}

test("a static quorum has no voter records, directory ids or kraft.version, and replaces its leader", () => {
  const cluster = quorumOf(STATIC, { "metadata.log.max.record.bytes.between.snapshots": "1" });
  const first = cluster.leader();
  const { currentVoters, observers } = partitionOf(cluster);
  const { endOffset } = cluster.parts(first).log;
  expect(
    currentVoters.map((one) => [one.replicaId, one.replicaDirectoryId, Number(one.logEndOffset)]),
  ).toEqual(VOTERS.map((id) => [id, ZERO_UUID, endOffset]));
  expect([observers, finalizedKraftVersion(cluster)]).toEqual([[], undefined]);
  cluster.kill(first);
  const { log } = cluster.parts(cluster.leader());
  cluster.run(2000);
  const snapshots = new Snapshots(new SqlSnapshotStore(cluster.database(cluster.leader())));
  const batches = [...log.controlBatches(log.endOffset), ...snapshots.batches(snapshots.latest!)];
  const records = batches.filter(({ control }) => control).flatMap(readRecords);
  expect(records.map((record) => decodeControlRecord(record).type)).toEqual([
    "leaderChange",
    "leaderChange",
    "snapshotHeader",
    "snapshotFooter",
  ]);
  cluster.start(first);
  catchUp(cluster);
  expect(cluster.parts(first).replica.isVoter).toBe(true);
});

test("a static quorum accepts a broker without kraft.version, which prevents the upgrade of that feature", () => {
  const cluster = quorumOf(STATIC);
  const stream = cluster.connect(cluster.leader());
  const request = registration(cluster, 101);
  const features = request.features?.filter(({ name }) => name !== "kraft.version");
  expect(stream.call("brokerRegistration", { ...request, features }).errorCode).toBe(0);
  const featureUpdates = [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }];
  expect(stream.call("updateFeatures", { featureUpdates })).toMatchObject({
    errorCode: ErrorCode.INVALID_UPDATE_VERSION,
    errorMessage: expect.stringContaining("Broker 101 does not support this feature."),
  });
});

test("a controller without initial voters finds the leader through the bootstrap servers, and follows as an observer", () => {
  const cluster = quorumOf({ ...DYNAMIC, [OBSERVER]: "leader" });
  const { directoryId } = cluster.document.controllers[3]!;
  expect(partitionOf(cluster).observers).toMatchObject([
    { replicaId: OBSERVER, replicaDirectoryId: directoryId },
  ]);
  expect(cluster.status(OBSERVER).voters).toEqual(
    VOTERS.map((id) => ({ id, host: "127.0.0.1", port: 9092 + id })),
  );
  expect(finalizedKraftVersion(cluster)).toBe(1);
  const { epoch } = cluster.status(OBSERVER);
  for (const id of VOTERS) cluster.kill(id);
  cluster.run(10_000);
  expect(cluster.status(OBSERVER)).toMatchObject({ role: "unattached", epoch });
  for (const id of cluster.ids) cluster.start(id);
  catchUp(cluster);
  expect(cluster.status(OBSERVER)).toMatchObject({ role: "follower", faults: [] });
});

test("an observer that joins keeps following the leader whose first response has only its endpoints", () => {
  const cluster = quorumOf({ ...DYNAMIC, [OBSERVER]: "leader" });
  const changes = cluster.logged.filter(({ event }) => event === "role-changed");
  expect(changes.filter(({ fields }) => fields.cause === "leader-resigned")).toEqual([]);
});

test("an observer follows a static quorum, whose voters it never learns", () => {
  const cluster = quorumOf({ ...STATIC, [OBSERVER]: "leader" });
  expect(cluster.status(OBSERVER)).toMatchObject({ leaderId: cluster.leader(), voters: [] });
});

test("a voter that was formatted without initial voters learns from the log that it is one", () => {
  const cluster = quorumOf({ ...DYNAMIC, 20: "leader" });
  expect(cluster.parts(20).replica.isVoter).toBe(true);
  cluster.kill(cluster.leader());
  expect(cluster.parts(cluster.leader()).replica.epoch).toBeGreaterThan(1);
});

test.each([
  ["a static voter", STATIC, 7],
  ["an initial voter", DYNAMIC, 7],
  ["a voter without initial voters", { ...DYNAMIC, 20: "leader" }, 20],
  ["an observer", { ...DYNAMIC, [OBSERVER]: "leader" }, OBSERVER],
] as const)("%s recovers lost storage with its own identity", (_, sources, id) => {
  const cluster = quorumOf(sources);
  const { document } = cluster.status(id);
  cluster.loseStorage(id);
  expect(cluster.status(id).role).toBe("recovering");
  cluster.runUntil(() => cluster.status(id).faults.length === 0, "the storage is repaired");
  expect(cluster.status(id)).toMatchObject({ document, role: "follower" });
  expect(cluster.parts(id).replica.isVoter).toBe(id !== OBSERVER);
});

test("the levels and credentials of the first leader count, and each controller registers the protocol of its listener", () => {
  const cluster = new Cluster({
    seed: 3,
    properties: { "listener.security.protocol.map": "QUORUM:SSL" },
    ownFormat(shared, id) {
      const keys = { salt: "01", storedKey: "02", serverKey: "03", iterations: 4096 };
      const scramCredentials = [{ name: `user-${id}`, mechanism: 1, ...keys }];
      return ownFormat({ ...shared, metadataVersion: 24 + id, scramCredentials }, id, "initial");
    },
  });
  const first = cluster.leader();
  cluster.run(1000);
  cluster.kill(first);
  const view = cluster.parts(cluster.leader()).metadata.view();
  expect(view.metadataVersion()).toBe(24 + first);
  expect([...view.scramCredentials()]).toMatchObject([
    { name: `user-${first}`, storedKey: Uint8Array.of(2) },
  ]);
  expect(view.controllers().flatMap(({ endpoints }) => endpoints)).toEqual(
    [9093, 9094, 9095].map((port) => ({
      name: "QUORUM",
      host: "127.0.0.1",
      port,
      securityProtocol: 1,
    })),
  );
});

test("a controller does not start on the database of another cluster", () => {
  let clusterId = "first";
  const cluster = new Cluster({
    seed: 3,
    controllers: 1,
    ownFormat: (shared, id) => ownFormat({ ...shared, clusterId }, id, "initial"),
  });
  clusterId = "second";
  expect(() => cluster.start(1)).toThrow("Controller 1 is already formatted for cluster first.");
});
