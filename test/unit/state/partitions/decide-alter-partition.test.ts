/**
 * AlterPartition: all errors in their order, and the records that Kafka wrote for recorded
 * requests.
 */

import { beforeEach, describe, expect, it } from "vitest";
import { ErrorCode, type ErrorName } from "../../../../src/base/error-code.ts";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import { decodeRecord, encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { isEmptied } from "../../../../src/state/model/survivors.ts";
import { decideAlterPartition } from "../../../../src/state/partitions/decide-alter-partition.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { recordedCallsOf, responseJson } from "../../protocol/recordings.ts";
import { addTopic, clusterState, dirOf, epochOf, uuid } from "../cluster-state.ts";
import { applyRecordedLog, recordedRecords } from "../recorded-log.ts";
import { record, type StateUnderTest } from "../records.ts";

const TOPIC = uuid(1);
type Asked = RequestOf<"alterPartition">["topics"][number]["partitions"][number];

let state: StateUnderTest;

beforeEach(() => {
  state = clusterState([
    { id: 1 },
    { id: 2 },
    { id: 3, fenced: true },
    { id: 4, inControlledShutdown: true },
    { id: 5 },
  ]);
  addTopic(
    state,
    { name: "t", topicId: TOPIC },
    { replicas: [1, 2, 3, 4, 5], isr: [1], directories: [1, 2, 3, 4, 5].map(dirOf) },
    { replicas: [1, 2], isr: [1], leaderRecoveryState: 1 },
    // A reassignment that completes when broker 2 joins the ISR; it removes broker 1.
    { replicas: [2, 1], isr: [1], leader: 1, addingReplicas: [2], removingReplicas: [1] },
  );
});

/** By default broker 1 requests the ISR [1, 2] for partition 0. */
function requested({ isr = [1, 2], ...rest }: Partial<Asked> & { isr?: number[] } = {}): Asked {
  return {
    partitionIndex: 0,
    leaderEpoch: 3,
    partitionEpoch: 7,
    leaderRecoveryState: 0,
    newIsr: [],
    newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) })),
    ...rest,
  };
}

function alter(partition: Asked, { brokerId = 1, topicId = TOPIC, version = 3 } = {}) {
  const request = {
    brokerId,
    brokerEpoch: epochOf(brokerId),
    topics: [{ topicId, partitions: [partition] }],
  };
  const { records, response } = decideAlterPartition(request, state.view(), { version });
  return { records, answer: response.topics?.[0]?.partitions?.[0] };
}

it.each([-1n, 1n])("AlterPartition with a broker epoch that is off by %s is refused", (off) => {
  const topics = [{ topicId: TOPIC, partitions: [] }];
  const request = { brokerId: 1, brokerEpoch: epochOf(1) + off, topics };
  expect(decideAlterPartition(request, state.view(), { version: 3 })).toMatchObject({
    records: [],
    response: { errorCode: ErrorCode.STALE_BROKER_EPOCH },
  });
});

it("AlterPartition without topics returns an empty response to any sender", () => {
  const request = { brokerId: 1, brokerEpoch: epochOf(1) - 1n, topics: [] };
  const { records, response } = decideAlterPartition(request, state.view(), { version: 3 });
  expect({ records, response }).toEqual({ records: [], response: {} });
});

