/** The upgrade of a static quorum to kraft.version 1. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { ZERO_UUID } from "../../../../src/base/uuid.ts";
import { describeQuorum } from "../../../../src/controller/quorum/quorum-description.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat, type VoterSource } from "../../../harness/controller/cluster-options.ts";

const VOTERS = [1, 2, 3];
const OBSERVER = 4;
const SNAPSHOTS = { "metadata.log.max.record.bytes.between.snapshots": "1" };

/** The source in `setup` applies at the next start of a voter. */
function staticQuorum(properties = {}, voterCount = VOTERS.length) {
  const setup = { source: "static" as VoterSource };
  const cluster = new Cluster({
    seed: 7,
    controllers: voterCount + 1,
    properties,
    ownFormat: (shared, id) =>
      ownFormat(
        shared,
        id,
        id > voterCount ? "leader" : setup.source,
        shared.controllers.slice(0, voterCount),
      ),
  });
  cluster.leader();
  cluster.run(3000);
  return { cluster, setup };
}

function request(level = 1, upgradeType = 1, validateOnly = false) {
  const featureUpdates = [{ feature: "kraft.version", maxVersionLevel: level, upgradeType }];
  return { featureUpdates, validateOnly };
}

function update(cluster: Cluster, body = request()) {
  return cluster.connect(cluster.leader()).call("updateFeatures", body);
}

function directoryIds(cluster: Cluster, id: number): string[] {
  return cluster
    .parts(id)
    .replica.voters()
    .map(({ directoryId }) => directoryId);
}

function ownDirectoryIds(cluster: Cluster): string[] {
  return cluster.document.controllers.slice(0, -1).map(({ directoryId }) => directoryId);
}

test.each([1, 3])(
  "%i static voters get their directory ids without an election, and can then add a voter",
  (count) => {
    const { cluster } = staticQuorum({}, count);
    const { replica, log } = cluster.parts(cluster.leader());
    const { epoch } = replica;
    expect(update(cluster).errorCode).toBe(0);
    cluster.run(5000);
    for (const id of cluster.ids)
      expect(directoryIds(cluster, id)).toEqual(ownDirectoryIds(cluster));
    const { currentVoters, observers } = describeQuorum(replica, cluster.nowMs).topics[0]!
      .partitions[0]!;
    expect(currentVoters.map(({ logEndOffset }) => Number(logEndOffset))).toEqual(
      Array(count).fill(log.endOffset),
    );
    expect(observers.map(({ replicaId }) => replicaId)).toEqual([count + 1]);
    const {
      id: voterId,
      directoryId: voterDirectoryId,
      host,
      port,
    } = cluster.document.controllers[count]!;
    const listeners = [{ name: "QUORUM", host, port }];
    const added = cluster.callAsPeer(cluster.leader(), "addRaftVoter", {
      clusterId: null,
      voterId,
      voterDirectoryId,
      listeners,
    });
    expect([added.errorCode, replica.voters().length, replica.epoch]).toEqual([
      0,
      count + 1,
      epoch,
    ]);
  },
);

test("a dry run and a request with an invalid update leave the quorum static", () => {
  const { cluster } = staticQuorum();
  const { replica, log } = cluster.parts(cluster.leader());
  const { endOffset } = log;
  expect(update(cluster, request(1, 1, true)).errorCode).toBe(0);
  const invalid = { feature: "share.version", maxVersionLevel: 9, upgradeType: 1 };
  const featureUpdates = [...request().featureUpdates, invalid];
  expect(update(cluster, { ...request(), featureUpdates }).errorCode).toBe(
    ErrorCode.INVALID_UPDATE_VERSION,
  );
  expect(update(cluster, request(1, 2)).errorMessage).toContain(
    "Can't downgrade to a newer version.",
  );
  expect([replica.kraftVersion, log.endOffset]).toEqual([0, endOffset]);
});

test.each([false, true])("the upgrade needs every voter, with validateOnly=%s", (validateOnly) => {
  const { cluster } = staticQuorum();
  const stoppedId = (cluster.leader() % 3) + 1;
  cluster.kill(stoppedId);
  expect(update(cluster, request(1, 1, validateOnly))).toMatchObject({
    errorCode: ErrorCode.INVALID_UPDATE_VERSION,
    errorMessage: expect.stringContaining(`Controller ${stoppedId} does not respond`),
  });
});

test("concurrent upgrades write the voters once, and the level cannot be downgraded", () => {
  const { cluster } = staticQuorum();
  const leaderId = cluster.leader();
  const write = { kind: "write", sender: null, api: "updateFeatures", body: request() } as const;
  const replies = [cluster.post(leaderId, write), cluster.post(leaderId, write)];
  for (const reply of replies) expect(reply()).toMatchObject({ body: { errorCode: 0 } });
  const { log } = cluster.parts(leaderId);
  expect([...log.controlBatches(log.endOffset)].map(({ recordCount }) => recordCount)).toEqual([
    2, 1,
  ]);
  expect(update(cluster, request(0, 3)).errorMessage).toContain("Can't downgrade the version");
});

test("the truncation of an uncommitted upgrade restores the static voters", () => {
  const { cluster } = staticQuorum();
  const leaderId = cluster.leader();
  const others = VOTERS.filter((id) => id !== leaderId);
  const { replica } = cluster.parts(leaderId);
  cluster.call(leaderId, { kind: "write", sender: null, api: "updateFeatures", body: request() });
  cluster.runUntil(() => replica.kraftVersion === 1, "the upgrade is appended");
  for (const id of VOTERS) cluster.kill(id);
  for (const id of others) cluster.start(id);
  cluster.leader();
  cluster.start(leaderId);
  expect(directoryIds(cluster, leaderId)).toEqual(ownDirectoryIds(cluster));
  cluster.run(5000);
  for (const id of VOTERS) expect(directoryIds(cluster, id)).toEqual(VOTERS.map(() => ZERO_UUID));
  expect(update(cluster).errorCode).toBe(0);
});

test.each([
  ["the log", "static", {}],
  ["the log", "leader", {}],
  ["a snapshot", "static", SNAPSHOTS],
  ["a snapshot", "leader", SNAPSHOTS],
] as const)(
  "after a restart the voters come from %s, whatever the properties name (%s)",
  (_, source, properties) => {
    const { cluster, setup } = staticQuorum(properties);
    expect(update(cluster).errorCode).toBe(0);
    cluster.run(5000);
    setup.source = source;
    for (const id of cluster.ids) cluster.start(id);
    const repairedId = (cluster.leader() % 3) + 1;
    cluster.loseStorage(repairedId);
    cluster.runUntil(
      () => cluster.status(repairedId).faults.length === 0,
      "the storage is repaired",
    );
    for (const id of [...VOTERS, OBSERVER])
      expect(directoryIds(cluster, id)).toEqual(ownDirectoryIds(cluster));
  },
);

test("the properties can differ while bootstrap servers replace the static voters", () => {
  const { cluster, setup } = staticQuorum();
  expect(update(cluster).errorCode).toBe(0);
  cluster.run(1000);
  setup.source = "leader";
  cluster.start(1);
  cluster.run(5000);
  expect(cluster.ids.flatMap((id) => cluster.status(id).faults)).toEqual([]);
});
