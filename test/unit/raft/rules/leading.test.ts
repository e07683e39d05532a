/** What a leader writes at the start of its epoch, how it announces itself, and when it resigns. */

import { expect, test } from "vitest";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { votersBatch } from "../../regress/voters-batch.ts";
import { votersOf } from "../lone-replica.ts";
import { follower, leader, newLeader, type Scenario, type Setup } from "./scenario.ts";

/** A new leader whose log already lists the voters, at offset 0. */
function reelected(setup: Setup = {}): Scenario {
  const log = new MemoryLog();
  log.append(votersBatch(votersOf(setup.voters ?? 3)));
  return newLeader({ ...setup, log, epochs: [] });
}

const listener = (name: string, host: string) => ({ name, host, port: 29091 });
const LISTED = listener("CONTROLLER", "127.0.0.1");
const MOVED = listener("CONTROLLER", "moved");
const EXTERNAL = listener("EXTERNAL", "public");

test.each([[[]], [[LISTED]], [[MOVED]]])(
  "a leader that can be reached at its listed address does not write the voters again: it advertises %j",
  (advertised) => {
    expect(reelected({ advertised }).log.endOffset).toBe(2);
  },
);

test.each<[string, Setup, object[]]>([
  ["keeps an address that works", {}, [LISTED, EXTERNAL]],
  ["replaces an address that it has left", { hasMoved: () => true }, [MOVED, EXTERNAL]],
  ["replaces its address if it is the only voter", { voters: 1 }, [MOVED, EXTERNAL]],
])("a leader writes its new listeners to the voters, and %s", (_, setup, endpoints) => {
  const { replica, voters } = reelected({ advertised: [MOVED, EXTERNAL], ...setup });
  expect(replica.voters()).toEqual([{ ...voters[0], endpoints }, ...voters.slice(1)]);
});

test("only a leader appends records", () => {
  const voter = follower();
  expect(() => voter.append()).toThrow("Cannot append as follower");
  expect(voter.log.endOffset).toBe(5);
});

test("a failed announcement is retried after pauses that double", () => {
  const elected = newLeader();
  const pausesMs = [1, 2, 3].map(() => {
    elected.fail(elected.lastCall("beginQuorumEpoch", 2));
    return elected.msUntil("beginQuorumEpoch to 2");
  });
  expect(pausesMs).toEqual([20, 40, 80]);
});

test.each([
  [undefined, [4, 3, 2, 5]],
  [2, [2, 4, 3, 5]],
  [3, [3, 4, 2, 5]],
  [5, [5, 4, 3, 2]],
])("a resigning leader prefers its successor (%s), and then the longest logs", (successor, ids) => {
  const resigning = newLeader({ voters: 5 });
  resigning.fetch(2, 0);
  resigning.fetch(3, 5, { lastEpoch: 2 });
  resigning.fetch(4, 8);
  resigning.act((replica) => replica.resign(resigning.nowMs, successor));
  const { topics } = resigning.lastCall("endQuorumEpoch").body as RequestOf<"endQuorumEpoch">;
  const { preferredCandidates } = topics[0]!.partitions[0]!;
  expect(preferredCandidates.map(({ candidateId }) => candidateId)).toEqual(ids);
});

/**
 * Calls `fetch` once a second with the number of that second. Returns after how many seconds the
 * leader has resigned because it commits nothing, or null if it still leads after ten.
 */
function secondsUntilStall(leading: Scenario, fetch: (second: number) => void): number | null {
  for (let second = 1; second <= 10; second++) {
    fetch(second);
    leading.advance(1000);
    if (leading.replica.isLeader) continue;
    expect(leading.replica.takeRoleChanges().at(-1)?.cause).toBe("commit-stalled");
    return second;
  }
  return null;
}

test("a leader resigns 6 s after an append that its voters fetch but never acknowledge", () => {
  const leading = leader();
  expect(secondsUntilStall(leading, () => leading.fetch(2, 8))).toBeNull();
  const seconds = secondsUntilStall(leading, () => {
    leading.append();
    leading.fetch(2, 8);
  });
  expect(seconds).toBe(6);
});

test("a leader does not resign while a voter that it needs is catching up", () => {
  const epochs = Array.from({ length: 10 }, () => 2);
  const elected = newLeader({ epochs });
  const catchUp = (second: number) => elected.fetch(2, second, { lastEpoch: 2 });
  expect(secondsUntilStall(elected, catchUp)).toBeNull();
});

test("a leader does not resign under a load that always leaves a record uncommitted", () => {
  const leading = leader();
  leading.append();
  const acknowledge = () => leading.fetch(2, leading.append());
  expect(secondsUntilStall(leading, acknowledge)).toBeNull();
});

test("the progress of a minority does not keep a leader that cannot commit", () => {
  const leading = leader({ voters: 5 });
  const seconds = secondsUntilStall(leading, () => {
    leading.fetch(2, leading.append() + 1);
    leading.fetch(3, 8);
  });
  expect(seconds).toBe(6);
});

test("a voter that is told to truncate is alive, and keeps the leader in office", () => {
  const leading = leader();
  expect(secondsUntilStall(leading, () => leading.fetch(2, 20))).toBeNull();
});
