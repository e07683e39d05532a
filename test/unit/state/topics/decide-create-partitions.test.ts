/** CreatePartitions: results and records. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import { addTopic, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { decideCreatePartitions } from "../decisions.ts";
import type { StateUnderTest } from "../records.ts";
import { EVERY_PERMISSION } from "./topic-permissions.ts";

type Topic = RequestOf<"createPartitions">["topics"][number];

const EVENTS = uuid(201);

/** The topic has two partitions with two replicas each. */
function populated(fenced: readonly number[] = []): StateUnderTest {
  const state = clusterState([1, 2, 3].map((id) => ({ id, fenced: fenced.includes(id) })));
  addTopic(state, { name: "events", topicId: EVENTS }, { replicas: [1, 2] }, { replicas: [2, 3] });
  return state;
}

function grow(count: number, ...assignments: readonly (readonly number[])[]): Topic {
  const chosen = assignments.map((brokerIds) => ({ brokerIds: [...brokerIds] }));
  return { name: "events", count, assignments: chosen.length > 0 ? chosen : null };
}

function decide(topics: readonly Topic[], { state = populated(), validateOnly = false } = {}) {
  const request = { topics: [...topics], timeoutMs: 1000, validateOnly };
  return decideCreatePartitions(request, state.view(), {
    prng: Prng.fromNumber(1),
    permissions: EVERY_PERMISSION,
  });
}

describe("CreatePartitions adds partitions", () => {
  it("CreatePartitions adds partitions after the existing ones, with the assigned replicas", () => {
    const state = populated([3]);
    const { records, response, atomic } = decide([grow(4, [3, 1], [2, 1])], { state });
    const fresh = { topicId: EVENTS, leaderEpoch: 0, partitionEpoch: 0 };
    expect(records.map(({ data }) => data)).toEqual([
      {
        ...fresh,
        partitionId: 2,
        replicas: [3, 1],
        isr: [1],
        leader: 1,
        directories: [dirOf(3), dirOf(1)],
      },
      {
        ...fresh,
        partitionId: 3,
        replicas: [2, 1],
        isr: [2, 1],
        leader: 2,
        directories: [dirOf(2), dirOf(1)],
      },
    ]);
    expect(records.map(({ type, version }) => [type, version])).toEqual([
      ["partition", 2],
      ["partition", 2],
    ]);
    expect(response).toEqual({ results: [{ name: "events" }] });
    expect(atomic).toBe(true);
    state.apply(...records);
    expect(state.view().topicByName("events")?.partitionCount).toBe(4);
  });

  it.each([
    ["the later ones have fewer", { replicas: [1, 2, 3] }, 3],
    ["it is moving", { replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [2] }, 2],
    ["it is gaining one", { replicas: [1, 2], isr: [1], addingReplicas: [2] }, 2],
  ])("new partitions get as many replicas as partition 0 will keep, when %s", (_, first, count) => {
    const state = clusterState([1, 2, 3].map((id) => ({ id })));
    addTopic(
      state,
      { name: "events", topicId: EVENTS },
      first,
      { replicas: [1] },
      { replicas: [1] },
    );
    const replicaCounts = (topic: Topic) =>
      decide([topic], { state }).records.map(
        (one) => one.type === "partition" && one.data.replicas?.length,
      );
    expect(replicaCounts(grow(4))).toEqual([count]);
    expect(replicaCounts(grow(4, [1, 2, 3].slice(0, count)))).toEqual([count]);
    expect(replicaCounts(grow(4, [1]))).toEqual([]);
  });

  it("a partition is refused if the name of its directory would have more than 255 characters", () => {
    const state = clusterState([{ id: 1 }]);
    const name = "t".repeat(249);
    addTopic(state, { name, topicId: EVENTS }, { replicas: [1] });
    const growTo = (count: number) => decide([{ name, count, assignments: null }], { state });
    for (let count = 10_000; count <= 100_000; count += 10_000)
      state.apply(...growTo(count).records);
    expect(state.view().topicByName(name)?.partitionCount).toBe(100_000);
    const { records, response } = growTo(100_001);
    expect(records).toEqual([]);
    expect(response.results).toEqual([
      {
        name,
        errorCode: ErrorCode.INVALID_PARTITIONS,
        errorMessage:
          "The log directory name for partition 100000 would be 256 characters, which is longer than the max allowed length 255.",
      },
    ]);
  });

  it("CreatePartitions uses the replication factor of the topic's first partition", () => {
    const { records } = decide([grow(12)]);
    expect(records).toHaveLength(10);
    for (const { data } of records) {
      expect(data).toMatchObject({ replicas: expect.objectContaining({ length: 2 }) });
    }
  });

  it("CreatePartitions with validateOnly writes no records", () => {
    const { records, response } = decide([grow(3)], { validateOnly: true });
    expect(records).toEqual([]);
    expect(response).toEqual({ results: [{ name: "events" }] });
  });
});

