/** The effect of each record on the state. */

import { describe, expect, it } from "vitest";
import { Prng } from "../../../src/base/prng.ts";
import { complete } from "../../../src/base/steps.ts";
import { orderedUuid, uuidFromBytes, ZERO_UUID } from "../../../src/base/uuid.ts";
import { uuid } from "./cluster-state.ts";
import { record, StateUnderTest } from "./records.ts";

const TOPIC = uuidFromBytes(new Uint8Array(16).fill(7));
const OTHER = uuidFromBytes(new Uint8Array(16).fill(8));
const DIRS = [1, 2, 3, 4].map((n) => uuidFromBytes(new Uint8Array(16).fill(n)));

function partition(partitionId: number, replicas: number[], topicId = TOPIC) {
  const data = {
    partitionId,
    topicId,
    replicas,
    isr: replicas,
    leader: replicas[0] ?? -1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: replicas.map((id) => DIRS[id - 1] ?? ZERO_UUID),
  };
  return record("partition", data, 1);
}

function withTopic(...replicas: number[][]): StateUnderTest {
  const state = new StateUnderTest();
  state.apply(
    record("topic", { name: "events", topicId: TOPIC }),
    ...replicas.map((ids, i) => partition(i, ids)),
  );
  return state;
}

describe("PartitionChangeRecord replay", () => {
  it("a PartitionChangeRecord increases the partition epoch, and the leader epoch when it has a leader", () => {
    const state = withTopic([1, 2]);
    state.apply(record("partitionChange", { topicId: TOPIC, partitionId: 0, isr: [1] }));
    expect(state.view().partition(TOPIC, 0)).toMatchObject({
      isr: [1],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 1,
    });
    state.apply(record("partitionChange", { topicId: TOPIC, partitionId: 0, leader: 1 }));
    state.apply(record("partitionChange", { topicId: TOPIC, partitionId: 0, leader: -1 }));
    expect(state.view().partition(TOPIC, 0)).toMatchObject({
      isr: [1],
      leader: -1,
      leaderEpoch: 2,
      partitionEpoch: 3,
    });
  });

  it("a PartitionChangeRecord changes only the fields that it contains", () => {
    const state = withTopic([1, 2]);
    const data = {
      topicId: TOPIC,
      partitionId: 0,
      replicas: [3, 1],
      directories: [DIRS[2] ?? "", DIRS[0] ?? ""],
      addingReplicas: [3],
      removingReplicas: [2],
      leaderRecoveryState: 1,
      eligibleLeaderReplicas: [2],
      lastKnownElr: [4],
    };
    state.apply(record("partitionChange", data, 2));
    expect(state.view().partition(TOPIC, 0)).toEqual({
      replicas: [3, 1],
      directories: [DIRS[2], DIRS[0]],
      isr: [1, 2],
      elr: [2],
      lastKnownElr: [4],
      removingReplicas: [2],
      addingReplicas: [3],
      leader: 1,
      leaderRecoveryState: 1,
      leaderEpoch: 0,
      partitionEpoch: 1,
    });
  });

  it("a PartitionChangeRecord with replicas updates the index of brokers", () => {
    const state = withTopic([1, 2], [1, 3]);
    const replicas = { topicId: TOPIC, partitionId: 0, replicas: [4, 1] };
    state.apply(record("partitionChange", replicas));
    const held = (brokerId: number) =>
      [...state.view().partitionsOfBroker(brokerId)].map(({ partitionIndex }) => partitionIndex);
    expect([1, 2, 3, 4].map(held)).toEqual([[0, 1], [], [1], [0]]);
    expect(state.keys().filter((key) => key.startsWith("broker-page/0000000002"))).toEqual([]);
  });

  it("a PartitionChangeRecord for an unknown partition aborts the object", () => {
    const change = record("partitionChange", { topicId: TOPIC, partitionId: 1 });
    expect(() => withTopic([1]).apply(change)).toThrow(/unknown/);
    expect(() => new StateUnderTest().apply(change)).toThrow(/unknown/);
  });

  it("a PartitionChangeRecord applies on top of earlier records of the same batch", () => {
    const state = new StateUnderTest();
    state.apply(
      record("topic", { name: "events", topicId: TOPIC }),
      partition(0, [1, 2]),
      record("partitionChange", { topicId: TOPIC, partitionId: 0, leader: 2 }),
      record("partitionChange", { topicId: TOPIC, partitionId: 0, isr: [2] }),
    );
    expect(state.view().partition(TOPIC, 0)).toMatchObject({
      leader: 2,
      isr: [2],
      leaderEpoch: 1,
      partitionEpoch: 2,
    });
  });
});

