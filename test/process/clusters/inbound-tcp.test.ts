/** Kafka connections to the `connect` handler of a deployment under Miniflare. */

import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { call, handshake } from "../../../host/network/dialer/handshake.ts";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { logIn, openSocket, outcomeOf } from "./tcp-client.ts";

const INVALID = "Authentication failed: Invalid username or password";
const ENDED = /The connection has ended|ECONNRESET/;
const topics = <T>(partition: T) => [
  { topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0, ...partition }] },
];
const describeCluster = (socket: Socket) => call(socket, "describeCluster", 1, { endpointType: 2 });

test("the user name selects the cluster, which accepts only its own tokens with CLUSTER_ACTION", async () => {
  const { tcpPort, create } = await deploy();
  const properties = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:admin",
  };
  const a = await create("a", { size: 1, cluster_id: "first", properties });
  const b = await create("b", { size: 1, cluster_id: "second" });
  const clusterIdOf = async (name: string, token: string) =>
    (await describeCluster((await logIn(tcpPort, name, token)).socket)).clusterId;
  expect([await clusterIdOf("a", a.token), await clusterIdOf("b", b.token)]).toEqual([
    "first",
    "second",
  ]);

  const tokenOf = async (principal: string) =>
    (await a.client.accessTokens.create({ principal })).value;
  const [bob, broker] = [await tokenOf("User:bob"), await tokenOf("Broker:tcp")];
  const logins: [string, string][] = [
    ["b", a.token],
    ["a", DEPLOYMENT_TOKEN],
    ["invented", a.token],
    ["../a", a.token],
    ["a", bob.access_token],
    ["a", broker.access_token],
  ];
  expect(await Promise.all(logins.map((login) => outcomeOf(logIn(tcpPort, ...login))))).toEqual([
    ...Array(4).fill(INVALID),
    "Authentication failed: the token needs CLUSTER_ACTION on the cluster",
    "accepted",
  ]);

  const { socket } = await logIn(tcpPort, "a", broker.access_token);
  await a.client.accessTokens.revoke(broker.token_id);
  await expect(describeCluster(socket)).rejects.toThrow(ENDED);
});

test("a client gets nothing without SASL, also where HTTP needs no token", async () => {
  const CONTROLLER_PROPERTIES = { "quorate.http.authentication.required": "false" };
  const { url, tcpPort } = await deploy({ vars: { CONTROLLER_PROPERTIES } });
  const headers = { "Content-Type": "application/json" };
  const created = await fetch(`${url}/kafka/v3/clusters`, {
    method: "POST",
    headers,
    body: '{"size":1}',
  });
  expect(created.status).toBe(201);
  const open = async () => (await openSocket(tcpPort)).socket;
  await expect(describeCluster(await open())).rejects.toThrow(ENDED);
  const invented = `kr_${"a".repeat(12)}_${"a".repeat(43)}`;
  expect(await outcomeOf(logIn(tcpPort, "default", invented))).toBe(INVALID);
  const scram = { mechanism: "SCRAM-SHA-512", username: "default", password: "a" } as const;
  await expect(handshake(await open(), scram)).rejects.toThrow("it enables only PLAIN");

  const repeating = await open();
  for (const _ of [1, 2]) await handshake(repeating, null);
  await expect(handshake(repeating, null)).rejects.toThrow(ENDED);
  const large = await openSocket(tcpPort);
  large.socket.resume().write(Uint8Array.of(0, 0, 0x20, 1));
  await large.closed;
});

test("a connection leads to the leader, cannot vote, and ends with the leadership", async () => {
  const { tcpPort, create } = await deploy();
  const { client, token } = await create("a", { kafka_host: "kafka.example.com", first_port: 443 });
  const quorumAt = async (socket: Socket) =>
    (await call(socket, "describeQuorum", 2, { topics: topics({}) })).topics[0]?.partitions[0];
  const first = await logIn(tcpPort, "a", token);
  const { errorCode, leaderId = 0, leaderEpoch = 0 } = (await quorumAt(first.socket)) ?? {};
  expect(errorCode).toBe(ErrorCode.NONE);
  const otherId = (leaderId % 3) + 1;
  const candidate = {
    replicaId: otherId,
    replicaEpoch: leaderEpoch + 5,
    lastOffsetEpoch: leaderEpoch,
    lastOffset: 1000n,
  };
  const vote = await call(first.socket, "vote", 0, {
    clusterId: "same",
    topics: topics(candidate),
  });
  expect(vote.errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

  first.socket.resume();
  await client.quorum.transferLeadership(otherId);
  await first.closed;
  const second = await logIn(tcpPort, "a", token);
  expect(await quorumAt(second.socket)).toMatchObject({
    errorCode: ErrorCode.NONE,
    leaderId: otherId,
  });
  const { endpoints } = (await client.quorum.get()).value;
  expect(endpoints.map(({ host, port }) => `${host}:${port}`)).toEqual(
    Array(3).fill("kafka.example.com:443"),
  );
});