describe("CreatePartitions refusals", () => {
  const E = ErrorCode;
  const list: readonly (readonly [string, Topic, number, string | null])[] = [
    [
      "for an unknown topic",
      { name: "missing", count: 5, assignments: null },
      E.UNKNOWN_TOPIC_OR_PARTITION,
      null,
    ],
    [
      "when the topic has that many already",
      grow(2),
      E.INVALID_PARTITIONS,
      "Topic already has 2 partition(s).",
    ],
    [
      "when the topic has more already",
      grow(1),
      E.INVALID_PARTITIONS,
      "The topic events currently has 2 partition(s); 1 would not be an increase.",
    ],
    [
      "with too few assignments",
      grow(4, [1, 2]),
      E.INVALID_REPLICA_ASSIGNMENT,
      "Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.",
    ],
    [
      "with an unknown broker",
      grow(3, [1, 9]),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes broker 9, but no such broker is registered.",
    ],
    [
      "with another replication factor",
      grow(3, [1, 2, 3]),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes a partition with 3 replica(s), but this is not consistent with previous partitions, which have 2 replica(s).",
    ],
  ];
  it.each(list)(
    "CreatePartitions refuses new partitions %s",
    (_, requested, errorCode, errorMessage) => {
      const { records, response } = decide([requested]);
      expect(records).toEqual([]);
      expect(response).toEqual({ results: [{ name: requested.name, errorCode, errorMessage }] });
    },
  );

  it("CreatePartitions refuses a partition whose assigned brokers are all inactive", () => {
    const { response } = decide([grow(4, [1, 2], [3, 2])], { state: populated([2, 3]) });
    expect(response.results?.[0]?.errorMessage).toBe(
      "All brokers specified in the manual partition assignment for partition 3 are fenced or in controlled shutdown.",
    );
  });

  it("CreatePartitions refuses new partitions when no broker can take replicas", () => {
    expect(decide([grow(3)], { state: populated([1, 2, 3]) }).response.results).toEqual([
      {
        name: "events",
        errorCode: E.INVALID_REPLICATION_FACTOR,
        errorMessage:
          "All brokers are currently fenced, or have all their log directories cordoned.",
      },
    ]);
  });

  it("CreatePartitions refuses a duplicate topic once", () => {
    expect(decide([grow(3), grow(4)])).toMatchObject({
      records: [],
      response: {
        results: [
          { name: "events", errorCode: E.INVALID_REQUEST, errorMessage: "Duplicate topic name." },
        ],
      },
    });
  });

  it("CreatePartitions returns duplicate topics first, then the others in the order of Kafka's hash table", () => {
    const names = ["views", "x", "clicks", "a_b", "x", "payments"];
    const requested = names.map((name) => ({ name, count: 3, assignments: null }));
    const { response } = decide(requested);
    expect(response.results?.map(({ name }) => name)).toEqual([
      "x",
      "a_b",
      "payments",
      "clicks",
      "views",
    ]);
  });

  it("CreatePartitions refuses a request with more than 10,000 new partitions", () => {
    expect(decide([grow(10_002)]).records).toHaveLength(10_000);
    expect(decide([grow(10_003)])).toMatchObject({
      records: [],
      response: { results: [{ name: "events", errorCode: E.POLICY_VIOLATION }] },
    });
  });
});
