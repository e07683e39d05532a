/**
 * Voters that start from an older copy of their database, and are recognized by what they had
 * acknowledged.
 */

import { describe, expect, test } from "vitest";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";
import { creation } from "../kafka/requests.ts";
import { quorumOf } from "../quorum/voter-cluster.ts";
import { DamagedCluster } from "./damaged-cluster.ts";
import { copyDatabase } from "./database-copy.ts";

/** A follower has acknowledged a topic, and is stopped with a database from before. */
function withOlderCopy(properties = {}) {
  const cluster = new DamagedCluster(3, properties);
  const [leader, older, other] = cluster.byRole();
  const putBack = copyDatabase(cluster, older);
  const copied = cluster.storedEndOffset(older);
  cluster.createTopic("acknowledged");
  cluster.run(6000);
  const stored = cluster.storedEndOffset(older);
  putBack();
  return { cluster, leader, older, other, copied, stored };
}

test("a voter reports an older copy and fetches the log again", () => {
  const { cluster, older, copied, stored } = withOlderCopy();
  cluster.start(older);
  expect(cluster.topics(older)).toEqual(["acknowledged"]);
  const detail = `^copy: the log ends at offset ${copied}, but controller \\d knows that this one had stored it up to ${stored}$`;
  expect(cluster.lines("storage-copied")).toEqual([{ detail: expect.stringMatching(detail) }]);
  expect(cluster.faults(older)).toEqual([]);
});

test("an older copy elects no leader while the voter with a later change is away", () => {
  const { cluster, leader, older, other } = withOlderCopy();
  cluster.kill(leader);
  cluster.start(older);
  cluster.run(30_000);
  expect([older, other].map((id) => cluster.status(id).role)).toEqual([
    "recovering",
    expect.not.stringMatching("leader"),
  ]);
  cluster.start(leader);
  for (const id of cluster.ids) expect(cluster.topics(id)).toEqual(["acknowledged"]);
});

test("the acknowledged offsets outlast a rolling restart of the other voters", () => {
  const { cluster, leader, older, other } = withOlderCopy();
  for (const id of [leader, other]) {
    cluster.kill(id);
    cluster.start(id);
    cluster.run(12_000);
  }
  cluster.start(older);
  expect(cluster.topics(older)).toEqual(["acknowledged"]);
  expect(cluster.lines("storage-copied")).toHaveLength(1);
});

test("a voter that was only down reports nothing", () => {
  const cluster = new DamagedCluster();
  const [, down] = cluster.byRole();
  cluster.kill(down);
  cluster.createTopic("missed");
  cluster.run(6000);
  cluster.start(down);
  expect(cluster.topics(down)).toEqual(["missed"]);
  expect(cluster.lines("storage-copied")).toEqual([]);
});

/**
 * A request of `sender` which claims that all voters have acknowledged far more than the log has.
 */
function forgedReport(cluster: DamagedCluster, sender: number): Uint8Array {
  const acknowledged = cluster.document.controllers.map((one) => ({ ...one, endOffset: 1e6 }));
  const state = { isLeader: false, isIntact: true, remembersVotes: true, mayChangeVoters: false };
  const position = { id: sender, epoch: 1, logEnd: { epoch: 1, endOffset: 1 } };
  const report = { ...position, ...state, document: cluster.document, voters: [], acknowledged };
  const json = new TextEncoder().encode(JSON.stringify({ kind: "voter-report", body: { report } }));
  return Uint8Array.of(0xff, 0xfe, ...json);
}

test("a forged request with a high offset starts no repair", () => {
  const cluster = new DamagedCluster();
  const [leader, target] = cluster.byRole();
  for (const id of cluster.ids) cluster.callBytesAsPeer(id, forgedReport(cluster, leader));
  cluster.start(target);
  cluster.callBytesAsPeer(target, forgedReport(cluster, leader));
  expect(cluster.topics(target)).toEqual([]);
  expect(cluster.lines("storage-copied")).toEqual([]);
});

test("forged offsets of uncommitted records do not keep a returning majority out", () => {
  const cluster = new DamagedCluster();
  const [leader, ...away] = cluster.byRole();
  cluster.run(1000);
  for (const id of away) cluster.kill(id);
  cluster.connect(leader).post("createTopics", creation("uncommitted"));
  const { logEndOffset, highWatermark } = cluster.status(leader);
  expect(logEndOffset).toBeGreaterThan(highWatermark);
  cluster.callBytesAsPeer(leader, forgedReport(cluster, away[0]));
  for (const id of away) cluster.start(id);
  cluster.run(10_000);
  expect(cluster.lines("storage-copied")).toEqual([]);
});

