/** When the leader accepts a change of the voters (KIP-853), and whose fetches then count. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { Voter } from "../../../../src/raft/membership/voter-set.ts";
import type { VoterChange } from "../../../../src/raft/voter-change.ts";
import { DIRECTORY, votersOf } from "../lone-replica.ts";
import { follower, leader, newLeader, type Scenario } from "./scenario.ts";

const [ONE, TWO, THREE, FOUR] = votersOf(4) as [Voter, Voter, Voter, Voter];
const STATIC = {
  bootstrapVoters: votersOf(3).map((voter) => ({ ...voter, directoryId: DIRECTORY[0]! })),
};
const { REQUEST_TIMED_OUT, VOTER_NOT_FOUND, DUPLICATE_VOTER, NOT_CONTROLLER } = ErrorCode;

function change(leading: Scenario, kind: VoterChange["kind"], voter: Voter) {
  return leading.act((replica) => replica.changeVoters({ kind, voter }, leading.nowMs));
}

/** Lets the replicas fetch from the end of the log, and returns the high watermark. */
function acknowledge(leading: Scenario, ...ids: number[]): number {
  for (const id of ids) leading.fetch(id, leading.log.endOffset, { maxWaitMs: 0 });
  return leading.replica.highWatermark;
}

const named = ({ id, directoryId }: Voter) => `${id} (directory ${directoryId})`;
const ALL = [ONE, TWO, THREE].map(named).join(", ");
const NEW_DISK = { ...TWO, directoryId: DIRECTORY[4]! };

test.each<[VoterChange["kind"], string, Voter, number, string]>([
  ["add", "a voter's ID on a new disk", NEW_DISK, DUPLICATE_VOTER, `set of voters ${ALL}.`],
  ["add", "a replica that has never fetched", FOUR, REQUEST_TIMED_OUT, "has not caught up"],
  ["remove", "an unknown replica", FOUR, VOTER_NOT_FOUND, `${named(FOUR)}: the voters are ${ALL}`],
  ["remove", "a voter's ID on another disk", NEW_DISK, VOTER_NOT_FOUND, "Cannot remove voter 2"],
  ["update", "a voter's ID on another disk", NEW_DISK, VOTER_NOT_FOUND, "Cannot update voter 2"],
  ["remove", "itself", ONE, NOT_CONTROLLER, "cannot remove itself"],
])("the leader refuses to %s %s, and appends nothing", (kind, _, voter, errorCode, reason) => {
  const leading = leader();
  const message = expect.stringContaining(reason);
  expect(change(leading, kind, voter)).toMatchObject({ errorCode, message });
  expect(leading.log.endOffset).toBe(8);
});

test("the only voter cannot be removed", () => {
  expect(change(leader({ voters: 1 }), "remove", ONE)).toMatchObject({
    errorCode: VOTER_NOT_FOUND,
    message: expect.stringContaining("it is the only voter"),
  });
});

