import { expect, test } from "vitest";
import { DIGEST_VERSION } from "../../../../src/state/snapshots/state-digest.ts";
import { NO_RETENTION } from "../storage/snapshot-cluster.ts";
import { DivergingCluster, RIGHT_VALUE } from "./diverging-cluster.ts";

const OPEN = { "quorate.http.authentication.required": "false" };
const ALL_RIGHT = [RIGHT_VALUE, RIGHT_VALUE, RIGHT_VALUE];
const ALL_EQUAL = "states-compared: 1 equal, 2 equal, 3 equal";
const REPAIRS = ["state-damaged", "log-damaged", "state-diverged"];

const namesOf = (events: readonly string[]) => events.map((event) => event.split(":")[0]);

test("a voter that loaded a snapshot has the digest of those that replayed the log", () => {
  const cluster = new DivergingCluster({ ...OPEN, ...NO_RETENTION });
  cluster.kill(cluster.follower);
  cluster.setConfig();
  cluster.snapshot();
  cluster.run(1000);
  cluster.start(cluster.follower);
  cluster.run(6000);
  expect(cluster.storage(cluster.follower).snapshots).toMatchObject([{ reason: "fetched" }]);
  expect(cluster.events("states-compared", ...REPAIRS)).toEqual([ALL_EQUAL]);
});

test.each(["follower", "active"] as const)(
  "a wrong state of the %s controller is rebuilt after the start of any voter",
  (role) => {
    const cluster = new DivergingCluster(OPEN);
    cluster.setConfig(cluster[role]);
    const offset = cluster.endOffset - 1;
    cluster.start((cluster.follower % 3) + 1);
    cluster.run(8000);
    expect(cluster.events(...REPAIRS)).toEqual([
      `state-damaged: state: The state at offset ${offset} differs from that of the majority`,
    ]);
    expect(cluster.events("states-compared").at(-1)).toBe(ALL_EQUAL);
    expect(cluster.values()).toEqual(ALL_RIGHT);
  },
);

test.each([
  ["the log starts at it", NO_RETENTION],
  ["the log has its records", {}],
])("a snapshot of a wrong state is replaced when %s", (_, properties) => {
  const cluster = new DivergingCluster({ ...OPEN, ...properties });
  const { follower } = cluster;
  cluster.setConfig(follower);
  cluster.snapshotAt(follower);
  cluster.run(1000);
  cluster.start(follower);
  cluster.run(10_000);
  expect(namesOf(cluster.events(...REPAIRS))).toEqual(["state-damaged", "log-damaged"]);
  expect(cluster.values()).toEqual(ALL_RIGHT);
  expect(cluster.storage(follower).snapshots).toEqual([]);
  expect(cluster.faultsOf(follower)).toEqual([]);
});

test("a leader whose build diverges stops repairing, reports that, and hands over", () => {
  const cluster = new DivergingCluster(OPEN);
  const { active } = cluster;
  cluster.faulty.add(active);
  cluster.setConfig();
  cluster.parts(active).storageTasks.verifySoon();
  cluster.run(60_000);
  expect(namesOf(cluster.events(...REPAIRS))).toEqual(REPAIRS);
  expect(cluster.faultsOf(active)).toEqual(["state-diverged"]);
  const isElected = () => cluster.parts(active).replica.isLeader;
  for (let tries = 0; !isElected(); tries++) {
    expect(tries).toBeLessThan(10);
    cluster.deliver(cluster.leader(), { kind: "resign" });
    cluster.runUntil(
      () => cluster.ids.some((id) => cluster.parts(id).replica.isLeader),
      "a leader is elected",
    );
  }
  cluster.run(3000);
  expect(cluster.leader()).not.toBe(active);
});

test("a confirmed voter begins with a rebuild when it differs again", () => {
  const cluster = new DivergingCluster(OPEN);
  const { follower } = cluster;
  for (const _ of [1, 2]) {
    cluster.setConfig(follower);
    expect(cluster.verify()[follower - 1]).toBe("differs");
    cluster.run(1000);
  }
  expect(namesOf(cluster.events(...REPAIRS))).toEqual(["state-damaged", "state-damaged"]);
});

