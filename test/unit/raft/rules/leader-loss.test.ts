/** When a follower gives up its leader, and how a replica finds the next one. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { DEFAULT_TIMING } from "../../../../src/raft/timeouts/timing.ts";
import { MAX_EPOCH } from "../../../../src/raft/transitions.ts";
import { fetchResponse } from "../lone-replica.ts";
import { follower, prospective, records, Scenario } from "./scenario.ts";

const NOT_LEADER = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
const BOOTSTRAP = { bootstrapServers: [{ host: "bootstrap", port: 9093 }] };
const APACHE_LEADER = { isApache: (id: number) => id === 3 };

/** The cause that the event log gives for the last change of role. */
function cause({ replica }: Scenario): string | undefined {
  return replica.takeRoleChanges().at(-1)?.cause;
}

test.each<[string, (voter: Scenario) => void]>([
  ["leader-unreachable", (voter) => voter.fail(voter.lastCall("fetch"))],
  ["leader-resigned", (voter) => voter.answerFetch(NOT_LEADER)],
  ["fetch-timeout", (voter) => voter.advance(2000)],
])("a follower starts an election within 4 ms after %s", (expected, lose) => {
  const voter = follower(APACHE_LEADER);
  lose(voter);
  expect(voter.msUntil("pre-vote")).toBeLessThanOrEqual(4);
  expect(cause(voter)).toBe(expected);
});

test("each response restarts the fetch timeout, and an Apache leader is not checked meanwhile", () => {
  const voter = follower(APACHE_LEADER);
  voter.advance(1999);
  voter.answerFetch();
  voter.advance(1999);
  expect([voter.confirmedLeaderId(), voter.takeConfirmLeaderCalls()]).toEqual([3, []]);
});

test("a follower gives up a leader that does not answer its check within 150 ms", () => {
  const voter = follower();
  voter.advance(649);
  expect(voter.confirmedLeaderId()).toBe(3);
  voter.advance(1);
  expect([voter.confirmedLeaderId(), cause(voter)]).toEqual([-1, "leader-silent"]);
});

test.each([
  ["still leads", {}, 3],
  ["has resigned", { leaderId: -1 }, -1],
  ["follows a newer leader", { leaderId: 2, leaderEpoch: 3 }, 2],
  ["answers from an older epoch", { leaderId: -1, leaderEpoch: 1 }, 3],
])("a follower acts on the check of a leader that %s", (_, response, leaderId) => {
  const voter = follower();
  voter.advance(500);
  voter.confirm(voter.takeConfirmLeaderCalls()[0]!, response);
  expect(voter.confirmedLeaderId()).toBe(leaderId);
});

test("an observer that has lost its leader asks the voters every 20 ms, and returns when one names it", () => {
  const observer = follower({ id: 4 });
  const asked = new Set<number>();
  for (let attempts = 0; attempts < 20; attempts++) {
    observer.fail(observer.lastCall("fetch"));
    expect(observer.msUntil("fetch")).toBe(20);
    asked.add(observer.lastCall("fetch").to);
  }
  expect([...asked].sort()).toEqual([1, 2, 3]);
  observer.answerFetch({ ...NOT_LEADER, currentLeader: { leaderId: 3, leaderEpoch: 2 } });
  expect(observer.sent()).toEqual(["fetch from 3 at 5"]);
  expect(observer.confirmedLeaderId()).toBe(3);
});

test("an observer takes no records from a replica that names no leader", () => {
  const observer = new Scenario({ id: 4 });
  observer.msUntil("fetch");
  observer.answerFetch({ currentLeader: { leaderId: -1, leaderEpoch: 2 }, records: records(5, 2) });
  expect(observer.msUntil("fetch")).toBe(20);
  expect(observer.log.endOffset).toBe(5);
});