describe("topic replay", () => {
  it("a topic is found by id, by name, and by a colliding name", () => {
    const state = new StateUnderTest();
    state.apply(record("topic", { name: "a.b", topicId: TOPIC }), partition(0, [1]));
    const topic = { topicId: TOPIC, name: "a.b", partitionCount: 1 };
    expect(state.view().topicById(TOPIC)).toEqual(topic);
    expect(state.view().topicByName("a.b")).toEqual(topic);
    const colliding = (name: string) => complete(state.view().searchingCollidingName(name));
    expect(["a_b", "a.b", "a.c"].map(colliding)).toEqual(["a.b", null, null]);
  });

  it.each([0, 1, 200])(
    "the replication factor of a topic with %i partitions is that of the first",
    (count) => {
      const state = withTopic(
        ...Array.from({ length: count }, (_, i) => (i === 0 ? [1, 2, 3] : [4])),
      );
      const factors = [TOPIC, OTHER].map((topicId) => state.view().replicationFactor(topicId));
      expect(factors).toEqual([count === 0 ? 0 : 3, 0]);
    },
  );

  it("a topic spans several pages, whatever the order of its records", () => {
    const indexes = Array.from({ length: 300 }, (_, i) => (i * 7) % 300);
    const state = new StateUnderTest();
    state.apply(record("topic", { name: "wide", topicId: TOPIC }));
    state.apply(...indexes.map((i) => partition(i, [1 + (i % 3)])));
    expect(state.view().topicByName("wide")?.partitionCount).toBe(300);
    expect([...state.view().partitions(TOPIC)].map((at) => at.partitionIndex)).toEqual(
      Array.from({ length: 300 }, (_, i) => i),
    );
    expect([...state.view().partitionsOfBroker(2)]).toHaveLength(100);
    expect(state.view().partition(TOPIC, 299)?.replicas).toEqual([3]);
    expect(state.view().partition(TOPIC, 300)).toBeNull();
    expect(state.view().partition(TOPIC, -1)).toBeNull();
  });

  it("a removed topic leaves no rows, and the rows of other topics remain", () => {
    const state = new StateUnderTest();
    state.apply(
      record("topic", { name: "events.old", topicId: OTHER }),
      record("config", { resourceType: 2, resourceName: "events.old", name: "k", value: "v" }),
      partition(0, [1, 2], OTHER),
    );
    const before = state.keys();
    state.apply(
      record("topic", { name: "events_new", topicId: TOPIC }),
      record("config", { resourceType: 2, resourceName: "events_new", name: "k", value: "v" }),
      ...Array.from({ length: 130 }, (_, i) => partition(i, [1, 2])),
    );
    const withBoth = state.keys();
    const removal = state.apply(record("removeTopic", { topicId: TOPIC }));
    expect(state.keys()).toEqual(before);
    expect(withBoth.length).toBe(before.length + 2 + 1 + 5);
    expect(state.view(removal - 1).topicByName("events_new")?.partitionCount).toBe(130);
  });

  it("a topic can be removed and created again in one batch", () => {
    const state = withTopic([1], [1]);
    state.apply(
      record("config", { resourceType: 2, resourceName: "events", name: "k", value: "v" }),
      partition(2, [1]),
      record("removeTopic", { topicId: TOPIC }),
      record("topic", { name: "events", topicId: OTHER }),
      partition(0, [2], OTHER),
    );
    const view = state.view();
    expect(view.topicByName("events")).toEqual({
      topicId: OTHER,
      name: "events",
      partitionCount: 1,
    });
    expect(view.configs(2, "events").size).toBe(0);
    expect([...view.partitionsOfBroker(1)]).toEqual([]);
    expect(view.partition(TOPIC, 0)).toBeNull();
  });

  it("a duplicate topic in one batch, or the removal of an unknown one, aborts the object", () => {
    const again = record("topic", { name: "events", topicId: OTHER });
    const first = record("topic", { name: "events", topicId: TOPIC });
    const sameId = record("topic", { name: "others", topicId: TOPIC });
    expect(() => new StateUnderTest().apply(first, again)).toThrow(/it exists/);
    expect(() => new StateUnderTest().apply(first, sameId)).toThrow(/it exists/);
    expect(() => new StateUnderTest().apply(record("removeTopic", { topicId: TOPIC }))).toThrow(
      /unknown/,
    );
  });

  it.each([
    ["a row of its own", TOPIC],
    ["a shared row", orderedUuid(0, Prng.fromNumber(1))],
  ])("a duplicate topic id aborts the object after its page was moved to %s", (_, topicId) => {
    const records = [
      record("topic", { name: "events", topicId }),
      record("topic", { name: "removed", topicId: OTHER }),
      record("removeTopic", { topicId: OTHER }),
      record("topic", { name: "others", topicId }),
    ];
    expect(() => new StateUnderTest().apply(...records)).toThrow(
      "Cannot add topic others: it exists",
    );
  });

  it("a PartitionRecord without directories sets them to MIGRATING", () => {
    const state = new StateUnderTest();
    const data = {
      partitionId: 0,
      topicId: TOPIC,
      replicas: [1, 2],
      leaderEpoch: 0,
      partitionEpoch: 0,
    };
    state.apply(record("topic", { name: "old", topicId: TOPIC }), record("partition", data));
    expect(state.view().partition(TOPIC, 0)?.directories).toEqual([ZERO_UUID, ZERO_UUID]);
  });

  it("a ClearElrRecord clears the ELRs of a topic, and changes only partitions that have one", () => {
    const state = withTopic([1, 2], [1, 2]);
    const elr = { topicId: TOPIC, partitionId: 1, isr: [], eligibleLeaderReplicas: [2] };
    state.apply(
      record("topic", { name: "other", topicId: OTHER }),
      partition(0, [1], OTHER),
      record("partitionChange", elr, 2),
    );
    state.apply(record("clearElr", { topicName: "other" }));
    expect(state.view().partition(TOPIC, 1)?.elr).toEqual([2]);
    state.apply(record("clearElr", { topicName: "" }));
    expect(state.view().partition(TOPIC, 1)).toMatchObject({ elr: [], partitionEpoch: 2 });
    expect(state.view().partition(TOPIC, 0)?.partitionEpoch).toBe(0);
    expect(state.view().partition(OTHER, 0)?.partitionEpoch).toBe(0);
  });
});

