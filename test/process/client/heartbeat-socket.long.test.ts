/**
 * The WebSocket for the heartbeats of HTTP brokers under Miniflare: with `BrokerSession`, and with
 * hostile clients.
 */

import { once } from "node:events";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { MEMORY, SIZE } from "../../../src/limits/limits.ts";
import { HEARTBEAT_PATH } from "../../../workers/bindings/socket-upgrades.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { startIdleSession } from "../../harness/idle-session.ts";

const properties = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:admin",
  // Only the end of a socket could then cause a fencing.
  "broker.session.timeout.ms": "3600000",
  "max.connections": "3",
  // After the failover in the first test, the leadership would return during a later one, and close
  // its sockets.
  "quorate.preferred.leaders": "",
};
const deployment = await deploy({ controllerCount: 3, properties });
afterAll(deployment.close);
const { url, lines } = deployment;
const token = await deployment.createCluster();
const admin = new QuorateClient({ url, token });
const clusterId = await admin.cluster.id();
const listeners = [{ name: "PLAINTEXT", host: "localhost", port: 9092 }];
const { value: registration, offset } = await admin.brokers.register({ broker_id: 100, listeners });
const heartbeat = { broker_epoch: registration.broker_epoch, current_metadata_offset: offset! };
await admin.brokers.heartbeat(100, heartbeat);

const newToken = async (principal: string) =>
  (await admin.accessTokens.create({ principal })).value;
const upgrades = () => lines.filter(({ route }) => route === HEARTBEAT_PATH);
const eventsOf = (name: string) => lines.filter(({ event }) => event === name);
const encode = (body: unknown) => Buffer.from(JSON.stringify(body));
const PLAIN = "1000,send a plain request";

function createTopic(topic_name: string, brokerId: number, length: number) {
  const entries = Array.from({ length }, (_, index) => [index, [brokerId]]);
  return admin.topics.create({ topic_name, replicas_assignments: Object.fromEntries(entries) });
}

async function sessionOf(brokerId: number, options: Partial<QuorateClientOptions> = {}) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const errors: unknown[] = [];
  const session = await startIdleSession(new QuorateClient({ url, token, ...options }), {
    brokerId,
    signal: stop.signal,
    heartbeatIntervalMs: 500,
    onError: (error) => errors.push(error),
  });
  const receiveTopic = async (topic_name: string, length = 1): Promise<void> => {
    await createTopic(topic_name, brokerId, length);
    const replicas = () => session.replicas().filter((one) => one.topicName === topic_name);
    await expect.poll(replicas).toHaveLength(length);
  };
  const untilSocket = () => expect.poll(() => session.usesSocket).toBe(true);
  return { session, errors, receiveTopic, untilSocket };
}

async function connect(secret = token, query = `cluster_id=${clusterId}&broker_id=100`) {
  const headers = { Authorization: `Bearer ${secret}` };
  const socket = new WebSocket(`${url}${HEARTBEAT_PATH}?${query}`, { headers });
  await once(socket, "open");
  onTestFinished(() => socket.terminate());
  const closed = once(socket, "close").then(String);
  /** Resolves to the response, or to the code and the reason of the closure. */
  const send = (message: Buffer | string) => {
    socket.send(message);
    const response = once(socket, "message").then(([frame]) => JSON.parse(frame.subarray(4)));
    return Promise.race([response, closed]);
  };
  return { send, closed };
}

test("a session gets small and large changes, returns to a socket after a failover, and shuts down", async () => {
  const { session, receiveTopic, untilSocket } = await sessionOf(101);
  await untilSocket();
  await receiveTopic("small");
  await receiveTopic("large", 500);
  await untilSocket();
  const before = upgrades().length;
  await deployment.abortObject((await admin.quorum.get()).value.leader_id);
  await receiveTopic("after-failover");
  await expect.poll(() => upgrades().length).toBeGreaterThan(before);
  await untilSocket();
  expect(eventsOf("broker-fenced")).toEqual([]);
  // The shutdown waits for the offsets of all brokers.
  await admin.brokers.heartbeat(100, { ...heartbeat, want_fence: true });
  await session.shutDown(() => undefined);
  expect((await admin.brokers.get(101)).value.is_fenced).toBe(true);
  await admin.brokers.heartbeat(100, heartbeat);
});

test("a session opens another socket for a new token, and reports its revocation", async () => {
  let current = await newToken("Broker:first");
  const { session, errors, untilSocket } = await sessionOf(102, {
    token: () => current.access_token,
  });
  await untilSocket();
  current = await newToken("Broker:second");
  await expect
    .poll(() => upgrades().at(-1))
    .toMatchObject({ status: 101, tokenId: current.token_id });
  await untilSocket();
  await admin.accessTokens.revoke(current.token_id);
  await expect.poll(() => errors).toContainEqual(expect.objectContaining({ status: 401 }));
  await expect.poll(() => session.usesSocket).toBe(false);
});

