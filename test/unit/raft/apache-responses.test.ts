/**
 * An Apache voter accepts the requests of voters from any broker, and repeats their content in its
 * responses.
 */

import { expect, test } from "vitest";
import { MAX_EPOCH } from "../../../src/raft/transitions.ts";
import { LoneReplica, voteResponse } from "./lone-replica.ts";

const APACHE = 2;
const QUORATE = 3;

/** Replica 1 after a voter has refused its pre-vote, and has named a leader at port 666. */
function afterResponse(from: number, leaderId: number, leaderEpoch: number, isMixed = true) {
  const lone = new LoneReplica(1, 3);
  if (isMixed) lone.apacheIds.add(APACHE);
  const nodeEndpoints = [{ nodeId: leaderId, host: "broker", port: 666 }];
  for (;;) {
    lone.advance(20);
    const send = lone.takeCalls().find(({ api, to }) => api === "vote" && to === from);
    if (send === undefined) continue;
    lone.respond<"vote">(send, { ...voteResponse({ leaderId, leaderEpoch }), nodeEndpoints });
    return lone.replica;
  }
}

test("beside an Apache voter, a voter takes no address from a response", () => {
  expect(afterResponse(APACHE, QUORATE, 5, false).endpointOf(QUORATE)?.port).toBe(666);
  expect(afterResponse(APACHE, QUORATE, 5).endpointOf(QUORATE)?.port).toBe(29093);
  expect(afterResponse(APACHE, 9, 5).endpointOf(9)).toBeNull();
});

test.each([
  { from: APACHE, leaderId: -1, epoch: 10_000, learned: 10_000 },
  { from: APACHE, leaderId: -1, epoch: MAX_EPOCH, learned: 0 },
  { from: APACHE, leaderId: QUORATE, epoch: 10_001, learned: 0 },
  { from: APACHE, leaderId: APACHE, epoch: 50_000, learned: 50_000 },
  { from: QUORATE, leaderId: -1, epoch: 50_000, learned: 50_000 },
])(
  "epoch $epoch with leader $leaderId in a response of voter $from leads to epoch $learned",
  ({ from, leaderId, epoch, learned }) => {
    expect(afterResponse(from, leaderId, epoch).epoch).toBe(learned);
  },
);
