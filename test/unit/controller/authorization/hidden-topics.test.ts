/**
 * HTTP responses do not reveal whether a topic exists that the caller has no permission to
 * describe.
 */

import { beforeEach, describe, expect, it } from "vitest";
import type { ConfigResourceRef } from "../../../../src/controller/call-data/api.ts";
import { AclOperation, PatternType } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { acl, type Creation } from "../../state/acls/acls.ts";
import {
  clusterWithTopic,
  type HttpClient,
  joinBroker,
  verdict,
} from "../gateway-calls/http-client.ts";
import { creation } from "../kafka/requests.ts";
import { onCluster, TOPIC } from "./permission-row.ts";

const { DESCRIBE, DESCRIBE_CONFIGS, DELETE, ALTER_CONFIGS } = AclOperation;
const ABSENT = "absent";
const OF_CLUSTER = "CLUSTER_AUTHORIZATION_FAILED";
const OF_TOPIC = "TOPIC_AUTHORIZATION_FAILED";

let cluster: Cluster;
let admin: HttpClient;
let alice: HttpClient;

beforeEach(() => {
  ({ cluster, admin, alice } = clusterWithTopic());
});

function allow(...acls: readonly Creation[]): void {
  admin.allow(...acls.map((entry) => ({ ...entry, principal: "User:alice" })));
}

const clusterAcl = (operation: number) => onCluster(operation);
const topicAcl = (operation: number, resourceName: string) => acl({ operation, resourceName });

describe("replicas of a broker without DESCRIBE on the cluster", () => {
  const page = { after: null, limit: 10 };
  const replicas = (brokerId: number) =>
    alice.result({ what: "replicas-of-broker", brokerId, page });

  it("the replicas of a broker do not reveal without DESCRIBE on the cluster whether the broker exists", () => {
    expect(replicas(999)).toEqual(replicas(101));
    expect(replicas(999)).toMatchObject({ found: true, partitions: [] });
  });

  it("the replicas of an unknown broker are not found with DESCRIBE on the cluster", () => {
    allow(clusterAcl(DESCRIBE));
    expect([replicas(101).found, replicas(999).found]).toEqual([true, false]);
  });

  it("the replicas of a broker include only topics with DESCRIBE permission", () => {
    allow(topicAcl(DESCRIBE, TOPIC));
    expect(replicas(101).partitions).toHaveLength(1);
    expect(replicas(999)).toMatchObject({ found: true, partitions: [] });
  });
});

describe("existing and absent topics without permission", () => {
  const both = (ask: (name: string) => unknown) => [TOPIC, ABSENT].map(ask);
  const without = (name: string, response: unknown) =>
    JSON.parse(JSON.stringify(response).replaceAll(`"${name}"`, '"?"')) as unknown;
  const expectSame = (ask: (name: string) => unknown) => {
    const [existing, absent] = both((name) => without(name, ask(name)));
    expect(existing).toEqual(absent);
    return existing;
  };
  const expectDifferent = (ask: (name: string) => unknown) => {
    const [existing, absent] = both((name) => without(name, ask(name)));
    expect(existing).not.toEqual(absent);
  };
  const configs = (name: string): ConfigResourceRef => ({ type: "topic", name });
  const reading = (name: string) => alice.read({ what: "topic", name });
  const readingConfigs = (name: string) => alice.read({ what: "configs", resource: configs(name) });
  const deleting = (name: string) => {
    const topics = [{ name }];
    const reply = alice.written("deleteTopics", { topics, timeoutMs: 1000 });
    return reply.kind === "written" ? reply.body : reply;
  };
  const altering = (name: string) => {
    const change = { name: "retention.ms", configOperation: 0, value: "1" };
    const resources = [{ resourceType: 2, resourceName: name, configs: [change] }];
    const reply = alice.written("incrementalAlterConfigs", { resources, validateOnly: true });
    return reply.kind === "written" ? reply.body : reply;
  };
  const deletingIfMatch = (name: string) =>
    alice.written(
      "deleteTopics",
      { topics: [{ name }], timeoutMs: 1000 },
      { resource: { kind: "topic", name }, etags: ["other"] },
    );
  const alteringIfMatch = (name: string) =>
    alice.written(
      "incrementalAlterConfigs",
      { resources: [{ resourceType: 2, resourceName: name, configs: [] }], validateOnly: true },
      { resource: { kind: "configs", resource: configs(name) }, etags: ["other"] },
    );

  it("reads without permission get the same response for existing and absent topics", () => {
    expect(expectSame(reading)).toMatchObject({ error: OF_TOPIC });
    expect(expectSame(readingConfigs)).toMatchObject({ error: OF_TOPIC });
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(DESCRIBE, name)));
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(DESCRIBE_CONFIGS, name)));
    expectDifferent(reading);
    expectDifferent(readingConfigs);
  });

  it("deletions without permission get the same response for existing and absent topics", () => {
    expect(expectSame(deleting)).toMatchObject({ responses: [{ errorCode: 29 }] });
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(DELETE, name)));
    expectDifferent(deleting);
  });

  it("config changes without permission get the same response for existing and absent topics", () => {
    expect(expectSame(altering)).toMatchObject({ responses: [{ errorCode: 29 }] });
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(ALTER_CONFIGS, name)));
    expectDifferent(altering);
  });

  it("changes with If-Match need the permission to read the ETag", () => {
    expect(expectSame(deletingIfMatch)).toMatchObject({ kind: "refused", error: OF_TOPIC });
    expect(expectSame(alteringIfMatch)).toMatchObject({ kind: "refused", error: OF_TOPIC });
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(DESCRIBE, name)));
    allow(...[TOPIC, ABSENT].map((name) => topicAcl(DESCRIBE_CONFIGS, name)));
    expect(deletingIfMatch(TOPIC).kind).toBe("precondition-failed");
    expect(alteringIfMatch(TOPIC).kind).toBe("precondition-failed");
  });

  it("DELETE on the cluster includes the permission to read the ETag of any topic", () => {
    allow(clusterAcl(DELETE));
    expect(deletingIfMatch(TOPIC).kind).toBe("precondition-failed");
  });

  it("changes of broker configs with If-Match need DESCRIBE_CONFIGS on the cluster", () => {
    const resource: ConfigResourceRef = { type: "broker", name: "101" };
    const body = { resources: [], validateOnly: true };
    const precondition = { resource: { kind: "configs", resource }, etags: ["other"] } as const;
    const ask = () => verdict(alice.written("incrementalAlterConfigs", body, precondition));
    expect(ask()).toBe(OF_CLUSTER);
    allow(clusterAcl(DESCRIBE_CONFIGS));
    expect(ask()).toBe("precondition-failed");
  });
});

