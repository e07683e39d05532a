/** What happens to a broker's partitions when it shuts down, restarts or is fenced. */

import { expect, test } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { BrokerSessions } from "../../../../src/state/brokers/broker-sessions.ts";
import type { BrokerChanges } from "../../../../src/state/brokers/session-change.ts";
import {
  addTopic,
  clusterState,
  dirOf,
  epochOf,
  registrationRequest,
  uuid,
} from "../cluster-state.ts";
import { record } from "../records.ts";
import { decideBrokerHeartbeat, decideBrokerRegistration } from "./at-once.ts";

const topicId = uuid(1);
const LED = { replicas: [1, 2] };
const HEARTBEAT = {
  wantFence: false,
  wantShutDown: false,
  offlineLogDirs: [],
  cordonedLogDirs: null,
};
const SHUT_DOWN = { wantShutDown: true };

/** Of three brokers, the last is fenced. */
function cluster(partitions: Parameters<typeof addTopic>[2][]) {
  const brokers = [{ id: 1, logDirs: [dirOf(1), uuid(50)] }, { id: 2 }, { id: 3, fenced: true }];
  const state = clusterState(brokers, { elr: true });
  addTopic(state, { name: "t", topicId, configs: { "min.insync.replicas": "2" } }, ...partitions);
  let sessions = new BrokerSessions(9000);
  const view = () => state.view();
  const context = () => ({
    sessions,
    nextOffset: state.endOffset,
    nowMs: 0,
    budget: new WorkBudget(),
  });
  function apply<D extends BrokerChanges | null>(decision: D): D {
    if (decision?.records.length) state.apply(...decision.records);
    return sessions.apply(decision);
  }
  return {
    state,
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
      const request = registrationRequest({ previousBrokerEpoch });
      return apply(
        decideBrokerRegistration(request, view(), { ...context(), clusterId: "cluster" }),
      ).response;
    },
    failOver() {
      sessions = new BrokerSessions(9000);
      sessions.activate(view().brokers(), 0);
    },
  };
}

test.each([false, true])(
  "a broker may stop only when the others have fetched its last move (failover: %s)",
  (failsOver) => {
    const { beat, failOver } = cluster([{ replicas: [2, 1] }, LED, LED]);
    beat(1, SHUT_DOWN);
    if (failsOver) failOver();
    beat(2, {}, 1);
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(false);
    beat(2);
    expect(beat(1, SHUT_DOWN).shouldShutDown).toBe(true);
  },
);

test.each([
  [epochOf(1), [1]],
  [epochOf(1) - 1n, []],
  [epochOf(1) + 1n, []],
  [-1n, []],
])("only a clean shutdown in its last epoch keeps a broker in the ELRs: %s", (epoch, elr) => {
  const eligible = { ...LED, leader: 2, isr: [2], eligibleLeaderReplicas: [1] };
  const { all, register } = cluster([eligible, LED, LED]);
  expect(register(epoch)).toHaveProperty("brokerEpoch");
  expect(all()).toMatchObject(Array(3).fill({ isr: [2], elr }));
});

test("a broker in maintenance leads if the partition would otherwise go offline", () => {
  const { state, all, beat } = cluster([LED]);
  state.apply(record("brokerMaintenance", { brokerId: 2, state: "drained", holder: "h" }));
  beat(1, { wantFence: true });
  expect(all()).toMatchObject([{ leader: 2 }]);
});

test("a broker leaves the ISRs of all directories that fail together", () => {
  const { all, beat } = cluster([LED, { ...LED, directories: [uuid(50), dirOf(2)] }]);
  beat(1, { offlineLogDirs: [dirOf(1), uuid(50)] });
  expect(all()).toMatchObject(Array(2).fill({ leader: 2, isr: [2] }));
});
