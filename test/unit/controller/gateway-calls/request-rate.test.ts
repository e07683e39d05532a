/** The limit on HTTP requests per principal. */

import { describe, expect, it } from "vitest";
import { RateLimit } from "../../../../src/limits/rate-limit.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { ResponseOf } from "../../../../src/protocol/apis.ts";
import { onCluster } from "../authorization/permission-row.ts";
import { clusterWithTopic, guardedCluster, HttpClient, hashOf, requestsOf } from "./http-client.ts";

const CLUSTER = { what: "cluster" } as const;

describe("a limit of requests per second", () => {
  const properties = { "quorate.http.requests.per.second": "3" };
  /**
   * Sends ten requests at once. Returns the number of those that are not throttled, and the last
   * reply.
   */
  const burst = (client: HttpClient) => {
    const replies = Array.from({ length: 10 }, () =>
      client.ask({
        kind: "change-token",
        sender: client.sender,
        change: { what: "revoke", tokenId: "x" },
      }),
    );
    const last = replies.at(-1);
    return [replies.filter(({ kind }) => kind !== "throttled").length, last] as const;
  };

  it("The request rate permits a burst of two seconds, and then exactly the configured rate", () => {
    const cluster = guardedCluster({ properties });
    const alice = new HttpClient(cluster).newClient("User:alice");
    const startMs = cluster.nowMs;
    expect(burst(alice)).toEqual([6, { kind: "throttled", retryAfterMs: 334 }]);
    expect(cluster.nowMs).toBe(startMs);
    cluster.run(333);
    expect(burst(alice)).toEqual([0, { kind: "throttled", retryAfterMs: 1 }]);
    cluster.run(1);
    expect(burst(alice)).toEqual([1, { kind: "throttled", retryAfterMs: 333 }]);
    cluster.run(1000);
    expect(burst(alice)[0]).toBe(3);
    cluster.run(60_000);
    expect(burst(alice)[0]).toBe(6);
  });

  it("All access tokens of a principal share its request rate", () => {
    const cluster = guardedCluster({ properties });
    const admin = new HttpClient(cluster);
    const second = { tokenId: "alice-second", secret: "s" };
    const token = { principal: "User:alice", description: "", lifetimeMs: null };
    const alice = admin.newClient("User:alice");
    admin.change({ what: "create", tokenId: second.tokenId, secretHash: hashOf("s"), ...token });
    const bob = admin.newClient("User:bob");
    expect(burst(alice)[0]).toBe(6);
    expect(burst(new HttpClient(cluster, second))[0]).toBe(0);
    expect(burst(bob)[0]).toBe(6);
  });

  it("Unauthenticated requests and those of the gateway itself do not count against the request rate", () => {
    const cluster = guardedCluster({ properties });
    const alice = new HttpClient(cluster).newClient("User:alice");
    const attacker = new HttpClient(cluster, { tokenId: "alice-token-", secret: "guess" });
    for (let i = 0; i < 20; i++) expect(attacker.read(CLUSTER).kind).toBe("unauthenticated");
    for (let i = 0; i < 20; i++) {
      const reply = cluster.api(alice.target, { kind: "read", sender: null, read: CLUSTER });
      expect(reply.kind).toBe("result");
    }
    cluster.run(10_000);
    expect(burst(alice)[0]).toBe(6);
  });

  it("The request rate counts all kinds of requests, and is unlimited by default", () => {
    const cluster = guardedCluster({ properties });
    const alice = new HttpClient(cluster).newClient("User:alice");
    burst(alice);
    const kinds = requestsOf(alice).map((one) => cluster.post(alice.target, one)().kind);
    expect(kinds).toEqual(kinds.map(() => "throttled"));
    const open = guardedCluster();
    const free = new HttpClient(open).newClient("User:alice");
    for (let i = 0; i < 100; i++) expect(burst(free)[0]).toBe(10);
  });

  it("The least recently used principal is evicted from the request rates and starts with a full bucket", () => {
    const rate = new RateLimit(1, { maxBuckets: 2 });
    const take = (principal: string) => rate.take(principal, 0);
    expect([take("a"), take("a"), take("a")]).toEqual([0, 0, 1000]);
    take("b");
    take("c");
    expect(rate.size).toBe(2);
    expect(take("a")).toBe(0);
  });

  it("The request rate tolerates a clock that is set back", () => {
    const rate = new RateLimit(1);
    expect([rate.take("a", 5000), rate.take("a", 5000)]).toEqual([0, 0]);
    expect(rate.take("a", 1000)).toBe(1000);
    expect(rate.take("a", 2000)).toBe(0);
  });
});

it("The controller mutation quota of a user applies to HTTP requests (KIP-599)", () => {
  const { admin, alice } = clusterWithTopic();
  admin.allow({ ...onCluster(AclOperation.CREATE), principal: "User:alice" });
  const entity = [{ entityType: "user", entityName: "alice" }];
  const ops = [{ key: "controller_mutation_rate", value: 1, remove: false }];
  admin.written("alterClientQuotas", { entries: [{ entity, ops }], validateOnly: false });
  const codes = (client: HttpClient, prefix: string) => {
    const topics = Array.from({ length: 13 }, (_, i) => ({
      name: `${prefix}-${i}`,
      numPartitions: 1,
      replicationFactor: 1,
    }));
    const reply = client.written("createTopics", { topics, timeoutMs: 1000 });
    if (reply.kind !== "written") throw new Error(reply.kind);
    return (reply.body as ResponseOf<"createTopics">).topics.map(({ errorCode }) => errorCode);
  };
  expect(codes(alice, "a")).toEqual([...Array<number>(12).fill(0), 89]);
  expect(codes(admin, "b")).toEqual(Array<number>(13).fill(0));
});
