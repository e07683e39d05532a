/** A committed batch must be on the disks of a majority. */

import { beforeEach, expect, test } from "vitest";
import type { ReplicaView } from "../../world/observation.ts";
import { broken, committedOf, loggedVoters, logOf, type TestLog, view } from "../histories.ts";
import { CommittedOnMajority } from "./committed-on-majority.ts";

const LOG = logOf(1, 1, 1);
const LEADER = view({ id: 1, role: "leader", log: LOG, highWatermark: 3 });

let invariant: CommittedOnMajority;

/** The leader of three voters has three records on its disk. */
beforeEach(() => {
  invariant = new CommittedOnMajority();
  invariant.onReplica(LEADER);
});

function follower(id: number, log: TestLog, overrides: Partial<ReplicaView> = {}): void {
  invariant.onReplica(view({ id, log, ...overrides }));
}

function commitLast(by: ReplicaView = LEADER): void {
  invariant.onCommitted(committedOf(LOG, 2), by);
}

test("a batch on the disks of two of three voters is accepted", () => {
  follower(2, logOf(1, 1, 1));
  follower(3, logOf(1));
  commitLast();
});

test("a sole voter is a majority", () => {
  commitLast(view({ role: "leader", voters: [1], log: LOG, highWatermark: 3 }));
});

test("a committed batch that only the leader has on disk is reported", () => {
  follower(2, logOf(1, 1));
  expect(broken(commitLast)).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 1 of 3 has on disk",
  ]);
});

test("a batch that a follower has written but not synced does not count", () => {
  follower(2, logOf(1, 1, 1), { durableEndOffset: 2 });
  expect(broken(commitLast)).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 1 of 3 has on disk",
  ]);
});

test("a batch that the leader itself has not synced does not count", () => {
  invariant.onReplica(view({ role: "leader", log: LOG, highWatermark: 3, durableEndOffset: 2 }));
  expect(broken(commitLast)).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only none of 3 has on disk",
  ]);
});

test("another batch at the same offset does not count", () => {
  follower(2, logOf(1, 1, { epoch: 1, checksum: 9 }));
  follower(3, logOf(1, 1, 2));
  expect(broken(commitLast)).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 1 of 3 has on disk",
  ]);
});

test("the disks of observers, and of a leader that is not a voter, do not count", () => {
  const voters = [2, 3, 4];
  for (const id of [2, 5, 6]) follower(id, logOf(1, 1, 1), { voters });
  const leader = view({ role: "leader", voters, log: LOG, highWatermark: 3 });
  expect(broken(() => commitLast(leader))).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 2 of 3 has on disk",
  ]);
});

test("the voters at a batch or later ones must have it, and earlier ones do not count", () => {
  const after = (offset: number) => {
    const voterSets = [loggedVoters(-1, [1]), loggedVoters(offset, [1, 2])];
    return view({ role: "leader", voterSets, log: LOG, highWatermark: 3 });
  };
  commitLast(after(3));
  expect(broken(() => commitLast(after(2)))).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 1 of 2 has on disk",
  ]);
});

test("a lost disk counts for the batches that it held", () => {
  follower(2, logOf(1, 1, 1));
  follower(2, logOf(), { instance: 2, hasLostDisk: true });
  commitLast();
});

test("a lost disk does not count for later batches", () => {
  follower(2, logOf(1, 1));
  follower(2, logOf(1, 1, 1), { instance: 2, hasLostDisk: true });
  expect(broken(commitLast)).toEqual([
    "committed-on-majority",
    "1 commits offset 2, which only 1 of 3 has on disk",
  ]);
});

test("a log that a voter has lost counts only for the batches that it held, and only once", () => {
  invariant.onWritesLost({ id: 2, entries: logOf(1, 1).entries, isNoticed: true });
  invariant.onWritesLost({ id: 1, entries: LOG.entries, isNoticed: true });
  follower(2, logOf());
  expect(broken(commitLast)[0]).toBe("committed-on-majority");
  invariant.onWritesLost({ id: 2, entries: LOG.entries, isNoticed: true });
  commitLast();
});