const UNKNOWN = { brokerId: 2, brokerEpoch: 1n };
const REFUSALS: readonly [string, ErrorName, () => ReturnType<typeof alter>][] = [
  ["an unknown topic", "UNKNOWN_TOPIC_ID", () => alter(requested(), { topicId: uuid(9) })],
  [
    "an unknown partition",
    "UNKNOWN_TOPIC_OR_PARTITION",
    () => alter(requested({ partitionIndex: 3, leaderEpoch: 9 })),
  ],
  ["a newer leader epoch", "NOT_CONTROLLER", () => alter(requested({ leaderEpoch: 4 }))],
  [
    "a newer partition epoch, even with an old leader epoch",
    "NOT_CONTROLLER",
    () => alter(requested({ leaderEpoch: 2, partitionEpoch: 8 })),
  ],
  [
    "an old leader epoch from any sender",
    "FENCED_LEADER_EPOCH",
    () => alter(requested({ leaderEpoch: 2, partitionEpoch: 6 }), { brokerId: 2 }),
  ],
  [
    "a sender that is not the leader",
    "INVALID_REQUEST",
    () => alter(requested({ partitionEpoch: 6 }), { brokerId: 2 }),
  ],
  [
    "an old partition epoch before it validates the ISR",
    "INVALID_UPDATE_VERSION",
    () => alter(requested({ partitionEpoch: 6, isr: [7] })),
  ],
  ["a duplicate ISR member", "INVALID_REQUEST", () => alter(requested({ isr: [1, 2, 2] }))],
  ["an ISR member without a replica", "INVALID_REQUEST", () => alter(requested({ isr: [1, 7] }))],
  ["an ISR without the leader", "INVALID_REQUEST", () => alter(requested({ isr: [2] }))],
  ["an empty ISR", "INVALID_REQUEST", () => alter(requested({ isr: [] }))],
  [
    "other ISR members with a recovering leader",
    "INVALID_REQUEST",
    () => alter(requested({ partitionIndex: 1, leaderRecoveryState: 1 })),
  ],
  [
    "a return to the recovering state",
    "INVALID_REQUEST",
    () => alter(requested({ isr: [1], leaderRecoveryState: 1 })),
  ],
  [
    "an unknown recovery state",
    "INVALID_REQUEST",
    () => alter(requested({ isr: [1], leaderRecoveryState: 2 })),
  ],
  ["a fenced ISR member", "INELIGIBLE_REPLICA", () => alter(requested({ isr: [1, 3] }))],
  [
    "an ISR member in controlled shutdown",
    "INELIGIBLE_REPLICA",
    () => alter(requested({ isr: [1, 4] })),
  ],
  [
    "an unknown recovery state of a recovering partition",
    "INVALID_REQUEST",
    () => alter(requested({ partitionIndex: 1, isr: [1], leaderRecoveryState: 2 })),
  ],
  [
    "a fenced ISR member whose epoch the leader does not know",
    "INELIGIBLE_REPLICA",
    () => alter(requested({ newIsr: [1, 3] }), { version: 2 }),
  ],
  [
    "an ISR member with a higher epoch than its registration",
    "INELIGIBLE_REPLICA",
    () => alter(requested({ newIsrWithEpochs: [{ brokerId: 1, brokerEpoch: epochOf(1) + 1n }] })),
  ],
  [
    "a previous incarnation of an ISR member",
    "INELIGIBLE_REPLICA",
    () =>
      alter(requested({ newIsrWithEpochs: [{ brokerId: 1, brokerEpoch: epochOf(1) }, UNKNOWN] })),
  ],
];

it.each(REFUSALS)("AlterPartition refuses %s with %s", (_case, error, refused) => {
  const { records, answer } = refused();
  expect(records).toEqual([]);
  expect(answer).toMatchObject({ errorCode: ErrorCode[error] });
  expect(answer).not.toHaveProperty("isr");
});

