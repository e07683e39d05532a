/** A simulated leader waits for the same followers as a stock leader. */

import { beforeEach, expect, test } from "vitest";
import type { MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import type {
  BrokerState,
  MetadataView,
  PartitionAt,
} from "../../../src/state/model/metadata-view.ts";
import { Leadership } from "./leadership.ts";
import { ReplicaLog } from "./replica-log.ts";

/** Broker 1 leads, and broker 2 follows. */
function partitionWith(isr: number[], partitionEpoch: number, leaderEpoch = 0): PartitionAt {
  const directories = ["first", "second"];
  const partition = { replicas: [1, 2], directories, leader: 1, isr, partitionEpoch, leaderEpoch };
  return { topicId: "", partitionIndex: 0, partition } as unknown as PartitionAt;
}

function viewWith(follower: Partial<BrokerState>): MetadataView {
  const broker = () => ({ epoch: 7, logDirs: ["first", "second"], ...follower });
  return { broker, topicById: () => null, configs: () => new Map() } as unknown as MetadataView;
}

const HEALTHY = viewWith({});
const FENCED = viewWith({ fenced: true });
const WAITING = [{ offset: 0, leaderEpoch: 0 }];

let leadership: Leadership;

/** The follower was caught up, and has stopped before the leader got a message. */
beforeEach(() => {
  leadership = new Leadership(partitionWith([1, 2], 0), new ReplicaLog(""), undefined);
  leadership.onFetch(2, { endOffset: 0, brokerEpoch: 7n });
  leadership.append();
});

test("a producer stays blocked if the follower is fenced after it has left the ISR", () => {
  leadership.update(partitionWith([1], 1));
  expect(leadership.acknowledge(HEALTHY)).toEqual([]);
  expect(leadership.takeAwaitedInVain(HEALTHY)).toBeUndefined();
  expect(leadership.acknowledge(FENCED)).toEqual([]);
  expect(leadership.takeAwaitedInVain(FENCED)).toBe(2);
});

test.each([
  ["is fenced", FENCED],
  ["shuts down", viewWith({ inControlledShutdown: true })],
])("a producer continues if the follower %s as it leaves the ISR", (_, view) => {
  leadership.update(partitionWith([1], 1));
  expect(leadership.acknowledge(view)).toEqual(WAITING);
  expect(leadership.takeAwaitedInVain(view)).toBeUndefined();
});

test("a producer continues if the smaller ISR comes with a new leader epoch", () => {
  const next = new Leadership(partitionWith([1], 1, 1), leadership.log, leadership);
  expect(next.acknowledge(HEALTHY)).toEqual(WAITING);
});

test("the controller is not blamed for a follower that has fetched outside the ISR", () => {
  leadership.update(partitionWith([1], 1));
  leadership.onFetch(2, { endOffset: 0, brokerEpoch: 7n });
  expect(leadership.acknowledge(HEALTHY)).toEqual([]);
  expect(leadership.takeAwaitedInVain(FENCED)).toBeUndefined();
});

test("the controller is not blamed for a follower whose directory fails, as Apache's could not be", () => {
  const failed = viewWith({ logDirs: ["first"] });
  leadership.update(partitionWith([1], 1));
  expect(leadership.acknowledge(failed)).toEqual([]);
  expect(leadership.takeAwaitedInVain(failed)).toBeUndefined();
  expect(leadership.takeAwaitedInVain(FENCED)).toBeUndefined();
});

test.each([
  ["excuses a follower that has lost all of its directories", 2, undefined],
  ["does not excuse it when another broker has lost them", 3, 2],
])("the check %s", (_, brokerId, blamed) => {
  const data = { brokerId, logDirs: [] };
  const record = {
    type: "brokerRegistrationChange",
    version: 2,
    data,
  } as unknown as MetadataRecord;
  leadership.update(partitionWith([1], 1));
  expect(leadership.acknowledge(HEALTHY)).toEqual([]);
  leadership.excuseFailedDirectories([record]);
  expect(leadership.takeAwaitedInVain(FENCED)).toBe(blamed);
});
