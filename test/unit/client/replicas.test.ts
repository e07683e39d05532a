/** What a broker's program is told about its replicas, and for which followers a leader waits. */

import { expect, test } from "vitest";
import { type Replica, type ReplicaId, Replicas } from "../../../client/broker/replicas.ts";
import type { ItemOf } from "../../../client/cache/metadata-cache.ts";

type Partition = ItemOf<"PARTITION">;

const DISK = "own-disk";
const UPDATE = { isImage: false };
const IMAGE = { isImage: true };

/** Broker 1 leads it, and broker 3 is out of sync. */
const ORDERS: Partition = {
  type: "PARTITION",
  topic_name: "orders",
  topic_id: "first-id",
  partition_id: 0,
  replica_ids: [2, 1, 3],
  directory_ids: ["disk-2", DISK, "disk-3"],
  isr: [1, 2],
  elr: [],
  last_known_elr: [],
  adding_replicas: [],
  removing_replicas: [],
  leader_id: 1,
  leader_recovery_state: 0,
  leader_epoch: 4,
  partition_epoch: 7,
};

/** Broker 1 after its first image. `told()` returns what its program has heard since last time. */
function started(partitions = [ORDERS], stored: ReplicaId[] = []) {
  const events: string[] = [];
  const name = ({ topicId, partitionId }: ReplicaId) => `${topicId}/${partitionId}`;
  const role = ({ isLeader, leaderId, requiredIds }: Replica) =>
    isLeader ? `leads, waits for ${requiredIds}` : `follows ${leaderId}`;
  const replicas = new Replicas(1, DISK, {
    onReplica: (replica) => events.push(`${name(replica)} ${role(replica)}`),
    onRemoved: (replica) => events.push(`${name(replica)} removed`),
    onStray: (replica) => events.push(`${name(replica)} stray`),
  });
  replicas.start(partitions, stored);
  return { replicas, told: () => events.splice(0) };
}

function propose(replicas: Replicas, isr: number[], replica = replicas.list()[0]!): boolean {
  return replicas.propose(replica, () => isr.map((broker_id) => ({ broker_id })));
}

/** A leader that has proposed to add broker 3. */
function expanding() {
  const { replicas, told } = started();
  propose(replicas, [1, 2, 3]);
  told();
  const [proposal] = replicas.unanswered;
  const answer = (error: string | null) =>
    replicas.onResult(proposal!, { ...proposal!, error, message: null });
  return { replicas, told, answer, requiredIds: () => replicas.list()[0]?.requiredIds };
}

test("a leader does not wait for a broker in the ELR that has no replica", () => {
  const { replicas } = started([{ ...ORDERS, isr: [1], elr: [3, 4] }]);
  expect(replicas.list().map(({ requiredIds }) => requiredIds)).toEqual([[1, 3]]);
});

test("a leader waits for the ISR and for the eligible leader replicas", () => {
  expect(started([{ ...ORDERS, isr: [1], elr: [3] }]).replicas.list()).toEqual([
    {
      topicId: "first-id",
      topicName: "orders",
      partitionId: 0,
      isLeader: true,
      leaderId: 1,
      leaderEpoch: 4,
      replicaIds: [2, 1, 3],
      isr: [1],
      requiredIds: [1, 3],
    },
  ]);
});

test.each([
  ["joins the ISR from the moment of the proposal", [1, 2, 3], "1,2,3"],
  ["leaves the ISR until the metadata shows it", [1], "1,2"],
])("a leader waits for a follower that %s", (_, isr, requiredIds) => {
  const { replicas, told } = started();
  told();
  expect(propose(replicas, isr)).toBe(true);
  expect(told()).toEqual([`first-id/0 leads, waits for ${requiredIds}`]);
  expect([...replicas.unanswered]).toMatchObject([
    { topic_id: "first-id", partition_id: 0, leader_epoch: 4, partition_epoch: 7 },
  ]);
});

test.each([null, "FENCED_LEADER_EPOCH", "INVALID_UPDATE_VERSION", "NEW_LEADER_ELECTED"])(
  "after the result %s the proposal may have been applied, so the leader keeps waiting for the follower",
  (error) => {
    const { replicas, answer, requiredIds } = expanding();
    answer(error);
    expect([requiredIds(), replicas.unanswered.size]).toEqual([[1, 2, 3], 0]);
    expect(propose(replicas, [1])).toBe(false);
    replicas.update(ORDERS, { ...ORDERS, partition_epoch: 8 }, UPDATE);
    expect([requiredIds(), propose(replicas, [1])]).toEqual([[1, 2], true]);
  },
);

test("a proposal that a replaced controller has refused stays in force, and is sent again", () => {
  const { replicas, answer, requiredIds } = expanding();
  answer("NOT_CONTROLLER");
  expect([requiredIds(), replicas.unanswered.size]).toEqual([[1, 2, 3], 1]);
});