describe("lists with hidden topics", () => {
  const NAMES = Array.from({ length: 12 }, (_, index) => `${index % 3 === 0 ? "a" : "b"}-${index}`);

  beforeEach(() => {
    for (const name of NAMES) admin.written("createTopics", creation(name));
    const prefixed = { resourcePatternType: PatternType.PREFIXED };
    allow(
      { ...topicAcl(DESCRIBE, "b-"), ...prefixed },
      { ...topicAcl(DESCRIBE_CONFIGS, "a-"), ...prefixed },
    );
  });

  const visible = (prefix: string) => NAMES.filter((name) => name.startsWith(prefix)).sort();

  /** Reads all pages of a list. Returns the items and the positions between the pages. */
  function readToEnd<T>(
    limit: number,
    ask: (page: { after: string | null; limit: number }) => {
      readonly items: readonly T[];
      readonly next: string | null;
    },
  ): { readonly items: T[]; readonly positions: string[]; readonly parts: number } {
    const items: T[] = [];
    const positions: string[] = [];
    let after: string | null = null;
    for (let parts = 1; ; parts++) {
      const part = ask({ after, limit });
      expect(part.items.length).toBeLessThanOrEqual(limit);
      items.push(...part.items);
      if (part.next === null) return { items, positions, parts };
      expect(parts).toBeLessThan(50);
      positions.push(part.next);
      after = part.next;
    }
  }

  const listTopics = (client: HttpClient, limit: number) =>
    readToEnd(limit, (page) => {
      const { topics, next } = client.result({ what: "topics", page });
      return { items: topics.map(({ name }) => name), next };
    });

  it.each([1, 2, 3, 5, 100])(
    "a list of topics has only those with DESCRIBE permission, in pages of %d",
    (limit) => {
      const { items, parts } = listTopics(alice, limit);
      expect(items).toEqual(visible("b-"));
      expect(parts).toBe(Math.ceil(items.length / limit));
    },
  );

  it("the positions of a list of topics contain no hidden topic names", () => {
    for (const limit of [1, 2, 3, 5]) {
      const { items, positions } = listTopics(alice, limit);
      const places = items.map((name) => JSON.stringify([name]));
      expect(places).toEqual(expect.arrayContaining(positions));
    }
  });

  it("a list that is read from a forged position does not reveal hidden topics", () => {
    const behind = (after: string) =>
      alice.result({ what: "topics", page: { after: JSON.stringify([after]), limit: 1 } });
    for (const name of [TOPIC, ...NAMES.filter((each) => each.startsWith("a-"))]) {
      expect(behind(name)).toEqual(behind(`${name.slice(0, -1)}!`));
    }
  });

  it("a list of topic configs has only topics with DESCRIBE_CONFIGS permission", () => {
    const { items } = readToEnd(2, (page) => {
      const { topics, next } = alice.result({ what: "all-topic-configs", page });
      return { items: topics.map(({ name }) => name), next };
    });
    expect(items).toEqual(visible("a-"));
  });

  it.each([1, 3, 100])(
    "a list of a broker's replicas has only topics with DESCRIBE permission, in pages of %d",
    (limit) => {
      const { items, parts } = readToEnd(limit, (page) => {
        const read = { what: "replicas-of-broker", brokerId: 101, page } as const;
        const { partitions, next } = alice.result(read);
        return { items: partitions.map(({ topic }) => topic), next };
      });
      expect(items.sort()).toEqual(visible("b-"));
      expect(parts).toBe(Math.ceil(items.length / limit));
    },
  );

  it("a list of reassignments has only topics with DESCRIBE permission", () => {
    allow(clusterAcl(DESCRIBE));
    joinBroker(cluster, admin.target, 102);
    const partitions = [{ partitionIndex: 0, replicas: [102] }];
    const topics = NAMES.map((name) => ({ name, partitions }));
    admin.written("alterPartitionReassignments", { topics, timeoutMs: 1000 });
    const { items } = readToEnd(2, (page) => {
      const found = alice.result({ what: "reassignments", topic: null, page });
      return { items: found.partitions.map(({ topic }) => topic), next: found.next };
    });
    expect(items.sort()).toEqual(visible("b-"));
  });

  it("a list logs no denials for hidden topics", () => {
    const before = cluster.logged.length;
    listTopics(alice, 5);
    expect(cluster.logged.slice(before)).toEqual([]);
  });

  it.each(["[]", "[1]", "{", "null"])(
    "a list of topics refuses the invalid position %s",
    (after) => {
      const reply = alice.read({ what: "topics", page: { after, limit: 2 } });
      expect(verdict(reply)).toBe("INVALID_REQUEST");
    },
  );
});
