/** The voters change one at a time, and apply when they are appended. */

import { expect, test } from "vitest";
import type { ReplicaView } from "../../world/observation.ts";
import { broken, loggedVoters, view } from "../histories.ts";
import { VoterSets } from "./voter-sets.ts";

/**
 * The leader of an epoch that starts at offset 10 has added 4 at offset 12, and removed 2 at
 * offset 15.
 */
function observe(overrides: Partial<ReplicaView>): void {
  const voterSets = [
    loggedVoters(0, [1, 2, 3]),
    loggedVoters(12, [1, 2, 3, 4]),
    loggedVoters(15, [1, 3, 4]),
  ];
  const leader = { role: "leader", epochStartOffset: 10, highWatermark: 13, voters: [1, 3, 4] };
  new VoterSets().onReplica(view({ ...leader, voterSets, ...overrides }));
}

test("a change after the commit of the previous one is accepted", () => {
  observe({});
});

test("a follower and a new leader may not know that earlier changes are committed", () => {
  observe({ role: "follower", epochStartOffset: -1, highWatermark: -1 });
  observe({ epochStartOffset: 16, highWatermark: -1 });
});

test.each([
  [{ voters: [1, 2, 3, 4] }, "1 uses the voters 1,2,3,4, its log has 1,3,4"],
  [{ highWatermark: 12 }, "1 changes the voters at offset 15 before those at 12 are committed"],
  [
    { epochStartOffset: 13 },
    "1 changes the voters at offset 15 before it has committed in its epoch",
  ],
  [
    { voterSets: [loggedVoters(0, [1, 2, 3]), loggedVoters(12, [1, 3, 4])] },
    "1 changes the voters at offset 12 by more than one",
  ],
])("%j is reported", (overrides, fact) => {
  expect(broken(() => observe(overrides))).toEqual(["voter-sets", fact]);
});
