/** The decisions on brokers return their changes of the sessions, and make none themselves. */

import { expect, it } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { BrokerSessions } from "../../../../src/state/brokers/broker-sessions.ts";
import type { BrokerChanges } from "../../../../src/state/brokers/session-change.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { decideBrokerHeartbeat, decideFenceExpiredBroker } from "./at-once.ts";

const TIMEOUT_MS = 9000;

/** Broker 1 leads two partitions. Its session has just expired. */
function cluster() {
  const state = clusterState([{ id: 1 }]);
  addTopic(state, { name: "t", topicId: uuid(1) }, { replicas: [1] }, { replicas: [1] });
  const broker = state.view().broker(1)!;
  const sessions = new BrokerSessions(TIMEOUT_MS);
  sessions.activate([broker], 0);
  const context = () => {
    return { sessions, nextOffset: state.endOffset, nowMs: TIMEOUT_MS, budget: new WorkBudget(1) };
  };
  const observed = () => ({
    sinceContactMs: sessions.sinceContactMs(broker, TIMEOUT_MS),
    isShuttingDown: sessions.isShuttingDown(broker),
    hasUnfinishedWork: sessions.hasUnfinishedWork,
    events: sessions.events.take().map(({ event }) => event),
  });
  /** Checks that deciding changes nothing, applies the decision, and returns what has changed. */
  const run = (decide: () => BrokerChanges | null) => {
    const before = observed();
    const decision = decide();
    expect(observed()).toEqual(before);
    expect(decide()).toEqual(decision);
    const records = sessions.apply(decision)?.records ?? [];
    if (records.length > 0) state.apply(...records);
    return observed();
  };
  const heartbeat = (wantShutDown: boolean) => {
    const request = {
      brokerId: 1,
      brokerEpoch: BigInt(broker.epoch),
      currentMetadataOffset: BigInt(state.endOffset - 1),
      wantFence: false,
      wantShutDown,
      offlineLogDirs: [],
      cordonedLogDirs: null,
    };
    return run(() => decideBrokerHeartbeat(request, state.view(), context()));
  };
  return {
    state,
    sessions,
    heartbeat,
    fenceExpired: () => run(() => decideFenceExpiredBroker(state.view(), context())),
  };
}

it("a fencing and the unfencing change the sessions only when they are applied", () => {
  const { fenceExpired, heartbeat } = cluster();
  expect(fenceExpired()).toMatchObject({ events: ["broker-fenced"] });
  expect(heartbeat(false)).toMatchObject({ sinceContactMs: 0, events: ["broker-unfenced"] });
});

it("a controlled shutdown changes the sessions only when it is applied", () => {
  const { heartbeat } = cluster();
  expect(heartbeat(true)).toMatchObject({ isShuttingDown: true });
  expect(heartbeat(true)).toMatchObject({ isShuttingDown: false, events: ["broker-fenced"] });
});