test("a refused proposal is withdrawn, and the leader can make another one", () => {
  const { replicas, told, answer } = expanding();
  answer("INELIGIBLE_REPLICA");
  expect(told()).toEqual(["first-id/0 leads, waits for 1,2"]);
  expect(propose(replicas, [1])).toBe(true);
});

test("the late refusal of an earlier proposal does not withdraw the current one", () => {
  const { replicas, answer, requiredIds } = expanding();
  replicas.update(ORDERS, { ...ORDERS, partition_epoch: 8 }, UPDATE);
  propose(replicas, [1, 2, 3]);
  answer("INELIGIBLE_REPLICA");
  expect(requiredIds()).toEqual([1, 2, 3]);
  expect([...replicas.unanswered]).toMatchObject([{ partition_epoch: 8 }]);
});

test.each<[string, Partition | null]>([
  ["another broker leads", { ...ORDERS, leader_id: 2 }],
  ["the broker leads a later epoch", { ...ORDERS, leader_epoch: 6 }],
  ["the replica has been removed", null],
])("a former leader proposes nothing if %s", (_, partition) => {
  const { replicas } = started();
  const [former] = replicas.list();
  replicas.update(ORDERS, partition, UPDATE);
  expect([propose(replicas, [1], former), replicas.unanswered.size]).toEqual([false, 0]);
});

test("a replica whose deletion the broker has seen is removed, together with its proposal", () => {
  const { replicas, told } = expanding();
  replicas.update(ORDERS, null, UPDATE);
  expect([told(), replicas.list(), replicas.unanswered.size]).toEqual([
    ["first-id/0 removed"],
    [],
    0,
  ]);
});

test("a topic that was created again under its name does not inherit the old data", () => {
  const { replicas, told } = expanding();
  replicas.update(ORDERS, { ...ORDERS, topic_id: "second-id", leader_id: 2 }, UPDATE);
  expect(told()).toEqual(["first-id/0 removed", "second-id/0 follows 2"]);
});

test("a replica that is only missing from an image stops leading, but its data is kept", () => {
  const { replicas, told } = expanding();
  replicas.update(ORDERS, null, IMAGE);
  expect(told()).toEqual(["first-id/0 follows -1", "first-id/0 stray"]);
});

test("at the start, stored replicas that the metadata lacks are strays", () => {
  const stored = [0, 1].map((partitionId) => ({ topicId: "first-id", partitionId }));
  expect(started([ORDERS], stored).told()).toEqual([
    "first-id/1 stray",
    "first-id/0 leads, waits for 1,2",
  ]);
});

test("a program without onStray is never told to delete a stray", () => {
  const removed: Replica[] = [];
  const replicas = new Replicas(1, DISK, { onReplica() {}, onRemoved: (one) => removed.push(one) });
  replicas.start([ORDERS], [{ topicId: "first-id", partitionId: 1 }]);
  replicas.update(ORDERS, null, IMAGE);
  expect([removed, replicas.list()]).toEqual([[], []]);
});

const onDisk = (id: string): Partition => ({ ...ORDERS, directory_ids: ["disk-2", id, "disk-3"] });

test("a replica of a lost disk is not used until the controller knows of the new one", () => {
  const { replicas, told } = started([onDisk("lost-disk")]);
  expect([told(), replicas.unassigned.size]).toEqual([[], 1]);
  replicas.update(onDisk("lost-disk"), ORDERS, UPDATE);
  expect([told(), replicas.unassigned.size]).toEqual([["first-id/0 leads, waits for 1,2"], 0]);
});

test("a replica of a lost disk that is deleted is no longer reported to the controller", () => {
  const { replicas, told } = started([onDisk("lost-disk")]);
  replicas.update(onDisk("lost-disk"), null, UPDATE);
  expect([told(), replicas.unassigned.size]).toEqual([[], 0]);
});

test.each(["AAAAAAAAAAAAAAAAAAAAAQ", "AAAAAAAAAAAAAAAAAAAAAA"])(
  "a new replica with the placeholder directory %s is used at once, and its disk is reported",
  (directoryId) => {
    const { replicas, told } = started([]);
    replicas.update(null, onDisk(directoryId), UPDATE);
    expect([told(), replicas.unassigned.size]).toEqual([["first-id/0 leads, waits for 1,2"], 1]);
  },
);

test("a replica in use still learns of a new leader while the metadata names another disk", () => {
  const { replicas, told } = expanding();
  replicas.update(ORDERS, { ...onDisk("other-disk"), leader_id: 2 }, UPDATE);
  expect(told()).toEqual(["first-id/0 follows 2"]);
});

test("after the session has ended, the broker neither leads nor proposes, whatever arrives", () => {
  const { replicas, told, answer } = expanding();
  replicas.end();
  expect([told(), replicas.unanswered.size]).toEqual([["first-id/0 follows -1"], 0]);
  replicas.end();
  answer("INELIGIBLE_REPLICA");
  replicas.update(ORDERS, null, UPDATE);
  expect(told()).toEqual([]);
  const idle = started().replicas;
  idle.end();
  expect(propose(idle, [1])).toBe(false);
});
