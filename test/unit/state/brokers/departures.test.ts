/** The rules that hold while a broker's removal from its partitions takes several events. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { BrokerSessions } from "../../../../src/state/brokers/broker-sessions.ts";
import {
  decideFenceGoneBroker,
  decideNextDeparture,
} from "../../../../src/state/brokers/decide-broker-departure.ts";
import { decideBrokerHeartbeat } from "../../../../src/state/brokers/decide-broker-heartbeat.ts";
import { decideBrokerRegistration } from "../../../../src/state/brokers/decide-broker-registration.ts";
import type { BrokerChanges } from "../../../../src/state/brokers/session-change.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { NO_NODE_CONFIG } from "../../../../src/state/model/metadata-view.ts";
import { TopicRuleCache } from "../../../../src/state/partitions/topic-rules.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { addTopic, clusterState, dirOf, epochOf, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const topicId = uuid(1);
const LED = { replicas: [1, 2] };
const HEARTBEAT = {
  wantFence: false,
  wantShutDown: false,
  offlineLogDirs: [],
  cordonedLogDirs: null,
};
const REGISTRATION = {
  brokerId: 1,
  clusterId: "c",
  incarnationId: uuid(7),
  listeners: [],
  features: ["metadata.version", ELR_FEATURE, "kraft.version"].map((name) => ({
    name,
    minSupportedVersion: 0,
    maxSupportedVersion: 99,
  })),
  rack: null,
  isMigratingZkBroker: false,
  logDirs: [dirOf(1)],
};
const SHUT_DOWN = { wantShutDown: true };

/** Of three brokers, the last is fenced. By default an event handles one partition. */
function cluster(partitions: Parameters<typeof addTopic>[2][] = [LED, LED, LED], budgetUnits = 0) {
  const brokers = [{ id: 1, logDirs: [dirOf(1), uuid(50)] }, { id: 2 }, { id: 3, fenced: true }];
  const state = clusterState(brokers, { elr: true });
  addTopic(state, { name: "t", topicId, configs: { "min.insync.replicas": "2" } }, ...partitions);
  let sessions = new BrokerSessions(9000);
  const node = { ...NO_NODE_CONFIG, departures: () => sessions.departures };
  const view = () => new MetadataReader(state.store, state.endOffset - 1, null, node);
  const context = () => ({
    sessions,
    nextOffset: state.endOffset,
    nowMs: 0,
    budget: new WorkBudget(budgetUnits),
  });
  function apply<D extends BrokerChanges | null>(decision: D): D {
    if (decision?.records.length) state.apply(...decision.records);
    return sessions.apply(decision);
  }
  return {
    state,
    view,
    all: () => Array.from(view().partitions(topicId), ({ partition }) => partition),
    /** `lag` is the number of records that the broker has not fetched. */
    beat(brokerId: number, fields = {}, lag = 0) {
      const currentMetadataOffset = BigInt(state.endOffset - 1 - lag);
      const request = {
        ...HEARTBEAT,
        brokerId,
        brokerEpoch: epochOf(brokerId),
        currentMetadataOffset,
      };
      return apply(decideBrokerHeartbeat({ ...request, ...fields }, view(), context())).response;
    },
    register(previousBrokerEpoch: bigint) {
      const request = { ...REGISTRATION, previousBrokerEpoch };
      return apply(decideBrokerRegistration(request, view(), { ...context(), clusterId: "c" }))
        .response;
    },
    crash: () => apply(decideFenceGoneBroker(view(), view().broker(1)!, context())),
    finish() {
      while (sessions.departures.hasWork) apply(decideNextDeparture(view(), context()));
    },
    failOver() {
      sessions = new BrokerSessions(9000);
      sessions.activate(view().brokers(), 0);
    },
  };
}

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
  ["is out of sync", { ...LED, isr: [1] }],
  ["is fenced", { replicas: [1, 3] }],
  ["has lost its directory", { ...LED, directories: [dirOf(1), uuid(9)] }],
])("a broker that seems gone is not fenced early if its only successor %s", (_, partition) => {
  for (const budgetUnits of [0, 1000]) {
    const { view, all, crash, finish } = cluster([partition, LED, LED], budgetUnits);
    crash();
    finish();
    expect(all().map(({ leader }) => leader)).toEqual([1, 2, 2]);
    expect(view().broker(1)?.fenced).toBe(false);
  }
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