test.each([
  ["stays with a leader that names itself", 3, 3],
  ["leaves a leader that names none", -1, -1],
])("after NOT_LEADER_OR_FOLLOWER an observer %s", (_, leaderId, followedId) => {
  const observer = follower({ id: 4 });
  observer.answerFetch({ ...NOT_LEADER, currentLeader: { leaderId, leaderEpoch: 2 } });
  expect(observer.confirmedLeaderId()).toBe(followedId);
  expect(observer.msUntil("fetch")).toBe(20);
});

test("a replica that knows no voters finds the leader and its address at a bootstrap server", () => {
  const observer = new Scenario({ ...BOOTSTRAP, voters: 0 });
  expect(observer.msUntil("fetch from -2")).toBe(20);
  const nodeEndpoints = [{ nodeId: 7, host: "leader", port: 9093 }];
  const response = { ...fetchResponse({ id: 7, epoch: 2 }, NOT_LEADER), nodeEndpoints };
  observer.respond<"fetch">(observer.lastCall("fetch"), response);
  expect(observer.sent()).toEqual(["fetch from 7 at 5"]);
  expect(observer.replica.endpointOf(7)?.host).toBe("leader");
});

test("a replica that knows neither voters nor bootstrap servers waits without a busy loop", () => {
  const observer = new Scenario({ voters: 0 });
  expect([observer.advance(10_000), observer.sent()]).toEqual([5, []]);
});

test("a voter asks a bootstrap server once per election timeout when its pre-votes get no response", () => {
  const voter = prospective(BOOTSTRAP);
  for (let timeouts = 0; timeouts < 2; timeouts++) {
    const waitMs = voter.msUntil("fetch from -2");
    expect(waitMs).toBeGreaterThanOrEqual(996);
    expect(waitMs).toBeLessThan(2000);
  }
});

test("a voter keeps asking a bootstrap server while it lacks the address of its leader", () => {
  const voter = follower(BOOTSTRAP);
  voter.announce(7, 3);
  voter.fail(voter.lastCall("fetch"));
  expect(voter.msUntil("fetch from -2")).toBe(0);
  for (let rounds = 0; rounds < 2; rounds++) expect(voter.msUntil("fetch")).toBeLessThan(200);
  for (const id of [2, 3]) voter.answerVote(id, { voteGranted: false });
  expect(voter.sent()).toEqual([]);
});

test("a fetch that fails after the request timeout is reported as a timeout", () => {
  const voter = follower({
    ...APACHE_LEADER,
    timing: { ...DEFAULT_TIMING, requestTimeoutMs: 900 },
  });
  voter.advance(900);
  voter.fail(voter.lastCall("fetch"));
  expect(cause(voter)).toBe("fetch-timeout");
});

test.each([
  ["beyond the last epoch", {}, MAX_EPOCH + 1],
  ["far ahead, in a mixed quorum", APACHE_LEADER, 10_003],
])("a follower ignores a leader %s, and retries its fetch", (_, setup, leaderEpoch) => {
  const voter = follower(setup);
  voter.answerFetch({ currentLeader: { leaderId: 2, leaderEpoch } });
  expect(voter.msUntil("fetch from 3")).toBe(20);
});

test.each([
  ["of an older epoch", {}, { leaderId: 3, leaderEpoch: 1 }],
  ["besides the one that it knows", { leaderId: 7 }, { leaderId: 3, leaderEpoch: 2 }],
])("an observer that looks for the leader ignores a leader %s", (_, stored, currentLeader) => {
  const observer = new Scenario({ id: 4, stored });
  observer.msUntil("fetch");
  observer.answerFetch({ ...NOT_LEADER, currentLeader });
  expect([observer.confirmedLeaderId(), observer.msUntil("fetch")]).toEqual([-1, 20]);
});