test("without a majority for any digest the voters report and repair nothing, until a third one decides", () => {
  const cluster = new DivergingCluster(OPEN);
  const { active, follower } = cluster;
  const third = 6 - active - follower;
  cluster.kill(third);
  cluster.setConfig(follower);
  expect(cluster.verify().toSorted()).toEqual(["unavailable", "undecided", "undecided"]);
  cluster.run(30_000);
  expect(namesOf(cluster.events(...REPAIRS))).toEqual(["state-diverged", "state-diverged"]);
  expect(cluster.leader()).toBe(active);
  cluster.start(third);
  cluster.run(7000);
  expect(cluster.values()).toEqual(ALL_RIGHT);
  expect(cluster.ids.flatMap((id) => cluster.faultsOf(id))).toEqual([]);
});

test("a voter that does not serve the messages is no mismatch", () => {
  const cluster = new DivergingCluster(OPEN);
  cluster.setConfig(cluster.follower);
  cluster.parts(cluster.follower).peerMessages.respond = () => new Uint8Array(0);
  expect(cluster.verify().toSorted()).toEqual(["equal", "equal", "unavailable"]);
  expect(cluster.events(...REPAIRS)).toEqual([]);
});

test("the periodic comparison runs only if the log has advanced", () => {
  const cluster = new DivergingCluster({ "quorate.verify.interval.ms": "10000" });
  cluster.run(45_000);
  expect(cluster.events("states-compared")).toEqual([ALL_EQUAL]);
  cluster.createTopics(1);
  cluster.run(45_000);
  expect(cluster.events("states-compared")).toEqual([ALL_EQUAL, ALL_EQUAL]);
});

test("a slow digest keeps its offset readable while the history is pruned", () => {
  const properties = { ...NO_RETENTION, "quorate.history.records": "4" };
  const cluster = new DivergingCluster(properties, 20);
  cluster.createTopics(20);
  cluster.start(cluster.follower);
  const { verification, log } = cluster.parts(cluster.active);
  cluster.runUntil(() => Number.isFinite(verification.pinnedOffset), "the round begins");
  const { pinnedOffset } = verification;
  while (Number.isFinite(verification.pinnedOffset)) {
    expect(log.oldestOffset).toBeLessThanOrEqual(pinnedOffset);
    cluster.createTopics(1);
    cluster.run(100);
  }
  cluster.run(5000);
  expect(cluster.events("states-compared", ...REPAIRS)).toEqual([ALL_EQUAL]);
  expect(log.oldestOffset).toBeGreaterThan(pinnedOffset);
});

/** Sends a follower a message of the first round in the name of the leader. */
function forge(cluster: DivergingCluster, kind: string, fields: object): void {
  const body = { epoch: cluster.status(cluster.active).epoch, number: 1, ...fields };
  const bytes = Uint8Array.of(0xff, 0xfe, ...Buffer.from(JSON.stringify({ kind, body })));
  expect(cluster.callBytesAsPeer(cluster.follower, bytes)).not.toHaveLength(0);
  cluster.run(100);
}

const FORGED_REQUEST = { digestVersion: DIGEST_VERSION, scrubs: false, isUrgent: true };

test("a forged request for the digest of another offset does not change the result of the round", () => {
  const cluster = new DivergingCluster(OPEN);
  const { endOffset } = cluster;
  cluster.setConfig();
  const { directoryId } = cluster.parts(cluster.follower).settings.membership;
  forge(cluster, "compute-digest", { ...FORGED_REQUEST, endOffset, directoryId });
  expect(cluster.verify()).toEqual(["equal", "equal", "equal"]);
  expect(cluster.events("states-compared", ...REPAIRS)).toEqual([ALL_EQUAL]);
});
