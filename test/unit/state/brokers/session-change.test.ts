/** The decisions on brokers return their changes of the sessions, and make none themselves. */

import { expect, it } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { BrokerSessions } from "../../../../src/state/brokers/broker-sessions.ts";
import {
  decideFenceStaleBroker,
  decideNextDeparture,
} from "../../../../src/state/brokers/decide-broker-departure.ts";
import { decideBrokerHeartbeat } from "../../../../src/state/brokers/decide-broker-heartbeat.ts";
import { decideUnregisterBroker } from "../../../../src/state/brokers/decide-unregister-broker.ts";
import type { BrokerChanges } from "../../../../src/state/brokers/session-change.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";

const TIMEOUT_MS = 9000;

/**
 * Broker 1 leads two partitions, and each decision has the budget for one of them. Its session has
 * just expired.
 */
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
    isDeparting: sessions.departures.isBrokerDeparting(1),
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
    fenceStale: () => run(() => decideFenceStaleBroker(state.view(), context())),
    continueRemoval: () => run(() => decideNextDeparture(state.view(), context())),
  };
}

it("a fencing in two steps and the unfencing change the sessions only when they are applied", () => {
  const { fenceStale, continueRemoval, heartbeat } = cluster();
  expect(fenceStale()).toMatchObject({ isDeparting: true, events: [] });
  expect(continueRemoval()).toMatchObject({ isDeparting: false, events: ["broker-fenced"] });
  expect(heartbeat(false)).toMatchObject({ sinceContactMs: 0, events: ["broker-unfenced"] });
});

it("a heartbeat cancels the fencing of an expired session only when it is applied", () => {
  const { fenceStale, heartbeat } = cluster();
  fenceStale();
  expect(heartbeat(false)).toMatchObject({
    isDeparting: false,
    hasUnfinishedWork: true,
    events: [],
  });
});

it("a controlled shutdown changes the sessions only when its steps are applied", () => {
  const { continueRemoval, heartbeat } = cluster();
  expect(heartbeat(true)).toMatchObject({ isShuttingDown: true, isDeparting: true });
  expect(continueRemoval()).toMatchObject({ isShuttingDown: true, isDeparting: false });
  expect(heartbeat(true)).toMatchObject({ isShuttingDown: false, events: ["broker-fenced"] });
});

it("a broker is departing from the first part of UnregisterBroker to the last", () => {
  const { state, sessions } = cluster();
  const context = { budget: new WorkBudget(1) };
  const parts = decideUnregisterBroker({ brokerId: 1 }, () => state.view(), context);
  const departing: boolean[] = [];
  for (const records of sessions.applyParts(parts)) {
    state.apply(...records);
    departing.push(sessions.departures.isBrokerDeparting(1));
  }
  expect(departing).toEqual([true]);
  expect(sessions.departures.isBrokerDeparting(1)).toBe(false);
});

it("a fenced broker is not unfenced between the parts of UnregisterBroker", () => {
  const { state, sessions, fenceStale, continueRemoval, heartbeat } = cluster();
  fenceStale();
  continueRemoval();
  const context = { budget: new WorkBudget(0) };
  const parts = decideUnregisterBroker({ brokerId: 1 }, () => state.view(), context);
  const fenced: unknown[] = [];
  for (const records of sessions.applyParts(parts)) {
    if (records.length > 0) state.apply(...records);
    heartbeat(false);
    fenced.push(state.view().broker(1)?.fenced);
  }
  expect(fenced).toEqual([true]);
});
