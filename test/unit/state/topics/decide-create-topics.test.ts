/** CreateTopics: results and records. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { isUuid } from "../../../../src/base/uuid.ts";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { addTopic, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { decideCreateTopics } from "../decisions.ts";
import { EVERY_PERMISSION } from "./topic-permissions.ts";

type Request = RequestOf<"createTopics">;
type Topic = Request["topics"][number];

const DEFAULTS = { partitions: 1, replicationFactor: 1 };

function topic(name: string, rest: Partial<Topic> = {}): Topic {
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [], ...rest };
}

function manual(...replicas: readonly (readonly number[])[]): Topic["assignments"] {
  return replicas.map((brokerIds, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...brokerIds],
  }));
}

function decide(
  view: MetadataView,
  topics: readonly Topic[],
  rest: { version?: number; validateOnly?: boolean } = {},
) {
  const { version = 7, validateOnly = false } = rest;
  const request = { topics: [...topics], timeoutMs: 1000, validateOnly };
  return decideCreateTopics(request, view, {
    prng: Prng.fromNumber(1),
    version,
    defaults: DEFAULTS,
    permissions: EVERY_PERMISSION,
  });
}

/** The results as [name, error code, message]. */
function errors(view: MetadataView, ...topics: readonly Topic[]) {
  const { response, records } = decide(view, topics);
  expect(records).toEqual([]);
  return response.topics?.map(({ name, errorCode, errorMessage }) => [
    name,
    errorCode,
    errorMessage,
  ]);
}

const THREE = [{ id: 1 }, { id: 2 }, { id: 3 }];
const SHUTTING_DOWN = { id: 5, inControlledShutdown: true };

/** Brokers 1 to 3, one fenced and one in controlled shutdown, and the topics a.b and events. */
function populated(): MetadataView {
  const state = clusterState([...THREE, { id: 4, fenced: true }, SHUTTING_DOWN]);
  addTopic(state, { name: "a.b", topicId: uuid(201) }, { replicas: [1] });
  addTopic(state, { name: "events", topicId: uuid(202) }, { replicas: [1, 2] });
  return state.view();
}

const LONG = "x".repeat(250);
const ILLEGAL = "contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'";

