import { expect, test, vi } from "vitest";
import { DamageError } from "../../../../src/base/damage-error.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import { decodeRecord, encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { applyBatch } from "../../../../src/state/metadata-writer.ts";
import { DamagedCluster } from "./damaged-cluster.ts";

const TOPIC_ID = randomUuid(Prng.fromNumber(1));
const TOPIC = encodeRecord({
  type: "topic",
  version: 0,
  data: { name: "phantom", topicId: TOPIC_ID },
});
const REMOVAL = encodeRecord({ type: "removeTopic", version: 0, data: { topicId: TOPIC_ID } });

/**
 * Puts a topic into the state of these controllers only. The leader then appends its removal, whose
 * offset is returned.
 */
function appendRemoval(cluster: DamagedCluster, leader: number, wrong: readonly number[]): number {
  const { endOffset } = cluster.parts(leader).log;
  for (const id of wrong) {
    applyBatch(cluster.parts(id).state, {
      lastOffset: endOffset - 1,
      records: [decodeRecord(TOPIC)],
    });
  }
  cluster.parts(leader).replica.append([{ key: null, value: REMOVAL }], cluster.nowMs);
  cluster.deliver(leader, { kind: "tick" });
  return endOffset;
}

test("followers that cannot apply an uncommitted record name the leader and replace it", () => {
  const cluster = new DamagedCluster();
  const [leader, ...followers] = cluster.byRole();
  const offset = appendRemoval(cluster, leader, [leader]);
  cluster.run(500);
  expect(followers).toContain(cluster.leader());
  const detail = expect.stringContaining(
    `cannot apply the batch at offset ${offset} of controller ${leader}: `,
  );
  expect(cluster.lines("record-rejected")).toEqual([{ detail }, { detail }]);
  cluster.createTopic("after");
  for (const id of followers) {
    expect(cluster.topics(id)).toEqual(["after"]);
    expect(cluster.faults(id)).toEqual([]);
  }
});

test("a leader whose only follower rejects its record resigns, and is not elected again", () => {
  const cluster = new DamagedCluster();
  const [leader, follower, stopped] = cluster.byRole();
  cluster.kill(stopped);
  const offset = appendRemoval(cluster, leader, [leader]);
  cluster.runUntil(() => cluster.status(leader).role === "resigned", "the leader has resigned");
  expect(cluster.lines("commit-stalled")).toEqual([
    { detail: `no majority accepts offset ${offset}` },
  ]);
  cluster.run(30_000);
  expect(cluster.status(leader).role).not.toBe("leader");
  expect(cluster.faults(follower)).toEqual(["record-rejected", "state-diverged"]);
  cluster.start(stopped);
  cluster.createTopic("after");
  expect(cluster.topics(follower)).toEqual(["after"]);
});

test("a follower that cannot apply a committed record rebuilds its state once, then keeps replicating", () => {
  const cluster = new DamagedCluster();
  const [leader, follower, odd] = cluster.byRole();
  appendRemoval(cluster, leader, [leader, follower]);
  cluster.run(5000);
  expect(cluster.lines("state-damaged")).toHaveLength(1);
  expect(cluster.faults(odd)).toContain("record-rejected");
  cluster.kill(follower);
  cluster.createTopic("after");
  expect(cluster.leader()).toBe(leader);
});

test("a leader does not store a record of its own that it cannot apply", () => {
  const cluster = new DamagedCluster(1);
  const endOffset = cluster.storedEndOffset(1);
  expect(() => appendRemoval(cluster, 1, [])).toThrow(TOPIC_ID);
  expect(cluster.storedEndOffset(1)).toBe(endOffset);
  cluster.start(1);
  cluster.createTopic("after");
  expect([cluster.topics(1), cluster.faults(1)]).toEqual([["after"], []]);
});

test("a controller that starts with a record that it cannot apply rebuilds its state once", () => {
  const cluster = new DamagedCluster();
  const [leader, follower, odd] = cluster.byRole();
  const offset = appendRemoval(cluster, leader, [leader, follower]);
  cluster.run(2000);
  cluster.logged.length = 0;
  cluster.start(odd);
  cluster.run(2000);
  const detail = expect.stringContaining(`state: cannot apply the batch at offset ${offset}: `);
  expect(cluster.lines("state-damaged")).toEqual([{ detail }]);
  expect(cluster.faults(odd)).toContain("record-rejected");
});

test("a controller stops if the state that it has just discarded is damaged again", () => {
  const cluster = new DamagedCluster(1);
  const sql = cluster.database(1);
  const all = sql.all.bind(sql);
  const damage = new DamageError("state", "the disk returns garbage");
  vi.spyOn(sql, "all").mockImplementation((query, ...params) => {
    if (query.includes("FROM state_end")) throw damage;
    return all(query, ...params);
  });
  expect(() => cluster.start(1)).toThrow(damage);
});
