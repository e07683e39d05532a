/** Counts, partitions by state, heartbeats, elections, and the quorum without a leader. */

import { expect, test, vi } from "vitest";
import { allowRoles } from "../../../../cli/access/acl.ts";
import type { QuorateClient } from "../../../../client/quorate-client.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../live-gateway.ts";
import { incident } from "./incident.ts";

type ListedPartitionState = Parameters<QuorateClient["partitions"]["listByState"]>[0];

test("counts and lists show each fault once, now and at earlier offsets", async () => {
  const { gateway, client, healthy } = await incident();
  await gateway.ask("PUT", "/topics/solo/partitions/1/reassignment", { replicas: [102, 101] });
  const names = async (state: ListedPartitionState) =>
    (await client.partitions.listByState(state, { pageSize: 1 }).all()).map(
      (one) => `${one.topic_name}/${one.partition_id}`,
    );
  expect(await names("offline")).toEqual(["solo/0"]);
  expect(await names("under_replicated")).toEqual(["orders/0", "orders/1"]);
  expect(await names("non_preferred_leader")).toEqual(["orders/0"]);
  expect(await names("reassigning")).toEqual(["solo/1"]);
  // The first requests count the state. The later ones use the counters, which the metrics
  // complete.
  for (let round = 0; round < 2; round++) {
    expect((await client.cluster.counts()).value).toMatchObject({
      topics: 2,
      partitions: 4,
      offline_partitions: 1,
      under_replicated_partitions: 2,
      non_preferred_leader_partitions: 1,
      reassigning_partitions: 1,
      active_brokers: 1,
      fenced_brokers: 1,
      shutting_down_brokers: 0,
    });
    expect((await client.cluster.counts({ atOffset: healthy })).value).toMatchObject({
      partitions: 4,
      offline_partitions: 0,
      under_replicated_partitions: 0,
      active_brokers: 2,
    });
    await client.gateway.metrics();
  }
  const brokers = await client.brokers.list({ includeHeartbeatAge: true }).all();
  expect(brokers[0]?.heartbeat_age_ms).toBeGreaterThan(9000);
  expect(brokers[1]?.heartbeat_age_ms).toBeLessThan(1000);
});

test("a fencing of several batches has its cause in each, and its partitions are counted and compared", async () => {
  const large = { topic_name: "large", partitions_count: 9999, replication_factor: 2 };
  const { client, healthy, fenced } = await incident((gateway) =>
    gateway.ask("POST", "/topics", large),
  );
  const { data: batches } = (await client.log.timeline({ from: healthy + 1 }).first()).value;
  expect(batches).toHaveLength(2);
  for (const { base_offset: offset } of batches) {
    const { value } = await client.log.read({ offset, maxRecords: 1 });
    expect(value.data[0]?.cause).toMatchObject({ reason: "session-expired", broker_id: 101 });
  }
  expect((await client.cluster.counts()).value).toMatchObject({
    under_replicated_partitions: 10_001,
    non_preferred_leader_partitions: 5001,
  });
  expect((await client.history.diff(healthy, fenced).all()).length).toBe(10_003);
});

test("topics are listed by prefix, page by page", async () => {
  const { client } = await incident();
  for (const topic_name of ["or", "ord", "ord-z", "ore"])
    await client.topics.create({ topic_name });
  const topics = await client.topics.list({ prefix: "ord", pageSize: 1 }).all();
  expect(topics.map(({ topic_name }) => topic_name)).toEqual(["ord", "ord-z", "orders"]);
  expect(await client.topics.list({ prefix: "ö/" }).all()).toEqual([]);
});

test("the log keeps each election with its cause and its voters", async () => {
  const { gateway, client, healthy } = await incident();
  const first = gateway.cluster.leader();
  gateway.kill(first);
  const second = gateway.cluster.leader();
  const elections = await client.quorum.listElections({ pageSize: 1 }).all();
  expect(elections.map(({ leader_id, cause }) => [leader_id, cause?.reason])).toEqual([
    [second, "leader-unreachable"],
    [first, undefined],
  ]);
  expect(await client.quorum.listElections({ atOffset: healthy }).all()).toMatchObject([
    { leader_id: first, voter_ids: [1, 2, 3] },
  ]);
});

test("the read-only role reads the history, and the members of a quorum without a majority", async () => {
  const { gateway, client, healthy, fenced } = await incident();
  await allowRoles(client, "User:viewer", { readOnly: true });
  const viewer = await gateway.makeToken("User:viewer");
  const stranger = await gateway.makeToken("User:stranger");
  const revoked = await gateway.makeToken("User:viewer");
  await client.accessTokens.revoke(gateway.tokenId);
  const get = (path: string, token: string) =>
    gateway.ask("GET", path, undefined, { Authorization: `Bearer ${token}` });
  for (const path of [
    "/log?before=9",
    "/log/batch",
    "/log/timeline",
    "/history?resource_type=BROKER",
    `/diff?from=${healthy}&to=${fenced}`,
    "/counts",
    "/quorum/elections",
    "/quorum/voter-sets",
    "/brokers?include_heartbeat_age=true",
  ]) {
    expect([(await get(path, viewer)).status, (await get(path, stranger)).status], path).toEqual([
      200, 403,
    ]);
  }
  gateway.cluster.run(100);
  for (const id of gateway.ids()) gateway.kill(id);
  expect((await get("/quorum/members", viewer)).status).toBe(503);
  gateway.revive(2);
  gateway.cluster.run(10_000);
  expect((await get("/quorum/members", viewer)).body).toMatchObject({
    majority: 2,
    data: [{ state: null }, { controller_id: 2, state: { high_watermark: -1 } }, { state: null }],
  });
  expect((await get("/quorum/members", stranger)).status).toBe(403);
  expect((await get("/quorum/members", revoked)).status).toBe(401);
});

test("a controller that has missed a revocation does not authorize the list of members while a newer one responds", async () => {
  const { gateway, client } = await incident();
  const token = await gateway.makeToken("User:admin");
  gateway.cluster.run(100);
  const leader = gateway.cluster.leader();
  const stale = leader === 1 ? 2 : 1;
  gateway.kill(stale);
  await client.accessTokens.revoke(gateway.tokenId);
  gateway.kill(leader);
  gateway.revive(stale);
  await expect(
    liveClient(gateway, { token }).client.quorum.listMembers().all(),
  ).rejects.toMatchObject({ status: 401 });
});

test("a gateway that has never seen a leader finds the cluster id and lists the members", async () => {
  for (const isIdKnown of [true, false]) {
    const gateway = LiveGateway.formatted();
    gateway.cluster.leader();
    gateway.cluster.run(100);
    gateway.kill(1);
    gateway.kill(2);
    const clusterId = isIdKnown ? gateway.cluster.document.clusterId : undefined;
    const members = await liveClient(gateway, { clusterId, maxTries: 1 })
      .client.quorum.listMembers()
      .all();
    expect(members.map(({ state }) => state !== null)).toEqual([false, false, true]);
  }
});

test("a controller that rebuilds its state does not refuse the list of members", async () => {
  const { gateway, client } = await incident();
  gateway.cluster.run(1000);
  vi.spyOn(gateway.cluster.parts(1).log, "isRebuilding", "get").mockReturnValue(true);
  expect(await client.quorum.listMembers().all()).toHaveLength(3);
});