describe("CreateTopics refusals", () => {
  const E = ErrorCode;
  const list: readonly (readonly [why: string, Topic, number, string])[] = [
    [
      "with the name of the metadata log",
      topic("__cluster_metadata"),
      E.INVALID_REQUEST,
      "Creation of internal topic __cluster_metadata is prohibited.",
    ],
    [
      "without a name",
      topic(""),
      E.INVALID_TOPIC_EXCEPTION,
      "Topic name is invalid: the empty string is not allowed",
    ],
    [
      'named "."',
      topic("."),
      E.INVALID_TOPIC_EXCEPTION,
      "Topic name is invalid: '.' is not allowed",
    ],
    [
      'named ".."',
      topic(".."),
      E.INVALID_TOPIC_EXCEPTION,
      "Topic name is invalid: '..' is not allowed",
    ],
    [
      "with a name that is too long",
      topic(LONG),
      E.INVALID_TOPIC_EXCEPTION,
      `Topic name is invalid: the length of '${LONG}' is longer than the max allowed length 249`,
    ],
    [
      "with a character outside of ASCII",
      topic("größe"),
      E.INVALID_TOPIC_EXCEPTION,
      `Topic name is invalid: 'größe' ${ILLEGAL}`,
    ],
    [
      "with a slash",
      topic("a/b"),
      E.INVALID_TOPIC_EXCEPTION,
      `Topic name is invalid: 'a/b' ${ILLEGAL}`,
    ],
    [
      "whose name collides with an existing one",
      topic("a_b"),
      E.INVALID_TOPIC_EXCEPTION,
      "Topic 'a_b' collides with existing topic: a.b",
    ],
    [
      "that exists already",
      topic("events"),
      E.TOPIC_ALREADY_EXISTS,
      "Topic 'events' already exists.",
    ],
    [
      "with null configs",
      topic("t", {
        configs: [
          { name: "a", value: null },
          { name: "b", value: null },
        ],
      }),
      E.INVALID_CONFIG,
      "Null value not supported for topic configs: a,b",
    ],
    [
      "with an unknown config",
      topic("t", { configs: [{ name: "retention", value: "1" }] }),
      E.INVALID_CONFIG,
      "Unknown topic config name: retention",
    ],
    [
      "with assignments and a replication factor",
      topic("t", { assignments: manual([1]), replicationFactor: 1, numPartitions: 1 }),
      E.INVALID_REQUEST,
      "A manual partition assignment was specified, but replication factor was not set to -1.",
    ],
    [
      "with assignments and a partition count",
      topic("t", { assignments: manual([1]), numPartitions: 1 }),
      E.INVALID_REQUEST,
      "A manual partition assignment was specified, but numPartitions was not set to -1.",
    ],
    [
      "with two assignments for one partition",
      topic("t", { assignments: [...manual([1]), ...manual([2])] }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "Found multiple manual partition assignments for partition 0",
    ],
    [
      "with an assignment missing",
      topic("t", { assignments: manual([1], [1], [2]).filter((_, i) => i !== 1) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "partitions should be a consecutive 0-based integer sequence",
    ],
    [
      "with an empty assignment",
      topic("t", { assignments: manual([]) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes an empty replica list.",
    ],
    [
      "with an unknown broker",
      topic("t", { assignments: manual([1, 77]) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes broker 77, but no such broker is registered.",
    ],
    [
      "with a duplicate broker in an assignment",
      topic("t", { assignments: manual([2, 1, 2]) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes the broker 2 more than once.",
    ],
    [
      "with assignments of different sizes",
      topic("t", { assignments: manual([1, 2], [3]) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "The manual partition assignment includes a partition with 1 replica(s), but this is not consistent with previous partitions, which have 2 replica(s).",
    ],
    [
      "when all assigned brokers of a partition are inactive",
      topic("t", { assignments: manual([1, 2], [4, 5]) }),
      E.INVALID_REPLICA_ASSIGNMENT,
      "All brokers specified in the manual partition assignment for partition 1 are fenced or in controlled shutdown.",
    ],
    [
      "with a replication factor of 0",
      topic("t", { replicationFactor: 0, numPartitions: 0 }),
      E.INVALID_REPLICATION_FACTOR,
      "Replication factor must be larger than 0, or -1 to use the default value.",
    ],
    [
      "with a negative partition count",
      topic("t", { numPartitions: -2 }),
      E.INVALID_PARTITIONS,
      "Number of partitions was set to an invalid non-positive value.",
    ],
    [
      "with more replicas than brokers",
      topic("t", { replicationFactor: 5 }),
      E.INVALID_REPLICATION_FACTOR,
      "Unable to replicate the partition 5 time(s): The target replication factor of 5 cannot be reached because only 4 broker(s) are registered or some brokers have all their log directories cordoned.",
    ],
  ];
  it.each(list)("CreateTopics refuses a topic %s", (_, requested, code, message) => {
    expect(errors(populated(), requested)).toEqual([[requested.name, code, message]]);
  });

  it("CreateTopics refuses a duplicate topic once and creates the others", () => {
    const { response, records } = decide(populated(), [topic("t"), topic("u"), topic("t")]);
    expect(response.topics?.map(({ name, errorCode = 0 }) => [name, errorCode])).toEqual([
      ["u", ErrorCode.NONE],
      ["t", ErrorCode.INVALID_REQUEST],
    ]);
    expect(response.topics?.[1]?.errorMessage).toBe("Duplicate topic name.");
    expect(records.map(({ type }) => type)).toEqual(["topic", "partition"]);
  });

  it("CreateTopics refuses a topic whose name collides with an earlier one of the request", () => {
    const { response } = decide(populated(), [topic("u.v"), topic("u_v")]);
    expect(response.topics?.[1]?.errorMessage).toBe(
      "Topic 'u_v' collides with existing topic: u.v",
    );
  });

  it("CreateTopics refuses all topics of a request that is too large", () => {
    const message = "Excessively large number of partitions per request.";
    const large = topic("large", { numPartitions: 10_000 });
    expect(errors(populated(), large, topic("t"))).toEqual([
      ["large", ErrorCode.POLICY_VIOLATION, message],
      ["t", ErrorCode.POLICY_VIOLATION, message],
    ]);
    const repeated = errors(populated(), topic("t"), large, topic("t"));
    expect(repeated?.map(([name]) => name)).toEqual(["t", "large", "t"]);
    // The record of the topic itself exceeds the limit.
    expect(errors(populated(), large)).toEqual([
      ["large", ErrorCode.POLICY_VIOLATION, "Unable to perform excessively large batch operation."],
    ]);
    expect(decide(populated(), [topic("t", { numPartitions: 9_999 })]).records).toHaveLength(
      10_000,
    );
  });

  it("CreateTopics counts no replicas for a topic that it refuses before placement", () => {
    const huge = { numPartitions: 2 ** 31 - 1, assignments: manual([1]) };
    const topics = [topic("..", huge), topic("manual", huge), topic("t")];
    const { response } = decide(populated(), topics);
    expect(response.topics?.map(({ name, errorCode = 0 }) => [name, errorCode])).toEqual([
      ["..", ErrorCode.INVALID_TOPIC_EXCEPTION],
      ["manual", ErrorCode.INVALID_REQUEST],
      ["t", ErrorCode.NONE],
    ]);
  });

  it("CreateTopics returns refused topics with Kafka's default fields", () => {
    expect(decide(populated(), [topic("events")]).response.topics).toEqual([
      {
        name: "events",
        errorCode: 36,
        errorMessage: "Topic 'events' already exists.",
        configs: [],
      },
    ]);
  });
});

describe("CreateTopics creates topics", () => {
  it("CreateTopics uses the assigned replicas, with those on active brokers in the ISR", () => {
    const state = clusterState([
      { id: 1 },
      { id: 2, logDirs: [uuid(12), uuid(22)] },
      { id: 3, logDirs: [] },
      SHUTTING_DOWN,
    ]);
    const requested = topic("t", { assignments: manual([5, 2, 1], [3, 1, 2]).reverse() });
    const { records, atomic, response } = decide(state.view(), [requested]);
    const topicId = response.topics?.[0]?.topicId ?? "";
    expect(isUuid(topicId)).toBe(true);
    expect(atomic).toBe(true);
    const UNASSIGNED = "AAAAAAAAAAAAAAAAAAAAAQ";
    const MIGRATING = "AAAAAAAAAAAAAAAAAAAAAA";
    const fresh = { topicId, leaderEpoch: 0, partitionEpoch: 0 };
    expect(records).toEqual([
      { type: "topic", version: 0, data: { name: "t", topicId } },
      {
        type: "partition",
        version: 2,
        data: {
          ...fresh,
          partitionId: 0,
          replicas: [5, 2, 1],
          isr: [2, 1],
          leader: 2,
          directories: [dirOf(5), UNASSIGNED, dirOf(1)],
        },
      },
      {
        type: "partition",
        version: 2,
        data: {
          ...fresh,
          partitionId: 1,
          replicas: [3, 1, 2],
          isr: [3, 1, 2],
          leader: 3,
          directories: [MIGRATING, dirOf(1), UNASSIGNED],
        },
      },
    ] satisfies NewRecord[]);
    expect(response.topics?.[0]).toMatchObject({
      name: "t",
      numPartitions: 2,
      replicationFactor: 3,
    });
  });

  it("CreateTopics replaces -1 by the defaults of the cluster", () => {
    const { response, records } = decide(populated(), [topic("t")]);
    expect(response.topics?.[0]).toMatchObject({ numPartitions: 1, replicationFactor: 1 });
    expect(records).toHaveLength(2);
  });

  it("CreateTopics writes records of the version that the metadata.version determines", () => {
    const { records } = decide(clusterState([{ id: 1 }], { metadataVersion: 21 }).view(), [
      topic("t"),
    ]);
    expect(records.map(({ type, version }) => [type, version])).toEqual([
      ["topic", 0],
      ["partition", 1],
    ]);
  });

  it("CreateTopics uses the last value of a duplicate config, in the order of Kafka's hash table", () => {
    const configs = [
      { name: "retention.ms", value: "1" },
      { name: "flush.ms", value: "2" },
      { name: "retention.ms", value: "3" },
    ];
    const { records } = decide(populated(), [topic("t", { configs })]);
    expect(records.filter(({ type }) => type === "config").map(({ data }) => data)).toEqual([
      { resourceType: 2, resourceName: "t", name: "flush.ms", value: "2" },
      { resourceType: 2, resourceName: "t", name: "retention.ms", value: "3" },
    ]);
  });

  it("CreateTopics with validateOnly writes no records", () => {
    const { response, records } = decide(populated(), [topic("t")], { validateOnly: true });
    expect(records).toEqual([]);
    expect(response.topics?.[0]).toMatchObject({ name: "t", numPartitions: 1 });
  });

  it("CreateTopics responses below version 5 have no configs", () => {
    expect(decide(populated(), [topic("t")], { version: 4 }).response.topics?.[0]?.configs).toEqual(
      [],
    );
  });

  it("CreateTopics derives each topic id from the offset of the topic's record", () => {
    const view = populated();
    const { records } = decide(view, [topic("a", { numPartitions: 3 }), topic("b"), topic("c")]);
    const offsets = records.flatMap((one, index) =>
      one.type === "topic" ? [view.offset + 1 + index] : [],
    );
    const ids = records.flatMap((one) => (one.type === "topic" ? [one.data.topicId ?? ""] : []));
    expect(offsets.map((offset) => offset - view.offset)).toEqual([1, 5, 7]);
    expect(ids.map((id) => Buffer.from(id, "base64url").readUIntBE(0, 6))).toEqual(offsets);
  });

  it("CreateTopics writes records that result in the requested topics", () => {
    const state = clusterState(THREE);
    const requested = topic("t", { numPartitions: 3, replicationFactor: 2 });
    const { records, response } = decide(state.view(), [requested]);
    state.apply(...records);
    expect(state.view().topicByName("t")).toEqual({
      topicId: response.topics?.[0]?.topicId,
      name: "t",
      partitionCount: 3,
    });
    expect(errors(state.view(), requested)).toEqual([["t", 36, "Topic 't' already exists."]]);
  });
});
