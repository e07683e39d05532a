/** An acknowledged message must stay while a disk has it. */

import { beforeEach, describe, expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { BrokerDisks, UNKNOWN_DIRS } from "../../messages/broker-disks.ts";
import { broken, committed, record, TOPIC_A } from "../histories.ts";
import { MessagesKept } from "./messages-kept.ts";

const KEY = `${TOPIC_A}-0`;
const AT = { topicId: TOPIC_A, partitionId: 0 };

let invariant: MessagesKept;
let disks: Map<number, BrokerDisks>;
let counted: string[];
let offset: number;

const directoryOf = (id: number) => disks.get(id)!.directories[0]!;
const logOf = (id: number) => disks.get(id)!.open(KEY, directoryOf(id));
const commit = (one: NewRecord) =>
  invariant.onCommitted(committed([one], { baseOffset: offset++ }));
const change = (data: object) => commit(record("partitionChange", { ...AT, ...data }));
const register = (brokerId: number) =>
  commit(record("registerBroker", { brokerId, logDirs: disks.get(brokerId)!.directories }));
const report = () => change({ directories: [1, 2].map(directoryOf) });

function wipe(id: number): void {
  invariant.onBrokerDisksLeaving(id);
  disks.get(id)!.replace();
  register(id);
}

const lost = (message: number, fact: string) => [
  "messages-kept",
  `message ${message} of partition ${KEY} was acknowledged in leader epoch 0, but ${fact}`,
];

/**
 * Broker 1 has acknowledged two messages as the only member of the ISR, and has stopped. Broker 2
 * has the first one.
 */
beforeEach(() => {
  invariant = new MessagesKept();
  disks = new Map([1, 2].map((id) => [id, new BrokerDisks(Prng.fromNumber(id))]));
  counted = [];
  offset = 0;
  invariant.onMessageStorage({ disks, count: (situation) => counted.push(situation) });
  for (const id of [1, 2]) register(id);
  commit(record("topic", { name: "orders", topicId: TOPIC_A }));
  commit(record("partition", { ...AT, replicas: [1, 2], isr: [1], leader: 1 }));
  report();
  logOf(1).append(0);
  logOf(1).append(0);
  logOf(2).copyFrom(logOf(1), 1);
  invariant.onMessagesAcknowledged(KEY, logOf(1).messages);
  change({ leader: -1 });
});

describe("after a restore", () => {
  const restore = (discardsMetadata: boolean) =>
    invariant.onRestored({
      sourceEndOffset: offset,
      start: { endOffset: 1000, epoch: 100 },
      discardsMetadata,
    });

  test("a recovery with the newest metadata may lose nothing", () => {
    restore(false);
    expect(broken(() => change({ leader: 2, isr: [2] }))).toEqual(
      lost(1, "broker 1 has it, and leader 2 does not"),
    );
  });

  test("discarding newer metadata may lose only what a replica lacks", () => {
    restore(true);
    change({ leader: 2, isr: [2] });
    const truncate = () => invariant.onMessagesTruncated(KEY, 1, logOf(1).messages);
    expect(broken(truncate)).toEqual(lost(0, "broker 1 truncates it"));
  });
});

describe("reported losses", () => {
  test("a stale follower leads in place of a replica that was moved intact", () => {
    disks.get(1)!.moveToNewDirectory();
    register(1);
    report();
    expect(broken(() => change({ leader: 2, isr: [2] }))).toEqual(
      lost(1, "broker 1 has it, and leader 2 does not"),
    );
  });

  test("a wiped replica leads while a registered broker has kept its disk", () => {
    wipe(1);
    report();
    expect(broken(() => change({ leader: 1 }))).toEqual(
      lost(0, "broker 2 has it, and leader 1 does not"),
    );
  });

  test("a reassignment to a wiped replica removes the last copy", () => {
    wipe(1);
    report();
    const complete = () => change({ replicas: [1], directories: [directoryOf(1)], leader: -1 });
    expect(broken(complete)).toEqual(lost(0, "its last replica 2 is removed"));
  });

  test.each([
    ["no disk has changed", () => {}],
    ["a reassignment is cancelled", () => change({ addingReplicas: [1] })],
  ])("the last copy is removed while the ISR is empty, and %s", (_, prepare) => {
    prepare();
    const remove = () => change({ replicas: [2], directories: [directoryOf(2)], isr: [] });
    expect(broken(remove)).toEqual(lost(1, "its last replica 1 is removed"));
  });

  test("an accepted election does not cover the messages that its leader had", () => {
    invariant.onUncleanElectionRequested({ id: 1, partitions: null });
    change({ leader: 2, isr: [2] });
    invariant.onUncleanElectionDone(1);
    expect(broken(() => invariant.onMessagesTruncated(KEY, 2, logOf(2).messages))).toEqual(
      lost(0, "broker 2 truncates it"),
    );
  });
});

describe("allowed losses", () => {
  test("a message that was never acknowledged may be truncated", () => {
    logOf(2).append(0);
    invariant.onMessagesTruncated(KEY, 2, logOf(2).messages.slice(1));
    expect(counted).toEqual([]);
  });

  test("the only replica may lose its disk before a removed one is deleted", () => {
    change({ replicas: [1], directories: [directoryOf(1)], leader: 1 });
    invariant.onBrokerDisksLeaving(1);
    disks.get(1)!.replace();
    change({ directories: [directoryOf(1)] });
    change({ replicas: [1, 2], directories: [1, 2].map(directoryOf), addingReplicas: [2] });
    invariant.onMessagesTruncated(KEY, 2, logOf(2).messages);
    expect(counted).toEqual([]);
  });

  test("a late request may add a replica to the ISR that has since lost its unreported disk", () => {
    const [at, key] = [{ ...AT, partitionId: 1 }, `${TOPIC_A}-1`];
    const directories = [directoryOf(1), UNKNOWN_DIRS[1]!];
    commit(record("partition", { ...at, replicas: [1, 2], isr: [1], leader: 1, directories }));
    const leaderLog = disks.get(1)!.open(key, directoryOf(1));
    leaderLog.append(0);
    disks.get(2)!.open(key, directoryOf(2)).copyFrom(leaderLog, 1);
    invariant.onBrokerDisksLeaving(2);
    disks.get(2)!.replace();
    change({ ...at, isr: [1, 2] });
    invariant.onMessagesAcknowledged(key, leaderLog.messages);
    change({ ...at, leader: 2, isr: [2] });
    expect(counted).toEqual(["messages lost: unreported-directory"]);
  });

  const unclean = {
    resourceType: 2,
    resourceName: "orders",
    name: "unclean.leader.election.enable",
    value: "true",
  };
  test.each([
    ["an operator", () => invariant.onUncleanElectionRequested({ id: 1, partitions: null })],
    ["the config of the topic", () => commit(record("config", unclean))],
  ])("%s can accept the election of a stale follower", (_, accept) => {
    accept();
    change({ leader: 2, isr: [2] });
    expect(counted).toEqual(["messages lost: accepted"]);
  });

  describe.each([
    ["unreported-directory", () => change({ directories: [UNKNOWN_DIRS[1], directoryOf(2)] })],
    ["unregistered-survivor", () => commit(record("unregisterBroker", { brokerId: 2 }))],
    [
      "all-disks-changed",
      () => {
        disks.get(2)!.moveToNewDirectory();
        register(2);
      },
    ],
  ])("with the exception %s", (exception, prepare) => {
    beforeEach(() => {
      prepare();
      wipe(1);
      report();
    });

    test("a wiped replica may lead", () => {
      change({ leader: 1 });
      expect(counted).toEqual([`messages lost: ${exception}`]);
    });

    test("a reassignment to a wiped replica may complete without a leader", () => {
      change({ replicas: [1], directories: [directoryOf(1)], leader: -1 });
      expect(counted).toEqual([`messages lost: ${exception}`]);
    });
  });

  test.each([
    ["removal-before-report", () => {}],
    ["cancelled-copy", () => change({ addingReplicas: [2], directories: [1, 2].map(directoryOf) })],
  ])("the last copy may be removed with the exception %s", (exception, prepare) => {
    const oldDirectory = directoryOf(1);
    wipe(1);
    prepare();
    const directory = exception === "cancelled-copy" ? directoryOf(1) : oldDirectory;
    change({ replicas: [1], directories: [directory], addingReplicas: [], leader: -1 });
    expect(counted).toEqual([`messages lost: ${exception}`]);
  });
});

describe("after a power failure of the leader", () => {
  const MIN_ISR = { resourceType: 2, resourceName: "orders", name: "min.insync.replicas" };
  const LOST = lost(0, "broker 2 has it, and leader 1 does not");

  /** The follower has left a complete ISR. The leader returns empty, and is elected again. */
  function losePower(minimum: string, meanwhile = () => {}): void {
    commit(record("config", { ...MIN_ISR, value: minimum }));
    change({ leader: 1 });
    change({ isr: [1, 2] });
    change({ isr: [1] });
    meanwhile();
    invariant.onRegistrationEvent(1, "power-failure");
    change({ isr: [], leader: -1 });
    disks.get(1)!.loseUnflushed();
    invariant.onRegistrationEvent(1, "registered");
    change({ isr: [1], leader: 1 });
  }

  test("a partition with a minimum of 2 must keep its messages", () => {
    expect(broken(() => losePower("2"))).toEqual(LOST);
  });

  test.each<[string, string, () => void]>([
    ["its minimum is 1", "1", () => {}],
    ["the follower has failed too", "2", () => invariant.onRegistrationEvent(2, "unclean-start")],
    ["a user has cleared the ELR", "2", () => commit(record("clearElr", { topicName: "" }))],
  ])("a partition may lose messages if %s", (_, minimum, meanwhile) => {
    losePower(minimum, meanwhile);
    expect(counted).toEqual(["messages lost: too-many-failures"]);
  });

  test("a failure that the follower has recovered from does not count", () => {
    invariant.onRegistrationEvent(2, "unclean-start");
    invariant.onRegistrationEvent(2, "registered");
    expect(broken(() => losePower("2"))).toEqual(LOST);
  });
});
