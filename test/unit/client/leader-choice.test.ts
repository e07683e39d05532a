/** Which leader `quorate election unclean` chooses for each kind of evidence. */

import { expect, test } from "vitest";
import { chooseLeader } from "../../../cli/elections/leader-choice.ts";
import type { ReplicaEvidence } from "../../../src/state/partitions/replica-evidence.ts";

/**
 * The brokers 1, 2, ... in the order in which they left the ISR. "together" joins the one before.
 */
function replicasOf(text: string): ReplicaEvidence[] {
  return text.split(", ").map((words, i) => {
    const [digits] = /\d+/.exec(words) ?? [];
    return {
      brokerId: i + 1,
      syncOrder: words.includes("together") ? i : i + 1,
      isEmptied: words.includes("emptied"),
      isAvailable: !words.includes("down"),
      isRestored: words.includes("restored"),
      endOffset: digits === undefined ? undefined : Number(digits),
    };
  });
}

function choose(text: string, acceptsUnknownSizes: boolean): number | string {
  const choice = chooseLeader(replicasOf(text), acceptsUnknownSizes);
  return typeof choice === "number" ? choice : choice.kind;
}

test.each([
  ["a wiped leader", "100, 200, emptied 0", 2],
  ["a leader whose data was moved", "100, emptied 1000", 2],
  ["moved data that equals the survivor's", "100, emptied 100", 2],
  [
    "an incomplete copy that has overtaken the survivor",
    "emptied 500, 100, emptied 0",
    "undecided",
  ],
  ["an incomplete copy of the leader", "100, emptied 50", "undecided"],
  ["an incomplete copy of an earlier follower", "emptied 50, 100, emptied 0", 2],
  ["moved data and a survivor that is down", "down, emptied 1000", "unavailable"],
  ["moved data and a survivor without an offset", "unknown, emptied 1000", "undecided"],
  ["a longer log that may have diverged", "900, 200, emptied 0", "undecided"],
  ["a later survivor that is down", "100, down, emptied 0", "unavailable"],
  ["an earlier survivor that is down", "down, 200, emptied 0", 2],
  ["an empty log beside an earlier survivor that is down", "down, 0, emptied 0", "unavailable"],
  ["survivors that left the ISR together", "100, together 200, emptied 0", 2],
  ["a later replica that was erased unnoticed", "100, 0", 1],
  ["a wiped leader whose only survivor is down", "down, emptied 0", "unavailable"],
  ["only emptied replicas", "emptied 70, emptied 0", 1],
  ["no messages at all", "0, 0, emptied 0", 2],
  ["survivors without offsets", "unknown, unknown", 2],
  ["an equally long log that may have diverged", "200, 200 down", "unavailable"],
  ["equal logs in a restored ISR", "restored 100, restored together 100", 1],
  [
    "a restored ISR with a member that is down",
    "restored 100, restored together down",
    "restored-absent",
  ],
  ["a replica that may have caught up after the backup", "down, restored 100", "restored-absent"],
  [
    "a restored ISR without a running broker",
    "restored down, restored together down",
    "restored-absent",
  ],
  ["no running broker", "down, down", "no-replica"],
])("%s (%s) gives %s, also if an unproven leader is accepted", (_, replicas, expected) => {
  expect([choose(replicas, false), choose(replicas, true)]).toEqual([expected, expected]);
});

test.each([
  ["brokers without offsets", "unknown, unknown, emptied", 2],
  ["an emptied replica that is down", "100, emptied down", 1],
  ["a survivor that is down and left the ISR with another", "100, together down, emptied 0", 1],
])("%s (%s) gives %s only if an unproven leader is accepted", (_, replicas, expected) => {
  expect([choose(replicas, false), choose(replicas, true)]).toEqual(["unmeasured", expected]);
});

test.each([
  ["restored 200, restored together 100", 1],
  ["restored 100, restored together 200", 2],
  ["unknown, restored", 2],
])("a restored ISR (%s) gives %s only if that risk is accepted", (replicas, expected) => {
  expect([choose(replicas, false), choose(replicas, true)]).toEqual([
    "restored-unproven",
    expected,
  ]);
});