describe("AlterPartition changes the ISR", () => {
  const named = { topicId: TOPIC, partitionId: 0 };

  it("AlterPartition writes a new ISR and returns the new epochs", () => {
    const { records, answer } = alter(requested({ isr: [2, 1] }));
    expect(records).toEqual([
      { type: "partitionChange", version: 2, data: { ...named, isr: [2, 1] } },
    ]);
    expect(answer).toEqual({
      partitionIndex: 0,
      errorCode: ErrorCode.NONE,
      leaderId: 1,
      leaderEpoch: 3,
      isr: [2, 1],
      leaderRecoveryState: 0,
      partitionEpoch: 8,
    });
  });

  it("AlterPartition with an unchanged ISR writes nothing and keeps the epochs", () => {
    const { records, answer } = alter(requested({ isr: [1] }));
    expect(records).toEqual([]);
    expect(answer).toMatchObject({ errorCode: 0, isr: [1], leaderEpoch: 3, partitionEpoch: 7 });
  });

  it("AlterPartition accepts an ISR without broker epochs: in version 2, or when the leader does not know them", () => {
    const withoutEpochs = requested({ newIsr: [1, 2], newIsrWithEpochs: [] });
    expect(alter(withoutEpochs, { version: 2 }).answer).toMatchObject({ isr: [1, 2] });
    const members = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: -1n }));
    expect(alter(requested({ newIsrWithEpochs: members })).answer).toMatchObject({ isr: [1, 2] });
  });

  it("AlterPartition ends the recovery of the leader", () => {
    const { records, answer } = alter(requested({ partitionIndex: 1, isr: [1] }));
    expect(records.map(({ data }) => data)).toEqual([
      { topicId: TOPIC, partitionId: 1, leaderRecoveryState: 0 },
    ]);
    expect(answer).toMatchObject({ leaderRecoveryState: 0, leaderEpoch: 3, partitionEpoch: 8 });
  });

  it("AlterPartition that completes a reassignment is written even if it removes the sender as leader", () => {
    const { records, answer } = alter(requested({ partitionIndex: 2 }));
    expect(records.map(({ data }) => data)).toEqual([
      {
        topicId: TOPIC,
        partitionId: 2,
        replicas: [2],
        directories: [dirOf(2)],
        isr: [2],
        leader: 2,
        addingReplicas: [],
        removingReplicas: [],
      },
    ]);
    expect(answer).toEqual({ partitionIndex: 2, errorCode: ErrorCode.NEW_LEADER_ELECTED });
  });
});

describe("AlterPartition as recorded", () => {
  const store = new MemoryVersionedStore();
  applyRecordedLog(store);
  const calls = recordedCallsOf("alterPartition");

  /** Before each request, because Kafka wrote the changes of several brokers in one batch. */
  const offsets = [446, 448, 448, 590, 590];

  it.each(calls.map((call, i) => [offsets[i] ?? -1, call] as const))(
    "AlterPartition at offset %i writes and returns what Kafka did",
    (offset, { request, version, response: recorded }) => {
      const view = new MetadataReader(store, offset - 1);
      const { records, response } = decideAlterPartition(request, view, { version });
      expect(responseJson("alterPartition", version, response)).toEqual(recorded);
      const written = recordedRecords(offset, offset + 10);
      const ours = records.map((each) => decodeRecord(encodeRecord(each)));
      expect(ours.length).toBeGreaterThan(0);
      expect(written).toEqual(expect.arrayContaining(ours));
    },
  );
});

it("A topic keeps its ELR although the same request has a topic with one replica", () => {
  state = clusterState([{ id: 1 }, { id: 2 }], { elr: true });
  const name = "min.insync.replicas";
  state.apply(record("config", { resourceType: 4, resourceName: "", name, value: "2" }));
  addTopic(state, { name: "one", topicId: uuid(1) }, { replicas: [1] });
  addTopic(state, { name: "two", topicId: uuid(2) }, { replicas: [1, 2] });
  const topics = [1, 2].map((n) => ({ topicId: uuid(n), partitions: [requested({ isr: [1] })] }));
  const request = { brokerId: 1, brokerEpoch: epochOf(1), topics };
  state.apply(...decideAlterPartition(request, state.view(), { version: 3 }).records);
  expect(state.view().partition(uuid(2), 0)).toMatchObject({ isr: [1], elr: [2] });
});

it.each(["isr", "eligibleLeaderReplicas", "addingReplicas", "removingReplicas"])(
  "AlterPartition refuses a restarted or inactive broker even if it is in %s",
  (list) => {
    const topicId = uuid(2);
    const members = list === "isr" ? [1, 2, 3, 4] : [2, 3, 4];
    addTopic(state, { name: "u", topicId }, { replicas: [1, 2, 3, 4], isr: [1], [list]: members });
    for (const member of [
      { brokerId: 2, brokerEpoch: epochOf(2) - 1n },
      { brokerId: 2, brokerEpoch: epochOf(2) + 1n },
      { brokerId: 3, brokerEpoch: epochOf(3) },
      { brokerId: 3, brokerEpoch: -1n },
      { brokerId: 4, brokerEpoch: -1n },
    ]) {
      const newIsrWithEpochs = [{ brokerId: 1, brokerEpoch: epochOf(1) }, member];
      const { records, answer } = alter(requested({ newIsrWithEpochs }), { topicId });
      expect([records, answer?.errorCode]).toEqual([[], ErrorCode.INELIGIBLE_REPLICA]);
    }
  },
);

