/** The rules that hold while a broker's removal from its partitions takes several events. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { TopicRuleCache } from "../../../../src/state/partitions/topic-rules.ts";
import { dirOf, epochOf, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";
import { cluster, LED, SHUT_DOWN, topicId } from "./departing-cluster.ts";

test.each([
  ["a fencing", { wantFence: true }, { fenced: true }],
  ["a directory failure", { offlineLogDirs: [dirOf(1)] }, { logDirs: [uuid(50)] }],
])("%s bars the broker from leading at once, but is recorded last", (_, report, recorded) => {
  const { view, all, beat, finish } = cluster();
  expect(beat(1, report).isFenced).toBe(false);
  expect(view().broker(1)).not.toMatchObject(recorded);
  const { isAcceptable } = new TopicRuleCache(view()).changeRules(topicId, all()[0]!);
  expect([1, 2].filter(isAcceptable)).toEqual([2]);
  finish();
  expect(view().broker(1)).toMatchObject(recorded);
  expect(all()).toMatchObject(Array(3).fill({ leader: 2, isr: [2] }));
});

test.each([false, true])(
  "a broker may stop only when the others have fetched its last move (failover: %s)",
  (failsOver) => {
    const { beat, finish, failOver } = cluster([{ replicas: [2, 1] }, LED, LED]);
    beat(1, SHUT_DOWN);
    beat(2);
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(false);
    finish();
    if (failsOver) failOver();
    beat(2, {}, 1);
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(false);
    finish();
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(false);
    beat(2);
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(true);
  },
);

test("a new controller also waits for moves that its predecessor completed in one event", () => {
  const { beat, failOver } = cluster([LED], 1000);
  beat(1, SHUT_DOWN);
  failOver();
  beat(2, {}, 1);
  expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(false);
});

test.each([
  [epochOf(1), [1]],
  [epochOf(1) - 1n, []],
  [epochOf(1) + 1n, []],
  [-1n, []],
])("only a clean shutdown in its last epoch keeps a broker in the ELRs: %s", (epoch, elr) => {
  const eligible = { ...LED, leader: 2, isr: [2], eligibleLeaderReplicas: [1] };
  const { all, beat, register, finish } = cluster([eligible, LED, LED]);
  expect(register(epoch)).toEqual({ errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION });
  expect(beat(1)).toEqual({ errorCode: ErrorCode.STALE_BROKER_EPOCH });
  finish();
  expect(register(epoch)).toHaveProperty("brokerEpoch");
  expect(all()).toMatchObject(Array(3).fill({ isr: [2], elr }));
});

test("a broker returns if the process that claimed its ID does not register after the removal", () => {
  const { view, all, beat, register, finish } = cluster();
  register(-1n);
  finish();
  expect([view().broker(1)?.fenced, beat(1).isFenced]).toEqual([true, false]);
  expect(new TopicRuleCache(view()).changeRules(topicId, all()[0]!).isAcceptable(1)).toBe(true);
});

test("a heartbeat does not cancel an unfinished fencing that the broker has requested", () => {
  const { view, beat, finish } = cluster();
  beat(1, { wantFence: true });
  beat(1);
  finish();
  expect(view().broker(1)?.fenced).toBe(true);
});

test("the unfinished fencing of a broker does not reach its next process", () => {
  const { state, view, beat, finish } = cluster();
  beat(1, { wantFence: true });
  state.apply(record("registerBroker", { brokerId: 1, brokerEpoch: 2000n, fenced: false }));
  finish();
  expect(view().broker(1)?.fenced).toBe(false);
});

test("a broker in maintenance leads if the partition would otherwise go offline", () => {
  const { state, all, beat, finish } = cluster([LED]);
  state.apply(record("brokerMaintenance", { brokerId: 2, state: "drained", holder: "h" }));
  beat(1, { wantFence: true });
  finish();
  expect(all()).toMatchObject([{ leader: 2 }]);
});
