/** An operator chooses the leader of an offline partition. Losing messages needs consent. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { complete } from "../../../../src/base/steps.ts";
import { LeaderRecoveryState } from "../../../../src/state/model/metadata-view.ts";
import { decideChosenLeader } from "../../../../src/state/partitions/decide-chosen-leader.ts";
import { PolicyCheck } from "../../../../src/state/policies/policy-check.ts";
import { readingPolicies } from "../../../../src/state/policies/policy-set.ts";
import type { TopicTotals } from "../../../../src/state/policies/topic-totals.ts";
import { addTopic, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const { NONE, POLICY_VIOLATION, ELECTION_NOT_NEEDED, ELIGIBLE_LEADERS_NOT_AVAILABLE } = ErrorCode;
const topicId = uuid(1);
const CONSENT = { acceptsDataLoss: true };

/** Broker 1 was the last in sync. It is fenced, like broker 5. Broker 4 has no replica. */
function offline(fields = {}, elr = false) {
  const brokers = [1, 2, 3, 4, 5].map((id) => ({ id, fenced: id === 1 || id === 5 }));
  const state = clusterState(brokers, { elr });
  const inSync = elr ? { isr: [], eligibleLeaderReplicas: [1], lastKnownElr: [1] } : { isr: [1] };
  addTopic(
    state,
    { name: "t", topicId },
    { replicas: [1, 2, 3], leader: -1, ...inSync, ...fields },
  );
  /** Returns the error code. `endOffsets` are those of the brokers 1, 2 and 3. */
  function choose(leaderId: number, { acceptsDataLoss = false, endOffsets = [] as number[] } = {}) {
    const view = state.view();
    const context = { totals: {} as TopicTotals, timeMs: 1000, isHidden: () => false };
    const policies = new PolicyCheck(view, complete(readingPolicies(view)), context);
    const logEnds = endOffsets.map((endOffset, i) => ({ brokerId: i + 1, endOffset }));
    const partitions = [{ topic: "t", partitionIndex: 0, logEnds }];
    const choice = { leaderId, acceptsDataLoss, partitions };
    const { records, response } = complete(decideChosenLeader(choice, view, policies));
    const errorCode = response.results[0]?.errorCode;
    if (errorCode === NONE) state.apply(...records);
    else expect(records).toEqual([]);
    return errorCode;
  }
  return { state, choose, partition: () => state.view().partition(topicId, 0) };
}

test.each([false, true])("the chosen replica leads alone, and must recover (ELR: %s)", (elr) => {
  const { choose, partition } = offline({}, elr);
  expect([choose(3), choose(3, CONSENT)]).toEqual([POLICY_VIOLATION, NONE]);
  const leaderRecoveryState = LeaderRecoveryState.RECOVERING;
  expect(partition()).toMatchObject({
    leader: 3,
    leaderEpoch: 4,
    isr: [3],
    elr: [],
    leaderRecoveryState,
  });
  expect(choose(2, CONSENT)).toBe(ELECTION_NOT_NEEDED);
});

test.each([
  ["has the longest log", [0, 10, 20], NONE],
  ["has a shorter log than another replica", [0, 20, 10], POLICY_VIOLATION],
  ["has the longest log, but left the ISR earlier", [5, 10, 20], POLICY_VIOLATION],
])("whether a choice needs consent if the leader %s", (_, endOffsets, errorCode) => {
  expect(offline().choose(3, { endOffsets })).toBe(errorCode);
});

test("a protected topic loses messages only with both consent and its own current exemption", () => {
  const { state, choose } = offline();
  const policy = { name: "p", patternType: "LITERAL", pattern: "t", action: "block" };
  state.apply(
    record("topicPolicy", { ...policy, deletionProtection: true }),
    record("topicExemption", { topicId, expirationMs: 1000 }),
    record("topicExemption", { topicId: uuid(2), expirationMs: 1001 }),
  );
  expect(choose(3, CONSENT)).toBe(POLICY_VIOLATION);
  state.apply(record("topicExemption", { topicId, expirationMs: 1001 }));
  expect([choose(3), choose(3, CONSENT)]).toEqual([POLICY_VIOLATION, NONE]);
});

test("even with consent, neither a fenced broker nor a failed directory can lead", () => {
  const { choose } = offline({ directories: [dirOf(1), uuid(9), dirOf(3)] });
  for (const id of [1, 2, 5]) expect(choose(id, CONSENT)).toBe(ELIGIBLE_LEADERS_NOT_AVAILABLE);
});

test("a partition restarts empty only without a usable replica, and keeps its best replica", () => {
  expect(offline().choose(4, CONSENT)).toBe(POLICY_VIOLATION);
  const { choose, partition } = offline({ replicas: [5, 1] });
  expect([choose(4), choose(4, CONSENT)]).toEqual([POLICY_VIOLATION, NONE]);
  expect(partition()).toMatchObject({ leader: 4, replicas: [4, 1], isr: [4] });
});

test("choosing the target of a reassignment completes it", () => {
  const moving = { replicas: [2, 1], addingReplicas: [2], removingReplicas: [1] };
  const { choose, partition } = offline(moving);
  choose(2, CONSENT);
  expect(partition()).toMatchObject({ leader: 2, replicas: [2], addingReplicas: [] });
});