describe("broker replay", () => {
  const registration = {
    brokerId: 1,
    incarnationId: TOPIC,
    brokerEpoch: 5n,
    rack: "r1",
    logDirs: [DIRS[1] ?? "", DIRS[0] ?? ""],
    endPoints: [{ name: "PLAINTEXT", host: "localhost", port: 9092, securityProtocol: 0 }],
    features: [{ name: "metadata.version", minSupportedVersion: 7, maxSupportedVersion: 25 }],
  };

  it("log directories of a broker are sorted as pairs of signed integers, as in Kafka", () => {
    const state = new StateUnderTest();
    const [low, high, negative] = [uuid(1), uuid(2), uuid(200)];
    // The high 64 bits equal those of the lowest directory id, and the low 64 bits are less.
    const below = uuidFromBytes(new Uint8Array(16).fill(1, 0, 8).fill(255, 8));
    const logDirs = [high, low, negative, below];
    state.apply(record("registerBroker", { ...registration, logDirs }, 3));
    expect(state.view().broker(1)?.logDirs).toEqual([negative, below, low, high]);
  });

  it("a RegisterBrokerRecord stores a fenced broker with the offset of the record", () => {
    const state = new StateUnderTest();
    state.apply(record("noOp", {}), record("registerBroker", registration, 3), record("noOp", {}));
    expect(state.view().broker(1)).toEqual({
      brokerId: 1,
      epoch: 5,
      incarnationId: TOPIC,
      endpoints: registration.endPoints,
      features: [{ name: "metadata.version", minVersion: 7, maxVersion: 25 }],
      rack: "r1",
      fenced: true,
      inControlledShutdown: false,
      logDirs: [DIRS[0], DIRS[1]],
      failedLogDirs: [],
      cordonedLogDirs: null,
      registrationOffset: 1,
    });
  });

  it("a BrokerRegistrationChangeRecord changes only the fields that it contains", () => {
    const state = new StateUnderTest();
    state.apply(record("registerBroker", registration, 3));
    const change = { brokerId: 1, brokerEpoch: 5n };
    state.apply(record("brokerRegistrationChange", { ...change, fenced: -1 }));
    expect(state.view().broker(1)).toMatchObject({ fenced: false, inControlledShutdown: false });
    state.apply(record("brokerRegistrationChange", { ...change, inControlledShutdown: 1 }, 1));
    expect(state.view().broker(1)).toMatchObject({ fenced: false, inControlledShutdown: true });
    const [dir = ""] = DIRS;
    state.apply(record("brokerRegistrationChange", { ...change, logDirs: [dir] }, 2));
    state.apply(record("brokerRegistrationChange", { ...change, cordonedLogDirs: [dir] }, 3));
    state.apply(record("brokerRegistrationChange", { ...change, fenced: 1 }));
    expect(state.view().broker(1)).toMatchObject({
      fenced: true,
      inControlledShutdown: true,
      logDirs: [dir],
      failedLogDirs: [DIRS[1]],
      cordonedLogDirs: [dir],
      registrationOffset: 0,
    });
    state.apply(record("unfenceBroker", { id: 1, epoch: 5n }));
    expect(state.view().broker(1)?.fenced).toBe(false);
    state.apply(record("unregisterBroker", { brokerId: 1, brokerEpoch: 5n }));
    expect(state.view().broker(1)).toBeNull();
    expect(state.keys()).toEqual([]);
  });

  it("a record with another broker epoch aborts the object", () => {
    const state = new StateUnderTest();
    state.apply(record("registerBroker", registration, 3));
    const change = record("brokerRegistrationChange", { brokerId: 1, brokerEpoch: 4n, fenced: -1 });
    expect(() => state.apply(change)).toThrow("its epoch is 5");
  });
});

