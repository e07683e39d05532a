/** When a follower gives up its leader, and how a replica finds the next one. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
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