it("A late duplicate of a refused AlterPartition over HTTP cannot succeed", () => {
  const partition = requested({ isr: [1, 3] });
  const topics = [{ topicId: TOPIC, partitions: [partition] }];
  const request = { brokerId: 1, brokerEpoch: epochOf(1), topics };
  const { records } = decideAlterPartition(request, state.view(), {
    version: 3,
    isUnordered: true,
  });
  state.apply(...records, record("unfenceBroker", { id: 3, epoch: epochOf(3) }));
  expect(alter(partition).answer?.errorCode).toBe(ErrorCode.INVALID_UPDATE_VERSION);
});

it("Over HTTP, other refusals than INELIGIBLE_REPLICA leave the partition epoch alone", () => {
  const refused = [{ leaderEpoch: 2 }, { partitionEpoch: 6 }, { partitionEpoch: 8 }, { isr: [2] }];
  const topics = [{ topicId: TOPIC, partitions: refused.map(requested) }];
  const request = { brokerId: 1, brokerEpoch: epochOf(1), topics };
  const context = { version: 3, isUnordered: true };
  expect(decideAlterPartition(request, state.view(), context).records).toEqual([]);
});

it("An ISR member on a new disk stays in the ISR if the leader reports it as in sync", () => {
  const topicId = uuid(2);
  const directories = [dirOf(1), uuid(9), dirOf(5)];
  addTopic(state, { name: "u", topicId }, { replicas: [1, 2, 5], isr: [1, 2], directories });
  const change = { topicId, partitionId: 0, directories: [1, 2, 5].map(dirOf) };
  state.apply(record("partitionChange", change, 2));
  expect(isEmptied(state.view().partition(topicId, 0)!, 2)).toBe(true);
  const { answer } = alter(requested({ isr: [1, 2, 5], partitionEpoch: 8 }), { topicId });
  expect(answer?.isr).toEqual([1, 2, 5]);
});

it("A recovering leader may report that it is still recovering", () => {
  const { records, answer } = alter(
    requested({ partitionIndex: 1, isr: [1], leaderRecoveryState: 1 }),
  );
  expect([records, answer?.errorCode]).toEqual([[], ErrorCode.NONE]);
});

it("AlterPartition from an unregistered broker is refused", () => {
  const request = { brokerId: 9, brokerEpoch: -1n, topics: [{ topicId: TOPIC, partitions: [] }] };
  expect(decideAlterPartition(request, state.view(), { version: 3 }).response).toEqual({
    errorCode: ErrorCode.STALE_BROKER_EPOCH,
  });
});

it("Over HTTP, a refused follower raises the epoch of exactly its partitions, in any topic", () => {
  addTopic(state, { name: "u", topicId: uuid(2) }, ...Array(3).fill({ replicas: [1, 2, 3] }));
  const refused = (partitionIndex: number) => requested({ partitionIndex, isr: [1, 3] });
  const topics = [
    { topicId: TOPIC, partitions: [refused(0)] },
    { topicId: uuid(2), partitions: [refused(0), refused(2)] },
  ];
  const request = { brokerId: 1, brokerEpoch: epochOf(1), topics };
  const context = { version: 3, isUnordered: true };
  state.apply(...decideAlterPartition(request, state.view(), context).records);
  const epochs = topics.map(({ topicId }) =>
    Array.from(state.view().partitions(topicId), ({ partition }) => partition.partitionEpoch),
  );
  expect(epochs).toEqual([
    [8, 7, 7],
    [8, 7, 8],
  ]);
});

it("An unregistered broker cannot join an ISR, even if the leader does not know its epoch", () => {
  state.apply(record("unregisterBroker", { brokerId: 2, brokerEpoch: epochOf(2) }));
  const { records, answer } = alter(requested({ newIsr: [1, 2] }), { version: 2 });
  expect([records, answer?.errorCode]).toEqual([[], ErrorCode.INELIGIBLE_REPLICA]);
});