describe("replay of other records", () => {
  it("configs, quotas, ACLs and credentials are stored under readable keys until they are removed", () => {
    const state = new StateUnderTest();
    const entity = [{ entityType: "user", entityName: "alice" }];
    const acl = { id: TOPIC, resourceType: 2, resourceName: "t", principal: "User:bob", host: "*" };
    state.apply(
      record("featureLevel", { name: "metadata.version", featureLevel: 25 }),
      record("config", { resourceType: 4, resourceName: "", name: "k", value: "" }),
      record("producerIds", { brokerId: 1, brokerEpoch: 1n, nextProducerId: 1000n }),
      record("clientQuota", { entity, key: "producer_byte_rate", value: 1024 }),
      record("accessControlEntry", acl),
      record("userScramCredential", { name: "alice", mechanism: 1, iterations: 8192 }),
      record("delegationToken", { tokenId: "token", owner: "User:alice", requester: "User:bob" }),
      record("registerController", { controllerId: 3, incarnationId: TOPIC }),
      record("zkMigrationState", { zkMigrationState: 0 }),
    );
    expect(state.keys()).toEqual([
      `acl-on/2/0/t/User%3Abob//${TOPIC}`,
      `acl/${TOPIC}`,
      "client-quota/user=alice/producer_byte_rate",
      "config/4//k",
      "controller/0000000003",
      "delegation-token/token",
      "delegation-tokens",
      "delegation-tokens-of/User%3Aalice",
      "feature/metadata.version",
      "producer-ids",
      "scram-credential/alice/1",
      "zk-migration",
    ]);
    expect(state.view().configs(4, "")).toEqual(new Map([["k", ""]]));
    state.apply(
      record("featureLevel", { name: "metadata.version", featureLevel: 0 }),
      record("config", { resourceType: 4, resourceName: "", name: "k", value: null }),
      record("clientQuota", { entity, key: "producer_byte_rate", remove: true }),
      record("removeAccessControlEntry", { id: TOPIC }),
      record("removeUserScramCredential", { name: "alice", mechanism: 1 }),
      record("removeDelegationToken", { tokenId: "token" }),
      record("unregisterController", { controllerId: 3 }),
    );
    expect(state.keys()).toEqual(["producer-ids", "zk-migration"]);
    expect(state.view().nextProducerId()).toBe(1000n);
    expect(() => state.apply(record("removeAccessControlEntry", { id: TOPIC }))).toThrow(/unknown/);
  });

  it("the removal of a setting that never existed writes no row", () => {
    const state = new StateUnderTest();
    state.apply(record("config", { resourceType: 4, resourceName: "1", name: "k", value: null }));
    expect(state.keys()).toEqual([]);
  });
});

describe("metadata transactions", () => {
  const begin = record("beginTransaction", { name: "x" });
  const level = record("featureLevel", { name: "group.version", featureLevel: 1 });

  it("a metadata transaction applies when it ends, and is dropped when it is aborted", () => {
    const ended = new StateUnderTest();
    ended.apply(begin, level, record("endTransaction", {}));
    expect(ended.view().featureLevel("group.version")).toBe(1);
    const aborted = new StateUnderTest();
    aborted.apply(begin, level, record("abortTransaction", { reason: "y" }));
    expect(aborted.view().features().size).toBe(0);
  });

  it("a metadata transaction that does not begin and end in one batch aborts the object", () => {
    expect(() => new StateUnderTest().apply(begin, level)).toThrow(/does not end in it/);
    expect(() => new StateUnderTest().apply(level, record("endTransaction", {}))).toThrow(
      /no metadata transaction is open/,
    );
    expect(() => new StateUnderTest().apply(begin, begin)).toThrow(/one is open/);
  });
});
