/** Responses to callers without all permissions on topics; they are those of Apache Kafka 4.4.0. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Prng } from "../../../src/base/prng.ts";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { TopicPermissions } from "../../../src/state/topics/topic-permissions.ts";
import { addTopic, clusterState, uuid } from "./cluster-state.ts";
import { decideCreatePartitions, decideCreateTopics, decideDeleteTopics } from "./decisions.ts";
import { EVERY_PERMISSION, permissionsOf } from "./topics/topic-permissions.ts";

const { INVALID_REQUEST, POLICY_VIOLATION, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;
const EVENTS = uuid(201);
const prng = Prng.fromNumber(1);

function populated() {
  const state = clusterState([{ id: 1 }]);
  addTopic(state, { name: "events", topicId: EVENTS }, { replicas: [1] });
  return state;
}

/** Permits only these operations, each on the given topics. */
function only(permissions: Readonly<Record<string, readonly string[]>>): TopicPermissions {
  return permissionsOf((operation, name) => permissions[operation]?.includes(name) ?? false);
}

describe("authorization of CreateTopics", () => {
  const topic = (name: string) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  });
  const create = (names: readonly string[], permissions: TopicPermissions, numPartitions = 1) => {
    const topics = names.map((name) => ({ ...topic(name), numPartitions }));
    const request = { topics, timeoutMs: 1000, validateOnly: false };
    const defaults = { partitions: 1, replicationFactor: 1 };
    return decideCreateTopics(request, populated().view(), {
      prng,
      version: 7,
      defaults,
      permissions,
    });
  };

  it("CreateTopics creates the topics for which the caller has permission", () => {
    const names = ["a", "b", "events", "twice", "twice", "__cluster_metadata"];
    const { records, response } = create(names, only({ create: ["b", "twice"] }));
    expect(records.map(({ type }) => type)).toEqual(["topic", "partition"]);
    const answers = response.topics?.map(({ name, errorCode, errorMessage }) => [
      name,
      errorCode,
      errorMessage,
    ]);
    expect(answers).toEqual([
      ["b", undefined, null],
      ["twice", INVALID_REQUEST, "Duplicate topic name."],
      ["a", TOPIC_AUTHORIZATION_FAILED, "Authorization failed."],
      ["__cluster_metadata", INVALID_REQUEST, expect.stringContaining("prohibited")],
      // The topic exists, but the response does not reveal it.
      ["events", TOPIC_AUTHORIZATION_FAILED, "Authorization failed."],
    ]);
  });

  it("CreateTopics returns no configs without the permission to describe them", () => {
    const { records, response } = create(["a"], only({ create: ["a"] }));
    expect(records).toHaveLength(2);
    expect(response.topics).toEqual([
      {
        name: "a",
        topicId: expect.any(String),
        errorMessage: null,
        topicConfigErrorCode: TOPIC_AUTHORIZATION_FAILED,
        configs: [],
      },
    ]);
    const seen = create(["a"], only({ create: ["a"], "describe-configs": ["a"] })).response;
    expect(seen.topics?.[0]).toMatchObject({ numPartitions: 1, replicationFactor: 1 });
    expect(seen.topics?.[0]?.configs?.length).toBeGreaterThan(0);
  });

  it("CreateTopics does not count unauthorized topics for the limit on partitions", () => {
    const { response } = create(["a", "b"], only({ create: ["b"] }), 6000);
    expect(response.topics?.map(({ errorCode }) => errorCode)).toEqual([
      undefined,
      TOPIC_AUTHORIZATION_FAILED,
    ]);
    const both = create(["a", "b"], EVERY_PERMISSION, 6000).response;
    expect(both.topics?.map(({ errorCode }) => errorCode)).toEqual([
      POLICY_VIOLATION,
      POLICY_VIOLATION,
    ]);
  });
});

