/**
 * At the end every partition that can have a leader must have one, the preferred one if leaders are
 * balanced.
 */

import { describe, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import type { FinalLeader, FinalPartition } from "../../world/observation.ts";
import { broken, committed, finalWorld, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { PartitionsHaveLeaders } from "./partitions-have-leaders.ts";

const LED: FinalPartition = {
  topicId: TOPIC_A,
  partitionIndex: 0,
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  isr: [1, 2],
  elr: [],
  replicas: [1, 2, 3],
  able: [1, 2, 3],
};
const BALANCING: FinalLeader = {
  clockMs: 0,
  undisturbedMs: 4000,
  balancesEveryMs: 1000,
  expiresTokensEveryMs: null,
};

function end(partition: Partial<FinalPartition>, leader: FinalLeader | null = null): void {
  const partitions = [{ ...LED, ...partition }];
  new PartitionsHaveLeaders().onEnd(finalWorld({ partitions, leader }));
}

describe("accepted partitions", () => {
  test("a partition with its preferred leader is accepted", () => end({}, BALANCING));

  test.each<[string, Partial<FinalPartition>]>([
    ["the ISR is empty", { leader: -1, isr: [] }],
    ["no ISR member can lead", { leader: -1, able: [3] }],
    ["no ELR member can lead", { leader: -1, isr: [], elr: [2], able: [1, 3] }],
  ])("a partition without a leader is accepted when %s", (_, partition) => end(partition));

  test.each<[string, Partial<FinalPartition>, FinalLeader | null]>([
    ["leaders are not balanced", {}, { ...BALANCING, balancesEveryMs: null }],
    ["there was no time to balance leaders", {}, { ...BALANCING, undisturbedMs: 2000 }],
    ["the preferred leader is not in the ISR", { isr: [2] }, BALANCING],
    ["the preferred leader cannot lead", { able: [2, 3] }, BALANCING],
  ])(
    "a partition with another than the preferred leader is accepted when %s",
    (_, partition, leader) => {
      end({ leader: 2, ...partition }, leader);
    },
  );
});

describe("reported partitions", () => {
  test.each<[string, Partial<FinalPartition>, number]>([
    ["in the ISR", {}, 1],
    ["eligible", { isr: [], elr: [3, 2] }, 3],
  ])(
    "a partition without a leader is reported when a replica that can lead is %s",
    (_, partition, candidate) => {
      expect(broken(() => end({ leader: -1, ...partition }))).toEqual([
        "partitions-have-leaders",
        `partition ${TOPIC_A}-0 has no leader, and ${candidate} could be`,
      ]);
    },
  );

  test("a partition with another than the preferred leader is reported when leaders are balanced", () => {
    expect(broken(() => end({ leader: 2 }, BALANCING))).toEqual([
      "partitions-have-leaders",
      `partition ${TOPIC_A}-0 is led by 2, and 1 is in sync`,
    ]);
  });
});

describe("an offline partition whose in-sync replica has changed its disk", () => {
  function endWith(registeredIds: readonly number[]): void {
    const invariant = new PartitionsHaveLeaders();
    const register = (brokerId: number, disk: string) =>
      record("registerBroker", { brokerId, logDirs: [disk] });
    const partition = record("partition", {
      topicId: TOPIC_A,
      partitionId: 0,
      replicas: [1, 2, 3],
      isr: [1],
    });
    const registrations = registeredIds.map((id) => register(id, TOPIC_A));
    invariant.onCommitted(committed([...registrations, partition, register(1, TOPIC_B)]));
    invariant.onEnd(
      finalWorld({ partitions: [{ ...LED, leader: -1, isr: [1] }], leader: BALANCING }),
    );
  }

  test("is accepted while another replica is on a registered broker", () => endWith([1, 2]));

  test("is reported if it waits only for unregistered brokers", () => {
    expect(broken(() => endWith([1]))).toEqual([
      "partitions-have-leaders",
      `partition ${TOPIC_A}-0 has no leader, and 1 could be`,
    ]);
  });
});

describe("an offline partition without a replica in its ISR or ELR", () => {
  function endWith(elr: readonly number[], ...records: readonly NewRecord[]): void {
    const invariant = new PartitionsHaveLeaders();
    const at = { topicId: TOPIC_A, partitionId: 0 };
    const created = record("partition", { ...at, replicas: [1, 2, 3], isr: [2], leader: 2 });
    const offline = record("partitionChange", { ...at, isr: [], leader: -1 });
    invariant.onCommitted(committed([created, offline, ...records]));
    invariant.onEnd(finalWorld({ partitions: [{ ...LED, leader: -1, isr: [], elr }] }));
  }

  test.each([[[]], [[4]]])("is reported if its last leader can lead, with the ELR %j", (elr) => {
    expect(broken(() => endWith(elr))).toEqual([
      "partitions-have-leaders",
      `partition ${TOPIC_A}-0 has no leader, and 2 could be`,
    ]);
  });

  test("is accepted if a change of min.insync.replicas has erased its last leader", () => {
    endWith([], record("clearElr", { topicName: "" }));
  });
});