test("the voters of a static quorum cannot be changed", () => {
  expect(change(leader(STATIC), "remove", THREE)?.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
});

test("only a leader changes the voters", () => {
  const voter = follower();
  voter.answerFetch({ highWatermark: 5n });
  expect(voter.replica.hasCommittedVoters).toBe(false);
  expect(() => change(voter, "remove", TWO)).toThrow("Cannot change the voters as follower");
});

test("a new voter raises the majority for its own record, and gets announcements when it stops fetching", () => {
  const leading = leader();
  acknowledge(leading, 4);
  leading.sent();
  expect(change(leading, "add", FOUR)).toBeNull();
  expect(leading.msUntil("beginQuorumEpoch to 4")).toBe(1000);
  expect([acknowledge(leading, 2), acknowledge(leading, 4)]).toEqual([8, 9]);
});

test.each([
  [2000, null],
  [2001, REQUEST_TIMED_OUT],
])("a new voter must have been caught up within the fetch timeout: %i ms ago", (ms, errorCode) => {
  const leading = leader();
  acknowledge(leading, 4);
  leading.advance(ms);
  acknowledge(leading, 2, 3);
  expect(change(leading, "add", FOUR)?.errorCode ?? null).toBe(errorCode);
});

test.each([
  ["has fetched only once, from behind", [5], REQUEST_TIMED_OUT],
  ["stays behind the high watermark that it was sent", [5, 5], REQUEST_TIMED_OUT],
  ["has reached that high watermark, although the log has grown", [5, 8], null],
])("a new voter must have the committed records: it %s", (_, offsets, errorCode) => {
  const leading = leader();
  for (const offset of offsets) {
    leading.fetch(4, offset, { lastEpoch: offset === 5 ? 2 : 3, maxWaitMs: 0 });
    leading.append();
    acknowledge(leading, 2, 3);
  }
  expect(change(leading, "add", FOUR)?.errorCode ?? null).toBe(errorCode);
});

test("a voter is not added while the new set would lack a running majority", () => {
  const leading = leader();
  leading.advance(2001);
  acknowledge(leading, 4);
  expect(change(leading, "add", FOUR)).toMatchObject({
    errorCode: REQUEST_TIMED_OUT,
    message: expect.stringContaining(`no majority: ${named(TWO)}, ${named(THREE)} must run`),
  });
});

test("removing one of two voters commits at once, together with the records before it", () => {
  const leading = leader({ voters: 2 });
  leading.append();
  expect(change(leading, "remove", TWO)).toBeNull();
  expect(leading.replica.highWatermark).toBe(10);
});

test("an update changes only the address of its voter, even if that voter is down", () => {
  const leading = newLeader();
  acknowledge(leading, 2);
  const moved = { ...THREE, endpoints: [{ name: "CONTROLLER", host: "moved", port: 9093 }] };
  expect(change(leading, "update", moved)).toBeNull();
  expect(leading.replica.voters()).toEqual([ONE, TWO, moved]);
  leading.fail(leading.lastCall("beginQuorumEpoch", 3));
  expect(leading.msUntil("beginQuorumEpoch to 3")).toBe(20);
});

test("after the upgrade of a static quorum, only fetches from the listed disks count", () => {
  const leading = leader(STATIC);
  leading.act((replica) => replica.upgradeVoters(votersOf(3), leading.nowMs));
  leading.fetch(2, 8, { directoryId: DIRECTORY[4]!, maxWaitMs: 0 });
  expect([leading.replica.kraftVersion, leading.replica.highWatermark]).toEqual([1, 6]);
  expect(leading.replica.keepsUp(THREE, leading.nowMs)).toBe(true);
  expect(acknowledge(leading, 2)).toBe(8);
});

test.each<[string, () => Scenario, Voter[]]>([
  ["before the first commit of the epoch", () => newLeader(STATIC), [ONE, TWO, THREE]],
  ["with fewer voters", () => leader(STATIC), [ONE, TWO]],
  ["with other voters", () => leader(STATIC), [ONE, TWO, FOUR]],
  ["a second time", () => leader(), [ONE, TWO, THREE]],
])("a quorum is not upgraded %s", (_, create, voters) => {
  const { replica, nowMs, log } = create();
  const { endOffset } = log;
  expect(() => replica.upgradeVoters(voters, nowMs)).toThrow(/upgrade/);
  expect(log.endOffset).toBe(endOffset);
});

test("a removed voter has left once it has not fetched for the fetch timeout", () => {
  const leading = leader();
  acknowledge(leading, 4);
  change(leading, "remove", THREE);
  const haveLeft = [2000, 1].map((ms) => {
    leading.advance(ms);
    acknowledge(leading, 2);
    return [THREE, FOUR].map((observer) => leading.replica.hasLeft(observer, leading.nowMs));
  });
  expect(haveLeft).toEqual([
    [false, false],
    [true, false],
  ]);
});

test("a removed voter has left as soon as its replacement fetches after it", () => {
  const leading = leader();
  const { directoryId } = NEW_DISK;
  change(leading, "remove", TWO);
  acknowledge(leading, 3, 2);
  leading.fetch(2, 9, { directoryId });
  expect(change(leading, "add", NEW_DISK)).toBeNull();
  expect(leading.replica.hasLeft(TWO, leading.nowMs)).toBe(false);
  leading.advance(1);
  leading.fetch(2, 10, { directoryId });
  expect(leading.replica.hasLeft(TWO, leading.nowMs)).toBe(true);
});

test("only the leader knows that a removed voter has left, even one that has never fetched from it", () => {
  const leading = newLeader();
  acknowledge(leading, 2);
  change(leading, "remove", THREE);
  expect(leading.replica.hasLeft(THREE, leading.nowMs)).toBe(true);
  leading.announce(2, 4);
  expect(leading.replica.hasLeft(THREE, leading.nowMs)).toBe(false);
});