describe("authorization of CreatePartitions", () => {
  it("CreatePartitions refuses unauthorized topics without revealing whether they exist", () => {
    const topics = ["events", "secret", "gone"].map((name) => ({
      name,
      count: 2,
      assignments: null,
    }));
    const grow = (permissions: TopicPermissions) =>
      decideCreatePartitions({ topics, timeoutMs: 1000, validateOnly: false }, populated().view(), {
        prng,
        permissions,
      });
    const denied = (name: string) => ({
      name,
      errorCode: TOPIC_AUTHORIZATION_FAILED,
      errorMessage: null,
    });
    const nothing = grow(only({}));
    expect(nothing.records).toEqual([]);
    const sorted = nothing.response.results?.toSorted((a, b) =>
      (a.name ?? "") < (b.name ?? "") ? -1 : 1,
    );
    expect(sorted).toEqual(["events", "gone", "secret"].map(denied));
    const one = grow(only({ alter: ["events"] }));
    expect(one.records.map(({ type }) => type)).toEqual(["partition"]);
    expect(one.response.results).toContainEqual(denied("secret"));
    expect(one.response.results?.at(-1)).toMatchObject({ name: "events" });
  });
});

describe("authorization of DeleteTopics", () => {
  const byName = (name: string) => ({ name, topicId: ZERO_UUID });
  const byId = (topicId: string) => ({ name: null, topicId });
  const remove = (
    topics: readonly { name: string | null; topicId: string }[],
    permissions: TopicPermissions,
    { enabled = true, version = 6 } = {},
  ) => {
    const request = { topics: [...topics], topicNames: ["events"], timeoutMs: 1000 };
    return decideDeleteTopics(request, populated().view(), {
      version,
      enabled,
      permissions,
    });
  };
  const denied = (name: string | null, topicId: string) => ({
    name,
    topicId,
    errorCode: TOPIC_AUTHORIZATION_FAILED,
    errorMessage: "Topic authorization failed.",
  });

  it("DeleteTopics deletes topics with the permission DELETE", () => {
    const permissions = only({ delete: ["events"], describe: ["events"] });
    expect(remove([byName("events")], permissions).records).toHaveLength(1);
    expect(remove([byId(EVENTS)], only({ delete: ["events"] })).records).toHaveLength(1);
  });

  it("DeleteTopics without permission returns the topic's name only with the permission DESCRIBE", () => {
    const seeing = only({ describe: ["events", "gone"] });
    for (const [permissions, name] of [
      [only({}), null],
      [seeing, "events"],
    ] as const) {
      const { records, response } = remove([byId(EVENTS)], permissions);
      expect(records).toEqual([]);
      expect(response.responses).toEqual([denied(name, EVENTS)]);
    }
    expect(remove([byName("events")], seeing).response.responses).toEqual([
      denied("events", ZERO_UUID),
    ]);
  });

  it("DeleteTopics without the permission DESCRIBE returns the same whether the topic exists or not", () => {
    const { response } = remove([byName("events"), byName("gone")], only({ delete: ["gone"] }));
    expect(response.responses).toEqual([denied("events", ZERO_UUID), denied("gone", ZERO_UUID)]);
    const seen = remove([byName("gone")], only({ describe: ["gone"] })).response.responses;
    expect(seen?.[0]?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it("DeleteTopics without permission does not reveal the id of a topic", () => {
    const given = [byId(EVENTS), byName("events")];
    const { response } = remove(given, only({ describe: ["events"] }));
    expect(response.responses).toEqual([denied("events", EVENTS), denied("events", ZERO_UUID)]);
    const allowed = remove(given, EVERY_PERMISSION).response.responses;
    expect(allowed?.map(({ topicId }) => topicId)).toEqual([EVENTS]);
  });

  it("DeleteTopics authorizes each name once", () => {
    const requested: string[] = [];
    const permissions = permissionsOf((operation, name) => {
      requested.push(`${operation} ${name}`);
      return false;
    });
    remove([byId(EVENTS), byName("events")], permissions);
    expect(requested.sort()).toEqual(["delete events", "describe events"]);
  });

  it("DeleteTopics is refused when delete.topic.enable is false, with an older error code for old clients", () => {
    const off = (version: number) =>
      remove([byName("events")], EVERY_PERMISSION, { enabled: false, version });
    expect(off(6).records).toEqual([]);
    const codes = [6, 5, 3, 2, 1].map((version) => off(version).response.responses?.[0]);
    expect(codes).toEqual(
      [73, 73, 73, INVALID_REQUEST, INVALID_REQUEST].map((errorCode) => ({
        name: "events",
        topicId: ZERO_UUID,
        errorCode,
      })),
    );
  });
});
