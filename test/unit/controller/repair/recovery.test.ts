import { describe, expect, test } from "vitest";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { DamagedCluster } from "./damaged-cluster.ts";
import { copyDatabase } from "./database-copy.ts";

const LOG_DAMAGE = { part: "log", detail: "a checksum is wrong" } as const;

/**
 * Only the leader and the first follower have the topic "acknowledged". All controllers are
 * stopped.
 */
function withRecordOnTwo(cluster: DamagedCluster): [number, number, number] {
  const [leader, follower, behind] = cluster.byRole();
  cluster.kill(behind);
  cluster.createTopic("acknowledged");
  cluster.kill(leader);
  cluster.kill(follower);
  return [leader, follower, behind];
}

describe("with an intact majority", () => {
  test.each([
    ["state", "state-damaged"],
    ["log", "log-damaged"],
    ["snapshot", "log-damaged"],
    ["election", "storage-lost"],
    ["format", "storage-lost"],
  ] as const)("a leader and a follower repair a damaged %s", (part, fault) => {
    for (const index of [0, 1] as const) {
      const cluster = new DamagedCluster();
      cluster.createTopic("before");
      const damaged = cluster.byRole()[index];
      cluster.repair(damaged, { part, detail: "a checksum is wrong" });
      cluster.createTopic("during");
      expect(cluster.topics(damaged)).toEqual(["before", "during"]);
      cluster.run(100);
      expect(cluster.faults(damaged)).toEqual([]);
      expect(cluster.lines(fault)).toEqual([{ detail: `${part}: a checksum is wrong` }]);
      expect(cluster.lines("fault-cleared")).toMatchObject([{ fault }]);
    }
  });

  test("a follower with an empty database gets the format document and the log, without an election", () => {
    const cluster = new DamagedCluster();
    cluster.createTopic("before");
    const [leader, lost] = cluster.byRole();
    const { epoch } = cluster.status(leader);
    cluster.loseStorage(lost);
    expect(cluster.status(lost)).toMatchObject({ role: "recovering", document: null });
    expect(cluster.topics(lost)).toEqual(["before"]);
    expect(cluster.status(lost)).toMatchObject({ document: cluster.document, epoch, faults: [] });
  });

  test("a follower with a damaged log keeps its vote", () => {
    const cluster = new DamagedCluster();
    const [leader, ...followers] = cluster.byRole();
    const voter = followers.find((id) => cluster.parts(id).replica.votedId === leader)!;
    cluster.repair(voter, LOG_DAMAGE);
    cluster.topics(voter);
    expect(cluster.parts(voter).replica.votedId).toBe(leader);
  });

  test("a voter that has lost its vote uses up the next epoch if one of five voters is silent", () => {
    const cluster = new DamagedCluster(5);
    const [leader, lost, silent] = cluster.byRole();
    const { epoch } = cluster.status(leader);
    cluster.kill(silent);
    cluster.loseStorage(lost);
    cluster.runUntil(() => cluster.status(lost).role !== "recovering", "the voter has recovered");
    expect(cluster.parts(lost).replica).toMatchObject({ epoch: epoch + 1, votedId: lost });
    expect(cluster.topics(lost)).toEqual([]);
  });
});

describe("without an intact majority", () => {
  test("a voter that has lost its vote does not count the report of a controller with a new disk", () => {
    const cluster = new DamagedCluster(5);
    const [, lost, replaced, silent] = cluster.byRole();
    cluster.replaceDisk(replaced, "gsFJBQJ4SU6Q3TuzknC-FA");
    cluster.topics(replaced);
    cluster.kill(silent!);
    cluster.loseStorage(lost);
    cluster.run(10_000);
    expect(cluster.status(lost).role).toBe("recovering");
    cluster.start(silent!);
    expect(cluster.topics(lost)).toEqual([]);
  });

  test("a voter that has lost its database does not help to elect a leader that lacks a record", () => {
    const cluster = new DamagedCluster();
    const [leader, lost, behind] = withRecordOnTwo(cluster);
    cluster.loseStorage(lost);
    cluster.start(behind);
    cluster.run(60_000);
    expect([lost, behind].map((id) => cluster.status(id).role)).toEqual([
      "recovering",
      "prospective",
    ]);
    expect(cluster.api(lost, { kind: "format", document: cluster.document })).toMatchObject({
      kind: "refused",
      message: `Controller ${lost} belongs to a cluster, and is recovering its damaged storage.`,
    });
    cluster.start(leader);
    for (const id of cluster.ids) expect(cluster.topics(id)).toEqual(["acknowledged"]);
  });

  test("a voter that is fetching its log again votes as if it still had it, also after a restart", () => {
    const cluster = new DamagedCluster();
    const [leader, damaged, behind] = cluster.byRole();
    cluster.kill(behind);
    cluster.createTopic("acknowledged");
    cluster.repair(damaged, LOG_DAMAGE);
    cluster.runUntil(() => cluster.status(damaged).role !== "recovering", "the log is discarded");
    cluster.kill(leader);
    cluster.start(damaged);
    cluster.start(behind);
    cluster.run(60_000);
    expect(cluster.status(damaged)).toMatchObject({ logEndOffset: 0 });
    expect(cluster.faults(damaged)).toEqual(["log-damaged", "repair-blocked"]);
    expect(cluster.status(behind).role).not.toBe("leader");
    cluster.start(leader);
    for (const id of cluster.ids) expect(cluster.topics(id)).toEqual(["acknowledged"]);
  });

  test("a leader with a damaged log hands over to the only other voter and repairs itself", () => {
    const cluster = new DamagedCluster();
    const [damaged, , stopped] = cluster.byRole();
    cluster.kill(stopped);
    cluster.createTopic("before");
    cluster.repair(damaged, LOG_DAMAGE);
    cluster.runUntil(() => cluster.faults(damaged).length === 0, "the log is repaired");
    expect(cluster.topics(damaged)).toEqual(["before"]);
  });

  test("a sole voter keeps its damaged log, reports it and continues", () => {
    const cluster = new DamagedCluster(1);
    cluster.createTopic("before");
    cluster.repair(1, LOG_DAMAGE);
    cluster.createTopic("after");
    expect(cluster.topics(1)).toEqual(["after", "before"]);
    expect(cluster.faults(1)).toEqual(["log-damaged"]);
  });

  test("a sole voter that writes periodic NoOpRecords does not read its damaged log again", () => {
    const cluster = new DamagedCluster(1, { "metadata.max.idle.interval.ms": "500" });
    cluster.createTopic("before");
    const { endOffset } = cluster.parts(1).log;
    cluster.run(2000);
    // Otherwise the next start would replay the damaged batch.
    cluster.parts(1).state.requestWrite?.(cluster.parts(1).log.endOffset);
    cluster.run(2000);
    cluster.kill(1);
    const update = "UPDATE raft_batch SET bytes = zeroblob(length(bytes)) WHERE base_offset = ?";
    cluster.database(1).all(update, endOffset);
    cluster.repair(1, LOG_DAMAGE);
    cluster.createTopic("after");
    expect(cluster.topics(1)).toEqual(["after", "before"]);
    expect(cluster.faults(1)).toEqual(["log-damaged"]);
  });

  test("three voters with damaged logs discard nothing", () => {
    const cluster = new DamagedCluster();
    cluster.createTopic("before");
    for (const id of cluster.ids) cluster.repair(id, LOG_DAMAGE);
    cluster.run(30_000);
    for (const id of cluster.ids) {
      expect(cluster.topics(id)).toEqual(["before"]);
      expect(cluster.faults(id)).toEqual(["log-damaged"]);
    }
  });
});