test.each([
  ["with the rights of a voter keeps", {}, "recovering"],
  ["without those rights does not keep", { "quorate.voter.principals": "1=User:a" }, "leader"],
])("a fetch from a longer log %s a sole voter from leading", (_, properties, role) => {
  const cluster = quorumOf({ voters: 1, controllers: 1, properties });
  cluster.kill(1);
  cluster.start(1);
  const partitions = [{ currentLeaderEpoch: 1000, fetchOffset: 1000n, lastFetchedEpoch: 1000 }];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  const stream = cluster.open(1, { listener: "QUORUM", host: "10.0.0.2" });
  stream.post("fetch", { replicaState: { replicaId: 101, replicaEpoch: 0n }, topics });
  cluster.run(3000);
  expect(cluster.status(1).role).toBe(role);
});

describe("the copy of a former sole voter", () => {
  /** Controller 1 is stopped with the database that it had before the others joined. */
  function grownTo(controllers: number, bootstrapServers = 1): Cluster {
    const cluster = new Cluster({
      seed: 3,
      controllers,
      properties: { "controller.quorum.auto.join.enable": "true" },
      ownFormat(shared, id) {
        const first = shared.controllers.slice(0, 1);
        const { document } = ownFormat(shared, id, id === 1 ? "initial" : "leader", first);
        const servers = shared.controllers.slice(0, bootstrapServers);
        return { document, properties: ownFormat(shared, id, "leader", servers).properties };
      },
    });
    const others = cluster.ids.slice(1);
    for (const id of others) cluster.kill(id);
    cluster.run(1000);
    const putBack = copyDatabase(cluster, 1);
    for (const id of others) cluster.start(id);
    cluster.runUntil(() => cluster.parts(1).replica.voters().length === controllers, "all join");
    cluster.run(1000);
    putBack();
    cluster.run(10_000);
    return cluster;
  }

  test.for([
    { controllers: 3, message: "the announcement of the leader" },
    { controllers: 2, message: "a request of the other voter" },
  ])("does not lead after $message", ({ controllers }) => {
    const cluster = grownTo(controllers);
    const { epoch } = cluster.status(2);
    cluster.start(1);
    cluster.run(10_000);
    expect([cluster.status(1).role, cluster.status(2).epoch]).toEqual(["recovering", epoch]);
  });

  test("rejoins through its bootstrap servers", () => {
    const cluster = grownTo(3, 3);
    const leader = cluster.leader();
    cluster.start(1);
    cluster.run(1000);
    expect(cluster.status(1)).toMatchObject({ role: "follower", leaderId: leader, faults: [] });
    expect(cluster.logged.filter(({ event }) => event === "storage-copied")).toHaveLength(1);
    expect(cluster.parts(1).replica.voters()).toHaveLength(3);
  });
});

test("a voter that is fetching its log again offers no copy of it to a recovery", () => {
  const { cluster, older } = withOlderCopy({ "quorate.http.authentication.required": "false" });
  const sender = { requestId: "1", host: "127.0.0.1", credentials: null };
  const copy = () => cluster.api(older, { kind: "copy", sender, range: { what: "log", start: 0 } });
  cluster.start(older);
  cluster.runUntil(() => cluster.status(older).role === "recovering", "the copy is noticed");
  cluster.runUntil(() => cluster.status(older).role !== "recovering", "the log is discarded");
  expect(copy().kind).toBe("behind");
  cluster.topics(older);
  expect(copy().kind).toBe("copy");
});

test.each([
  ["its own cluster ends", false, [3]],
  ["another cluster does not end", true, [2, 3]],
])("a report from %s the wait of a restarted voter", (_, isForeign, unheard) => {
  const cluster = new DamagedCluster();
  for (const id of cluster.ids) cluster.kill(id);
  if (isForeign) Object.assign(cluster.document, { clusterId: "another cluster" });
  cluster.replaceDisk(2);
  cluster.start(1);
  cluster.run(100);
  expect(cluster.parts(1).replica.unheardVoters).toEqual(unheard);
});
