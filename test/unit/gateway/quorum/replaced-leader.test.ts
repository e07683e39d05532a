/** A leader that is cut off from the other voters, but not from the gateway, refuses nothing. */

import { expect, test } from "vitest";
import { WORK } from "../../../../src/limits/limits.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

const listeners = [{ name: "HTTP", host: "127.0.0.1", port: 9101 }];
const UNKNOWN_TOKEN = `kr_${"x".repeat(12)}_${"x".repeat(43)}`;
const bearer = (token: string) => ({ Authorization: `Bearer ${token}` });

/** Runs `change` at a new leader. The first call after that reaches the old one. */
async function behindLeader<T>(gateway: LiveGateway, change: () => Promise<T>): Promise<T> {
  const { cluster } = gateway;
  const oldId = cluster.leader();
  const isActive = (id: number) => cluster.parts(id).leadership.isActive;
  cluster.run(100);
  cluster.route = (from, to) => (from === oldId || to === oldId ? "fail" : "pass");
  cluster.runUntil(() => cluster.ids.filter(isActive).length === 2, "two controllers lead");
  gateway.intercept = (call, _, id) => {
    if (id === oldId) throw new Error("Network connection lost.");
    return call();
  };
  const result = await change();
  expect(isActive(oldId)).toBe(true);
  gateway.intercept = (_, request) => {
    gateway.intercept = null;
    return cluster.api(oldId, request);
  };
  return result;
}

test("the heartbeat of a broker that has registered at the new leader succeeds", async () => {
  const gateway = LiveGateway.formatted();
  const register = () => gateway.ask("POST", "/brokers", { broker_id: 11, listeners });
  const { broker_epoch } = (await behindLeader(gateway, register)).body;
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  const { status, body } = await gateway.ask("POST", "/brokers/11/heartbeats", heartbeat);
  expect([status, body.is_fenced]).toEqual([200, false]);
});

test("the repetition of a committed ISR expansion is not reported as refused", async () => {
  const gateway = LiveGateway.formatted();
  const [broker_epoch] = await gateway.join(11);
  await gateway.ask("POST", "/brokers", { broker_id: 12, listeners });
  await gateway.ask("POST", "/topics", { topic_name: "t", replicas_assignments: { 0: [11, 12] } });
  const { topic_id } = (await gateway.get("/topics/t")).body;
  const isr = [{ broker_id: 11 }, { broker_id: 12 }];
  const partitions = [{ topic_id, partition_id: 0, leader_epoch: 0, partition_epoch: 0, isr }];
  const propose = async () =>
    (await gateway.ask("POST", "/brokers/11/isr-changes", { broker_epoch, partitions })).body
      .data[0].error;
  expect(await behindLeader(gateway, () => gateway.join(12).then(propose))).toBeNull();
  expect(await propose()).toBe("INVALID_UPDATE_VERSION");
});

test.each([
  ["GET", "/caller", undefined, 200],
  ["GET", "/topics", undefined, 200],
  ["GET", "/updates", undefined, 200],
  ["POST", "/access-tokens", {}, 201],
])("%s %s accepts a token that the new leader has created", async (method, path, body, status) => {
  const gateway = await LiveGateway.secured();
  const token = await behindLeader(gateway, () => gateway.makeToken("User:admin"));
  expect((await gateway.ask(method, path, body, bearer(token))).status).toBe(status);
});

test("a permission that the new leader has granted applies", async () => {
  const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
  const gateway = await LiveGateway.secured(undefined, { properties });
  const headers = bearer(await gateway.makeToken("User:alice"));
  const read = async () => (await gateway.ask("GET", "/brokers", undefined, headers)).status;
  expect(await read()).toBe(403);
  const acl = {
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal: "User:alice",
    host: "*",
    operation: "DESCRIBE",
    permission: "ALLOW",
  };
  await behindLeader(gateway, () => gateway.ask("POST", "/acls", acl));
  expect(await read()).toBe(200);
});

test("an accepted heartbeat needs no barrier and no record", async () => {
  const gateway = LiveGateway.formatted();
  const [broker_epoch] = await gateway.join(11);
  const { replica, log } = gateway.cluster.parts(gateway.cluster.leader());
  const before = [replica.completedReadBarrier, log.endOffset, gateway.requests.length + 1];
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  expect((await gateway.ask("POST", "/brokers/11/heartbeats", heartbeat)).status).toBe(200);
  expect([replica.completedReadBarrier, log.endOffset, gateway.requests.length]).toEqual(before);
});

test.each([
  ["a read", "GET", "/topics", null],
  ["a registration", "POST", "/brokers", JSON.stringify({ broker_id: 11, listeners })],
  ["another cluster id", "GET", "x/topics", null],
])(
  "a stranger that repeats %s causes a limited rate of barriers",
  async (_, method, path, body) => {
    const gateway = await LiveGateway.secured();
    const { cluster } = gateway;
    const { replica } = cluster.parts(cluster.leader());
    const headers = { ...bearer(UNKNOWN_TOKEN), "Content-Type": "application/json" };
    // The first request reads the cluster id.
    await gateway.get("/caller");
    const [firstBarrier, startMs] = [replica.completedReadBarrier, cluster.nowMs];
    const send = async () =>
      (await gateway.raw(gateway.clusterPath + path, { method, headers, body })).status;
    let denials = 0;
    while (denials < 1000 && (await send()) === 401) denials += 1;
    const { nowMs } = cluster;
    expect(denials).toBe(
      400 + Math.floor((WORK.invalidTokensPerSecond * (nowMs - startMs)) / 1000),
    );
    // A wait would occupy a call that a valid token needs.
    expect([await send(), cluster.nowMs]).toEqual([429, nowMs]);
    expect(replica.completedReadBarrier - firstBarrier).toBe(denials);
    expect((await gateway.get("/caller")).status).toBe(200);
  },
);