test("a session with a custom fetch opens no socket", async () => {
  const { access_token, token_id } = await newToken("Broker:plain");
  const { receiveTopic } = await sessionOf(103, { token: access_token, fetch });
  for (const name of ["plain-1", "plain-2", "plain-3"]) await receiveTopic(name);
  expect(upgrades().filter(({ tokenId }) => tokenId === token_id)).toEqual([]);
});

test("the upgrade needs a broker's token, the id of the cluster and a broker id", async () => {
  await expect(connect("unknown")).rejects.toThrow("401");
  await expect(connect((await newToken("User:other")).access_token)).rejects.toThrow("403");
  await expect(connect(token, "cluster_id=other&broker_id=100")).rejects.toThrow("404");
  await expect(connect(token, `cluster_id=${clusterId}&broker_id=1e10`)).rejects.toThrow("400");
});

test("each heartbeat needs the permission", async () => {
  const acl = {
    resource_type: "CLUSTER",
    resource_name: "kafka-cluster",
    pattern_type: "LITERAL",
    principal: "User:broker",
    host: "*",
    operation: "CLUSTER_ACTION",
  } as const;
  await admin.acls.create({ ...acl, permission: "ALLOW" });
  const { send } = await connect((await newToken(acl.principal)).access_token);
  expect(await send(encode(heartbeat))).toMatchObject({ is_fenced: false, waiting_for: null });
  await admin.acls.create({ ...acl, permission: "DENY" });
  expect(await send(encode(heartbeat))).toBe(PLAIN);
});

test("an idle socket ends with its token", async () => {
  const { access_token, token_id } = await newToken("Broker:idle");
  const { closed } = await connect(access_token);
  await admin.accessTokens.revoke(token_id);
  expect(await closed).toBe("1000,its access token has expired or was revoked");
});

test.each([
  ["invalid UTF-8", Buffer.from([0xff])],
  ["null", encode(null)],
  ["deep nesting", Buffer.from("[".repeat(4000) + "]".repeat(4000))],
  ["an unknown field", encode({ ...heartbeat, broker_id: 101 })],
  ["a fraction", encode({ ...heartbeat, current_metadata_offset: 0.5 })],
  ["a stale epoch", encode({ ...heartbeat, broker_epoch: 0 })],
  ["an invalid position", encode({ ...heartbeat, updates: { position: "?" } })],
  ["more than 8 KiB", Buffer.from(JSON.stringify(heartbeat).padEnd(8193))],
  ["the report of a bridge", `listeners 100 ${heartbeat.broker_epoch} closed`],
])(
  "a message with %s closes the socket, and harms neither the controller nor the broker",
  async (_, message) => {
    const { send } = await connect();
    expect(await send(encode(heartbeat))).toMatchObject({ is_fenced: false });
    expect(await send(message)).toBe(PLAIN);
    expect((await admin.brokers.get(100)).value.is_fenced).toBe(false);
    expect(eventsOf("controller-aborted")).toEqual([]);
  },
);

test("a second heartbeat before the response closes the socket", async () => {
  const { send } = await connect();
  const target = `${url}/kafka/v3/clusters/${clusterId}/updates?broker=100`;
  const response = await fetch(target, { headers: { Authorization: `Bearer ${token}` } });
  const { position } = (await response.json()) as { position: string };
  const waiting = encode({ ...heartbeat, updates: { position, wait_ms: 3000 } });
  expect(await Promise.all([send(waiting), send(waiting)])).toEqual([PLAIN, PLAIN]);
});

test("responses count as unsent until the client confirms them", async () => {
  await createTopic("image", 100, 500);
  const request = { ...heartbeat, updates: { position: null, wait_ms: 5000 } };
  const count = (1.2 * MEMORY.unsentResponseBytes) / SIZE.smallWatchPartBytes;
  const { send, closed } = await connect();
  for (let sent = 0; sent < count; sent++)
    if (typeof (await send(encode(request))) === "string") break;
  expect(await closed).toBe("1008,limit exceeded: unsent-bytes");

  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const confirming = admin.brokers.heartbeatSocket(100, stop.signal);
  await confirming.open();
  for (let sent = 0; sent < count; sent++) expect(await confirming.send(request)).not.toBeNull();
});

test("sockets count towards max.connections", async () => {
  const { closed } = await connect();
  for (let count = 0; count < 3; count++) await connect();
  expect(await closed).toBe("1008,limit exceeded: connections");
});
