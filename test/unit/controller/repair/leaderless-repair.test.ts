/** Repairs of voters whose votes the next election needs. */

import { expect, test } from "vitest";
import { decideRejoin } from "../../../../src/controller/repair/recovery/leaderless-repair.ts";
import { NO_ELECTION } from "../../../../src/raft/storage/election-store.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";
import { DamagedCluster } from "./damaged-cluster.ts";
import { copyDatabase } from "./database-copy.ts";

const RECOVER =
  "the recovering controllers and run `quorate recover --data <folder>`, or on Cloudflare `quorate recover <this URL> --url <new deployment>`";

/** Stops controllers, and sets them back to before the topic "acknowledged". */
function setBack(cluster: DamagedCluster, ids: readonly number[]): void {
  const copies = ids.map((id) => copyDatabase(cluster, id));
  cluster.createTopic("acknowledged");
  cluster.run(6000);
  for (const putBack of copies) putBack();
}

function damageLog(cluster: DamagedCluster, id: number): void {
  cluster.kill(id);
  cluster.database(id).exec("DELETE FROM raft_epoch");
  cluster.run(10_000);
  cluster.start(id);
}

function blockedReason(cluster: Cluster, id: number): string | undefined {
  cluster.run(15_000);
  return cluster.status(id).faults.find(({ name }) => name === "repair-blocked")?.detail;
}

test.each([3, 5])("an unreadable log completes a bare majority of %i voters", (voters) => {
  const cluster = new DamagedCluster(voters);
  const [, damaged, ...others] = cluster.byRole();
  for (const id of others.slice(0, voters >> 1)) cluster.kill(id);
  cluster.createTopic("acknowledged");
  damageLog(cluster, damaged);
  expect(cluster.topics(damaged)).toEqual(["acknowledged"]);
  expect(cluster.lines("repair-blocked")).toEqual([]);
});

test("a voter with an unreadable log elects no follower that may lack its records", () => {
  const cluster = new DamagedCluster();
  const [leader, damaged, behind] = cluster.byRole();
  cluster.kill(behind);
  cluster.createTopic("acknowledged");
  cluster.kill(leader);
  damageLog(cluster, damaged);
  cluster.start(behind);
  expect(blockedReason(cluster, damaged)).toBe(
    `controller ${behind} may lack records that this one has acknowledged. Start controller ${leader}. If that is impossible, stop ${RECOVER}`,
  );
  cluster.start(leader);
  expect(cluster.topics(damaged)).toEqual(["acknowledged"]);
});

test.each([3, 5])("older copies of all followers among %i voters elect the leader", (voters) => {
  const cluster = new DamagedCluster(voters);
  const [, ...followers] = cluster.byRole();
  setBack(cluster, followers);
  cluster.run(10_000);
  for (const id of followers) cluster.start(id);
  for (const id of followers) expect(cluster.topics(id)).toEqual(["acknowledged"]);
  expect(cluster.lines("storage-copied")).toHaveLength(followers.length);
});

test("an older copy names the stopped voter that it waits for, and rejoins with it", () => {
  const cluster = new DamagedCluster();
  const [, older, down] = cluster.byRole();
  setBack(cluster, [older, down]);
  cluster.start(older);
  expect(blockedReason(cluster, older)).toBe(
    `a voter that has not reported may have been elected with the lost vote. Start controller ${down}. If that is impossible, stop ${RECOVER}`,
  );
  cluster.start(down);
  expect(cluster.topics(older)).toEqual(["acknowledged"]);
  expect(cluster.faults(older)).toEqual([]);
});

test("older copies of the leader and a follower leave the decision to the operator", () => {
  const cluster = new DamagedCluster();
  const [leader, older, intact] = cluster.byRole();
  setBack(cluster, [leader, older]);
  for (const id of [leader, older]) cluster.start(id);
  expect(blockedReason(cluster, older)).toBe(
    `the last leader may have committed records that controller ${intact} lacks. Stop ${RECOVER}`,
  );
});

test.for([
  { endOffset: 90, remembersVotes: true, kind: "wait" },
  { endOffset: 120, remembersVotes: true, kind: "rejoin" },
  { endOffset: 120, remembersVotes: false, kind: "rejoin" },
])("a damaged log up to 120 leads to $kind if the disk of its leader ends at $endOffset", (row) => {
  const { document } = new DamagedCluster();
  const { controllers: voters, clusterId } = document;
  const known = { epoch: 7, lastLeader: { id: 1, epoch: 7 } };
  const logEnd = { epoch: 7, endOffset: 120 };
  const own = { ...voters[1]!, ...known, clusterId, hasVote: true, logEnd };
  const report = {
    ...known,
    id: 1,
    logEnd: { epoch: 7, endOffset: row.endOffset },
    isLeader: false,
    isIntact: true,
    remembersVotes: row.remembersVotes,
    mayChangeVoters: false,
    document: { ...document, node: voters[0]! },
    voters: [],
    acknowledged: [],
  };
  const election = { ...NO_ELECTION, leaderId: 1, leaderEpoch: 7 };
  const round = { voters, reports: [report], losses: [] };
  expect(decideRejoin(own, election, round).kind).toBe(row.kind);
});

test.for([
  { endOffset: 120, kind: "rejoin" },
  { endOffset: 90, kind: "wait" },
])(
  "two lost databases of five $kind if a third voter, which has acknowledged 120, ends at $endOffset",
  (row) => {
    const { document } = new DamagedCluster(5);
    const { controllers: voters, clusterId } = document;
    const lossOf = (index: number) => ({
      ...voters[index]!,
      clusterId,
      hasVote: false,
      epoch: 0,
      logEnd: null,
    });
    const reports = [120, 120, row.endOffset].map((endOffset, index) => ({
      id: index + 1,
      epoch: 7,
      lastLeader: { id: 1, epoch: 7 },
      logEnd: { epoch: 7, endOffset },
      isLeader: false,
      isIntact: true,
      remembersVotes: true,
      mayChangeVoters: false,
      document,
      voters: [],
      acknowledged: voters.map(({ id, directoryId }) => ({ id, directoryId, endOffset })),
    }));
    expect(decideRejoin(lossOf(3), null, { voters, reports, losses: [lossOf(4)] }).kind).toBe(
      row.kind,
    );
  },
);

test.each([
  [
    "static",
    "If you have just added voters to controller.quorum.voters, nothing is lost: restore the earlier list, and follow docs/operating/voters.md#add-a-voter. Otherwise stop",
  ],
  ["initial", "Stop"],
] as const)("two empty controllers among %s voters get advice that fits", (source, advice) => {
  const cluster = new Cluster({ seed: 11, ownFormat: (all, id) => ownFormat(all, id, source) });
  cluster.leader();
  cluster.run(1000);
  for (const id of [2, 3]) cluster.loseStorage(id);
  expect(blockedReason(cluster, 2)).toBe(
    `a majority has lost data, and an unreadable database may have the newest records. ${advice} the recovering controllers and run \`quorate recover --config <properties> <directories of brokers>\` on controller 1`,
  );
});