describe("a voter whose database is an older copy", () => {
  function withOlderCopy() {
    const cluster = new DamagedCluster();
    const putBack = copyDatabase(cluster, cluster.byRole()[1]);
    const [leader, older, behind] = withRecordOnTwo(cluster);
    putBack();
    cluster.start(older);
    cluster.start(behind);
    return { cluster, leader, older, behind };
  }

  test("waits for the voter that has the acknowledged record", () => {
    const { cluster, leader } = withOlderCopy();
    cluster.run(4900);
    cluster.start(leader);
    for (const id of cluster.ids) expect(cluster.topics(id)).toEqual(["acknowledged"]);
  });

  test("elects a leader after the wait, and the third voter reports the committed records that it loses", () => {
    const cluster = new DamagedCluster();
    const [leader, older, behind] = cluster.byRole();
    const putBack = copyDatabase(cluster, older);
    const { highWatermark } = cluster.status(leader);
    cluster.kill(behind);
    cluster.createTopic("first");
    const lastOffset = cluster.status(leader).highWatermark - 1;
    cluster.createTopic("second");
    cluster.kill(leader);
    putBack();
    for (const id of [older, behind]) cluster.start(id);
    const successor = cluster.leader();
    cluster.start(leader);
    expect(cluster.topics(leader)).toEqual([]);
    expect(cluster.faults(leader)).toEqual(["committed-records-lost"]);
    expect(cluster.lines("committed-records-lost")).toEqual([
      {
        detail: `committed-records: leader ${successor} lacks the committed offsets ${highWatermark} to ${lastOffset}`,
      },
    ]);
  });
});

test("a restart of all voters does not wait once they have heard from each other", () => {
  const cluster = new DamagedCluster(3, { "quorate.start.wait.ms": "3600000" });
  cluster.createTopic("before");
  for (const id of cluster.ids) cluster.kill(id);
  for (const id of cluster.ids) cluster.start(id);
  expect(cluster.topics(1)).toEqual(["before"]);
});

test("a voter that has caught up with a leader does not wait for a stopped voter", () => {
  const cluster = new DamagedCluster(5, { "quorate.start.wait.ms": "3600000" });
  const [leader, restarted, stopped] = cluster.byRole();
  cluster.kill(stopped);
  cluster.start(restarted);
  cluster.topics(restarted);
  cluster.kill(leader);
  cluster.createTopic("after");
  expect(cluster.topics(restarted)).toEqual(["after"]);
});

test("a report that another voter sends after a start cannot use up the epochs", () => {
  const cluster = new Cluster({ seed: 1 });
  cluster.format();
  cluster.leader();
  for (const id of [1, 2, 3]) cluster.kill(id);
  cluster.start(1);
  const epochAfter = (epoch: number): number => {
    const position = { id: 3, epoch, logEnd: { epoch: 0, endOffset: 0 }, isLeader: false };
    const report = {
      ...position,
      isIntact: true,
      remembersVotes: true,
      mayChangeVoters: false,
      voters: [],
      acknowledged: [],
      document: cluster.document,
    };
    const message = Buffer.from(JSON.stringify({ kind: "voter-report", body: { report } }));
    cluster.callBytesAsPeer(1, Uint8Array.of(0xff, 0xfe, ...message));
    return cluster.status(1).epoch;
  };
  const { epoch } = cluster.status(1);
  expect([epochAfter(epoch + 10_001), epochAfter(epoch + 10)]).toEqual([epoch, epoch + 10]);
});
