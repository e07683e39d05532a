/**
 * A removal with more changes than one batch can hold. The smaller ISRs must stay with the record
 * about the broker for as long as possible, because their leaders would otherwise wait for it.
 */

import { expect, test, vi } from "vitest";
import { type Uuid, uuidFromBytes } from "../../../../src/base/uuid.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import {
  decodeCause,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { BrokerSessions } from "../../../../src/state/brokers/broker-sessions.ts";
import { decideBrokerHeartbeat } from "../../../../src/state/brokers/decide-broker-heartbeat.ts";
import { removingBroker } from "../../../../src/state/partitions/broker-removal.ts";
import { OpenPage } from "../../../../src/state/partitions/open-page.ts";
import { addTopic, clusterState, epochOf } from "../cluster-state.ts";
import { record, type StateUnderTest } from "../records.ts";

const [LED, FOLLOWED] = [{ replicas: [1, 2] }, { replicas: [2, 1] }];

function topicIdOf(index: number): Uuid {
  return uuidFromBytes(Uint8Array.from({ length: 16 }, (_, at) => (index + 1) >> (8 * (at % 2))));
}

/** Each topic has 100 partitions, and broker 1 leads `ledPercent` of them. */
function stateWith(replicas: number, ledPercent: number): StateUnderTest {
  const state = clusterState([{ id: 1 }, { id: 2 }]);
  const partitions = Array.from({ length: 100 }, (_, i) => (i < ledPercent ? LED : FOLLOWED));
  for (let i = 0; i < replicas / 100; i++)
    addTopic(state, { name: `t${i}`, topicId: topicIdOf(i) }, ...partitions);
  return state;
}

/** Decides and applies a heartbeat of broker 1, and summarizes each of its batches. */
function remove(state: StateUnderTest, wish: object) {
  const sessions = new BrokerSessions(9000);
  const request = {
    brokerId: 1,
    brokerEpoch: epochOf(1),
    currentMetadataOffset: 0n,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
    cordonedLogDirs: null,
  };
  const steps = decideBrokerHeartbeat({ ...request, ...wish }, state.view(), {
    sessions,
    currentView: () => state.view(),
    nextOffset: () => state.endOffset,
    nowMs: 0,
    budget: new WorkBudget(),
  });
  const batches: string[] = [];
  for (let isDone = false; !isDone;) {
    const { done = false, value } = steps.next();
    const records = "records" in value ? sessions.apply(value).records : value;
    if (records.length > 0) batches.push(summaryOf(records));
    if (records.length > 0) state.apply(...records);
    isDone = done;
  }
  return { batches, sessions };
}

function summaryOf(records: readonly NewRecord[]): string {
  const kinds = Object.groupBy(records, (one) => {
    if (one.type === "noOp") return `cause ${decodeCause(encodeRecord(one))?.reason}`;
    if (one.type !== "partitionChange") return "broker";
    return one.data.leader === undefined ? "ISRs" : "elections";
  });
  return Object.entries(kinds)
    .map(([kind, all]) => (all?.length === 1 ? kind : `${all?.length} ${kind}`))
    .join(", ");
}

test("the elections go first, so that all smaller ISRs arrive with the fencing", () => {
  const { batches, sessions } = remove(stateWith(12_000, 30), { wantFence: true });
  expect(batches).toEqual([
    "3000 elections, cause fencing-requested",
    "8400 ISRs, 600 elections, broker",
  ]);
  expect(sessions.events.take()).toMatchObject([{ fields: { movedPartitions: 3600 } }]);
});

test("smaller ISRs go first only if they fill a batch by themselves", () => {
  expect(remove(stateWith(10_100, 0), { wantFence: true }).batches).toEqual([
    "9990 ISRs, cause fencing-requested",
    "110 ISRs, broker",
  ]);
});

test("a controlled shutdown is announced in its first batch, and the others must reach its last", () => {
  const state = stateWith(10_100, 100);
  const { batches, sessions } = remove(state, { wantShutDown: true });
  expect(batches).toEqual(["broker, 9990 elections, cause controlled-shutdown", "110 elections"]);
  expect(sessions.controlledShutdownOffset(state.view().broker(1)!)).toBe(state.endOffset - 1);
});

test("after an unclean shutdown, the broker leaves all ISRs and ELRs, which together fill a batch", () => {
  const state = clusterState([{ id: 1 }, { id: 2 }], { elr: true });
  const name = "min.insync.replicas";
  state.apply(record("config", { resourceType: 4, resourceName: "", name, value: "2" }));
  const eligible = { ...FOLLOWED, isr: [2], eligibleLeaderReplicas: [1] };
  const partitions = Array.from({ length: 100 }, (_, i) => (i % 2 === 0 ? FOLLOWED : eligible));
  for (let i = 0; i < 101; i++)
    addTopic(state, { name: `t${i}`, topicId: topicIdOf(i) }, ...partitions);
  const steps = removingBroker(() => state.view(), 1, { kind: "unclean-shutdown" });
  const sizes: number[] = [];
  for (let isDone = false; !isDone;) {
    const { done = false, value } = steps.next();
    if (value.length > 0) sizes.push(value.length);
    if (value.length > 0) state.apply(...value);
    isDone = done;
  }
  const left = Array.from(state.view().partitionsOfBroker(1)).filter(({ partition }) =>
    [...partition.isr, ...partition.elr].includes(1),
  );
  expect([sizes, left.length]).toEqual([[9990, 110], 0]);
});

test("a batch for many topics keeps few pages open, and can change a page again after closing it", () => {
  const state = clusterState([{ id: 1 }, { id: 2 }]);
  const topicIds = Array.from({ length: 1000 }, (_, i) => topicIdOf(i));
  for (const [i, topicId] of topicIds.entries()) addTopic(state, { name: `t${i}`, topicId }, LED);
  using changing = vi.spyOn(OpenPage.prototype, "set");
  using closing = vi.spyOn(OpenPage.prototype, "closing");
  const changeAll = (change: object) =>
    topicIds.map((topicId) => record("partitionChange", { topicId, partitionId: 0, ...change }, 2));
  state.apply(...changeAll({ leader: -1 }), ...changeAll({ leader: 2, isr: [2] }));

  const [firstClosed = 0] = closing.mock.invocationCallOrder;
  expect(changing.mock.invocationCallOrder.filter((at) => at < firstClosed)).toHaveLength(256);
  expect(closing).toHaveBeenCalledTimes(2000);
  const view = state.view();
  expect(Array.from(view.partitionsOfBroker(2), ({ partition }) => partition)).toMatchObject(
    Array(1000).fill({ leader: 2, isr: [2], leaderEpoch: 5, partitionEpoch: 9 }),
  );
  expect([[...view.searchMarked("leaderless")], view.markedCounts()]).toMatchObject([
    [],
    { offlinePartitions: 0 },
  ]);
});

test("a batch that creates many topics counts all of their partitions", () => {
  const state = clusterState([{ id: 1 }, { id: 2 }]);
  const topicIds = Array.from({ length: 300 }, (_, i) => topicIdOf(i));
  const created = { ...LED, isr: [1], leader: 1, leaderEpoch: 0, partitionEpoch: 0 };
  const partitions = (partitionId: number) =>
    topicIds.map((topicId) => record("partition", { ...created, topicId, partitionId }));
  const topics = topicIds.map((topicId, i) => record("topic", { name: `t${i}`, topicId }));
  state.apply(...topics, ...partitions(0), ...partitions(1));
  expect(state.view().topics("", 1000)).toMatchObject(Array(300).fill({ partitionCount: 2 }));
});
