/**
 * Responses that are stored under idempotency keys: their limits, their expiry and their batches.
 */

import { beforeEach, describe, expect, it, test } from "vitest";
import type { Idempotency } from "../../../../src/controller/call-data/idempotency.ts";
import type { LogRecordJson } from "../../../../src/controller/call-data/log-record.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { creation } from "../kafka/requests.ts";
import type { HttpClient } from "./http-client.ts";
import {
  clusterForKeys,
  committedLog,
  creationOf,
  keyed,
  topicOf,
  type Write,
  written,
} from "./keyed-writes.ts";

let cluster: Cluster;
let admin: HttpClient;

beforeEach(() => {
  ({ cluster, admin } = clusterForKeys());
});

function create(name: string, idempotency: Idempotency, body: object = {}): Write {
  return creationOf(admin, name, idempotency, body);
}

function others(leader = admin.target): number[] {
  return cluster.ids.filter((id) => id !== leader);
}

function log(): readonly LogRecordJson[] {
  return committedLog(cluster, admin.target);
}

describe("the limit on the number of stored responses", () => {
  const FULL =
    "The limit on stored responses is reached: 4 responses. Retry when some have expired.";
  /** One client more than the limit, each with its own principal. */
  let clients: HttpClient[];

  beforeEach(() => {
    const names = ["a", "b", "c", "d", "e"];
    ({ cluster, admin } = clusterForKeys({
      "quorate.idempotency.max.answers": "4",
      "super.users": ["User:admin", ...names.map((name) => `User:${name}`)].join(";"),
    }));
    clients = names.map((name) => admin.newClient(`User:${name}`));
  });

  /** The creation of a topic by a client, with an idempotency key of its own. */
  const by = (index: number, rest: Partial<Idempotency> = {}): Write =>
    creationOf(clients[index] ?? admin, `t${index}`, keyed(`k${index}`, rest));
  const fill = (count = 4) => {
    for (let i = 0; i < count; i++)
      expect(topicOf(admin.ask(by(i)))).toMatchObject({ errorCode: 0 });
  };

  it("A change with a new idempotency key is refused when the limit on stored responses is reached", () => {
    fill();
    const before = cluster.status(admin.target).logEndOffset;
    const refused = { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED", message: FULL };
    expect(admin.ask(by(4))).toEqual(refused);
    expect(cluster.status(admin.target).logEndOffset).toBe(before);
    expect(written(admin.ask(by(0))).replayed).toBe(true);
    expect(topicOf(admin.written("createTopics", creation("c")))).toMatchObject({ errorCode: 0 });
  });

  it("A response with a retention of at most 30 s is stored even if the limit is reached", () => {
    fill();
    expect(admin.ask(by(4, { retentionMs: 30_001 }))).toMatchObject({ message: FULL });
    const brief = by(4, { retentionMs: 30_000 });
    expect(topicOf(admin.ask(brief))).toMatchObject({ errorCode: 0 });
    expect(written(admin.ask(brief)).replayed).toBe(true);
  });

  it("A change is refused for the limit on stored responses only after a read barrier", () => {
    fill();
    for (const id of others()) cluster.kill(id);
    const reply = cluster.call(admin.target, by(4));
    cluster.run(300);
    expect(reply()).toBeNull();
  });

  it("Expired responses are removed in the batch of a change that exceeds the limit", () => {
    admin.ask(creationOf(admin, "brief", keyed("brief", { retentionMs: 1000 })));
    fill(3);
    cluster.run(1000);
    const before = log().length;
    expect(topicOf(admin.ask(by(3)))).toMatchObject({ errorCode: 0 });
    expect(log().slice(before)).toHaveLength(4);
    expect(admin.ask(by(4))).toMatchObject({ message: FULL });
    for (const i of [0, 1, 2, 3]) expect(written(admin.ask(by(i))).replayed).toBe(true);
  });
});

describe("the limit on the size of stored responses", () => {
  /** The size of the response to the creation of one topic. */
  const BYTES = 36;
  const NAMES = ["a", "b", "c", "d", "e"];
  const FULL = `The limit on stored responses is reached: ${4 * BYTES} bytes. Retry when some have expired.`;
  const USED_UP = `The limit on responses stored for User:a is reached: ${BYTES} bytes. Retry when some have expired.`;
  let clients: HttpClient[];

  beforeEach(() => {
    ({ cluster, admin } = clusterForKeys({
      "quorate.idempotency.max.bytes": String(4 * BYTES),
      "super.users": ["User:admin", ...NAMES.map((name) => `User:${name}`)].join(";"),
    }));
    clients = NAMES.map((name) => admin.newClient(`User:${name}`));
  });

  const by = (index: number, name: string): Write =>
    creationOf(clients[index] ?? admin, name, keyed(name, { retentionMs: 60_000 }));

  it("The size of stored responses is limited in total and to a quarter for each principal", () => {
    for (const i of [0, 1, 2, 3]) {
      expect(topicOf(admin.ask(by(i, `t${i}`)))).toMatchObject({ errorCode: 0 });
    }
    const refused = { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED" };
    expect(admin.ask(by(0, "more"))).toEqual({ ...refused, message: USED_UP });
    expect(admin.ask(by(4, "more"))).toEqual({ ...refused, message: FULL });
    expect(written(admin.ask(by(0, "t0"))).replayed).toBe(true);
    cluster.run(60_000);
    expect(topicOf(admin.ask(by(4, "more")))).toMatchObject({ errorCode: 0 });
  });
});

describe("the limit for one principal", () => {
  const USED_UP =
    "The limit on responses stored for User:admin is reached: 2 responses. Retry when some have expired.";
  let bob: HttpClient;

  beforeEach(() => {
    ({ cluster, admin } = clusterForKeys({
      "quorate.idempotency.max.answers": "8",
      "super.users": "User:admin;User:bob",
    }));
    bob = admin.newClient("User:bob");
  });

  it("A principal can use a quarter of the limit on stored responses", () => {
    for (const name of ["a", "b"]) admin.ask(create(name, keyed(name)));
    const before = cluster.status(admin.target).logEndOffset;
    const refused = { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED", message: USED_UP };
    expect(admin.ask(create("c", keyed("c")))).toEqual(refused);
    expect(cluster.status(admin.target).logEndOffset).toBe(before);
    for (const name of ["d", "e"]) {
      expect(topicOf(admin.ask(creationOf(bob, name, keyed(name))))).toMatchObject({
        errorCode: 0,
      });
    }
    expect(written(admin.ask(create("a", keyed("a")))).replayed).toBe(true);
    const brief = create("f", keyed("f", { retentionMs: 30_000 }));
    expect(topicOf(admin.ask(brief))).toMatchObject({ errorCode: 0 });
  });

  it("Expired responses of other principals do not raise the limit of a principal", () => {
    admin.ask(creationOf(bob, "brief", keyed("brief", { retentionMs: 1000 })));
    for (const name of ["a", "b"]) admin.ask(create(name, keyed(name)));
    cluster.run(1000);
    expect(admin.ask(create("c", keyed("c")))).toMatchObject({ message: USED_UP });
  });

  it("A principal at its limit can store responses again when its own have expired", () => {
    for (const name of ["a", "b"]) admin.ask(create(name, keyed(name, { retentionMs: 31_000 })));
    cluster.run(20_000);
    const c = create("c", keyed("c"));
    expect(admin.ask(c)).toMatchObject({ message: USED_UP });
    cluster.run(11_000);
    expect(topicOf(admin.ask(create("a2", keyed("a"))))).toMatchObject({ errorCode: 0 });
    cluster.run(10_000);
    expect(topicOf(admin.ask(c))).toMatchObject({ errorCode: 0 });
    expect(admin.ask(create("d", keyed("d")))).toMatchObject({ message: USED_UP });
  });
});

test("The stored response to the creation of a topic does not contain the topic's configs", () => {
  admin.ask(create("orders", keyed("k")));
  const replayed = admin.ask(create("orders", keyed("k")));
  expect(written(replayed).replayed).toBe(true);
  expect(topicOf(replayed)).toMatchObject({ numPartitions: 1, replicationFactor: 1, configs: [] });
});

test("A periodic task removes expired responses with one batch", () => {
  for (const name of ["a", "b"]) admin.ask(create(name, keyed(name, { retentionMs: 2000 })));
  admin.ask(create("c", keyed("c")));
  const before = log().length;
  cluster.run(30_000);
  const written = log().slice(before);
  expect(written.map(({ type, data }) => [type, data])).toEqual([
    ["FORGET_ANSWERS_RECORD", { throughTimestamp: expect.anything(), maxAnswers: 1000 }],
  ]);
});

describe("one batch for a change and its response", () => {
  it("A change with 10,000 records and its response are written in one batch", () => {
    const topics = [{ name: "orders", numPartitions: 9999, replicationFactor: 1 }];
    const before = cluster.status(admin.target).logEndOffset;
    const first = admin.ask(create("", keyed("k"), { topics }));
    expect(topicOf(first)).toMatchObject({ errorCode: 0 });
    expect(written(first).offset).toBe(before + 10_000);
    expect(topicOf(admin.ask(create("", keyed("k"), { topics })))).toEqual(topicOf(first));
  });

  it("A change that is too large for one batch with its response is refused", () => {
    const value = Array.from({ length: 3000 }, (_, i) => `${i}:${i}`).join(",");
    const configs = [{ name: "follower.replication.throttled.replicas", value }];
    const accepted = Array.from({ length: 40 }, (_, i) => {
      return { name: `t${i}`, numPartitions: 1, replicationFactor: 1, configs };
    });
    // The cluster has one broker, so each of these adds an error message to the response.
    const refused = Array.from({ length: 3500 }, (_, i) => {
      return { name: `r${i}`, numPartitions: 1, replicationFactor: 2 };
    });
    const topics = [...accepted, ...refused];
    const before = cluster.status(admin.target).logEndOffset;
    const message =
      "The change and its stored response are too large for one batch. Nothing was changed. Split the request, or send it without an idempotency key.";
    expect(admin.ask(create("", keyed("k"), { topics }))).toEqual({
      kind: "refused",
      error: "POLICY_VIOLATION",
      message,
    });
    expect(cluster.status(admin.target).logEndOffset).toBe(before);
    expect(
      written(admin.written("createTopics", { topics, timeoutMs: 5000 })).offset,
    ).toBeGreaterThan(before);
  });
});