test("an anonymous replica reports for how long the quorum has named a leader before its own epoch", () => {
  const copy = follower({ isReadReplica: true, stored: { leaderEpoch: 9 } });
  const startMs = copy.nowMs;
  const hear = (leaderId: number, leaderEpoch: number) => {
    copy.answerFetch({ ...NOT_LEADER, currentLeader: { leaderId, leaderEpoch } });
    copy.msUntil("fetch");
    return copy.replica.fetchState.earlierLeader;
  };
  hear(0, 4);
  hear(-1, 5);
  expect(hear(0, 4)).toEqual({ epoch: 4, firstMs: startMs, lastMs: startMs + 40 });
  expect(hear(2, 5)).toEqual({ epoch: 5, firstMs: startMs + 60, lastMs: startMs + 60 });
  expect(hear(3, 9)).toBeNull();
});

test("an anonymous replica does not take a controller that refuses its fetch for the leader", () => {
  const copy = new Scenario({ ...BOOTSTRAP, voters: 0, isReadReplica: true });
  copy.msUntil("fetch");
  copy.respond<"fetch">(copy.lastCall("fetch"), { errorCode: ErrorCode.INVALID_REQUEST });
  copy.msUntil("fetch");
  const nodeEndpoints = [{ nodeId: 7, host: "leader", port: 9093 }];
  const response = { ...fetchResponse({ id: 7, epoch: 2 }, NOT_LEADER), nodeEndpoints };
  copy.respond<"fetch">(copy.lastCall("fetch"), response);
  expect(copy.replica.endpointOf(7)?.host).toBe("leader");
});

test("the event log gives the cause of each step from a start to a won election", () => {
  const voter = follower();
  voter.askVote();
  voter.msUntil("pre-vote");
  voter.answerVote(2, { voteGranted: true });
  voter.answerVote(2, { voteGranted: false });
  voter.msUntil("pre-vote");
  voter.answerVote(2, { voteGranted: true });
  voter.msUntil("pre-vote");
  for (let answers = 0; answers < 2; answers++) voter.answerVote(2, { voteGranted: true });
  expect(voter.replica.takeRoleChanges().map(({ role, cause }) => `${role}: ${cause}`)).toEqual([
    "follower: started",
    "unattached: higher-epoch",
    "prospective: election-timeout",
    "candidate: pre-vote-won",
    "prospective: election-lost",
    "candidate: pre-vote-won",
    "prospective: election-timeout",
    "candidate: pre-vote-won",
    "leader: election-won",
  ]);
});

test("a voter that knows where its leader is does not ask a bootstrap server when a fetch fails", () => {
  const voter = follower(BOOTSTRAP);
  voter.fail(voter.lastCall("fetch"));
  voter.advance(4);
  expect(voter.sent()).toEqual(["pre-vote to 2 in epoch 2", "pre-vote to 3 in epoch 2"]);
});

test.each([3, 0])(
  "a voter remembers its last contact with leader %i until it leads itself",
  (id) => {
    const voter = new Scenario();
    const { replica, nowMs } = voter;
    voter.announce(id, 2);
    voter.advance(100);
    voter.askVote();
    expect([replica.lastLeader, replica.leaderContactMs]).toEqual([{ id, epoch: 2 }, nowMs]);
    voter.lead();
    expect([replica.lastLeader, replica.leaderContactMs]).toEqual([{ id: 1, epoch: 4 }, null]);
  },
);

test("a follower does not give up its leader because one check has failed, but checks again", () => {
  const voter = follower();
  voter.advance(600);
  voter.fail(voter.takeConfirmLeaderCalls()[0]!);
  expect(voter.confirmedLeaderId()).toBe(3);
  voter.advance(600);
  expect([voter.confirmedLeaderId(), voter.takeConfirmLeaderCalls().length]).toEqual([3, 1]);
});

test("a voter that reaches none of the voters it knows follows the leader that a bootstrap server names", () => {
  const voter = new Scenario(BOOTSTRAP);
  voter.msUntil("fetch from");
  voter.answerFetch({ currentLeader: { leaderId: 2, leaderEpoch: 7 } });
  expect(voter.sent()).toEqual(["fetch from 2 at 5"]);
});
